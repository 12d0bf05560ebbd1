#include "frame/ops/shuffle/reread.h"

#include <string.h>

#include "frame/ops/join/shuffle_join.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/sort/sort.h"
#include "frame/ops/tasks.h"
#include "frame/plan/emission.h"
#include "graph/context.h"
#include "graph/graph.h"
#include "graph/value.h"

static const struct {
    const char *name;
    const char *rereading_name;
    const char *function;
    dk_function call;
} steps[PARTITION_NSTEPS] = {
    [PARTITION_FACTS] = {"facts", "facts", "frame.facts", learn_facts},
    [PARTITION_SPLIT] = {"split", "reread-split", "frame.split", split_partition},
    [PARTITION_COUNT] = {"tally", "reread-tally", "frame.count_buckets", count_join_buckets},
    [PARTITION_ROUTE] = {"split", "reread-split", "frame.route_join", route_join_side},
    [PARTITION_SHARD] = {"map", "reread-map", "frame.shard_join", shard_join_side},
};

/* The last arguments of frame.reread(). */
enum { REREAD_STEP_NARGS, REREAD_STEP, REREAD_POSITION, REREAD_SINK, REREAD_NARGS };
#define STEP_ARGS_MAX 8

/* ---- adding steps ---- */

bool can_be_reread(const struct rowset *rows)
{
    const struct source *source = rowset_source(rows)->source;
    return source && source_is_read(source) && source->type->skip;
}

static bool rereads(const struct regroup *regroup)
{
    if (regroup->operator== & sort_operator)
        return sort_has_mode(regroup, SORT_REREADS);
    return regroup->operator->kind == OPERATOR_JOIN && regroup->text &&
           strcmp(regroup->text, JOIN_REREADS) == 0;
}

/* `table` is frame.concat(sink, pass). */
static const struct task *pass_of(const dk_graph *graph, dk_task_id table)
{
    return graph_task(graph, graph_args(graph, graph_task(graph, table.id))[1].as.task);
}

/* Else the pass has to run anyway. */
static bool is_only_sink(const dk_graph *graph, dk_task_id table)
{
    const struct program *program =
        dk_value_as_object(graph_args(graph, pass_of(graph, table))[0], &program_object);
    return program->sinks.count == 1;
}

/* Replaces `table` by the arguments of its pass. */
static dk_status inline_pass(struct regroup_job *job, enum partition_step step, dk_task_id table)
{
    const dk_graph *graph = job->emission->graph;
    const dk_value *taken = graph_args(graph, graph_task(graph, table.id));
    const struct task *pass = pass_of(graph, table);
    dk_value *args = job->args.data;
    int64_t nargs = (int64_t)job->args.count, position = 0;
    while (args[position].kind != DK_KIND_TASK || args[position].as.task != table.id)
        position++;
    args[position] = dk_value_null();
    for (uint32_t i = 0; i < pass->nargs; i++)
        DK_TRY(regroup_push(job, dk_value_ref(graph_args(graph, pass)[i])));
    DK_TRY(regroup_push(job, dk_value_int(nargs)));
    DK_TRY(regroup_push(job, dk_value_int(step)));
    DK_TRY(regroup_push(job, dk_value_int(position)));
    return regroup_push(job, taken[0]);
}

dk_status add_partition_step(struct regroup_job *job, enum partition_step step,
                             struct step_input taken, int64_t number, dk_task_id *out)
{
    dk_task_id table = job->inputs[taken.input].tasks[taken.partition];
    bool runs_pass =
        rereads(job->regroup) && can_be_reread(job->regroup->inputs[taken.input]->rows);
    const char *name = runs_pass ? steps[step].rereading_name : steps[step].name;
    runs_pass |= taken.is_read_once && is_only_sink(job->emission->graph, table);
    if (runs_pass)
        DK_TRY(inline_pass(job, step, table));
    return regroup_add(job, name, number, runs_pass ? "frame.reread" : steps[step].function, out);
}

/* ---- frame.reread() ---- */

/* Most joins have no frequent key to count. */
static bool needs_rows(enum partition_step step, dk_value first)
{
    struct bounds bounds;
    return step != PARTITION_COUNT || (join_bounds_read(first, &bounds) && bounds.ordinals);
}

dk_status reread_partition(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err)
{
    const dk_value *last = nargs > REREAD_NARGS ? args + nargs - REREAD_NARGS : NULL;
    if (!last || !is_number(last[REREAD_STEP_NARGS], (int64_t)(nargs - REREAD_NARGS)) ||
        last[REREAD_STEP_NARGS].as.integer > STEP_ARGS_MAX ||
        !is_number(last[REREAD_STEP], PARTITION_NSTEPS) ||
        !is_number(last[REREAD_POSITION], last[REREAD_STEP_NARGS].as.integer))
        return task_wrong_arguments("frame.reread", err);
    enum partition_step step = (enum partition_step)last[REREAD_STEP].as.integer;
    size_t count = (size_t)last[REREAD_STEP_NARGS].as.integer;
    dk_value given[STEP_ARGS_MAX], taken[] = {last[REREAD_SINK], dk_value_null()};
    dk_task inner = *task;
    inner.arguments = NULL; /* the functions that it calls get others */
    inner.function = registry_find(&task->context->registry, "frame.pass");
    if (needs_rows(step, args[0]))
        DK_TRY(inner.function->call(&inner, args + count, nargs - REREAD_NARGS - count, &taken[1],
                                    err));
    memcpy(given, args, count * sizeof(*given));
    given[last[REREAD_POSITION].as.integer] = item_of_pass(taken);
    dk_status status = steps[step].call(&inner, given, count, result, err);
    dk_value_unref(taken[1]);
    return status;
}
