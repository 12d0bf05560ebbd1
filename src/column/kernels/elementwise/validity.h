/* Null bitmaps of inputs with any bit offset: merging them into a result, and reading them as
 * bytes. */
#ifndef KERNELS_VALIDITY_H
#define KERNELS_VALIDITY_H

#include "column/vec.h"

/* Marks the rows of `out` (reset, no nulls yet) missing that are missing in `a` or in `b` (NULL: no
 * second input). An input of one row stands for every row. */
void validity_merge(struct vec *out, const struct view *a, const struct view *b);

/* bytes[i] = 1 where row `start + i` of `view` is not null, else 0; all 1 without a bitmap. */
void validity_bytes(const struct view *view, int64_t start, int64_t nrows, uint8_t *bytes);

/* Lists the nulls among rows `start` to `start + nrows - 1` of a view with a bitmap, counted from
 * `start`, and returns how many there are. */
int64_t validity_list_nulls(const struct view *view, int64_t start, int64_t nrows, int32_t *rows);
/* Marks the rows of `out` (no nulls yet) missing whose `rows` are null in `in`, which has a bitmap.
 * (select.c) */
void take_nulls(const struct view *in, const int32_t *rows, int64_t nrows, struct vec *out);

#endif
