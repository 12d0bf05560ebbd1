#include "frame/ops/shuffle/reread.h"

#include "frame/plan/emission.h"
#include "graph/graph.h"

bool can_be_reread(const struct rowset *rows)
{
    const struct source *source = rowset_source(rows)->source;
    return source && source_is_read(source) && source->type->skip;
}

/* `table` is frame.concat(sink, pass). A pass ignores further arguments that are integers. If it
 * was repeated before, its `ngates` last ones are such. */
static dk_status repeat_pass(struct regroup_job *job, int64_t number, dk_task_id table,
                             uint32_t ngates, dk_task_id gate, dk_task_id *out)
{
    const dk_graph *graph = job->emission->graph;
    dk_value taken = graph_args(graph, graph_task(graph, table.id))[1];
    const struct task *pass = graph_task(graph, taken.as.task);
    for (uint32_t i = 0; i + ngates < pass->nargs; i++)
        DK_TRY(regroup_push(job, dk_value_ref(graph_args(graph, pass)[i])));
    DK_TRY(regroup_push(job, dk_value_task(gate)));
    return regroup_add(job, "reread", number, "frame.pass", out);
}

/* `first` numbers the keys of its tasks. */
static dk_status reread_one(struct regroup_job *job, int64_t first, uint32_t ngates,
                            dk_task_id gate, struct regroup_input *input)
{
    dk_task_id *tasks =
        arena_alloc(&job->emission->lowering->arena, (size_t)input->ntasks * sizeof(*tasks));
    if (!tasks)
        return DK_ENOMEM;
    for (int32_t i = 0; i < input->ntasks; i++)
        DK_TRY(repeat_pass(job, first + i, input->tasks[i], ngates, gate, &tasks[i]));
    for (int32_t i = 0; i < input->ntasks; i++) {
        DK_TRY(regroup_push(job, dk_value_int(input->sink)));
        DK_TRY(regroup_push(job, dk_value_task(tasks[i])));
        DK_TRY(regroup_add(job, "rows", first + i, "frame.concat", &tasks[i]));
    }
    input->tasks = tasks;
    return DK_OK;
}

dk_status reread_inputs(struct regroup_job *job, dk_task_id after, int32_t round)
{
    int32_t count = job->regroup->ninputs;
    struct regroup_input *inputs =
        arena_alloc(&job->emission->lowering->arena, (size_t)count * sizeof(*inputs));
    dk_task_id gate = {0};
    if (!inputs)
        return DK_ENOMEM;
    DK_TRY(regroup_push(job, dk_value_task(after)));
    DK_TRY(regroup_add(job, "sampled", round, "frame.nbytes", &gate));
    for (int32_t i = 0; i < count; i++) {
        inputs[i] = job->inputs[i];
        if (can_be_reread(job->regroup->inputs[i]->rows))
            DK_TRY(reread_one(job, (int64_t)(round * count + i) << 32, (uint32_t)round, gate,
                              &inputs[i]));
    }
    job->inputs = inputs;
    return DK_OK;
}
