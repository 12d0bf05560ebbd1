/* How many workers the work at hand calls for.
 * Source: distributed.scheduler.Scheduler.adaptive_target, workers_to_close. */
#ifndef CORE_SCHEDULER_ADAPTIVE_H
#define CORE_SCHEDULER_ADAPTIVE_H

#include "core/scheduler/scheduler.h"

/* How long the work at hand should take by default.
 * Source: distributed.yaml (adaptive.target-duration). */
#define SCHED_TARGET_S 5

/* The number of workers that would finish the work at hand within `target_s`. If there are more
 * now, it only counts those out that are idle and whose results fit into the others' memory. */
uint32_t sched_wanted_workers(const struct sched *sched, double target_s);

/* How many workers are to go. */
struct sched_shrinking {
    int64_t n;           /* that go, idle or not; negative: as `memory_ratio` allows */
    double memory_ratio; /* those who stay have this many times the memory that all results need */
    int64_t minimum;     /* that stay */
};

/* The workers that cost least to close, the best first: idle ones that hold little. Workers that
 * run a task that has seceded, or take part in a P2P shuffle, are never among them. `out` has room
 * for all workers; `count` is how many were put there.   Errors: DK_ENOMEM. */
dk_status sched_workers_to_close(const struct sched *sched, const struct sched_shrinking *shrinking,
                                 uint32_t *out, uint32_t *count) DK_NODISCARD;

#endif
