/* Keys beside others: which are equal, and which lie between two. */
#ifndef KERNELS_KEY_RANGE_H
#define KERNELS_KEY_RANGE_H

#include "column/column.h"

/* Whether two keys, which are there, are equal. */
bool keys_equal(const struct view *keys, int64_t a, int64_t b);

/* Keys that are not before keys[from], and before keys[to]; -1: there is no such bound. */
struct key_range {
    const struct view *keys;
    int64_t from;
    int64_t to;
};

/* Writes the rows of `view`, of the same type, whose key is there and in the range, and returns how
 * many; `rows` has room for one more than there are. Not of categories. */
int64_t key_range_rows(const struct key_range *range, const struct view *view, int64_t *rows);
/* The same rows of a view that is sorted: where they begin, and (returned) how many there are. */
int64_t key_range_slice(const struct key_range *range, const struct view *view, int64_t *start);

#endif
