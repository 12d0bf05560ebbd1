#include "column/kernels/aggregate/group_lanes.h"

#define NLANES 4
/* A power of two, so that a mask sends GROUP_NONE to the last slot, which no group has. */
#define NSLOTS (2 * GROUP_LANES_MAX)

/* `values` NULL: each row counts 1. */
__attribute__((always_inline)) static inline void add_in_lanes(const struct group_rows *rows,
                                                               int64_t ngroups,
                                                               const int64_t *values,
                                                               uint64_t *totals)
{
    uint64_t lanes[NLANES][NSLOTS] = {{0}};
    const uint32_t *groups = rows->groups;
    int64_t row = 0;
    for (int64_t last = rows->nrows - NLANES; row <= last; row += NLANES) {
#pragma GCC unroll 4
        for (int lane = 0; lane < NLANES; lane++)
            lanes[lane][groups[row + lane] % NSLOTS] += values ? (uint64_t)values[row + lane] : 1;
    }
    for (; row < rows->nrows; row++)
        lanes[0][groups[row] % NSLOTS] += values ? (uint64_t)values[row] : 1;
    for (int lane = 0; lane < NLANES; lane++)
        for (int64_t group = 0; group < ngroups; group++)
            totals[group] += lanes[lane][group];
}

void group_lanes_count(const struct group_rows *rows, int64_t ngroups, uint64_t *totals)
{
    add_in_lanes(rows, ngroups, NULL, totals);
}

void group_lanes_sum(const struct group_rows *rows, int64_t ngroups, const int64_t *values,
                     uint64_t *totals)
{
    if (values)
        add_in_lanes(rows, ngroups, values, totals);
}
