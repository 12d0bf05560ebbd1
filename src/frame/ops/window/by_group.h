/* Functions of the rows of each group. */
#ifndef FRAME_OPS_WINDOW_BY_GROUP_H
#define FRAME_OPS_WINDOW_BY_GROUP_H

#include "frame/ops/window/carry.h"
#include "frame/ops/operator.h"

/* Its last number says whether groups span partitions. */
extern const struct row_operator by_group_operator;

/* The frame or series `x` with values that depend on the rows before or behind of the same `key`,
 * beside its rows. The kind and the amount are those of ops/window/carry.h. */
dk_frame carry_in_groups(dk_frame x, const struct col *key, int64_t kind, int64_t amount);

#endif
