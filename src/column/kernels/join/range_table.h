/* The table of a range join: from a value or an interval of the probe side to the rows of the build
 * side that may overlap it. It is a `struct join_table`, and is probed like a hash table.
 *
 * A key is a number, a timestamp or a duration, and a null matches nothing. The table gives all
 * rows that fulfil its conditions, in their order, and some that do not. */
#ifndef KERNELS_RANGE_TABLE_H
#define KERNELS_RANGE_TABLE_H

#include "column/kernels/join/join_table.h"

/* Each of the first two is a key of both sides, in this order. */
enum range_conditions {
    RANGE_ABOVE = 1,     /* probe key >= build key */
    RANGE_BELOW = 2,     /* probe key <= build key */
    RANGE_INTERVALS = 4, /* the two keys of a probe row may differ */
    RANGE_MASK = 7
};

/* Whether there are as many keys as conditions, and of types that have ranges. */
bool range_keys_fit(unsigned conditions, const dk_type *types, int32_t nkeys);

/* Errors: DK_ENOMEM, DK_ETYPE (the keys do not fit), DK_EOVERFLOW (as join_table_build()). */
dk_status range_table_build(struct memory *memory, struct column *const *keys, int32_t nkeys,
                            unsigned conditions, struct join_table *out,
                            dk_error *err) DK_NODISCARD;
/* join_table_find() of such a table. */
void range_table_find(const struct join_table *table, const struct view *keys, int32_t *ids);

#endif
