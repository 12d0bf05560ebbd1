/* What the tasks of a join do. */
#include <string.h>

#include "base/warnings.h"
#include "column/kernels/join/join_asof.h"
#include "frame/ops/join/join.h"
#include "frame/ops/join/joined_table.h"
#include "frame/ops/tasks.h"
#include "graph/context.h"
#include "graph/value.h"

/* ---- the index of a side ---- */

static bool are_tables(const dk_value *args, size_t nargs)
{
    for (size_t i = 0; i < nargs; i++) {
        if (args[i].kind != DK_KIND_TABLE || args[i].as.table->ncolumns < 1)
            return false;
    }
    return nargs > 0;
}

/* Partitions without rows are left out, so that what comes from one alone is not copied. */
static dk_status concat_tables(struct memory *memory, const dk_value *args, size_t nargs,
                               dk_table **out, dk_error *err)
{
    size_t nbytes = nargs * sizeof(dk_table *), count = 0;
    dk_table **tables = memory_alloc(memory, nbytes);
    if (!tables)
        return error_nomem(err);
    for (size_t i = 0; i < nargs; i++) {
        if (args[i].as.table->nrows || (i + 1 == nargs && !count))
            tables[count++] = args[i].as.table;
    }
    dk_status status = table_concat(memory, tables, count, out, err);
    memory_free(memory, tables, nbytes);
    return status;
}

/* Takes the column, which may be NULL. */
static dk_status wrap_column(struct column *column, dk_value *out)
{
    dk_table *table = NULL;
    if (!column)
        return DK_OK;
    dk_status status =
        table_new(column->memory, column->view.nrows, 1, NULL, &column, NULL, NULL, true, &table);
    column_unref(column);
    if (status == DK_OK)
        *out = dk_value_table(table);
    return status;
}

/* The table and the parts of the index, whose keys are the table's first column. */
static dk_status pack_index(dk_table *table, struct join_index *index, dk_value *result)
{
    dk_value items[3] = {dk_value_table(table), dk_value_null(), dk_value_null()};
    dk_status status = wrap_column(index->slots, &items[1]);
    index->slots = NULL;
    if (status == DK_OK) {
        status = wrap_column(index->places, &items[2]);
        index->places = NULL;
    }
    if (status == DK_OK)
        return value_list(table->memory, items, 3, result);
    dk_value_unref(items[0]);
    dk_value_unref(items[1]);
    return status;
}

/* What is looked up in an index comes from all over it, and would be read from disk each time. */
static void warn_of_large_side(const dk_task *task, dk_table *table)
{
    int64_t nbytes = dk_value_nbytes(dk_value_table(table));
    int64_t budget = memory_use(table->memory).budget;
    if (budget && nbytes > budget)
        warnings_tell(&task->context->warnings,
                      "a join needs one side in memory as a whole, which takes %.0f MB, and the "
                      "memory budget is "
                      "%.0f MB. This is going to be slow: merge() with broadcast=False (in C: "
                      ".exchange = true) "
                      "sorts both sides by their keys instead.",
                      (double)nbytes / 1e6, (double)budget / 1e6);
}

