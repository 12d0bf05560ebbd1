/* Exact sums of a block that is scattered over few groups. The block is summed in machine numbers
 * that cannot round or overflow, so that the exact sum of a group is touched once, not per row. */
#ifndef KERNELS_BLOCK_SUMS_H
#define KERNELS_BLOCK_SUMS_H

#include "column/kernels/aggregate/exact_sum.h"
#include "column/kernels/aggregate/group_rows.h"

struct moment {
    struct exact_sum sum;
    int64_t count;
};

/* Adds the scattered `rows` of `values` to the `ngroups` moments. Adds nothing, and says so in
 * `is_added`, if the groups are too many or the values do not suit.   Errors: DK_ENOMEM. */
dk_status block_sums_add(struct memory *memory, struct moment *moments, int64_t ngroups,
                         const struct group_rows *rows, const struct view *values,
                         bool *is_added) DK_NODISCARD;

#endif
