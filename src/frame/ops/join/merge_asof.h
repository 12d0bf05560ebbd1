/* What both operators of merge_asof() share. */
#ifndef FRAME_OPS_JOIN_MERGE_ASOF_H
#define FRAME_OPS_JOIN_MERGE_ASOF_H

#include "frame/ops/operator.h"
#include "graph/task.h"

/* It broadcasts the right side. Its keys are the group, if there is one, and the searched column.
 */
extern const struct row_operator nearest_operator;

/* Adds the arguments of frame.asof() in front of its tables.   Ownership: borrows `plan`. */
dk_status asof_push_search(struct regroup_job *job, dk_value plan) DK_NODISCARD;

/* As frame.asof() with these six arguments, for a left side in any order. (join_tasks.c) */
dk_status join_nearest_unsorted(const dk_value *args, dk_value *result, dk_error *err) DK_NODISCARD;

#endif
