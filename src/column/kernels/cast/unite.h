/* Columns that several files have in several types. */
#ifndef KERNELS_UNITE_H
#define KERNELS_UNITE_H

#include "column/vec.h"
#include "column/types/common_type.h"

/* Whether a float64 has no room for all digits of the integer of 64 bits at `row`. */
bool unite_rounds(dk_type type, const void *values, int64_t row);

/* Refuses integers that would be rounded as values of `to`; those whose bit in `validity` (from
 * `offset` on; NULL: all are there) is 0 do not count.   Errors: DK_EOVERFLOW, with a text that
 * goes on from the name of the column. */
dk_status unite_check(dk_type from, const void *values, const uint8_t *validity, int64_t offset,
                      int64_t nrows, dk_type to, dk_error *err) DK_NODISCARD;

/* The column as one of `type`, which unite_types() gave for it and another.   Errors: those of
 * unite_check(), DK_ENOMEM. */
dk_status unite_cast(struct memory *memory, const struct column *column, dk_type type,
                     struct column **out, dk_error *err) DK_NODISCARD;

#endif
