/* Rows that differ in a key, where there are few enough for one table in the caches. */
#ifndef KERNELS_DISTINCT_H
#define KERNELS_DISTINCT_H

#include "column/column.h"

/* Rows are compared by these columns, of which there is at least one. Missing values are equal. */
struct distinct_keys {
    const struct view *columns;
    int32_t ncolumns;
};

/* Chooses the first, or last, row of each key. Writes these rows in their order into `rows`, and
 * into `sums` the sum of `counts` over all rows with that key; NULL: each counts 1. Counts are
 * positive. Both have room for all rows. Unless `keeps_last`, `sums` may be NULL.
 * Errors: DK_ENOMEM, DK_EOVERFLOW. */
dk_status distinct_rows(struct memory *memory, const struct distinct_keys *keys,
                        const int64_t *counts, bool keeps_last, int64_t *rows, int64_t *sums,
                        int64_t *nrows) DK_NODISCARD;

#endif
