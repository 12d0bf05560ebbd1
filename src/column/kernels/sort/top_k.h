/* Which rows can be among the first few of a sort, found by a heap. */
#ifndef KERNELS_TOP_K_H
#define KERNELS_TOP_K_H

#include "column/kernels/sort/ordering.h"

/* Writes, in ascending order, a superset of the rows that `ordering` puts among the first `k` or
 * ties with one of these, and returns how many. It looks at `first_key` only, and at the first
 * eight bytes of strings. `rows` has room for all rows. */
int64_t top_k_candidates(const struct ordering *ordering, const struct view *first_key, int64_t k,
                         int64_t *rows);

#endif
