/* A quantile of one column that is sorted across its partitions, with the missing values last. Only
 * the two values around it leave their partitions. */
#ifndef FRAME_OPS_SORT_SORTED_QUANTILE_H
#define FRAME_OPS_SORT_SORTED_QUANTILE_H

#include "frame/ops/operator.h"
#include "graph/task.h"

/* Gives one row. */
extern const struct row_operator sorted_quantile_operator;

/* frame.count_present(table) -> how many values of its first column are not missing */
dk_status count_present(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err) DK_NODISCARD;
/* frame.around_quantile(part, offsets, partition, table) -> those of the two values that it has */
dk_status take_around_quantile(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                               dk_error *err) DK_NODISCARD;
/* frame.interpolate_quantile(part, offsets, is the median, tables...) -> a table of the quantile */
dk_status interpolate_quantile(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                               dk_error *err) DK_NODISCARD;

#endif
