/* The rows of several columns to dense numbers, in the order in which they are first met. Their
 * keys (row_key.h) are not written for it: each column is numbered by itself, then the pairs of the
 * first two columns' numbers, the pairs of those and the third column's, and so on. */
#ifndef KERNELS_ROW_INDEX_H
#define KERNELS_ROW_INDEX_H

#include "column/kernels/aggregate/group_rows.h"
#include "column/vec.h"

struct row_index;

/* For two columns or more. A row in which a value is missing has no number, unless `keeps_missing`.
 */
dk_status row_index_new(struct memory *memory, const struct view *columns, int32_t ncolumns,
                        bool keeps_missing, struct row_index **out) DK_NODISCARD;
void row_index_free(struct row_index *index);

/* Announces that rows of `columns`, which have the types of the first ones, come next. */
dk_status row_index_begin(struct row_index *index, const struct view *columns) DK_NODISCARD;
/* Numbers a block of at most GROUP_BLOCK rows; GROUP_NONE: a row has none.
 * Errors: DK_ENOMEM, DK_EOVERFLOW (too many). */
dk_status row_index_scatter(struct row_index *index, const struct view *columns,
                            uint32_t *numbers) DK_NODISCARD;
/* How many numbers there are. */
uint32_t row_index_count(const struct row_index *index);
/* How many different values column `i` has. */
uint32_t row_index_values(const struct row_index *index, int32_t i);

/* Appends the keys of the rows of such a block that got the numbers from `first` on, in their
 * order.
 */
dk_status row_index_keys(const struct row_index *index, const struct view *columns,
                         const uint32_t *numbers, uint32_t first, struct vec *out) DK_NODISCARD;

#endif
