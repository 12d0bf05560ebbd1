#include "graph/order.h"

#include "base/error.h"
#include "base/task_order.h"

_Static_assert(sizeof(dk_task_id) == sizeof(uint32_t), "ids are the numbers of their tasks");

static dk_status list_task_arguments(const void *graph, uint32_t id, struct vector *out)
{
    const struct task *task = graph_task(graph, id);
    if (!task->function)
        return DK_EKEY;
    DK_TRY(vector_reserve(out, out->count + task->nargs));
    const dk_value *args = graph_args(graph, task);
    uint32_t *needed = out->data;
    for (uint32_t i = 0, nargs = task->nargs; i < nargs; i++)
        if (args[i].kind == DK_KIND_TASK)
            needed[out->count++] = args[i].as.task;
    return DK_OK;
}

static dk_status explain_failure(const dk_graph *graph, dk_status status, uint32_t id,
                                 dk_error *err)
{
    char key[DK_ERROR_KEY_MAX];
    if (status == DK_ENOMEM)
        return error_nomem(err);
    dk_graph_key_text(graph, (dk_task_id){id}, key);
    if (status == DK_ECYCLE)
        return error_set(err, status, "the graph has a cycle: task %s depends on itself", key);
    return error_set(err, status, "task %s is needed, but the graph does not define it", key);
}

dk_status graph_order(const dk_graph *graph, const dk_task_id *keys, size_t nkeys,
                      struct vector *order, dk_error *err)
{
    struct numbered_graph numbered = {graph, graph->tasks.count, list_task_arguments};
    uint32_t culprit;
    for (size_t i = 0; i < nkeys; i++)
        if (keys[i].id >= numbered.ntasks)
            return error_set(err, DK_EKEY, "requested key %zu is not a task of this graph", i);
    dk_status status = task_order(numbered, (const uint32_t *)keys, nkeys, order, &culprit);
    return status == DK_OK ? DK_OK : explain_failure(graph, status, culprit, err);
}

dk_status dk_graph_order(const dk_graph *graph, const dk_task_id *keys, size_t nkeys,
                         dk_task_id *order, size_t *count, dk_error *err)
{
    struct vector ids;
    vector_init(&ids, graph->context->memory, sizeof(uint32_t));
    dk_status status = graph_order(graph, keys, nkeys, &ids, err);
    if (status == DK_OK) {
        const uint32_t *id = ids.data;
        for (size_t i = 0; i < ids.count; i++)
            order[i] = (dk_task_id){id[i]};
        *count = ids.count;
    }
    vector_deinit(&ids);
    return status;
}
