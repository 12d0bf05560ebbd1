/* frame.distinct(): the first or last row of each key, of one partition or of several. */
#include <cdask/distinct.h>

#include "column/collect.h"
#include "column/kernels/hash/distinct.h"
#include "column/kernels/hash/hash_table.h"
#include "column/kernels/sort/row_key.h"
#include "frame/ops/distinct/dense_keys.h"
#include "frame/ops/distinct/distinct.h"
#include "frame/ops/distinct/hash_distinct.h"
#include "frame/ops/make_table.h"
#include "frame/ops/tasks.h"
#include "graph/task_parallel.h"

/* Fewer rows need no radix partitions. */
#define PARTITIONED_ROWS_MIN 32768

/* The numbers follow the first argument. */
enum {
    ARG_IS_LAST,
    ARG_KEEP = 1 + DISTINCT_KEEP,
    ARG_NKEYS = 1 + DISTINCT_NKEYS,
    ARG_COUNTED = 1 + DISTINCT_COUNTED,
    ARG_RENUMBERS = 1 + DISTINCT_RENUMBERS,
    ARG_OUTPUTS = 1 + DISTINCT_OUTPUTS
};

struct distinct {
    struct memory *memory;
    struct parallel parallel;
    struct distinct_input input;
    bool drops_repeated;
    bool renumbers;
    const dk_value *outputs; /* numbers of columns; NULL: all */
    int32_t noutputs;
    struct dense_set dense; /* of the key, if `is_dense` */
    bool is_dense;
    struct kept_rows *kept;    /* one a table */
    struct table_rows *slices; /* the same */
};

/* ---- choosing rows ---- */

static void list_keys(const struct distinct_input *input, struct view *keys)
{
    for (int32_t i = 0; i < input->nkeys; i++)
        keys[i] = input->tables[0]->columns[i]->view;
}

/* Whether one table has so many keys that no cache holds them. */
static dk_status has_many_keys(const struct distinct_input *input, bool *out)
{
    const dk_table *table = input->tables[0];
    struct view keys[ROW_KEY_MAX];
    double nkeys = 0;
    *out = false;
    if (table->nrows < PARTITIONED_ROWS_MIN)
        return DK_OK;
    list_keys(input, keys);
    DK_TRY(hash_table_estimate(table->memory, keys, input->nkeys, table->nrows, &nkeys));
    *out = 3 * nkeys > (double)table->nrows;
    return DK_OK;
}

static dk_status choose_of_few(const struct distinct_input *input, struct kept_rows *out)
{
    const dk_table *table = input->tables[0];
    struct view keys[ROW_KEY_MAX];
    list_keys(input, keys);
    DK_TRY(vec_reset(&out->rows, table->nrows + 1));
    bool has_sums = input->counted >= 0 || input->keeps_last;
    if (has_sums)
        DK_TRY(vec_reset(&out->sums, table->nrows + 1));
    DK_TRY(distinct_rows(table->memory, &(struct distinct_keys){keys, input->nkeys},
                         input->counted < 0 ? NULL : table->columns[input->counted]->view.data,
                         input->keeps_last, out->rows.data, has_sums ? out->sums.data : NULL,
                         &out->rows.nrows));
    out->sums.nrows = has_sums ? out->rows.nrows : 0;
    return DK_OK;
}

