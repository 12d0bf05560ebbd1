#include "frame/ops/join/shuffled_asof.h"

#include <cdask/external.h>

#include "column/kernels/join/join_asof.h"
#include "column/table.h"
#include "frame/exec/join_build.h"
#include "frame/ops/join/join.h"
#include "frame/ops/join/merge_asof.h"
#include "frame/ops/shuffle/exchange.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/tasks.h"
#include "frame/plan/emission.h"
#include "graph/context.h"
#include "frame/ops/named_errors.h"

#define KEYS_MAX 2

/* ---- frame.ascending_ends() ---- */

static dk_status take_ends(struct memory *memory, struct column *keys, dk_value *result,
                           dk_error *err)
{
    const int64_t rows[] = {0, keys->view.nrows - 1};
    dk_table *all = NULL, *ends = NULL;
    if (table_new(memory, keys->view.nrows, 1, NULL, &keys, NULL, NULL, false, &all) != DK_OK)
        return error_nomem(err);
    dk_status status = table_take(all, 0, rows, all->nrows ? 2 : 0, true, &ends, err);
    dk_table_unref(all);
    if (status == DK_OK)
        *result = dk_value_table(ends);
    return status;
}

dk_status check_ascending_ends(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                               dk_error *err)
{
    bool fits = nargs > 2 && args[1].kind == DK_KIND_BOOL;
    for (size_t i = 2; fits && i < nargs; i++)
        fits = args[i].kind == DK_KIND_TABLE && is_number(args[0], args[i].as.table->ncolumns) &&
               args[i].as.table->columns[args[0].as.integer]->view.type ==
                   args[2].as.table->columns[args[0].as.integer]->view.type;
    if (!fits)
        return task_wrong_arguments("frame.ascending_ends", err);
    struct memory *memory = task->context->memory;
    size_t count = nargs - 2;
    struct column **parts = memory_alloc(memory, count * sizeof(*parts)), *keys = NULL;
    if (!parts)
        return error_nomem(err);
    for (size_t i = 0; i < count; i++)
        parts[i] = args[i + 2].as.table->columns[args[0].as.integer];
    dk_status status = column_concat(memory, parts, count, &keys, err);
    memory_free(memory, parts, count * sizeof(*parts));
    if (status == DK_OK)
        status = asof_check(&keys->view, args[1].as.boolean ? "left" : "right", err);
    if (status == DK_OK)
        status = take_ends(memory, keys, result, err);
    column_unref(keys);
    return status;
}

/* ---- frame.asof_edges() ---- */

static bool read_keys(dk_value count, dk_value table, struct ordering *out)
{
    *out =
        (struct ordering){.nkeys = is_number(count, KEYS_MAX + 1) ? (int32_t)count.as.integer : 0};
    return out->nkeys && has_keys(table, out);
}

/* A row of another part finds the first or the last row of a run of equal keys, or without exact
 * matches the row beside that run. */
dk_status take_asof_edges(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err)
{
    struct ordering ordering;
    dk_table *edges = NULL;
    int64_t rows[6], count = 0;
    (void)task;
    if (nargs != 2 || !read_keys(args[0], args[1], &ordering))
        return task_wrong_arguments("frame.asof_edges", err);
    const dk_table *table = args[1].as.table;
    int64_t nrows = table->nrows;
    int64_t second = ordering_edge_run(&ordering, table->columns, nrows, false);
    int64_t last = nrows - ordering_edge_run(&ordering, table->columns, nrows, true);
    const int64_t wanted[] = {0, second - 1, second, last - 1, last, nrows - 1};
    for (size_t i = 0; i < sizeof(wanted) / sizeof(*wanted); i++) {
        if (wanted[i] > (count ? rows[count - 1] : -1) && wanted[i] < nrows)
            rows[count++] = wanted[i];
    }
    DK_TRY(table_take(table, 0, rows, count, true, &edges, err));
    *result = dk_value_table(edges);
    return DK_OK;
}

/* ---- frame.asof_part() ---- */

enum { PART_OTHERS = 5, PART_KEYS, PART_NUMBER, PART_COUNT, PART_EDGES, PART_NARGS };

/* The right rows of this part, between the edges of those before and behind it. */
static dk_status join_edges(const dk_value *args, const dk_value *edges, dk_value *out,
                            dk_error *err)
{
    dk_table *own = args[PART_OTHERS].as.table, *all = NULL;
    size_t count = (size_t)args[PART_COUNT].as.integer;
    dk_table **tables = memory_alloc(own->memory, count * sizeof(*tables));
    if (!tables)
        return error_nomem(err);
    for (size_t i = 0; i < count; i++)
        tables[i] = (int64_t)i == args[PART_NUMBER].as.integer ? own : edges[i].as.table;
    dk_status status = table_concat(own->memory, tables, count, &all, err);
    memory_free(own->memory, tables, count * sizeof(*tables));
    if (status == DK_OK)
        *out = dk_value_table(all);
    return status;
}

static const dk_value *read_part(const dk_value *args, size_t nargs)
{
    struct ordering ordering;
    size_t count = 0;
    if (nargs != PART_NARGS || !read_keys(args[PART_KEYS], args[PART_OTHERS], &ordering))
        return NULL;
    const dk_value *edges = dk_value_items(args[PART_EDGES], &count);
    if (!is_number(args[PART_COUNT], (int64_t)count + 1) ||
        !is_number(args[PART_NUMBER], args[PART_COUNT].as.integer))
        return NULL;
    for (int64_t i = 0; i < args[PART_COUNT].as.integer; i++)
        if (edges[i].kind != DK_KIND_TABLE)
            return NULL;
    return edges;
}

