#include "frame/plan/chunked_inputs.h"

#include <string.h>

#include "frame/exec/pass_chunks.h"

static dk_value *arguments_of(const dk_graph *graph, uint32_t id)
{
    return (dk_value *)graph->args.data + graph_task(graph, id)->first_arg;
}

static struct program *program_of_task(const dk_graph *graph, uint32_t id)
{
    return dk_value_as_object(arguments_of(graph, id)[0], &program_object);
}

static void count_task_users(const struct graph_cursor *cursor, uint32_t *nusers)
{
    for (uint32_t id = 0; id < cursor->graph->tasks.count; id++) {
        if (cursor->first_key[id] == TASK_NONE)
            continue;
        const dk_value *args = arguments_of(cursor->graph, id);
        for (uint32_t i = 0; i < graph_task(cursor->graph, id)->nargs; i++)
            if (args[i].kind == DK_KIND_TASK)
                nusers[args[i].as.task]++;
    }
}

static bool is_unshared_call(const dk_graph *graph, const uint32_t *nusers, dk_value value,
                             const char *function)
{
    return value.kind == DK_KIND_TASK && nusers[value.as.task] == 1 &&
           strcmp(graph_task(graph, value.as.task)->function->name, function) == 0;
}

/* The pass whose table only the task `key` reads, through a task that takes it out of its list;
 * TASK_NONE: there is none. */
static uint32_t find_input_pass(const dk_graph *graph, const uint32_t *nusers, dk_task_id key)
{
    dk_value table = arguments_of(graph, key.id)[PASS_INPUT_ARGUMENT];
    if (!is_unshared_call(graph, nusers, table, "frame.concat") ||
        graph_task(graph, table.as.task)->nargs != 2)
        return TASK_NONE;
    dk_value pass = arguments_of(graph, table.as.task)[1];
    return is_unshared_call(graph, nusers, pass, "frame.pass") ? pass.as.task : TASK_NONE;
}

/* The program of the scan whose tasks are the inputs of the first keys, or NULL. They share it, so
 * all of them give chunks or none does. */
static struct program *find_whole_scan(const dk_graph *graph, const uint32_t *nusers,
                                       const dk_task_id *keys, size_t nkeys)
{
    uint32_t first = find_input_pass(graph, nusers, keys[0]);
    struct program *scan = first == TASK_NONE ? NULL : program_of_task(graph, first);
    if (!scan || !scan->is_reading || scan->sinks.count != 1 || scan->limit ||
        graph_task(graph, first)->index != 0 || (size_t)scan->ntasks > nkeys)
        return NULL;
    for (int32_t i = 1; i < scan->ntasks; i++) {
        uint32_t input = find_input_pass(graph, nusers, keys[i]);
        if (input == TASK_NONE || program_of_task(graph, input) != scan)
            return NULL;
    }
    return scan;
}

dk_status chunk_inputs(struct graph_cursor *cursor, bool *has_any)
{
    dk_graph *graph = cursor->graph;
    const dk_task_id *keys = cursor->keys.data;
    const struct program *last = cursor->keys.count ? program_of_task(graph, keys->id) : NULL;
    *has_any = false;
    if (!last || !pass_takes_chunks(last))
        return DK_OK;
    size_t nbytes = graph->tasks.count * sizeof(uint32_t);
    uint32_t *nusers = memory_calloc(last->memory, nbytes);
    if (!nusers)
        return DK_ENOMEM;
    count_task_users(cursor, nusers);
    for (size_t i = 0; i < cursor->keys.count; i++) {
        struct program *scan = find_whole_scan(graph, nusers, keys + i, cursor->keys.count - i);
        if (!scan)
            continue;
        scan->batch_nbytes = last->batch_nbytes;
        *has_any = true;
        for (size_t k = i; k < i + (size_t)scan->ntasks; k++)
            arguments_of(graph, keys[k].id)[PASS_INPUT_ARGUMENT].as.task =
                find_input_pass(graph, nusers, keys[k]);
    }
    memory_free(last->memory, nusers, nbytes);
    return DK_OK;
}
