#include "frame/plan/graph_cursor.h"

#include <string.h>

#include "frame/delayed.h"
#include "frame/plan/job.h"
#include "graph/order.h"

static size_t by_task_nbytes(const struct graph_cursor *cursor)
{
    return cursor->graph->tasks.count * sizeof(uint32_t);
}

static void note_use(const struct graph_cursor *cursor, uint32_t id, uint32_t key)
{
    if (key < cursor->first_key[id])
        cursor->first_key[id] = key;
    if (key > cursor->last_key[id])
        cursor->last_key[id] = key;
}

/* `order` has the needed tasks, dependencies first. */
static void note_uses(const struct graph_cursor *cursor, const struct vector *order)
{
    memset(cursor->first_key, 0xff, by_task_nbytes(cursor));
    for (size_t i = 0; i < cursor->keys.count; i++)
        note_use(cursor, ((const dk_task_id *)cursor->keys.data)[i].id, (uint32_t)i);
    for (size_t rank = order->count; rank-- > 0;) {
        uint32_t id = ((const uint32_t *)order->data)[rank];
        const struct task *task = graph_task(cursor->graph, id);
        const dk_value *args = graph_args(cursor->graph, task);
        for (uint32_t i = 0; i < task->nargs; i++)
            if (args[i].kind == DK_KIND_TASK)
                note_use(cursor, args[i].as.task, cursor->first_key[id]);
    }
}

dk_status graph_cursor_init(struct graph_cursor *cursor, dk_graph *graph, const dk_task_id *keys,
                            size_t nkeys, dk_error *err)
{
    struct memory *memory = graph->context->memory;
    struct vector order;
    *cursor = (struct graph_cursor){.graph = graph};
    vector_init(&cursor->keys, memory, sizeof(dk_task_id));
    cursor->first_key = memory_alloc(memory, by_task_nbytes(cursor));
    cursor->last_key = memory_calloc(memory, by_task_nbytes(cursor));
    if (!cursor->first_key || !cursor->last_key ||
        vector_append(&cursor->keys, keys, nkeys) != DK_OK)
        return error_nomem(err);
    vector_init(&order, memory, sizeof(uint32_t));
    dk_status status = graph_order(graph, keys, nkeys, &order, err);
    if (status == DK_OK)
        note_uses(cursor, &order);
    vector_deinit(&order);
    return status;
}

void graph_cursor_deinit(struct graph_cursor *cursor)
{
    if (!cursor->graph)
        return;
    struct memory *memory = cursor->graph->context->memory;
    memory_free(memory, cursor->first_key, by_task_nbytes(cursor));
    memory_free(memory, cursor->last_key, by_task_nbytes(cursor));
    vector_deinit(&cursor->keys);
    dk_graph_free(cursor->graph);
    cursor->graph = NULL;
}

/* ---- a run ---- */

/* The keys up to `end`, and the tasks that run for them and that later keys need. */
static dk_status list_wanted(const struct graph_cursor *cursor, size_t end, struct vector *wanted)
{
    const dk_task_id *keys = cursor->keys.data;
    DK_TRY(vector_append(wanted, keys + cursor->next, end - cursor->next));
    for (uint32_t id = 0; id < cursor->graph->tasks.count; id++)
        if (cursor->first_key[id] >= cursor->next && cursor->first_key[id] < end &&
            cursor->last_key[id] >= end)
            DK_TRY(vector_append(wanted, &(dk_task_id){id}, 1));
    return DK_OK;
}

/* The graph's arguments have room for the value, which is taken. */
static void replace_by_value(dk_graph *graph, uint32_t id, const struct function *function,
                             dk_value value)
{
    struct task *task = (struct task *)graph->tasks.data + id;
    task->function = function;
    task->nargs = 1;
    task->first_arg = graph->args.count;
    ((dk_value *)graph->args.data)[graph->args.count++] = value;
}

static void drop_unneeded_values(const struct graph_cursor *cursor, size_t end)
{
    for (uint32_t id = 0; id < cursor->graph->tasks.count; id++) {
        if (cursor->first_key[id] >= cursor->next || cursor->last_key[id] < cursor->next ||
            cursor->last_key[id] >= end)
            continue;
        dk_value *value =
            (dk_value *)cursor->graph->args.data + graph_task(cursor->graph, id)->first_arg;
        dk_value_unref(*value);
        *value = dk_value_null();
    }
}

static dk_status run_wanted(struct graph_cursor *cursor, const struct vector *wanted, size_t count,
                            dk_get get, const dk_get_options *options, dk_value *results,
                            dk_error *err)
{
    dk_graph *graph = cursor->graph;
    dk_context *dk = graph->context;
    const dk_task_id *ids = wanted->data;
    size_t nbytes = wanted->count * sizeof(dk_value);
    if (vector_reserve(&graph->args, graph->args.count + wanted->count) != DK_OK)
        return error_nomem(err);
    dk_value *values = memory_calloc(dk->memory, nbytes);
    if (!values)
        return error_nomem(err);
    dk_status status = job_run_graph(dk, graph, get, ids, wanted->count, options, values, err);
    if (status == DK_OK) {
        const struct function *kept = registry_find(&dk->registry, KEPT_VALUE);
        memcpy(results, values, count * sizeof(dk_value));
        for (size_t i = count; i < wanted->count; i++)
            replace_by_value(graph, ids[i].id, kept, values[i]);
        drop_unneeded_values(cursor, cursor->next + count);
        cursor->next += count;
    }
    memory_free(dk->memory, values, nbytes);
    return status;
}

dk_status graph_cursor_advance(struct graph_cursor *cursor, size_t count, dk_get get,
                               const dk_get_options *options, dk_value *results, dk_error *err)
{
    struct vector wanted;
    vector_init(&wanted, cursor->graph->context->memory, sizeof(dk_task_id));
    dk_status status = list_wanted(cursor, cursor->next + count, &wanted) == DK_OK
                           ? run_wanted(cursor, &wanted, count, get, options, results, err)
                           : error_nomem(err);
    vector_deinit(&wanted);
    return status;
}
