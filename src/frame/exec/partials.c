#include "frame/exec/partials.h"

#include "base/error.h"
#include "column/kernels/hash/hash_table.h"
#include "column/kernels/sort/sort_keys.h"
#include "graph/value.h"

/* Rows whose keys are written at a time. */
#define CHUNK_ROWS 16384

static dk_value item_of(dk_value value, int64_t in_list)
{
    size_t count = 0;
    if (in_list < 0)
        return value;
    const dk_value *items = value.kind == DK_KIND_LIST ? dk_value_items(value, &count) : NULL;
    return (uint64_t)in_list < count ? items[in_list] : dk_value_null();
}

/* The partials of a list of them; NULL: it is one itself. */
static const dk_value *partials_in(dk_value value, size_t *count)
{
    const dk_value *items = value.kind == DK_KIND_LIST ? dk_value_items(value, count) : NULL;
    return items && *count && items[0].kind == DK_KIND_LIST ? items : NULL;
}

static size_t count_partials(dk_value value)
{
    size_t count = 0, sum = 0;
    const dk_value *items = partials_in(value, &count);
    for (size_t i = 0; items && i < count; i++)
        sum += count_partials(items[i]);
    return items ? sum : 1;
}

/* Writes NULL where there are none.   Returns whether it is a table of so many numbers, or null. */
static bool read_starts(dk_value value, int64_t count, const int64_t **out)
{
    *out = NULL;
    if (value.kind == DK_KIND_NULL)
        return true;
    const dk_table *table = value.kind == DK_KIND_TABLE ? value.as.table : NULL;
    if (!table || table->ncolumns != 1 || table->nrows != count ||
        table->columns[0]->view.type != DK_INT64)
        return false;
    *out = table->columns[0]->view.data;
    return true;
}

static const dk_table *table_of(dk_value value)
{
    return value.kind == DK_KIND_TABLE ? value.as.table : NULL;
}

/* The lists of keys that are numbers, and those of the groups; `out` has its tables and rows. */
static bool read_lists(const dk_value *items, struct partial *out)
{
    const dk_table *lists = table_of(items[ITEM_LISTS]);
    const dk_table *starts = table_of(items[ITEM_LIST_STARTS]);
    const dk_table *numbers = table_of(items[ITEM_STATE_NUMBERS]);
    if (!lists || !starts || !numbers || lists->ncolumns != 1 || starts->ncolumns != 1 ||
        numbers->ncolumns != 1 || starts->columns[0]->view.type != DK_INT64 ||
        numbers->columns[0]->view.type != DK_UINT64 || numbers->nrows != out->tables[0]->nrows ||
        !out->rows->ncolumns || out->rows->columns[0]->view.type != DK_UINT64)
        return false;
    out->state_numbers = numbers->columns[0]->view.data;
    return key_lists_open(&lists->columns[0]->view, starts->columns[0]->view.data,
                          (int32_t)starts->nrows - 1, &out->lists);
}

static bool read_partial(dk_value value, size_t ntables, dk_table **tables, struct partial *out)
{
    size_t count = 0;
    const dk_value *items = value.kind == DK_KIND_LIST ? dk_value_items(value, &count) : NULL;
    *out = (struct partial){.tables = tables};
    if (!items || count != ITEM_TABLES + ntables ||
        !read_starts(items[ITEM_STARTS], (int64_t)ntables * (GROUP_PARTS + 1), &out->starts) ||
        !read_starts(items[ITEM_ROW_STARTS], GROUP_PARTS + 1, &out->row_starts))
        return false;
    for (size_t i = 0; i < ntables; i++) {
        if (items[ITEM_TABLES + i].kind != DK_KIND_TABLE)
            return false;
        tables[i] = items[ITEM_TABLES + i].as.table;
    }
    out->is_sorted = items[ITEM_IS_SORTED].kind == DK_KIND_BOOL;
    if (items[ITEM_ROWS].kind != DK_KIND_TABLE)
        return !out->row_starts;
    out->rows = items[ITEM_ROWS].as.table;
    if (!out->starts || items[ITEM_LISTS].kind != DK_KIND_NULL)
        return out->starts && read_lists(items, out);
    return out->is_sorted || out->row_starts;
}

