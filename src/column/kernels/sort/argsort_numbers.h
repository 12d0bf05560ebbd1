/* The order of numbers that are not sorted yet. */
#ifndef KERNELS_ARGSORT_NUMBERS_H
#define KERNELS_ARGSORT_NUMBERS_H

#include "column/column.h"

/* Writes the rows whose value is there in its order, equal ones in theirs, and how many there are.
 * `words` is scratch for two a row. False: so many keys differ only in their last bits that
 * sort_keys_radix() is faster; `rows` has no meaning then. */
bool argsort_numbers(const struct view *view, uint64_t *words, int64_t *rows, int64_t *count);

#endif
