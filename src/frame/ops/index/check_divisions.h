/* Divisions that were computed come from an earlier run, and keys may differ from run to run. The
 * first and the last division bind no row: whoever skips partitions looks for the rows beyond them
 * in the partition at that end. The other divisions are checked when the rows are computed. */
#ifndef FRAME_OPS_INDEX_CHECK_DIVISIONS_H
#define FRAME_OPS_INDEX_CHECK_DIVISIONS_H

#include "frame/ops/operator.h"
#include "graph/task.h"

/* Whether the first partition may have index values before the first division, or the last one
 * after the last. */
bool may_exceed_divisions(const struct rowset *rows);

/* `frame` with these divisions, against which each partition is checked. The caller is building. */
dk_frame check_divisions(dk_frame frame, dk_table *divisions);
/* The same for the result of a concat, in which the ends of the inputs have become inner divisions.
 * It is `frame` if they are not in doubt. */
dk_frame check_concat_divisions(dk_frame frame);
/* Whether the rows come from either function, or from the second. */
bool checks_divisions(const struct rowset *rows);
bool checks_concat_divisions(const struct rowset *rows);

/* Adds the first two arguments of check_index_range() for a partition of the job's result. */
dk_status push_index_range(struct regroup_job *job, int32_t partition) DK_NODISCARD;
/* Whether `range` are two such arguments: tables of one row, or null. */
bool is_index_range(const dk_value *range);
/* Errors: DK_EINVAL (an index value of the table is outside the range), DK_ENOMEM. */
dk_status check_index_range(const dk_value *range, dk_table *table, dk_error *err) DK_NODISCARD;

/* frame.check_divisions(lower, upper, table) -> null, if its index values lie between the two */
dk_status check_partition(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err) DK_NODISCARD;
/* frame.checked(table, checks...) -> the table */
dk_status pass_checked(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err) DK_NODISCARD;

#endif
