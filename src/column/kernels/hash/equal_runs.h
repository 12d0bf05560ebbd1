/* Runs of neighbouring rows that are equal in all columns. */
#ifndef KERNELS_EQUAL_RUNS_H
#define KERNELS_EQUAL_RUNS_H

#include "column/kernels/aggregate/group_rows.h"

/* Sets `begins[i]` to 0 if row i certainly equals the one before, and else to 1. There are at most
 * GROUP_BLOCK rows. False: the runs are too short to save work, and `begins` is undefined. */
bool equal_runs_find(const struct view *columns, int32_t ncolumns, uint8_t *begins);

#endif
