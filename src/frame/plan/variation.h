/* How the results of a graph may change when a cluster computes lost ones again. A user's function
 * may give other rows the second time. */
#ifndef FRAME_PLAN_VARIATION_H
#define FRAME_PLAN_VARIATION_H

#include "frame/persisted.h"
#include "frame/plan/job.h"

/* Of the partitions `keys` of a frame of an emitted job.   Errors: DK_ENOMEM. */
dk_status job_find_variation(const struct job *job, const dk_task_id *keys, size_t nkeys,
                             enum variation *out) DK_NODISCARD;

#endif
