/* What the tasks of a join do. */
#include <string.h>

#include "column/kernels/join/join_asof.h"
#include "column/parallel_tables.h"
#include "frame/exec/join_build.h"
#include "frame/ops/join/join.h"
#include "frame/ops/join/joined_table.h"
#include "frame/ops/join/merge_asof.h"
#include "frame/ops/join/probe_pieces.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/tasks.h"
#include "graph/context.h"
#include "graph/value.h"

static bool are_tables(const dk_value *args, size_t nargs)
{
    for (size_t i = 0; i < nargs; i++) {
        if (args[i].kind != DK_KIND_TABLE || args[i].as.table->ncolumns < 1)
            return false;
    }
    return nargs > 0;
}

/* Partitions without rows and categories are left out, so that what comes from one alone is not
 * copied. */
static dk_status concat_tables(struct memory *memory, const dk_value *args, size_t nargs,
                               dk_table **out, dk_error *err)
{
    size_t nbytes = nargs * sizeof(dk_table *), count = 0;
    dk_table **tables = memory_alloc(memory, nbytes);
    if (!tables)
        return error_nomem(err);
    for (size_t i = 0; i < nargs; i++) {
        if (args[i].as.table->nrows || table_has_categories(args[i].as.table) ||
            (i + 1 == nargs && !count))
            tables[count++] = args[i].as.table;
    }
    dk_status status = table_concat(memory, tables, count, out, err);
    memory_free(memory, tables, nbytes);
    return status;
}

/* ---- the larger side, thinned out ---- */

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
    uint64_t count = nargs > 2 && args[1].kind == DK_KIND_INT ? (uint64_t)args[1].as.integer : 0;
    if (!count || count > nargs - 2 || !are_join_inputs(args[0], args + 2, nargs - 2))
        return task_wrong_arguments("frame.few", err);
    int64_t nfew = count_rows_of(args + 2, count);
    int64_t nothers = count_rows_of(args + 2 + count, nargs - 2 - count);
    *result = dk_value_null();
    if (nfew > nothers / FEW_TIMES)
        return DK_OK;
    return build_side_of_tables(task, args, 2, 2 + count, (int32_t)args[0].as.integer, 0, result,
                                err);
}

dk_status keep_meeting(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    struct build_side side;
    struct view keys[JOIN_KEYS_MAX];
    struct joined joined;
    dk_table *taken = NULL;
    bool few = nargs && args[0].kind != DK_KIND_NULL;
    (void)task;
    if (nargs != 2 || !are_tables(args + 1, 1) ||
        (few && !(build_side_of_value(args[0], &side) &&
                  build_side_accepts(&side, args[1].as.table, keys))))
        return task_wrong_arguments("frame.meeting", err);
    dk_table *table = args[1].as.table;
    if (few)
        DK_TRY(join_probe(&side.table, keys, JOIN_SEMI, &joined, err));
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

static dk_status refuse_repeated_keys(bool is_left, dk_error *err)
{
    return error_set(err, DK_EINVAL,
                     "Merge keys are not unique in %s dataset, but validate requires it: drop "
                     "the rows with duplicate keys",
                     is_left ? "left" : "right");
}

dk_status check_once(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err)
{
    dk_value built = dk_value_null();
    struct build_side side;
    if (nargs < 2 || args[1].kind != DK_KIND_BOOL || !are_join_inputs(args[0], args + 2, nargs - 2))
        return task_wrong_arguments("frame.once", err);
    DK_TRY(build_side_of_tables(task, args, 2, nargs, (int32_t)args[0].as.integer, BUILD_KEEPS_ROWS,
                                &built, err));
    bool is_unique = build_side_of_value(built, &side) && !side.table.starts;
    dk_value_unref(built);
    if (!is_unique)
        return refuse_repeated_keys(args[1].as.boolean, err);
    *result = dk_value_bool(true);
    return DK_OK;
}

/* ---- joining ---- */

static enum join_kind kind_of_plan(const struct plan *plan)
{
    switch (plan->kind) {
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
    struct build_side side;
    struct view keys[JOIN_KEYS_MAX];
    struct joined joined;
    struct plan plan;
    (void)task;
    if (nargs < 3 || !are_tables(args + 1, 1) || !build_side_of_value(args[2], &side) ||
        !build_side_accepts(&side, args[1].as.table, keys) ||
        !plan_read(args[0], join_table_nkeys(&side.table), args[1].as.table, side.rows, &plan) ||
        plan.kind == PLAN_OUTER)
        return task_wrong_arguments("frame.join", err);
    DK_TRY(join_probe(&side.table, keys, kind_of_plan(&plan), &joined, err));
    dk_status status = joined_table(&plan, args[1].as.table, side.rows, &joined, result, err);
    joined_deinit(&joined);
    return status;
}

/* `args` are the plan and both sides. */
static bool read_sorted_join(const dk_value *args, struct plan *out)
{
    return are_tables(args + 1, 2) &&
           plan_read(args[0], 1, args[1].as.table, args[2].as.table, out);
}

dk_status join_sorted_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err)
{
    struct joined joined;
    struct plan plan;
    (void)task;
    if (nargs < 3 || !read_sorted_join(args, &plan))
        return task_wrong_arguments("frame.join_sorted", err);
    dk_table *ours = args[1].as.table, *theirs = args[2].as.table;
    DK_TRY(join_sorted(ours->memory, ours->columns[0], theirs->columns[0], kind_of_plan(&plan),
                       &joined, err));
    dk_status status = joined_table(&plan, ours, theirs, &joined, result, err);
    joined_deinit(&joined);
    return status;
}

dk_status count_sorted_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err)
{
    struct plan plan;
    (void)task;
    if (nargs != 3 || !read_sorted_join(args, &plan))
        return task_wrong_arguments("frame.count_sorted", err);
    *result = dk_value_int(join_sorted_count(args[1].as.table->columns[0],
                                             args[2].as.table->columns[0], kind_of_plan(&plan)));
    return DK_OK;
}

