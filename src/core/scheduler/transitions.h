/* The life of tasks: from one state to the next, and what follows from it for others.
 *
 * Source: distributed.scheduler.SchedulerState._transition*.
 */
#ifndef CORE_SCHEDULER_TRANSITIONS_H
#define CORE_SCHEDULER_TRANSITIONS_H

#include "core/scheduler/state.h"

/* Asks for `task` to go to `target`. What was asked last is done first; asking again for the same
 * task changes what it is asked, not when. */
void sched_recommend(struct sched *sched, struct sched_task *task, enum sched_state target);
/* Among what was recommended since there were `first` recommendations, the best task goes first. */
void sched_sort_recommendations(struct sched *sched, size_t first);
/* Goes there at once, without what follows from it. */
void sched_transition(struct sched *sched, struct sched_task *task, enum sched_state target);
/* Does all that is recommended, and what follows from it, until nothing is left. */
void sched_drain(struct sched *sched);

/* A task that was processing has a result on `worker`. `number` as in sched_finished. */
void sched_task_succeed(struct sched *sched, struct sched_task *task, struct sched_worker *worker,
                        struct wire_value number);
/* A task that is neither in memory nor erred has a result on `worker` from before a restart. The
 * caller keeps it needed, and follows with sched_wake_dependents(). */
void sched_task_adopt(struct sched *sched, struct sched_task *task, struct sched_worker *worker);
/* Undoes an adoption that nothing has used yet. */
void sched_task_disown(struct sched *sched, struct sched_task *task);
/* Recommends the tasks that have waited for this result alone. */
void sched_wake_dependents(struct sched *sched, struct sched_task *task);
/* A task has failed, or could not be run. */
void sched_task_fail(struct sched *sched, struct sched_task *task, struct sched_failure *failure);
/* Gives out queued tasks for as long as workers have open slots. After all else: what has become
 * ready goes before new roots. */
void sched_fill_slots(struct sched *sched);

/* Forgets some of the tasks of large graphs that nobody knows any longer: one step alone would take
 * too long. */
void sched_forget_unneeded(struct sched *sched);

/* Notes what the task is about to become, for those who ask why. `worker` is who was given it, or
 * has its result; NULL: nobody. */
void sched_note_decision(struct sched *sched, const struct sched_task *task, enum sched_state to,
                         const struct sched_worker *worker);

#endif
