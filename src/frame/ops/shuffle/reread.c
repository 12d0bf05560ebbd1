#include "frame/ops/shuffle/reread.h"

#include "frame/plan/emission.h"
#include "graph/graph.h"

/* `table` is frame.concat(sink, pass). A pass ignores further arguments that are integers. */
static dk_status repeat_pass(struct regroup_job *job, int32_t partition, dk_task_id table,
                             dk_task_id gate, dk_task_id *out)
{
    const dk_graph *graph = job->emission->graph;
    dk_value taken = graph_args(graph, graph_task(graph, table.id))[1];
    const struct task *pass = graph_task(graph, taken.as.task);
    for (uint32_t i = 0; i < pass->nargs; i++)
        DK_TRY(regroup_push(job, dk_value_ref(graph_args(graph, pass)[i])));
    DK_TRY(regroup_push(job, dk_value_task(gate)));
    return regroup_add(job, "reread", partition, "frame.pass", out);
}

dk_status reread_input(struct regroup_job *job, dk_task_id bounds)
{
    struct arena *arena = &job->emission->lowering->arena;
    const struct regroup_input *old = job->inputs;
    struct regroup_input *input = arena_alloc(arena, sizeof(*input));
    dk_task_id *tasks = arena_alloc(arena, (size_t)old->ntasks * sizeof(*tasks)), gate = {0};
    if (!input || !tasks)
        return DK_ENOMEM;
    DK_TRY(regroup_push(job, dk_value_int(0)));
    DK_TRY(regroup_push(job, dk_value_task(bounds)));
    DK_TRY(regroup_add(job, "sampled", 0, "frame.count", &gate));
    for (int32_t i = 0; i < old->ntasks; i++)
        DK_TRY(repeat_pass(job, i, old->tasks[i], gate, &tasks[i]));
    for (int32_t i = 0; i < old->ntasks; i++) {
        DK_TRY(regroup_push(job, dk_value_int(old->sink)));
        DK_TRY(regroup_push(job, dk_value_task(tasks[i])));
        DK_TRY(regroup_add(job, "rows", i, "frame.concat", &tasks[i]));
    }
    *input = (struct regroup_input){tasks, old->ntasks, old->sink};
    job->inputs = input;
    return DK_OK;
}
