#include "frame/ops/distinct/hash_distinct.h"

#include <string.h>

#include "column/collect.h"
#include "column/kernels/hash/hash_table.h"
#include "column/kernels/hash/radix_partition.h"
#include "column/kernels/sort/row_key.h"

/* About so many rows go through one hash table. */
#define PARTITION_ROWS 32768

/* One table. The columns of `keys` are its keys, the number of each row, and what counts them. */
struct partitioned {
    dk_table *keys;
    int64_t starts[RADIX_PARTS_MAX + 1];
    struct vec is_kept; /* by row */
    struct vec sums;    /* by row; only those of rows that are kept are written */
};

struct search {
    const dk_task *task;
    const struct distinct_input *input;
    struct memory *memory;
    int32_t nparts;
    struct partitioned *tables;
    struct kept_rows *out;
};

/* ---- partitioning ---- */

static dk_status number_rows(struct memory *memory, int64_t nrows, struct column **out)
{
    struct buffer *buffer = buffer_new(memory, (size_t)nrows * sizeof(int32_t));
    if (!buffer)
        return DK_ENOMEM;
    int32_t *numbers = buffer->data;
    for (int32_t i = 0; i < nrows; i++)
        numbers[i] = i;
    *out = column_new(memory, DK_INT32, nrows, buffer, NULL, NULL, NULL);
    return *out ? DK_OK : DK_ENOMEM;
}

/* `columns` gets those of `struct partitioned`, with references. */
static dk_status list_columns(const struct search *search, const dk_table *table,
                              struct column **columns)
{
    const struct distinct_input *input = search->input;
    for (int32_t i = 0; i < input->nkeys; i++) {
        if (table->columns[i]->view.type == DK_CATEGORY)
            DK_TRY(key_decode(search->memory, &table->columns[i]->view, &columns[i]));
        else
            columns[i] = column_ref(table->columns[i]);
    }
    if (input->counted >= 0)
        columns[input->nkeys + 1] = column_ref(table->columns[input->counted]);
    return number_rows(search->memory, table->nrows, &columns[input->nkeys]);
}

static dk_status partition_table(void *self, size_t i, int32_t lane, dk_error *err)
{
    const struct search *search = self;
    const dk_table *table = search->input->tables[i];
    struct partitioned *out = &search->tables[i];
    struct column *columns[ROW_KEY_MAX + 2] = {NULL};
    int32_t ncolumns = search->input->nkeys + 1 + (search->input->counted >= 0);
    dk_table *keys = NULL;
    (void)lane, (void)err;
    if (table->nrows > INT32_MAX)
        return DK_EOVERFLOW;
    DK_TRY(vec_reset(&out->is_kept, table->nrows));
    DK_TRY(vec_reset(&out->sums, search->input->counted >= 0 ? table->nrows : 0));
    if (table->nrows)
        memset(out->is_kept.data, 0, (size_t)table->nrows);
    dk_status status = list_columns(search, table, columns);
    if (status == DK_OK)
        status = table_new(search->memory, table->nrows, ncolumns, NULL, columns, NULL, NULL, false,
                           &keys);
    if (status == DK_OK)
        status = radix_partition_by_keys(keys, search->input->nkeys, search->nparts, out->starts,
                                         &out->keys);
    dk_table_unref(keys);
    for (int32_t k = 0; k < ncolumns; k++)
        column_unref(columns[k]);
    return status;
}

/* ---- one partition ---- */

/* Its rows of all tables. */
struct partition {
    struct table_rows *slices; /* one a table */
    struct column *keys[ROW_KEY_MAX];
    struct vec numbers; /* the group of each row */
    struct vec chosen;  /* the row that is kept of each group */
    struct vec sums;    /* of each group */
};

static const void *slice_data(const struct table_rows *slice, int32_t column)
{
    return view_slice(&slice->table->columns[column]->view, slice->start, slice->nrows).data;
}

static dk_status find_groups(const struct search *search, struct partition *partition)
{
    const struct distinct_input *input = search->input;
    struct view keys[ROW_KEY_MAX] = {0};
    for (int32_t i = 0; i < input->nkeys; i++) {
        DK_TRY(column_collect(search->memory, partition->slices, input->ntables, i,
                              &partition->keys[i], NULL));
        keys[i] = partition->keys[i]->view;
    }
    DK_TRY(vec_reset(&partition->numbers, keys->nrows));
    DK_TRY(vec_reset(&partition->chosen, keys->nrows));
    struct hashed_groups groups = {partition->numbers.data, partition->chosen.data, 0};
    DK_TRY(hash_table_group(search->memory, keys, input->nkeys, true, &groups));
    partition->chosen.nrows = groups.count;
    for (int64_t i = 0; input->keeps_last && i < keys->nrows; i++)
        groups.firsts[groups.numbers[i]] = i;
    return DK_OK;
}

static dk_status sum_groups(const struct search *search, struct partition *partition)
{
    const uint32_t *numbers = partition->numbers.data;
    DK_TRY(vec_reset(&partition->sums, partition->chosen.nrows));
    uint64_t *sums = partition->sums.data;
    for (int64_t i = 0; i < partition->chosen.nrows; i++)
        sums[i] = 0;
    for (size_t k = 0; k < search->input->ntables; k++) {
        const struct table_rows *slice = &partition->slices[k];
        const uint64_t *counts = slice_data(slice, search->input->nkeys + 1);
        for (int64_t i = 0; i < slice->nrows; i++)
            sums[*numbers++] += counts[i];
    }
    return DK_OK;
}

