/* Runs of nulls in any layout, such as the rows of a column that a file lacks. */
#ifndef COLUMN_NULL_ROWS_H
#define COLUMN_NULL_ROWS_H

#include "column/vec.h"

/* Errors: DK_ENOMEM. */
dk_status vec_append_nulls(struct vec *vec, int64_t nrows) DK_NODISCARD;
/* The same in place of the rows that it has. */
dk_status vec_fill_nulls(struct vec *vec, int64_t nrows) DK_NODISCARD;

#endif
