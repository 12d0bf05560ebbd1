/* merge_asof() of a right side that is too large to broadcast. Both sides are sorted by group and
 * key into the same even parts. The partner of a row is then in its own part, or among the few rows
 * at the edges of the others, which go to all parts. */
#ifndef FRAME_OPS_JOIN_SHUFFLED_ASOF_H
#define FRAME_OPS_JOIN_SHUFFLED_ASOF_H

#include "frame/ops/operator.h"
#include "graph/task.h"

/* It has the parameters of nearest_operator, and each of its keys twice. The rows of its result are
 * in the order of these. */
extern const struct row_operator shuffled_asof_operator;

/* frame.ascending_ends(column, is_left, table, ...) -> the first and the last row of that column
 * Errors: as frame.ascending(). */
dk_status check_ascending_ends(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                               dk_error *err) DK_NODISCARD;
/* frame.asof_edges(keys, table) -> the rows of a sorted part that other parts may need */
dk_status take_asof_edges(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err) DK_NODISCARD;
/* frame.asof_part(the first five arguments of frame.asof()..., others, keys, part, parts, a list
 * that begins with the edges of all parts) -> as frame.asof() */
dk_status join_asof_part(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                         dk_error *err) DK_NODISCARD;

#endif