static dk_status measure_density(struct distinct *distinct, dk_error *err)
{
    const struct distinct_input *input = &distinct->input;
    if (input->nkeys != 1 || input->counted >= 0 || input->keeps_last)
        return DK_OK;
    dk_status status =
        dense_keys_measure(&distinct->parallel, input, &distinct->dense, &distinct->is_dense);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* Only the last task knows which rows have no equal one anywhere. */
static void drop_repeated(struct kept_rows *kept)
{
    int64_t *rows = kept->rows.data, *sums = kept->sums.data, count = 0;
    for (int64_t i = 0; i < kept->rows.nrows; i++) {
        rows[count] = rows[i];
        sums[count] = sums[i];
        count += sums[i] == 1;
    }
    kept->rows.nrows = kept->sums.nrows = count;
}

/* ---- the result ---- */

static dk_status collect_sums(const struct distinct *distinct, struct column **out)
{
    struct vec sums;
    dk_status status = DK_OK;
    vec_init(&sums, distinct->memory, DK_INT64);
    for (size_t i = 0; i < distinct->input.ntables && status == DK_OK; i++) {
        struct view view = vec_view(&distinct->kept[i].sums);
        status = vec_append_view(&sums, &view);
    }
    if (status == DK_OK)
        status = vec_freeze(&sums, out);
    vec_deinit(&sums);
    return status;
}

static dk_status make_output(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct distinct *distinct = self;
    int32_t column = distinct->outputs ? (int32_t)distinct->outputs[i].as.integer : i;
    if (column == distinct->input.counted)
        return collect_sums(distinct, out) == DK_OK ? DK_OK : error_nomem(err);
    return column_collect(distinct->memory, distinct->slices, distinct->input.ntables, column, out,
                          err);
}

static dk_status make_result(const struct distinct *distinct, dk_table **out, dk_error *err)
{
    const dk_table *like = distinct->input.tables[0];
    struct column *index = NULL;
    int64_t nrows = 0;
    for (size_t i = 0; i < distinct->input.ntables; i++) {
        struct kept_rows *kept = &distinct->kept[i];
        if (distinct->drops_repeated)
            drop_repeated(kept);
        distinct->slices[i] = (struct table_rows){
            .table = distinct->input.tables[i], .rows = kept->rows.data, .nrows = kept->rows.nrows};
        nrows += kept->rows.nrows;
    }
    if (distinct->renumbers)
        index = column_range(distinct->memory, 0, nrows);
    else
        DK_TRY(column_collect(distinct->memory, distinct->slices, distinct->input.ntables,
                              like->ncolumns, &index, err));
    if (!index)
        return error_nomem(err);
    dk_status status = make_table(like, index, distinct->noutputs, make_output, distinct, out, err);
    column_unref(index);
    return status;
}

static dk_status choose_error(dk_status status, dk_error *err)
{
    if (status == DK_EOVERFLOW)
        return error_set(err, status, "there are too many distinct rows for one table");
    if (status == DK_ECANCELED)
        return error_set(err, status, "the computation was cancelled");
    return error_nomem(err);
}

static dk_status keep_rows(const dk_task *task, struct distinct distinct, bool are_many,
                           dk_table **out, dk_error *err)
{
    size_t ntables = distinct.input.ntables;
    distinct.kept = memory_calloc(distinct.memory, ntables * sizeof(*distinct.kept));
    distinct.slices = memory_alloc(distinct.memory, ntables * sizeof(*distinct.slices));
    for (size_t i = 0; distinct.kept && i < ntables; i++) {
        vec_init(&distinct.kept[i].rows, distinct.memory, DK_INT64);
        vec_init(&distinct.kept[i].sums, distinct.memory, DK_INT64);
    }
    dk_status status = distinct.kept && distinct.slices ? DK_OK : DK_ENOMEM;
    if (status == DK_OK && distinct.is_dense)
        status =
            dense_keys_choose(&distinct.parallel, &distinct.input, distinct.dense, distinct.kept);
    else if (status == DK_OK)
        status = are_many ? hash_distinct(task, &distinct.input, distinct.kept)
                          : choose_of_few(&distinct.input, distinct.kept);
    status = status == DK_OK ? make_result(&distinct, out, err) : choose_error(status, err);
    for (size_t i = 0; distinct.kept && i < ntables; i++) {
        vec_deinit(&distinct.kept[i].rows);
        vec_deinit(&distinct.kept[i].sums);
    }
    memory_free(distinct.memory, distinct.kept, ntables * sizeof(*distinct.kept));
    memory_free(distinct.memory, distinct.slices, ntables * sizeof(*distinct.slices));
    return status;
}

/* ---- the task ---- */

/* A partition whose rows hardly repeat is passed on: a copy of most rows is no gain. */
static dk_status reduce_one(const dk_task *task, struct distinct *distinct, dk_table **out,
                            dk_error *err)
{
    bool are_many = false;
    DK_TRY(measure_density(distinct, err));
    if (distinct->is_dense &&
        distinct->dense.max - distinct->dense.min < distinct->dense.nrows / 3 * 2)
        return keep_rows(task, *distinct, false, out, err);
    if (has_many_keys(&distinct->input, &are_many) != DK_OK)
        return error_nomem(err);
    if (!are_many || distinct->outputs)
        return keep_rows(task, *distinct, are_many, out, err);
    *out = dk_table_ref(distinct->input.tables[0]);
    return DK_OK;
}

static dk_status reduce_several(const dk_task *task, struct distinct distinct, dk_table **out,
                                dk_error *err)
{
    struct distinct_input *input = &distinct.input;
    dk_table *whole = NULL;
    int64_t nrows = 0;
    for (size_t i = 0; i < input->ntables; i++) {
        DK_TRY(table_check_alike(input->tables[0], input->tables[i], err));
        nrows += input->tables[i]->nrows;
    }
    DK_TRY(measure_density(&distinct, err));
    if (nrows >= PARTITIONED_ROWS_MIN)
        return keep_rows(task, distinct, true, out, err);
    DK_TRY(table_concat(distinct.memory, input->tables, input->ntables, &whole, err));
    input->tables = &whole;
    input->ntables = 1;
    dk_status status = keep_rows(task, distinct, false, out, err);
    dk_table_unref(whole);
    return status;
}

static bool is_between(dk_value value, int64_t least, int64_t end)
{
    return value.kind == DK_KIND_INT && value.as.integer >= least && value.as.integer < end;
}

/* The first table is args[first]. */
static bool are_arguments(const dk_value *args, size_t nargs, size_t first)
{
    if (first < ARG_OUTPUTS || first >= nargs || args[ARG_IS_LAST].kind != DK_KIND_BOOL)
        return false;
    for (size_t i = first; i < nargs; i++) {
        if (args[i].kind != DK_KIND_TABLE)
            return false;
    }
    const dk_table *table = args[first].as.table;
    for (size_t i = ARG_OUTPUTS; i < first; i++) {
        if (!is_between(args[i], 0, table->ncolumns))
            return false;
    }
    if (!is_between(args[ARG_NKEYS], 1, ROW_KEY_MAX + 1) ||
        args[ARG_NKEYS].as.integer > table->ncolumns ||
        !is_between(args[ARG_COUNTED], -1, table->ncolumns))
        return false;
    int64_t counted = args[ARG_COUNTED].as.integer;
    return counted < 0 ? args[ARG_KEEP].as.integer != DK_KEEP_NONE
                       : table->columns[counted]->view.type == DK_INT64;
}

dk_status keep_distinct(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err)
{
    size_t first = 1;
    while (first < nargs && args[first].kind == DK_KIND_INT)
        first++;
    if (!are_arguments(args, nargs, first))
        return task_wrong_arguments("frame.distinct", err);
    struct memory *memory = args[first].as.table->memory;
    size_t ntables = nargs - first;
    dk_table **tables = memory_alloc(memory, ntables * sizeof(*tables)), *out = NULL;
    if (!tables)
        return error_nomem(err);
    for (size_t i = 0; i < ntables; i++)
        tables[i] = args[first + i].as.table;
    bool is_last = args[ARG_IS_LAST].as.boolean;
    struct distinct distinct = {
        .memory = memory,
        .parallel = task_parallel(task, is_last ? 1 : SIBLINGS_UNKNOWN),
        .input = {tables, ntables, (int32_t)args[ARG_NKEYS].as.integer,
                  (int32_t)args[ARG_COUNTED].as.integer, args[ARG_KEEP].as.integer == DK_KEEP_LAST},
        .drops_repeated = is_last && args[ARG_KEEP].as.integer == DK_KEEP_NONE,
        .renumbers = is_last && args[ARG_RENUMBERS].as.integer,
        .outputs = is_last ? args + ARG_OUTPUTS : NULL,
        .noutputs = is_last ? (int32_t)(first - ARG_OUTPUTS) : args[first].as.table->ncolumns,
    };
    dk_status status = ntables == 1 ? reduce_one(task, &distinct, &out, err)
                                    : reduce_several(task, distinct, &out, err);
    memory_free(memory, tables, ntables * sizeof(*tables));
    if (status == DK_OK)
        *result = dk_value_table(out);
    return status;
}
