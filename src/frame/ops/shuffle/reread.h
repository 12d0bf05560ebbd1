/* A shuffle by range samples all partitions before it splits any. Where they would spill meanwhile,
 * it drops them and reads their files again, so that only its shards go to disk. */
#ifndef FRAME_OPS_SHUFFLE_REREAD_H
#define FRAME_OPS_SHUFFLE_REREAD_H

#include "frame/ops/operator.h"

/* As the `text` of a join by range: it rereads its inputs. */
#define JOIN_REREADS "rereads"

/* Whether the rows come from files that are about as quick to read as spill files. */
bool can_be_reread(const struct rowset *rows);
/* Replaces those inputs of the job by tasks that repeat their passes once `after` has finished.
 * `round` tells the calls for one job apart: 0 or 1. The operator does not have `reads_passes`. */
dk_status reread_inputs(struct regroup_job *job, dk_task_id after, int32_t round) DK_NODISCARD;

#endif
