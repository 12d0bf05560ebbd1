#include "frame/ops/join/probe_pieces.h"

#include <math.h>

#include "column/vec.h"
#include "frame/exec/join_build.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/sort/adaptive_partitions.h"
#include "frame/ops/tasks.h"

/* ---- frame.match_bounds() ---- */

enum { BOUNDS_TABLE = PROBE_NNUMBERS, BOUNDS_BUILD, BOUNDS_NARGS };

int64_t count_used_pieces(const dk_value *args, double nmatches)
{
    if (!is_number(args[PROBE_NPIECES], INT32_MAX) || !args[PROBE_NPIECES].as.integer ||
        !is_number(args[PROBE_PIECE_MATCHES], INT64_MAX))
        return 0;
    int64_t npieces = args[PROBE_NPIECES].as.integer, full = args[PROBE_PIECE_MATCHES].as.integer;
    if (!full)
        return npieces;
    double needed = ceil(nmatches / (double)full);
    return needed < SHUFFLED_TASKS_MIN ? 1 : (int64_t)fmin(needed, (double)npieces);
}

/* A row without a match counts as one. */
static void divide_rows(const dk_value *args, const struct join_table *table, const int32_t *ids,
                        int64_t nrows, int64_t *bounds)
{
    double nmatches = (double)join_table_count(table, ids, nrows);
    int64_t nused = count_used_pieces(args, nmatches), row = 0, nbefore = 0;
    for (int64_t piece = 0; piece <= args[PROBE_NPIECES].as.integer; piece++) {
        double wanted = nmatches * (double)piece / (double)nused;
        for (; piece < nused && row < nrows && (double)nbefore < wanted; row++)
            nbefore += join_table_count(table, ids + row, 1);
        bounds[piece] = piece < nused ? row : nrows;
    }
}

static dk_status find_bounds(const dk_value *args, const struct join_table *table,
                             const struct view *keys, struct vec *bounds)
{
    size_t nbytes = (size_t)keys->nrows * sizeof(int32_t);
    DK_TRY(vec_reset(bounds, args[PROBE_NPIECES].as.integer + 1));
    int32_t *ids = memory_alloc(bounds->memory, nbytes);
    if (!ids)
        return DK_ENOMEM;
    join_table_find(table, keys, ids);
    divide_rows(args, table, ids, keys->nrows, bounds->data);
    memory_free(bounds->memory, ids, nbytes);
    return DK_OK;
}

dk_status find_match_bounds(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err)
{
    struct memory *memory = dk_task_context(task)->memory;
    struct build_side side;
    struct view keys[JOIN_KEYS_MAX];
    struct vec bounds;
    struct column *column = NULL;
    dk_table *table = NULL;
    if (nargs != BOUNDS_NARGS || !count_used_pieces(args, 0) ||
        args[BOUNDS_TABLE].kind != DK_KIND_TABLE ||
        !build_side_of_value(args[BOUNDS_BUILD], &side) ||
        !build_side_accepts(&side, args[BOUNDS_TABLE].as.table, keys))
        return task_wrong_arguments("frame.match_bounds", err);
    vec_init(&bounds, memory, DK_INT64);
    dk_status status = find_bounds(args, &side.table, keys, &bounds);
    if (status == DK_OK)
        status = vec_freeze(&bounds, &column);
    if (status == DK_OK)
        status = table_new(memory, column->view.nrows, 1, NULL, &column, NULL, NULL, false, &table);
    column_unref(column);
    vec_deinit(&bounds);
    if (status != DK_OK)
        return error_nomem(err);
    *result = dk_value_table(table);
    return DK_OK;
}

/* ---- frame.probe_piece() and frame.join_piece() ---- */

enum { PIECE_NUMBER, PIECE_BOUNDS, PIECE_TABLE, PIECE_NARGS };

/* The first row of the piece, and that of the next. NULL: the arguments have none. */
static const int64_t *bounds_of_piece(const dk_value *args)
{
    if (args[PIECE_BOUNDS].kind != DK_KIND_TABLE || args[PIECE_TABLE].kind != DK_KIND_TABLE)
        return NULL;
    const dk_table *all = args[PIECE_BOUNDS].as.table, *table = args[PIECE_TABLE].as.table;
    if (!table->ncolumns || all->ncolumns != 1 || all->columns[0]->view.type != DK_INT64 ||
        !is_number(args[PIECE_NUMBER], all->nrows - 1))
        return NULL;
    const int64_t *own =
        (const int64_t *)all->columns[0]->view.data + args[PIECE_NUMBER].as.integer;
    return own[0] >= 0 && own[0] <= own[1] && own[1] <= table->nrows ? own : NULL;
}