dk_status index_side(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err)
{
    struct memory *memory = task->context->memory;
    struct join_index index;
    dk_table *table = NULL;
    if (!are_tables(args, nargs) || args[0].as.table->columns[0]->view.type == DK_CATEGORY)
        return task_wrong_arguments("frame.index", err);
    DK_TRY(concat_tables(memory, args, nargs, &table, err));
    warn_of_large_side(task, table);
    if (join_index_build(memory, table->columns[0], &index) != DK_OK) {
        dk_table_unref(table);
        return error_nomem(err);
    }
    dk_status status = pack_index(table, &index, result);
    join_index_deinit(&index);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static struct column *column_in(dk_value value)
{
    bool is_one = value.kind == DK_KIND_TABLE && value.as.table->ncolumns == 1;
    return is_one ? value.as.table->columns[0] : NULL;
}

/* Borrows what index_side() gave. */
static bool read_index(dk_value value, dk_table **table, struct join_index *index)
{
    size_t count = 0;
    const dk_value *items = value.kind == DK_KIND_LIST ? dk_value_items(value, &count) : NULL;
    if (count != 3 || !are_tables(items, 1))
        return false;
    *table = items[0].as.table;
    *index = (struct join_index){(*table)->columns[0], column_in(items[1]), column_in(items[2])};
    return index->slots && (index->places || items[2].kind == DK_KIND_NULL) &&
           join_index_fits(index);
}

/* ---- the larger side, thinned out ---- */

/* Rows of the one side for each of the other, from which on the other is few. */
#define FEW_TIMES 4

static int64_t count_rows_of(const dk_value *tables, size_t count)
{
    int64_t nrows = 0;
    for (size_t i = 0; i < count; i++)
        nrows += tables[i].as.table->nrows;
    return nrows;
}

dk_status index_few(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                    dk_error *err)
{
    uint64_t count = nargs && args[0].kind == DK_KIND_INT ? (uint64_t)args[0].as.integer : 0;
    if (!count || count >= nargs || !are_tables(args + 1, nargs - 1))
        return task_wrong_arguments("frame.few", err);
    int64_t nfew = count_rows_of(args + 1, count);
    int64_t nothers = count_rows_of(args + 1 + count, nargs - 1 - count);
    *result = dk_value_null();
    return nfew > nothers / FEW_TIMES ? DK_OK : index_side(task, args + 1, count, result, err);
}

dk_status keep_meeting(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    struct join_index index;
    struct joined joined;
    dk_table *few = NULL, *taken = NULL;
    (void)task;
    if (nargs != 2 || !are_tables(args + 1, 1) ||
        (args[0].kind != DK_KIND_NULL && !read_index(args[0], &few, &index)))
        return task_wrong_arguments("frame.meeting", err);
    dk_table *table = args[1].as.table;
    if (few)
        DK_TRY(join_probe(&index, &table->columns[0]->view, JOIN_SEMI, &joined, err));
    dk_status status = DK_OK;
    if (!few || 2 * joined.nrows >= table->nrows)
        taken = dk_table_ref(table);
    else
        status = table_take(table, 0, joined.ours, joined.nrows, false, &taken, err);
    if (few)
        joined_deinit(&joined);
    if (status != DK_OK)
        return status;
    *result = dk_value_table(taken);
    return DK_OK;
}

/* ---- frame.once() ---- */

dk_status check_once(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err)
{
    struct memory *memory = task->context->memory;
    size_t count = nargs ? nargs - 1 : 0;
    if (!count || args[0].kind != DK_KIND_BOOL || !are_tables(args + 1, count))
        return task_wrong_arguments("frame.once", err);
    struct column **keys = memory_alloc(memory, count * sizeof(*keys)), *all = NULL;
    struct join_index index = {0};
    if (!keys)
        return error_nomem(err);
    for (size_t i = 0; i < count; i++)
        keys[i] = args[i + 1].as.table->columns[0];
    dk_status status = column_concat(memory, keys, count, &all, err);
    memory_free(memory, keys, count * sizeof(*keys));
    if (status == DK_OK && join_index_build(memory, all, &index) != DK_OK)
        status = error_nomem(err);
    if (status == DK_OK && index.places)
        status = error_set(err, DK_EINVAL,
                           "Merge keys are not unique in %s dataset, and each was to meet one row: "
                           "remove rows whose key or label is there already",
                           args[0].as.boolean ? "left" : "right");
    join_index_deinit(&index);
    column_unref(all);
    if (status == DK_OK)
        *result = dk_value_bool(true);
    return status;
}

/* ---- joining ---- */

static enum join_kind kind_of(char letter)
{
    switch (letter) {
    case PLAN_KEEP:
        return JOIN_KEEP;
    case PLAN_SEMI:
        return JOIN_SEMI;
    case PLAN_ANTI:
        return JOIN_ANTI;
    case PLAN_OUTER:
        return JOIN_OUTER;
    default:
        return JOIN_INNER;
    }
}

/* Behind the arguments that they name, tasks of a join may get what checks gave. */
dk_status join_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                    dk_error *err)
{
    struct join_index index;
    struct joined joined;
    struct plan plan;
    dk_table *theirs = NULL;
    (void)task;
    if (nargs < 3 || !are_tables(args + 1, 1) || !read_index(args[2], &theirs, &index) ||
        !plan_read(args[0], 1, args[1].as.table, theirs, &plan) || plan.kind == PLAN_OUTER)
        return task_wrong_arguments("frame.join", err);
    dk_table *ours = args[1].as.table;
    DK_TRY(join_probe(&index, &ours->columns[0]->view, kind_of(plan.kind), &joined, err));
    dk_status status = joined_table(&plan, ours, theirs, &joined, result, err);
    joined_deinit(&joined);
    return status;
}