static bool read_all(dk_value value, struct partials *out)
{
    size_t count = 0;
    const dk_value *items = partials_in(value, &count);
    for (size_t i = 0; items && i < count; i++)
        if (!read_all(items[i], out))
            return false;
    if (items)
        return true;
    struct partial *partial = &out->all[out->count];
    if (!read_partial(value, out->ntables, out->tables + out->count * out->ntables, partial))
        return false;
    out->nloose += partial->rows ? partial->rows->nrows : 0;
    out->nnumbered += partial->lists.ncolumns > 0;
    out->nsorted += partial->is_sorted;
    out->nrows += partial->tables[0]->nrows + (partial->rows ? partial->rows->nrows : 0);
    for (size_t i = 1; i < out->ntables; i++)
        out->npairs += partial->tables[i]->nrows;
    out->count++;
    return true;
}

dk_status partials_open(struct memory *memory, const struct groups *like, const dk_value *values,
                        size_t nvalues, int64_t in_list, struct partials *out, dk_error *err)
{
    size_t count = 0;
    *out = (struct partials){.memory = memory, .ntables = (size_t)groups_npartials(like)};
    for (size_t i = 0; i < nvalues; i++)
        count += count_partials(item_of(values[i], in_list));
    out->all = memory_alloc(memory, count * sizeof(*out->all));
    out->tables = memory_alloc(memory, count * out->ntables * sizeof(*out->tables));
    bool are_partials = true;
    for (size_t i = 0; i < nvalues && out->all && out->tables && are_partials; i++)
        are_partials = read_all(item_of(values[i], in_list), out);
    if (out->all && out->tables && are_partials)
        return DK_OK;
    memory_free(memory, out->all, count * sizeof(*out->all));
    memory_free(memory, out->tables, count * out->ntables * sizeof(*out->tables));
    *out = (struct partials){.memory = memory};
    return are_partials ? error_nomem(err)
                        : error_set(err, DK_ETYPE, "the partial groupby results are invalid");
}

void partials_close(struct partials *partials)
{
    for (size_t i = 0; i < partials->count; i++) {
        column_unref(partials->all[i].made[0]);
        column_unref(partials->all[i].made[1]);
    }
    memory_free(partials->memory, partials->all, partials->count * sizeof(*partials->all));
    memory_free(partials->memory, partials->tables,
                partials->count * partials->ntables * sizeof(*partials->tables));
}

/* The keys of a partial that has sorted groups and nothing else; NULL: it is another kind. */
static const struct view *sorted_keys(const struct partial *partial)
{
    const dk_table *table = partial->tables[0];
    if (!partial->is_sorted || partial->rows || !table->ncolumns || !table->nrows)
        return NULL;
    const struct view *keys = &table->columns[0]->view;
    return keys->type == DK_TEXT || keys->type == DK_CATEGORY ? NULL : keys;
}

int64_t partials_count_overlapping(const struct partials *partials)
{
    const struct view *sample = NULL;
    int64_t count = 0;
    for (size_t i = 0; i < partials->count && !sample; i++)
        sample = sorted_keys(&partials->all[i]);
    if (!sample)
        return 0;
    uint64_t key = sort_key_at(sample, sample->nrows / 2);
    for (size_t i = 0; i < partials->count; i++) {
        const struct view *keys = sorted_keys(&partials->all[i]);
        count +=
            !keys || (sort_key_at(keys, 0) <= key && key <= sort_key_at(keys, keys->nrows - 1));
    }
    return count;
}

static dk_status feed_rows(const dk_table *rows, struct groups *groups, dk_error *err)
{
    size_t nbytes = (size_t)rows->ncolumns * sizeof(struct view);
    struct view *values = memory_alloc(rows->memory, nbytes);
    if (!values)
        return error_nomem(err);
    for (int32_t i = 0; i < rows->ncolumns; i++)
        values[i] = rows->columns[i]->view;
    dk_status status = groups_update(groups, &values[0], values + 1, rows->nrows, err);
    memory_free(rows->memory, values, nbytes);
    return status;
}

static dk_status add_taken(const dk_table *table, const int64_t *rows, int64_t nrows,
                           struct groups *groups, dk_error *err)
{
    dk_table *taken = NULL;
    DK_TRY(table_take(table, 0, rows, nrows, true, &taken, err));
    dk_status status = feed_rows(taken, groups, err);
    dk_table_unref(taken);
    return status;
}