dk_status join_asof_part(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                         dk_error *err)
{
    const dk_value *edges = read_part(args, nargs);
    if (!edges)
        return task_wrong_arguments("frame.asof_part", err);
    dk_value all = dk_value_null(), groups = dk_value_null();
    DK_TRY(join_edges(args, edges, &all, err));
    dk_status status = DK_OK;
    bool has_groups = args[PART_KEYS].as.integer == KEYS_MAX;
    if (has_groups)
        status = dk_run_function(
            task->context, JOIN_BUILD_TASK,
            (dk_value[]){dk_value_int(1), dk_value_int(BUILD_KEEPS_ROWS | BUILD_KEEPS_KEYS), all},
            3, &groups, err);
    if (status == DK_OK)
        status = join_nearest_unsorted(
            (dk_value[]){args[0], args[1], args[2], args[3], args[4], has_groups ? groups : all},
            result, err);
    dk_value_unref(groups);
    dk_value_unref(all);
    return status;
}

/* ---- the operator ---- */

static dk_task_id *new_tasks(struct regroup_job *job, int32_t count)
{
    return arena_alloc(&job->emission->lowering->arena, (size_t)count * sizeof(dk_task_id));
}

static dk_status push_check(struct regroup_job *job, int32_t column, int32_t side)
{
    DK_TRY(regroup_push(job, dk_value_int(column)));
    return regroup_push(job, dk_value_bool(side == 0));
}

/* The sorts would hide what a broadcast refuses: a left partition or a right side that is not
 * sorted. `out` has room for all partitions, and gets a task for each left one, and one more. */
static dk_status add_checks(struct regroup_job *job, int32_t nkeys, dk_task_id *out)
{
    for (int32_t side = 0, count = 0; side < 2; side++) {
        for (int32_t i = 0; i < job->inputs[side].ntasks; i++, count++) {
            DK_TRY(push_check(job, nkeys - 1, side));
            DK_TRY(regroup_push(job, dk_value_task(job->inputs[side].tasks[i])));
            DK_TRY(regroup_add_named(job, "check", count, "frame.ascending_ends",
                                     names_of_keys(job, side, nkeys - 1, 1), &out[count]));
        }
    }
    out += job->inputs[0].ntasks;
    DK_TRY(push_check(job, 0, 1));
    DK_TRY(regroup_push_tasks(job, out, job->inputs[1].ntasks));
    return regroup_add_named(job, "ascending", 0, "frame.ascending_ends",
                             names_of_keys(job, 1, nkeys - 1, 1), out);
}

static dk_status add_edges(struct regroup_job *job, int32_t nkeys, const dk_task_id *right,
                           dk_task_id *out)
{
    int32_t nparts = job->rows->npartitions, nleft = job->inputs[0].ntasks;
    dk_task_id *tasks = new_tasks(job, nparts + nleft + job->inputs[1].ntasks);
    if (!tasks)
        return DK_ENOMEM;
    DK_TRY(add_checks(job, nkeys, tasks + nparts));
    for (int32_t i = 0; i < nparts; i++) {
        DK_TRY(regroup_push(job, dk_value_int(nkeys)));
        DK_TRY(regroup_push(job, dk_value_task(right[i])));
        DK_TRY(regroup_add(job, "edges", i, "frame.asof_edges", &tasks[i]));
    }
    DK_TRY(regroup_push_tasks(job, tasks, nparts + nleft + 1));
    return regroup_add(job, "bundle", 0, "frame.bundle", out);
}

static dk_status add_parts(struct regroup_job *job, dk_value plan)
{
    int32_t nkeys = job->regroup->nkeys / 2, nparts = job->rows->npartitions;
    const struct order_text order = order_text_of(&(struct ordering){.nkeys = nkeys});
    bool has_index = job->regroup->join.labels != LABELS_NUMBERS;
    dk_task_id bounds = {0}, edges = {0}, *right = new_tasks(job, nparts);
    if (!right)
        return DK_ENOMEM;
    DK_TRY(exchange_choose(job, order.text, dk_value_int(nparts), false, &bounds));
    DK_TRY(exchange_emit(job, 0, order.text, has_index ? SORTED_LABELS : SORTED_NUMBERED,
                         dk_value_task(bounds), job->out));
    DK_TRY(exchange_emit(job, 1, order.text, SORTED_NUMBERED, dk_value_task(bounds), right));
    DK_TRY(add_edges(job, nkeys, right, &edges));
    for (int32_t i = 0; i < nparts; i++) {
        DK_TRY(asof_push_search(job, plan));
        DK_TRY(regroup_push_tasks(job, (dk_task_id[]){job->out[i], right[i]}, 2));
        DK_TRY(regroup_push(job, dk_value_int(nkeys)));
        DK_TRY(regroup_push(job, dk_value_int(i)));
        DK_TRY(regroup_push(job, dk_value_int(nparts)));
        DK_TRY(regroup_push(job, dk_value_task(edges)));
        DK_TRY(regroup_add(job, "asof", i, "frame.asof_part", &job->out[i]));
    }
    return DK_OK;
}

static dk_status emit_shuffled_asof(struct regroup_job *job)
{
    dk_value plan = dk_value_null();
    DK_TRY(join_plan(job, &plan));
    dk_status status = add_parts(job, plan);
    dk_value_unref(plan);
    return status;
}

static void explain_shuffled_asof(const struct regroup *regroup, struct text *text)
{
    (void)regroup;
    text_puts(text, ": both sides are shuffled by range");
}

const struct row_operator shuffled_asof_operator = {
    .name = "shuffled-asof",
    .is_left_join = true,
    .task_name = "merge_asof",
    .emit = emit_shuffled_asof,
    .explain = explain_shuffled_asof,
    .needs_all = true,
    .token = join_token,
};
