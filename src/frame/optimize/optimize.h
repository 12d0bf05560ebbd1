/* The optimizer: rewrites the expressions of a computation into cheaper ones that give the same
 * results, before they are lowered. The table of rules is in optimize.c. */
#ifndef FRAME_OPTIMIZE_OPTIMIZE_H
#define FRAME_OPTIMIZE_OPTIMIZE_H

#include "base/vector.h"
#include "frame/expr/expression.h"
#include "frame/plan/target.h"

/* What a consumer can observe of its input, apart from the values of the columns that it uses. */
enum {
    REQUIRES_INDEX = 1,
    REQUIRES_ORDER = 2,
    REQUIRES_PARTITIONS = 4, /* which rows are in which partition; comes with REQUIRES_ORDER */
    REQUIRES_ALL = 7
};

/* A frame, series or scalar whose result leaves the plan. */
struct plan_root {
    const struct dk_expression *frame;
    unsigned required;
    int64_t limit;       /* only so many first rows are observed; 0: all */
    int32_t npartitions; /* in which they are looked for */
    int64_t nrows; /* set by optimize() for a cluster: probably no more come out; 0: not known */
    /* Of int64_t. If the plan may have pieces, optimize() appends the first one of each partition,
     * and then their number.   NULL: partitions that are required have to be whole. */
    struct vector *first_pieces;
};

/* Replaces the frames of `roots` by optimized ones, with the same names and shapes. The caller is
 * building (expression.h).   Errors: DK_ENOMEM. */
dk_status optimize(struct plan_target *target, struct plan_root *roots, size_t nroots) DK_NODISCARD;

#endif
