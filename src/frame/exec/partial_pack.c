/* What passes tell of their groups, as a value. */
#include "base/memory_room.h"
#include "column/kernels/join/align.h"
#include "column/kernels/hash/radix_partition.h"
#include "frame/exec/partials.h"
#include "graph/value.h"

/* A table of one column.   Ownership: *takes* the column (NULL: there was no memory for it). */
static dk_status wrap_column(struct column *column, dk_value *out)
{
    dk_table *table = NULL;
    if (!column)
        return DK_ENOMEM;
    dk_status status =
        table_new(column->memory, column->view.nrows, 1, NULL, &column, NULL, NULL, true, &table);
    column_unref(column);
    if (status == DK_OK)
        *out = dk_value_table(table);
    return status;
}

/* A table of numbers.   Ownership: *takes* the vec's values. */
static dk_status wrap_numbers(struct vec *numbers, dk_value *out)
{
    struct column *column = NULL;
    DK_TRY(vec_freeze(numbers, &column));
    return wrap_column(column, out);
}

/* Groups whose keys ascend stay in that order, all in the first part: they are merged by ranges. */
static dk_status put_sorted(const struct groups *groups, struct vec *starts, dk_value *items,
                            dk_error *err)
{
    dk_table *table = NULL;
    if (vec_reset(starts, GROUP_PARTS + 1) != DK_OK)
        return error_nomem(err);
    DK_TRY(groups_partial(groups, &table, err));
    items[ITEM_TABLES] = dk_value_table(table);
    items[ITEM_IS_SORTED] = dk_value_bool(true);
    for (int32_t part = 0; part <= GROUP_PARTS; part++)
        ((int64_t *)starts->data)[part] = part ? table->nrows : 0;
    return wrap_numbers(starts, &items[ITEM_STARTS]) == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status partition_groups(const struct partial_input *input, struct vec *starts,
                                  dk_table **tables, dk_error *err)
{
    const struct groups *groups = input->groups;
    struct column *key = NULL;
    if (vec_reset(starts, (int64_t)groups_npartials(groups) * (GROUP_PARTS + 1)) != DK_OK ||
        (!input->group_keys && groups_keys(groups, &key) != DK_OK))
        return error_nomem(err);
    dk_status status = groups_partial_by_part(groups, key ? &key->view : input->group_keys,
                                              input->nkeys, starts->data, tables, err);
    column_unref(key);
    return status;
}

static dk_status put_tables(const struct partial_input *input, struct vec *starts,
                            dk_table **tables, dk_value *items, dk_error *err)
{
    DK_TRY(input->nkeys ? partition_groups(input, starts, tables, err)
                        : groups_partial(input->groups, tables, err));
    for (int32_t i = 0, npartials = groups_npartials(input->groups); i < npartials; i++)
        items[ITEM_TABLES + i] = dk_value_table(tables[i]);
    return !input->nkeys || wrap_numbers(starts, &items[ITEM_STARTS]) == DK_OK ? DK_OK
                                                                               : error_nomem(err);
}

/* Replaces the rows by a copy in which those of each part are neighbours. */
static dk_status partition_rows(int32_t nkeys, struct vec *starts, dk_value *items)
{
    dk_table *rows = items[ITEM_ROWS].as.table, *partitioned = NULL;
    DK_TRY(vec_reset(starts, GROUP_PARTS + 1));
    DK_TRY(radix_partition_by_keys(rows, nkeys, GROUP_PARTS, starts->data, &partitioned));
    dk_table_unref(rows);
    items[ITEM_ROWS] = dk_value_table(partitioned);
    return wrap_numbers(starts, &items[ITEM_ROW_STARTS]);
}

/* ---- rows and their keys ---- */

/* The numbers of the rows, and behind them those of the groups. */
static dk_status put_numbers(struct column *numbers, const dk_table *rows, dk_value *items)
{
    dk_table *table = NULL;
    struct column *own = column_slice(numbers, 0, rows->nrows);
    dk_status status = own ? table_prepend(rows, &own, 1, &table) : DK_ENOMEM;
    column_unref(own);
    DK_TRY(status);
    items[ITEM_ROWS] = dk_value_table(table);
    return wrap_column(column_slice(numbers, rows->nrows, numbers->view.nrows - rows->nrows),
                       &items[ITEM_STATE_NUMBERS]);
}

/* False in `*done`: the numbers would be too large. */
static dk_status put_numbered(struct key_numbering *keys, const struct view *states,
                              const dk_table *rows, dk_value *items, bool *done)
{
    struct column *parts = NULL, *numbers = NULL;
    struct vec starts;
    vec_init(&starts, rows->memory, DK_INT64);
    DK_TRY(key_numbering_add_keys(keys, states));
    dk_status status = vec_reset(&starts, key_numbering_ncolumns(keys) + 1);
    if (status == DK_OK)
        status = key_numbering_finish(keys, &parts, starts.data, &numbers);
    *done = parts != NULL;
    if (status == DK_OK && *done)
        status = wrap_numbers(&starts, &items[ITEM_LIST_STARTS]);
    if (status == DK_OK && *done)
        status = wrap_column(column_ref(parts), &items[ITEM_LISTS]);
    if (status == DK_OK && *done)
        status = put_numbers(numbers, rows, items);
    column_unref(parts);
    column_unref(numbers);
    vec_deinit(&starts);
    return status;
}

static dk_status write_keys(const struct key_numbering *keys, const dk_table *rows, dk_table **out)
{
    struct vec texts;
    struct column *key = NULL;
    vec_init(&texts, rows->memory, DK_TEXT);
    dk_status status = key_numbering_write(keys, rows->nrows, &texts);
    if (status == DK_OK)
        status = vec_freeze(&texts, &key);
    if (status == DK_OK)
        status = table_prepend(rows, &key, 1, out);
    column_unref(key);
    vec_deinit(&texts);
    return status;
}

/* The rows of a table in another order, in its place. */
static dk_status reorder(dk_value *item, const int64_t *order)
{
    dk_table *rows = item->as.table, *sorted = NULL;
    DK_TRY(table_take(rows, 0, order, rows->nrows, true, &sorted, NULL));
    dk_table_unref(rows);
    *item = dk_value_table(sorted);
    return DK_OK;
}

/* Sorts a table by the first column of another, and that one too if it is another. */
static dk_status sort_by(dk_value *item, dk_value *keys)
{
    const dk_table *by = keys->as.table;
    size_t nbytes = (size_t)by->nrows * sizeof(int64_t);
    int64_t *order = memory_alloc_bulk(by->memory, nbytes);
    struct memory *memory = by->memory;
    dk_status status = order ? argsort(memory, &by->columns[0]->view, order) : DK_ENOMEM;
    if (status == DK_OK)
        status = reorder(item, order);
    if (status == DK_OK && keys != item)
        status = reorder(keys, order);
    memory_free(memory, order, nbytes);
    return status;
}

/* Where memory is short, rows and groups are sorted: then the tasks that merge some of them read
 * these alone, and not all that may have gone to disk. */
static dk_status sort_rows(const struct groups *groups, dk_value *items)
{
    dk_value *states = &items[ITEM_TABLES], *numbers = &items[ITEM_STATE_NUMBERS];
    if (!memory_wants_room(items[ITEM_ROWS].as.table->memory) || !groups_take_any_order(groups))
        return DK_OK;
    DK_TRY(sort_by(&items[ITEM_ROWS], &items[ITEM_ROWS]));
    DK_TRY(sort_by(states, numbers->kind == DK_KIND_TABLE ? numbers : states));
    items[ITEM_IS_SORTED] = dk_value_bool(true);
    return DK_OK;
}

static dk_status put_loose(const struct partial_input *input, struct vec *starts, dk_value *items)
{
    const struct groups *groups = input->groups;
    struct key_numbering *keys = input->numbered;
    dk_table *rows = input->rows;
    const struct view *states = &items[ITEM_TABLES].as.table->columns[0]->view;
    dk_table *table = NULL;
    bool done = false;
    if (keys)
        DK_TRY(put_numbered(keys, states, rows, items, &done));
    if (done)
        return sort_rows(groups, items);
    if (keys)
        DK_TRY(write_keys(keys, rows, &table));
    items[ITEM_ROWS] = dk_value_table(table ? table : dk_table_ref(rows));
    if (input->may_sort)
        DK_TRY(sort_rows(groups, items));
    if (items[ITEM_IS_SORTED].kind == DK_KIND_BOOL)
        return DK_OK;
    return partition_rows(input->nkeys, starts, items);
}

dk_status partial_pack(struct memory *memory, const struct partial_input *input, dk_value *out,
                       dk_error *err)
{
    const struct groups *groups = input->groups;
    size_t ntables = (size_t)groups_npartials(groups), count = ITEM_TABLES + ntables;
    dk_table **tables = memory_calloc(memory, ntables * sizeof(*tables));
    dk_value *items = memory_calloc(memory, count * sizeof(*items));
    struct vec starts;
    vec_init(&starts, memory, DK_INT64);
    dk_status status = tables && items ? DK_OK : error_nomem(err);
    if (status == DK_OK)
        status = !input->rows && groups_ascend(groups) && groups_take_any_order(groups)
                     ? put_sorted(groups, &starts, items, err)
                     : put_tables(input, &starts, tables, items, err);
    if (status == DK_OK && input->rows && put_loose(input, &starts, items) != DK_OK)
        status = error_nomem(err);
    if (status == DK_OK) {
        status = value_list(memory, items, count, out) == DK_OK ? DK_OK : error_nomem(err);
    } else {
        for (size_t i = 0; items && i < count; i++)
            dk_value_unref(items[i]);
    }
    vec_deinit(&starts);
    memory_free(memory, items, count * sizeof(*items));
    memory_free(memory, tables, ntables * sizeof(*tables));
    return status;
}
