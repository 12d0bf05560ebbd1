#include "core/scheduler/lineage.h"

#include <string.h>

#include "core/scheduler/barriers.h"
#include "core/scheduler/recovery.h"
#include "core/scheduler/tasks.h"
#include "core/scheduler/transitions.h"

/* Begins the names of the tasks that take the rows of a user's function (frame/plan/lower_emit.c).
 * Unlike the function of a task, its name is also known in the graphs of Dask's clients. */
static const char user_rows[] = "conform-0-0-";

static bool has_run(const struct sched_task *task)
{
    return task->nbytes >= 0;
}

/* A new graph that shares the task does not change what earlier graphs have persisted. */
static bool repeats_user_rows(const struct sched *sched, const struct sched_task *task)
{
    if (!has_run(task) || sched->cause == SCHED_UPDATE_GRAPH)
        return false;
    struct wire_bytes name = keys_packed(&sched->group_names, task->group->number);
    return name.nbytes >= sizeof(user_rows) &&
           memcmp(name.data, user_rows, sizeof(user_rows) - 1) == 0;
}

static bool restarts_shuffle(const struct sched_task *task)
{
    return sched_is_restarting_barrier(task) && (has_run(task) || sched_has_new_inputs(task));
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

/* A final result in one piece, such as the commit of a write, cannot get mixed with other rows. */
static bool is_final(const struct sched_task *task)
{
    return !task->ndependents && task->group->size == 1;
}

static void release_stale(struct sched *sched, struct sched_task *task, bool keeps_final)
{
    task->is_marked = task->is_recovered = false;
    sched_abandon_run(sched, task);
    if (!sched_task_is(task, SCHED_MEMORY)) {
        /* It counts as never run, so that the walks of the other partitions end here. */
        sched_task_set_nbytes(task, -1);
    } else if (!task->has_lost_dependencies && !(keeps_final && is_final(task))) {
        sched_recommend(sched, task, SCHED_RELEASED);
    }
}

void sched_release_stale_results(struct sched *sched, struct sched_task *task)
{
    struct vector found;
    bool is_barrier = restarts_shuffle(task);
    if (!is_barrier && !repeats_user_rows(sched, task))
        return;
    vector_init(&found, sched->memory, sizeof(struct sched_task *));
    add_dependents(sched, task, &found);
    for (size_t i = 0; i < found.count; i++) {
        const struct sched_task *descendant = ((struct sched_task **)found.data)[i];
        if (is_barrier || has_run(descendant))
            add_dependents(sched, descendant, &found);
    }
    for (size_t i = 0; i < found.count; i++)
        release_stale(sched, ((struct sched_task **)found.data)[i], !is_barrier);
    vector_deinit(&found);
}
