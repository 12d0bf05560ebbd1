#include "frame/write/guard.h"

#include "frame/write/tasks.h"
#include "graph/graph.h"

/* Each owner takes a descriptor. Further writes of one graph are only cleaned up. */
#define OWNERS_MAX 64

/* What staging_remove() needs of a staging, whose paths are large. It cannot be found again: a
 * commit that makes folders changes where later writes stage. */
struct guarded {
    const char *folder;
    const char *run;
    int owner;
    dk_storage *storage;
};

static dk_status add_write(struct write_guard *guard, dk_value value)
{
    struct write_plan plan;
    struct staging staging;
    DK_TRY(write_plan_get(value, &guard->arena, &plan, NULL));
    if (write_plan_staging(&plan, &staging, NULL) != DK_OK || staging.kind == FS_STREAM)
        return DK_OK;
    const char *folder = arena_strdup(&guard->arena, staging.folder.text);
    const char *run = arena_strdup(&guard->arena, staging.run.text);
    struct guarded *guarded = folder && run ? vector_push(&guard->stagings) : NULL;
    if (!guarded)
        return DK_ENOMEM;
    bool owns = guard->stagings.count <= OWNERS_MAX && staging_own(&staging, NULL) == DK_OK;
    *guarded = (struct guarded){folder, run, owns ? staging.owner : -1, staging.storage};
    return DK_OK;
}

dk_status write_guard_begin(struct write_guard *guard, const dk_graph *graph, dk_error *err)
{
    dk_status status = DK_OK;
    vector_init(&guard->stagings, graph->context->memory, sizeof(struct guarded));
    arena_init(&guard->arena, graph->context->memory);
    for (uint32_t id = 0; id < graph->tasks.count && status != DK_ENOMEM; id++) {
        const struct task *task = graph_task(graph, id);
        if (task->nargs == COMMIT_NARGS && task->function &&
            task->function->call == commit_partitions)
            status = add_write(guard, graph_args(graph, task)[COMMIT_PLAN]);
    }
    return status == DK_ENOMEM ? error_nomem(err) : DK_OK;
}

void write_guard_end(struct write_guard *guard)
{
    const struct guarded *all = guard->stagings.data;
    for (size_t i = 0; i < guard->stagings.count; i++) {
        struct staging staging = {.lock = -1, .owner = all[i].owner, .storage = all[i].storage};
        fs_format(&staging.folder, "%s", all[i].folder);
        fs_format(&staging.run, "%s", all[i].run);
        staging_remove(&staging);
    }
    vector_deinit(&guard->stagings);
    arena_deinit(&guard->arena);
}
