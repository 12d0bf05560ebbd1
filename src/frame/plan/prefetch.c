#include "frame/plan/prefetch.h"

#include "frame/exec/file.h"
#include "frame/exec/skip.h"
#include "frame/exec/strips.h"
#include "io/remote/remote_file.h"
#include "io/remote/scope.h"

/* What a partition counts for at least, which bounds the number of requests. */
#define PARTITION_NBYTES_MIN ((int64_t)32 << 10)

/* Tasks of frames come after those that they need. */
static void mark_needed(const dk_graph *graph, bool *are_needed)
{
    for (size_t id = graph->tasks.count; id-- > 0;) {
        const struct task *task = graph_task(graph, (uint32_t)id);
        const dk_value *args = graph_args(graph, task);
        for (uint32_t i = 0; are_needed[id] && i < task->nargs; i++) {
            if (args[i].kind == DK_KIND_TASK)
                are_needed[args[i].as.task] = true;
        }
    }
}

static bool reads_all_rows(const struct program *program, const struct source *source)
{
    struct strips strips;
    bool reads = strips_find(program, source, &strips) == DK_OK && !program->limit &&
                 (!strips.of_loads || strips.wanted[0] & WANTS_VALUES);
    strips_free(&strips);
    return reads;
}

/* Returns the bytes that the task's scan reads, if it has one. The arguments are of frame.pass. */
static int64_t prefetch_task(const dk_value *args, size_t nargs, int64_t room)
{
    const struct program *program = nargs > 2 ? dk_value_as_object(args[0], &program_object) : NULL;
    const struct source *source = program ? file_of(args[2]) : NULL;
    if (!source || !source->type->prefetch || !reads_all_rows(program, source))
        return 0;
    struct source_condition conditions[CONDITIONS_MAX];
    const struct source_request request = {
        .partition = (int32_t)args[1].as.integer,
        .columns = program->loads.data,
        .ncolumns = (int32_t)program->loads.count,
        .conditions = conditions,
        .nconditions =
            skip_conditions(program, &(struct pass_input){.source = source}, conditions)};
    int64_t nbytes = source->type->prefetch(source, &request, room);
    return nbytes && nbytes < PARTITION_NBYTES_MIN ? PARTITION_NBYTES_MIN : nbytes;
}

void prefetch_scans(const dk_graph *graph, dk_get get, const dk_task_id *keys, size_t nkeys)
{
    struct memory *memory = graph->context->memory;
    int64_t room = get == dk_get_threads || get == dk_get_sync ? remote_plan_nbytes(memory) : 0;
    bool *are_needed = room ? memory_calloc(memory, graph->tasks.count) : NULL;
    if (!are_needed)
        return;
    for (size_t i = 0; i < nkeys; i++)
        are_needed[keys[i].id] = true;
    mark_needed(graph, are_needed);
    struct storage_scope scope = {.is_planning = true};
    scope_enter(&scope);
    for (uint32_t id = 0; id < graph->tasks.count && room > 0; id++) {
        const struct task *task = graph_task(graph, id);
        if (are_needed[id])
            room -= prefetch_task(graph_args(graph, task), task->nargs, room);
    }
    scope_leave(&scope);
    memory_free(memory, are_needed, graph->tasks.count);
}
