#include "core/scheduler/barriers.h"

#include <string.h>

#include "core/scheduler/recovery.h"
#include "core/scheduler/tasks.h"
#include "core/scheduler/transitions.h"

/* How native tasks begin (payload/task.h), with the name of their function. */
static const char plain[] = "\x94\xa5"
                            "cdask\xad"
                            "frame.barrier";
static const char restarting[] = "\x94\xa5"
                                 "cdask\xb8"
                                 "frame.barrier.restarting";

static bool begins_with(const struct sched_task *task, const char *prefix, size_t nbytes)
{
    struct wire_value spec = wire_box_value(task->run_spec);
    return spec.kind == WIRE_BIN && spec.count > nbytes &&
           memcmp(spec.as.bytes, prefix, nbytes) == 0;
}

static bool is_restarting(const struct sched_task *task)
{
    return begins_with(task, restarting, sizeof(restarting) - 1);
}

bool sched_is_barrier(const struct sched_task *task)
{
    return task->ndependencies &&
           (begins_with(task, plain, sizeof(plain) - 1) || is_restarting(task));
}

/* Appends and marks the dependents of `task` that are not marked yet. */
static void add_dependents(struct sched *sched, const struct sched_task *task, struct vector *found)
{
    for (struct sched_edge *e = task->first_dependent; e && !sched->has_failed; e = e->next) {
        struct sched_task *dependent = sched_dependent(sched, e);
        if (dependent->is_marked)
            continue;
        dependent->is_marked = vector_append(found, &dependent, 1) == DK_OK;
        sched->has_failed = !dependent->is_marked;
    }
}

void sched_barrier_waits(struct sched *sched, struct sched_task *task)
{
    struct vector found;
    if (!is_restarting(task) || (task->nbytes < 0 && !sched_has_new_inputs(task)))
        return;
    vector_init(&found, sched->memory, sizeof(struct sched_task *));
    add_dependents(sched, task, &found);
    for (size_t i = 0; i < found.count; i++)
        add_dependents(sched, ((struct sched_task **)found.data)[i], &found);
    for (size_t i = 0; i < found.count; i++) {
        struct sched_task *descendant = ((struct sched_task **)found.data)[i];
        descendant->is_marked = descendant->is_recovered = false;
        sched_abandon_run(sched, descendant);
        if (sched_task_is(descendant, SCHED_MEMORY) && !descendant->has_lost_dependencies)
            sched_recommend(sched, descendant, SCHED_RELEASED);
    }
    vector_deinit(&found);
}