static dk_status add_rows(const struct partial *partial, int32_t from, int32_t to,
                          struct groups *groups, dk_error *err)
{
    int64_t start = partial->row_starts[from], stop = partial->row_starts[to];
    dk_table *window = NULL;
    if (start < 0 || stop < start || stop > partial->rows->nrows)
        return error_set(err, DK_EPARSE, "the row ranges of a partial groupby result are invalid");
    if (table_window(partial->rows, start, stop - start, &window) != DK_OK)
        return error_nomem(err);
    dk_status status = feed_rows(window, groups, err);
    dk_table_unref(window);
    return status;
}

/* ---- rows whose parts nobody has found ---- */

/* Some rows with their keys, which may be numbers; `texts` has room for them. */
static dk_status take_chunk(const struct partial *partial, int64_t start, int64_t nrows,
                            struct vec *texts, dk_table **out)
{
    dk_table *rows = NULL;
    if (!partial->lists.ncolumns)
        return table_window(partial->rows, start, nrows, out);
    struct column *numbers = partial->rows->columns[0], *key = NULL;
    const uint64_t *data = numbers->view.data;
    DK_TRY(key_lists_write(&partial->lists, data + start, nrows, texts));
    DK_TRY(vec_freeze(texts, &key));
    dk_status status = table_window(partial->rows, start, nrows, &rows);
    if (status == DK_OK) {
        column_unref(rows->columns[0]);
        rows->columns[0] = key; /* nobody else has this table yet */
        *out = rows;
    } else {
        column_unref(key);
    }
    return status;
}

/* `parts` and `rows` have room for those of the table. */
static dk_status add_parts(const dk_table *table, int32_t from, int32_t to, uint32_t *parts,
                           int64_t *rows, struct groups *groups, dk_error *err)
{
    int64_t count = 0;
    hash_partitions(&table->columns[0]->view, 1, GROUP_PARTS, parts);
    for (int64_t i = 0; i < table->nrows; i++)
        if (parts[i] >= (uint32_t)from && parts[i] < (uint32_t)to)
            rows[count++] = i;
    return add_taken(table, rows, count, groups, err);
}

static dk_status add_chunks(const struct partial *partial, int32_t from, int32_t to,
                            struct groups *groups, struct memory *memory, dk_error *err)
{
    uint32_t *parts = memory_alloc(memory, CHUNK_ROWS * sizeof(*parts));
    int64_t *rows = memory_alloc(memory, CHUNK_ROWS * sizeof(*rows));
    dk_status status = parts && rows ? DK_OK : error_nomem(err);
    for (int64_t start = 0; start < partial->rows->nrows && status == DK_OK; start += CHUNK_ROWS) {
        int64_t left = partial->rows->nrows - start;
        struct vec texts;
        dk_table *table = NULL;
        vec_init(&texts, memory, DK_TEXT);
        if (take_chunk(partial, start, left < CHUNK_ROWS ? left : CHUNK_ROWS, &texts, &table) !=
            DK_OK)
            status = error_nomem(err);
        else
            status = from == 0 && to == GROUP_PARTS
                         ? feed_rows(table, groups, err)
                         : add_parts(table, from, to, parts, rows, groups, err);
        dk_table_unref(table);
        vec_deinit(&texts);
    }
    memory_free(memory, parts, CHUNK_ROWS * sizeof(*parts));
    memory_free(memory, rows, CHUNK_ROWS * sizeof(*rows));
    return status;
}

static dk_status merge_one(const struct partial *partial, int32_t from, int32_t to,
                           struct groups *groups, struct memory *memory, dk_error *err)
{
    DK_TRY(partial->starts
               ? groups_merge_parts(groups, NULL, partial->tables, partial->starts, from, to, err)
               : groups_merge(groups, partial->tables, err));
    if (partial->rows && !partial->row_starts)
        return add_chunks(partial, from, to, groups, memory, err);
    return partial->rows ? add_rows(partial, from, to, groups, err) : DK_OK;
}

dk_status partials_merge(const struct partials *partials, const dk_task *task, int32_t from,
                         int32_t to, struct groups *groups, dk_error *err)
{
    for (size_t i = 0; i < partials->count; i++) {
        if (dk_task_is_cancelled(task))
            return error_set(err, DK_ECANCELED, "the computation was cancelled");
        DK_TRY(merge_one(&partials->all[i], from, to, groups, partials->memory, err));
        /* The first one says nothing about how many are new, and a few parts have few groups. */
        if (i > 0 && to - from == GROUP_PARTS)
            DK_TRY(groups_expect(groups, partials->count - 1 - i, err));
    }
    return DK_OK;
}