dk_status join_sorted_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err)
{
    struct joined joined;
    struct plan plan;
    if (nargs < 3 || !are_tables(args + 1, 2) ||
        !plan_read(args[0], 1, args[1].as.table, args[2].as.table, &plan))
        return task_wrong_arguments("frame.join_sorted", err);
    dk_table *ours = args[1].as.table, *theirs = args[2].as.table;
    DK_TRY(join_sorted(task->context->memory, ours->columns[0], theirs->columns[0],
                       kind_of(plan.kind), &joined, err));
    dk_status status = joined_table(&plan, ours, theirs, &joined, result, err);
    joined_deinit(&joined);
    return status;
}

/* ---- the nearest row ---- */

dk_status check_ascending(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err)
{
    dk_table *table = NULL;
    if (nargs < 2 || args[0].kind != DK_KIND_INT || !are_tables(args + 1, nargs - 1) ||
        args[0].as.integer < 0 || args[0].as.integer >= args[1].as.table->ncolumns)
        return task_wrong_arguments("frame.ascending", err);
    DK_TRY(concat_tables(task->context->memory, args + 1, nargs - 1, &table, err));
    dk_status status = asof_check(&table->columns[args[0].as.integer]->view, "right", err);
    if (status == DK_OK)
        *result = dk_value_table(table);
    else
        dk_table_unref(table);
    return status;
}

static bool read_search(const dk_value *args, struct asof_search *out)
{
    if (args[0].kind != DK_KIND_INT || args[0].as.integer < 0 ||
        args[0].as.integer >= ASOF_DIRECTIONS || args[1].kind != DK_KIND_BOOL ||
        (args[2].kind != DK_KIND_INT && args[2].kind != DK_KIND_NULL))
        return false;
    *out = (struct asof_search){
        .direction = (enum asof_direction)args[0].as.integer,
        .no_exact = args[1].as.boolean,
        .has_tolerance = args[2].kind == DK_KIND_INT,
        .tolerance = args[2].kind == DK_KIND_INT ? args[2].as.integer : 0,
    };
    return true;
}

dk_status join_nearest(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    struct join_index index;
    struct asof_search search;
    struct joined joined;
    struct plan plan;
    (void)task;
    if (nargs != 6 || !read_search(args + 1, &search) || !are_tables(args + 4, 1))
        return task_wrong_arguments("frame.asof", err);
    bool has_groups = args[5].kind == DK_KIND_LIST;
    dk_table *ours = args[4].as.table,
             *theirs = args[5].kind == DK_KIND_TABLE ? args[5].as.table : NULL;
    if ((has_groups && !read_index(args[5], &theirs, &index)) || !theirs ||
        !plan_read(args[0], 1 + has_groups, ours, theirs, &plan))
        return task_wrong_arguments("frame.asof", err);
    DK_TRY(asof_check(&ours->columns[has_groups]->view, "left", err));
    DK_TRY(join_asof(&search, &ours->columns[has_groups]->view, &theirs->columns[has_groups]->view,
                     has_groups ? &index : NULL, &ours->columns[0]->view, ours->memory, &joined,
                     err));
    dk_status status = joined_table(&plan, ours, theirs, &joined, result, err);
    joined_deinit(&joined);
    return status;
}
