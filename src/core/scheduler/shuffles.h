/* P2P shuffles of Dask's: tasks on all workers send rows or blocks to where they belong, a barrier
 * waits until all were sent, and the tasks behind it find their part on their worker.
 *
 * Who gets which part is decided here when the first task begins. Such a run is all or nothing:
 * when a worker is lost that takes part, all of its tasks run again. A barrier that is running
 * then fails at once: it would hold its thread until a frozen worker answers.
 *
 * Source: distributed.shuffle._scheduler_plugin. */
#ifndef CORE_SCHEDULER_SHUFFLES_H
#define CORE_SCHEDULER_SHUFFLES_H

#include "core/scheduler/state.h"

struct sched_shuffle {
    struct list link; /* of all */
    struct sched_task *barrier;
    struct wire_box *plan; /* as sched_new_task has it */
    int64_t run_id;        /* 0: it does not run */
    struct vector homes;   /* of uint32_t: the worker of each output */
    struct vector workers; /* of uint32_t: those that take part */
    const char *lost;      /* the address of one of them, while it is being removed */
};

/* `task` is the barrier of the shuffle that `plan` describes.   Errors: DK_ENOMEM. */
dk_status sched_shuffle_new(struct sched *sched, struct sched_task *task,
                            const struct wire_value *plan) DK_NODISCARD;
void sched_shuffle_free(struct sched_shuffle *shuffle);

/* A worker takes part, and a run begins unless there is one.
 * Errors: DK_EKEY (the barrier, the task that begins it, or the run is not there), DK_ENOMEM. */
dk_status sched_shuffle_join(struct sched *sched, struct sched_worker *worker,
                             const struct sched_shuffling *event, dk_error *err) DK_NODISCARD;
/* A task behind the barrier can run on one worker only.   Errors: the same. */
dk_status sched_shuffle_bind(struct sched *sched, struct sched_worker *worker,
                             const struct sched_shuffling *event, dk_error *err) DK_NODISCARD;
/* What was sent is not consistent: all is to run again.   Errors: the same. */
dk_status sched_shuffle_again(struct sched *sched, const struct sched_shuffling *event,
                              dk_error *err) DK_NODISCARD;

/* The barrier is about to become `target`: that may be the end of a run. */
void sched_shuffle_turns(struct sched *sched, struct sched_shuffle *shuffle,
                         enum sched_state target);
/* Whether the loss of the worker would restart a shuffle. */
bool sched_shuffles_need(const struct sched *sched, const struct sched_worker *worker);
/* A worker goes, and has gone. */
void sched_shuffles_lose(struct sched *sched, const struct sched_worker *worker);
void sched_shuffles_repair(struct sched *sched);

#endif
