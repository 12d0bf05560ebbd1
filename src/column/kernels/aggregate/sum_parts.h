/* Exact sums in partial tables of groups: as the doubles that they are made of. */
#ifndef KERNELS_SUM_PARTS_H
#define KERNELS_SUM_PARTS_H

#include "column/kernels/aggregate/exact_sum.h"
#include "column/vec.h"

/* So many are in one row, in as many columns; rare sums continue in further rows, called rounds. */
#define SUM_PARTS 3

int32_t sum_parts_rounds(const struct exact_sum *sum);
void sum_parts_write(const struct exact_sum *sum, int32_t round, struct vec *columns, int64_t row);
/* Adds those of a row. */
dk_status sum_parts_merge(struct exact_sum *sum, const struct view *columns, int64_t row,
                          struct memory *memory) DK_NODISCARD;

#endif
