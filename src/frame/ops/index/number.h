/* Numbering the rows of all partitions in one go, which the number of rows in those before it tells
 * each partition. */
#ifndef FRAME_OPS_INDEX_NUMBER_H
#define FRAME_OPS_INDEX_NUMBER_H

#include "frame/ops/operator.h"

/* Adds tasks that label the rows of `tables`, one a partition, with 0, 1, 2 ... and gives them as
 * the partitions of the job. */
dk_status number_partitions(struct regroup_job *job, const dk_task_id *tables) DK_NODISCARD;

#endif
