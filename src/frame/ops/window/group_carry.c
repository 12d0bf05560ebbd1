#include "frame/ops/window/group_carry.h"

#include "column/kernels/sort/ordering.h"
#include "column/table.h"
#include "frame/ops/make_table.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/tasks.h"
#include "frame/ops/window/carry.h"
#include "graph/value.h"

enum { ARG_KIND, ARG_AMOUNT, ARG_TABLE, ARG_CARRY, NARGS };

static const struct ordering by_key = {.nkeys = 1};

/* The arguments of both functions. */
struct sorted_groups {
    dk_task *task;
    const dk_value *args;
    dk_table *table;
    bool is_backward;
    bool only_counts;
    dk_value state; /* the carry of the group that goes on in `table`; null: none does */
};

struct row_range {
    int64_t start;
    int64_t count;
};

/* The rows of the first or last group. The table has rows. */
static struct row_range edge_group(const dk_table *table, bool is_last)
{
    int64_t count = ordering_edge_run(&by_key, table->columns, table->nrows, is_last);
    return (struct row_range){is_last ? table->nrows - count : 0, count};
}

/* Concatenation brings the keys under one dictionary. */
static dk_status has_key_of(const struct sorted_groups *of, const dk_table *row, bool *out,
                            dk_error *err)
{
    struct column *keys = NULL, *parts[] = {row->columns[0], NULL};
    parts[1] = column_slice(of->table->columns[0], of->is_backward ? of->table->nrows - 1 : 0, 1);
    if (!parts[1])
        return error_nomem(err);
    dk_status status = column_concat(of->table->memory, parts, 2, &keys, err);
    *out = status == DK_OK && ordering_compare(&by_key, &keys, 0, &keys, 1) == 0;
    column_unref(keys);
    column_unref(parts[1]);
    return status;
}

static bool is_carry(const struct sorted_groups *of, const dk_value *items, size_t count)
{
    return count == 2 && has_keys(items[0], &by_key) && items[0].as.table->nrows == 1 &&
           items[0].as.table->columns[0]->view.type == of->table->columns[0]->view.type &&
           (of->only_counts ? is_number(items[1], INT64_MAX / 2) : items[1].kind == DK_KIND_TABLE);
}

static dk_status read_arguments(dk_task *task, const dk_value *args, size_t nargs,
                                struct sorted_groups *out, dk_error *err)
{
    size_t count = 0;
    bool goes_on = false;
    if (nargs < ARG_CARRY || nargs > NARGS || args[ARG_KIND].kind != DK_KIND_INT ||
        args[ARG_AMOUNT].kind != DK_KIND_INT || !has_keys(args[ARG_TABLE], &by_key))
        return task_wrong_arguments("frame.group_carry", err);
    *out = (struct sorted_groups){.task = task,
                                  .args = args,
                                  .table = args[ARG_TABLE].as.table,
                                  .is_backward = args[ARG_AMOUNT].as.integer < 0,
                                  .only_counts = args[ARG_KIND].as.integer == CARRY_COUNT,
                                  .state = dk_value_null()};
    if (nargs < NARGS || args[ARG_CARRY].kind == DK_KIND_NULL || !out->table->nrows)
        return DK_OK;
    const dk_value *items = dk_value_items(args[ARG_CARRY], &count);
    if (!is_carry(out, items, count))
        return task_wrong_arguments("frame.group_carry", err);
    DK_TRY(has_key_of(out, items[0].as.table, &goes_on, err));
    if (goes_on)
        out->state = items[1];
    return DK_OK;
}

/* Calls a task function of plain carries with the values of one group. */
static dk_status call_with_group(const struct sorted_groups *of, dk_function function,
                                 struct row_range rows, dk_value state, dk_value *out,
                                 dk_error *err)
{
    dk_table *group = NULL, *values = NULL;
    if (table_slice(of->table, rows.start, rows.count, &group) != DK_OK)
        return error_nomem(err);
    dk_status status = table_relabel(group, 1, group->index_fields, group->index, &values);
    dk_table_unref(group);
    if (status != DK_OK)
        return error_nomem(err);
    const dk_value args[] = {of->args[ARG_KIND], of->args[ARG_AMOUNT], dk_value_table(values),
                             state};
    status = function(of->task, args, state.kind == DK_KIND_NULL ? ARG_CARRY : NARGS, out, err);
    dk_table_unref(values);
    return status;
}

/* ---- a partition ---- */

