/* A shuffle by range samples all partitions before it splits any. Where they would spill meanwhile,
 * it drops them and reads their files again, so that only its shards go to disk. */
#ifndef FRAME_OPS_SHUFFLE_REREAD_H
#define FRAME_OPS_SHUFFLE_REREAD_H

#include "frame/ops/operator.h"

/* Replaces the job's only input by tasks that repeat its pass once the table `bounds` is there.
 * The operator does not have `reads_passes`. */
dk_status reread_input(struct regroup_job *job, dk_task_id bounds) DK_NODISCARD;

#endif