/* A slice would keep all rows of the partition in memory, and count as that large. */
static dk_status copy_piece(dk_table *table, int32_t first_column, const int64_t *bounds,
                            dk_table **out, dk_error *err)
{
    int64_t first = bounds[0], nrows = bounds[1] - first;
    if (nrows == table->nrows)
        return table_relabel(table, first_column, table->index_fields, table->index, out) == DK_OK
                   ? DK_OK
                   : error_nomem(err);
    struct column *rows = column_range(table->memory, first, nrows);
    dk_status status =
        rows ? table_take(table, first_column, rows->view.data, nrows, false, out, err)
             : error_nomem(err);
    column_unref(rows);
    return status;
}

dk_status take_probe_piece(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err)
{
    const int64_t *bounds = nargs == PIECE_NARGS ? bounds_of_piece(args) : NULL;
    dk_table *piece = NULL;
    (void)task;
    if (!bounds)
        return task_wrong_arguments("frame.probe_piece", err);
    DK_TRY(copy_piece(args[PIECE_TABLE].as.table, 1, bounds, &piece, err));
    *result = dk_value_table(piece);
    return DK_OK;
}

dk_status join_probe_piece(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err)
{
    enum { PLAN = PIECE_NARGS, BUILD, NARGS };
    const int64_t *bounds = nargs >= NARGS ? bounds_of_piece(args) : NULL;
    dk_table *piece = NULL;
    if (!bounds)
        return task_wrong_arguments("frame.join_piece", err);
    DK_TRY(copy_piece(args[PIECE_TABLE].as.table, 0, bounds, &piece, err));
    const dk_value joined[] = {args[PLAN], dk_value_table(piece), args[BUILD]};
    dk_status status = join_rows(task, joined, 3, result, err);
    dk_table_unref(piece);
    return status;
}

/* ---- the operator ---- */

static dk_status add_pieces(struct regroup_job *job, int32_t partition, dk_task_id build)
{
    const dk_value table = dk_value_task(job->inputs[0].tasks[partition]);
    int64_t npieces = job->regroup->numbers[PROBE_NPIECES];
    dk_task_id bounds = {0};
    for (int i = 0; i < PROBE_NNUMBERS; i++)
        DK_TRY(regroup_push(job, dk_value_int(job->regroup->numbers[i])));
    DK_TRY(regroup_push(job, table));
    DK_TRY(regroup_push(job, dk_value_task(build)));
    DK_TRY(regroup_add(job, "bounds", partition, "frame.match_bounds", &bounds));
    for (int64_t i = 0, at = partition * npieces; i < npieces; i++, at++) {
        DK_TRY(regroup_push(job, dk_value_int(i)));
        DK_TRY(regroup_push(job, dk_value_task(bounds)));
        DK_TRY(regroup_push(job, table));
        DK_TRY(regroup_add(job, "piece", at, "frame.probe_piece", &job->out[at]));
    }
    return DK_OK;
}

static dk_status emit_probe_pieces(struct regroup_job *job)
{
    dk_task_id build = {0};
    DK_TRY(regroup_push(job, dk_value_int(job->regroup->nkeys)));
    DK_TRY(regroup_push(job, dk_value_int(BUILD_KEEPS_ROWS)));
    DK_TRY(regroup_push_tasks(job, job->inputs[1].tasks, job->inputs[1].ntasks));
    DK_TRY(regroup_add(job, "keys", 0, JOIN_BUILD_TASK, &build));
    for (int32_t i = 0; i < job->inputs[0].ntasks; i++)
        DK_TRY(add_pieces(job, i, build));
    return DK_OK;
}

static void explain_probe_pieces(const struct regroup *regroup, struct text *text)
{
    text_printf(text, ": each partition is cut into up to %lld, by the matches of its rows",
                (long long)regroup->numbers[PROBE_NPIECES]);
}

const struct row_operator probe_pieces_operator = {
    .name = "probe-pieces",
    .emit = emit_probe_pieces,
    .explain = explain_probe_pieces,
    .kind = OPERATOR_MATERIALIZE,
};
