/* Sums and counts of scattered rows in few groups. Rows that follow each other then often share a
 * group, and each addition would wait for the store of the one before. So neighbouring rows add to
 * different copies of the totals. */
#ifndef KERNELS_GROUP_LANES_H
#define KERNELS_GROUP_LANES_H

#include "column/kernels/aggregate/group_rows.h"

#define GROUP_LANES_MAX 64 /* groups */

/* Whether the functions below pay for these rows, whose groups are less than `ngroups`. */
static inline bool group_lanes_pay(const struct group_rows *rows, int64_t ngroups)
{
    return rows->scattered && ngroups <= GROUP_LANES_MAX && rows->nrows >= 4 * GROUP_LANES_MAX;
}

/* Add to `totals`, which has `ngroups` elements. Sums wrap around. */
void group_lanes_count(const struct group_rows *rows, int64_t ngroups, uint64_t *totals);
void group_lanes_sum(const struct group_rows *rows, int64_t ngroups, const int64_t *values,
                     uint64_t *totals);

#endif