/* Each row is in one partition, so threads write different elements. */
static void mark_rows(const struct search *search, const struct partition *partition)
{
    const uint32_t *numbers = partition->numbers.data;
    const int64_t *chosen = partition->chosen.data, *sums = partition->sums.data;
    int64_t first = 0;
    for (size_t k = 0; k < search->input->ntables; first += partition->slices[k++].nrows) {
        const int32_t *rows = slice_data(&partition->slices[k], search->input->nkeys);
        uint8_t *is_kept = search->tables[k].is_kept.data;
        int64_t *row_sums = search->tables[k].sums.data, nrows = partition->slices[k].nrows;
        for (int64_t i = 0; i < nrows; i++)
            is_kept[rows[i]] = chosen[numbers[first + i]] == first + i;
        for (int64_t i = 0; search->input->counted >= 0 && i < nrows; i++)
            row_sums[rows[i]] = sums[numbers[first + i]];
    }
}

static dk_status search_partition(void *self, size_t part, int32_t lane, dk_error *err)
{
    const struct search *search = self;
    size_t ntables = search->input->ntables, nbytes = ntables * sizeof(struct table_rows);
    (void)lane, (void)err;
    if (dk_task_is_cancelled(search->task))
        return DK_ECANCELED;
    struct partition partition = {.slices = memory_alloc(search->memory, nbytes)};
    if (!partition.slices)
        return DK_ENOMEM;
    vec_init(&partition.numbers, search->memory, DK_UINT32);
    vec_init(&partition.chosen, search->memory, DK_INT64);
    vec_init(&partition.sums, search->memory, DK_INT64);
    for (size_t i = 0; i < ntables; i++) {
        const int64_t *starts = search->tables[i].starts + part;
        partition.slices[i] = (struct table_rows){
            .table = search->tables[i].keys, .start = starts[0], .nrows = starts[1] - starts[0]};
    }
    dk_status status = find_groups(search, &partition);
    if (status == DK_OK && search->input->counted >= 0)
        status = sum_groups(search, &partition);
    if (status == DK_OK)
        mark_rows(search, &partition);
    for (int32_t i = 0; i < search->input->nkeys; i++)
        column_unref(partition.keys[i]);
    vec_deinit(&partition.numbers);
    vec_deinit(&partition.chosen);
    vec_deinit(&partition.sums);
    memory_free(search->memory, partition.slices, nbytes);
    return status;
}

/* ---- all of them ---- */

static dk_status list_kept_rows(void *self, size_t table, int32_t lane, dk_error *err)
{
    const struct search *search = self;
    struct partitioned *from = &search->tables[table];
    struct kept_rows *out = &search->out[table];
    const uint8_t *is_kept = from->is_kept.data;
    int64_t count = 0, nrows = from->is_kept.nrows;
    (void)lane, (void)err;
    dk_table_unref(from->keys);
    from->keys = NULL;
    for (int64_t i = 0; i < nrows; i++)
        count += is_kept[i];
    DK_TRY(vec_reset(&out->rows, count));
    DK_TRY(vec_reset(&out->sums, search->input->counted >= 0 ? count : 0));
    int64_t *rows = out->rows.data, *sums = out->sums.data;
    for (int64_t i = 0, at = 0; at < count; i++) {
        rows[at] = i; /* written always, kept when it is marked */
        at += is_kept[i];
    }
    for (int64_t i = 0; i < out->sums.nrows; i++)
        sums[i] = ((const int64_t *)from->sums.data)[rows[i]];
    return DK_OK;
}

static dk_status search_tables(struct search *search)
{
    size_t ntables = search->input->ntables;
    int64_t nrows = 0;
    for (size_t i = 0; i < ntables; i++)
        nrows += search->input->tables[i]->nrows;
    int64_t nparts = nrows / PARTITION_ROWS + 1;
    search->nparts = nparts < RADIX_PARTS_MAX ? (int32_t)nparts : RADIX_PARTS_MAX;
    const struct task_parts phases[] = {
        {ntables, nrows, partition_table, search, false},
        {(size_t)search->nparts, nrows, search_partition, search, false},
        {ntables, nrows, list_kept_rows, search, false}};
    dk_error ignored = {0};
    for (size_t i = 0; i < sizeof(phases) / sizeof(*phases); i++)
        DK_TRY(task_share(search->task, &phases[i], &ignored));
    return DK_OK;
}

dk_status hash_distinct(const dk_task *task, const struct distinct_input *input,
                        struct kept_rows *out)
{
    struct memory *memory = input->tables[0]->memory;
    size_t nbytes = input->ntables * sizeof(struct partitioned);
    struct search search = {task, input, memory, 0, memory_calloc(memory, nbytes), out};
    if (!search.tables)
        return DK_ENOMEM;
    for (size_t i = 0; i < input->ntables; i++) {
        vec_init(&search.tables[i].is_kept, memory, DK_BOOL);
        vec_init(&search.tables[i].sums, memory, DK_INT64);
    }
    dk_status status = search_tables(&search);
    for (size_t i = 0; i < input->ntables; i++) {
        dk_table_unref(search.tables[i].keys);
        vec_deinit(&search.tables[i].is_kept);
        vec_deinit(&search.tables[i].sums);
    }
    memory_free(memory, search.tables, nbytes);
    return status;
}