dk_status join_sorted_piece(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err)
{
    enum { PIECE = PROBE_NNUMBERS, TOTAL, PLAN, OURS, THEIRS, NARGS };
    struct joined joined;
    struct plan plan;
    (void)task;
    if (nargs < NARGS || !count_used_pieces(args, 0) || !is_number(args[PIECE], INT32_MAX) ||
        args[TOTAL].kind != DK_KIND_INT || args[TOTAL].as.integer < 0 ||
        !read_sorted_join(args + PLAN, &plan))
        return task_wrong_arguments("frame.sorted_piece", err);
    dk_table *ours = args[OURS].as.table, *theirs = args[THEIRS].as.table;
    int64_t total = args[TOTAL].as.integer, first = 0, nrows = 0;
    int32_t piece = (int32_t)args[PIECE].as.integer;
    int32_t nused = (int32_t)count_used_pieces(args, (double)total);
    if (piece < nused) {
        first = first_row_of_part(total, piece, nused);
        nrows = first_row_of_part(total, piece + 1, nused) - first;
    }
    DK_TRY(join_sorted_range(ours->memory, ours->columns[0], theirs->columns[0],
                             kind_of_plan(&plan), first, nrows, &joined, err));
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

static dk_status find_nearest(const dk_value *args, bool checks_order, dk_value *result,
                              dk_error *err)
{
    struct build_side side;
    struct view groups[JOIN_KEYS_MAX];
    struct asof_search search;
    struct joined joined;
    struct plan plan;
    if (!read_search(args + 1, &search) || !are_tables(args + 4, 1))
        return task_wrong_arguments("frame.asof", err);
    bool has_groups = args[5].kind == DK_KIND_LIST;
    dk_table *ours = args[4].as.table,
             *theirs = args[5].kind == DK_KIND_TABLE ? args[5].as.table : NULL;
    if (has_groups && build_side_of_value(args[5], &side) &&
        build_side_accepts(&side, ours, groups))
        theirs = side.rows;
    if (!theirs || !plan_read(args[0], 1 + has_groups, ours, theirs, &plan))
        return task_wrong_arguments("frame.asof", err);
    if (checks_order)
        DK_TRY(asof_check(&ours->columns[has_groups]->view, "left", err));
    DK_TRY(join_asof(&search, &ours->columns[has_groups]->view, &theirs->columns[has_groups]->view,
                     has_groups ? &side.table : NULL, groups, ours->memory, &joined, err));
    dk_status status = joined_table(&plan, ours, theirs, &joined, result, err);
    joined_deinit(&joined);
    return status;
}

dk_status join_nearest(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    (void)task;
    return nargs == 6 ? find_nearest(args, true, result, err)
                      : task_wrong_arguments("frame.asof", err);
}

dk_status join_nearest_unsorted(const dk_value *args, dk_value *result, dk_error *err)
{
    return find_nearest(args, false, result, err);
}
