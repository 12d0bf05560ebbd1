/* Joins of two MultiIndexes with categorical levels. Their row keys have the types of the
 * categories, so equal values of two types would not match. */
#ifndef FRAME_OPS_JOIN_MERGE_LEVELS_H
#define FRAME_OPS_JOIN_MERGE_LEVELS_H

#include "frame/ops/join/merge.h"

/* Where the types may differ, replaces the compared keys by ones without them.
 * Errors: DK_ENOMEM. */
dk_status merge_compare_levels(struct merge *merge, bool *is_replaced, dk_error *err) DK_NODISCARD;
/* An outer join would have those keys as its index. This adds both indexes as its last fields.
 * Errors: DK_ENOMEM. */
dk_status merge_carry_indexes(struct merge *merge, dk_error *err) DK_NODISCARD;
/* Makes one index of these two columns. */
dk_frame merge_restore_index(dk_frame joined);

#endif
