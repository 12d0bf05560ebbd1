/* Recovery after a restart of the scheduler.
 *
 * The scheduler stores nothing. Returning workers report the results that they hold and the tasks
 * that they run, and returning clients resubmit their graphs, in any order. A reported key is
 * *unclaimed* until a graph needs it: a pseudo-client keeps it for SCHED_UNCLAIMED_US. */
#ifndef CORE_SCHEDULER_RECOVERY_H
#define CORE_SCHEDULER_RECOVERY_H

#include "core/scheduler/state.h"

/* Counts from the last report of a worker. */
#define SCHED_UNCLAIMED_US ((int64_t)30 * 1000000)

/* Adopts a returning worker's results and running tasks, and has it free those that are stale. */
void sched_recover_inventory(struct sched *sched, struct sched_worker *worker,
                             const struct sched_inventory *inventory);
/* A task has finished on the worker that `resumes_on` names, before it was assigned again. */
void sched_recover_finished(struct sched *sched, struct sched_worker *worker,
                            const struct sched_finished *finished);

/* The worker that already runs a task that is now ready; NULL: none. It is returned only once. */
struct sched_worker *sched_resume(struct sched *sched, struct sched_task *task);
/* The worker that runs the task since before the restart, if there is one, is told to drop it. */
void sched_abandon_run(struct sched *sched, struct sched_task *task);
/* The worker leaves: no task resumes there. */
void sched_recovery_lose(struct sched *sched, const struct sched_worker *worker);

/* A resubmitted graph has defined the task. A shuffle's barrier runs again instead of being
 * adopted: it lists where the map results are now, and only running makes it keep them. */
void sched_recover_definition(struct sched *sched, struct sched_task *task);
/* Whether the task may have run before the restart on other inputs than it would get now. */
bool sched_has_new_inputs(const struct sched_task *task);
/* After a resubmitted graph: keys that it needs are no longer unclaimed. */
void sched_claim_needed(struct sched *sched);
/* Before any other graph, which may give an unclaimed key a new meaning: forgets those keys. */
void sched_discard_redefined(struct sched *sched, const struct sched_update_graph *graph);
/* Releases all unclaimed keys once their time is over. */
void sched_expire_unclaimed(struct sched *sched);

#endif