static dk_status compute_whole_groups(const struct sorted_groups *of, struct row_range rows,
                                      dk_value *out, dk_error *err)
{
    dk_table *groups = NULL;
    if (table_slice(of->table, rows.start, rows.count, &groups) != DK_OK)
        return error_nomem(err);
    const dk_value args[] = {of->args[ARG_KIND], of->args[ARG_AMOUNT], dk_value_table(groups)};
    dk_status status = compute_groups(of->task, args, ARG_CARRY, out, err);
    dk_table_unref(groups);
    return status;
}

struct counting {
    const dk_table *table;
    int64_t first;
    bool is_backward;
};

static dk_status count_column(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct counting *counting = self;
    int64_t nrows = counting->table->nrows;
    struct vec vec;
    (void)i;
    vec_init(&vec, counting->table->memory, DK_INT64);
    dk_status status = vec_reset(&vec, nrows);
    int64_t *counts = vec.data;
    for (int64_t row = 0; status == DK_OK && row < nrows; row++)
        counts[row] = counting->first + (counting->is_backward ? nrows - 1 - row : row);
    if (status == DK_OK)
        status = vec_freeze(&vec, out);
    vec_deinit(&vec);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* As compute_carried() for CARRY_COUNT. */
static dk_status count_on(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err)
{
    dk_table *table = args[ARG_TABLE].as.table, *made = NULL;
    const struct counting counting = {table, args[ARG_CARRY].as.integer,
                                      args[ARG_AMOUNT].as.integer < 0};
    (void)task, (void)nargs;
    DK_TRY(make_table(table, table->index, table->ncolumns, count_column, &counting, &made, err));
    *result = dk_value_table(made);
    return DK_OK;
}

static dk_status concat_column(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const dk_value *tables = self;
    struct column *parts[] = {tables[0].as.table->columns[i], tables[1].as.table->columns[i]};
    return column_concat(tables[0].as.table->memory, parts, 2, out, err);
}

dk_status compute_carried_groups(dk_task *task, const dk_value *args, size_t nargs,
                                 dk_value *result, dk_error *err)
{
    struct sorted_groups of = {0};
    DK_TRY(read_arguments(task, args, nargs, &of, err));
    if (of.state.kind == DK_KIND_NULL)
        return compute_groups(task, args, ARG_CARRY, result, err);
    struct row_range edge = edge_group(of.table, of.is_backward);
    struct row_range rest = {of.is_backward ? 0 : edge.count, of.table->nrows - edge.count};
    dk_function go_on = of.only_counts ? count_on : compute_carried;
    if (!rest.count)
        return call_with_group(&of, go_on, edge, of.state, result, err);
    dk_value parts[] = {dk_value_null(), dk_value_null()};
    dk_table *whole = NULL;
    dk_status status = call_with_group(&of, go_on, edge, of.state, &parts[of.is_backward], err);
    if (status == DK_OK)
        status = compute_whole_groups(&of, rest, &parts[!of.is_backward], err);
    if (status == DK_OK)
        status = make_table(of.table, of.table->index, of.table->ncolumns - 1, concat_column, parts,
                            &whole, err);
    dk_value_unref(parts[0]);
    dk_value_unref(parts[1]);
    if (status == DK_OK)
        *result = dk_value_table(whole);
    return status;
}

/* ---- the carry behind it ---- */

dk_status next_group_carry(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err)
{
    struct sorted_groups of = {0};
    DK_TRY(read_arguments(task, args, nargs, &of, err));
    if (!of.table->nrows) {
        *result = nargs == NARGS ? dk_value_ref(args[ARG_CARRY]) : dk_value_null();
        return DK_OK;
    }
    struct row_range edge = edge_group(of.table, !of.is_backward);
    if (!view_is_valid(&of.table->columns[0]->view, edge.start)) {
        *result = dk_value_null();
        return DK_OK;
    }
    dk_value before = edge.count == of.table->nrows ? of.state : dk_value_null(), state;
    dk_table *row = NULL;
    if (of.only_counts)
        state = dk_value_int(edge.count + (before.kind == DK_KIND_INT ? before.as.integer : 0));
    else
        DK_TRY(call_with_group(&of, next_carry, edge, before, &state, err));
    dk_status status = table_take(of.table, 0, &edge.start, 1, true, &row, err);
    if (status != DK_OK) {
        dk_value_unref(state);
        return status;
    }
    const dk_value items[] = {dk_value_table(row), state};
    return value_list(of.table->memory, items, 2, result) == DK_OK ? DK_OK : error_nomem(err);
}
