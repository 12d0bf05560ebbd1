/* The ways to put the same rows into other partitions. */
#ifndef FRAME_OPS_REPARTITION_REPARTITION_H
#define FRAME_OPS_REPARTITION_REPARTITION_H

#include "frame/ops/operator.h"

/* The frame, whose divisions are `before`, with the divisions `after`: no row is outside of them.
 */
dk_frame repartition_between(dk_frame frame, const dk_table *before, dk_table *after);
/* More divisions of the same length, as Dask chooses them. `*out` is NULL where labels are no
 * numbers or too close to each other. */
dk_status divide_evenly(const dk_table *before, int32_t npartitions, dk_table **out) DK_NODISCARD;
/* As many partitions; what dk_repartition() does. */
dk_frame repartition_into(dk_frame frame, int32_t npartitions);
/* Partitions of at most `nbytes`, as far as their sizes now tell: `sizes` has one for each. */
dk_frame repartition_by_size(dk_frame frame, const dk_table *sizes, int64_t nbytes);

/* Into a given number of partitions, whatever their divisions. */
extern const struct row_operator repartition_into_operator;

#endif
