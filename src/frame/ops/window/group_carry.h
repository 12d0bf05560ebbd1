/* Window functions of groups whose rows are sorted by key, so that a group may span partitions.
 * Only the group at the edge of a partition has a carry (carry.h) for the next one. */
#ifndef FRAME_OPS_WINDOW_GROUP_CARRY_H
#define FRAME_OPS_WINDOW_GROUP_CARRY_H

#include "graph/task.h"

/* frame.carried_groups(kind, amount, table[, carry]) -> as frame.by_group(), with what lies before
 * the table */
dk_status compute_carried_groups(dk_task *task, const dk_value *args, size_t nargs,
                                 dk_value *result, dk_error *err) DK_NODISCARD;
/* frame.group_carry(kind, amount, table[, carry]) -> the carry for the next partition: null, or a
 * list of a row that has the key, and the carry of that group or the number of its rows */
dk_status next_group_carry(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err) DK_NODISCARD;

#endif
