/* Rows that partitions get of those next to them. */
#ifndef FRAME_OPS_WINDOW_NEIGHBOURS_H
#define FRAME_OPS_WINDOW_NEIGHBOURS_H

#include "frame/ops/window/carry.h"
#include "frame/ops/operator.h"

/* Adds tasks that hand rows of the first input from partition to partition, forwards or, with a
 * negative amount, backwards, so that it does not matter how many partitions they are in. tasks[i]
 * gets what comes to partition i; the first one in this direction gets nothing. `kind` is
 * CARRY_SHIFT, CARRY_SINCE or CARRY_WINDOW. */
dk_status hand_on_rows(struct regroup_job *job, const char *part, enum carrying kind,
                       int64_t amount, dk_task_id *tasks) DK_NODISCARD;

#endif
