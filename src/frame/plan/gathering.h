/* The results of a job, on their way to the caller. On a cluster the client fetches the partitions
 * of a frame and concatenates them, so that no worker has to hold them all. */
#ifndef FRAME_PLAN_GATHERING_H
#define FRAME_PLAN_GATHERING_H

#include "frame/plan/job.h"

struct gathering {
    struct memory *memory;
    struct vector keys; /* dk_task_id: of one frame after the other */
    struct vector ends; /* size_t: where those of each frame end */
};

void gathering_init(struct gathering *gathering, struct memory *memory);
void gathering_deinit(struct gathering *gathering);

/* Finds the keys of an emitted job, and may add tasks for them.   Errors: DK_ENOMEM. */
dk_status gathering_plan(struct gathering *gathering, struct job *job, dk_error *err) DK_NODISCARD;
/* Makes a value for each frame of `results`, which has one for each key.
 * Ownership: *takes* the results, also on failure; then `out` is all null.
 * Errors: those of table_concat(). */
dk_status gathering_finish(const struct gathering *gathering, dk_value *results, dk_value *out,
                           dk_error *err) DK_NODISCARD;

#endif
