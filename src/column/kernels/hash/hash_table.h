/* Finds the rows with equal keys, for aggregation and distinct. Keys of several columns are hashed
 * and compared column by column. Callers radix-partition their rows by the top bits of the hashes
 * first, so that one table fits the caches. No key column is a category. */
#ifndef KERNELS_HASH_TABLE_H
#define KERNELS_HASH_TABLE_H

#include "column/column.h"

/* Writes the radix partition of each row, below `nparts`. Here and in the table, nulls and NaNs
 * are equal, and so are zeros of both signs. */
void hash_partitions(const struct view *keys, int32_t nkeys, uint32_t nparts, uint32_t *parts);

struct hashed_groups {
    uint32_t *numbers; /* the group of each row; UINT32_MAX: none */
    int64_t *firsts;   /* the first row of each group, ascending */
    int64_t count;
};

/* Numbers the groups in the order of their first rows. Both arrays of `out` have room for all rows.
 * Unless `keeps_missing`, a row with a missing value in a key belongs to no group.
 * Errors: DK_ENOMEM, DK_EOVERFLOW (2^31 rows or more). */
dk_status hash_table_group(struct memory *memory, const struct view *keys, int32_t nkeys,
                           bool keeps_missing, struct hashed_groups *out) DK_NODISCARD;

/* The strings of a category or of dictionary codes. */
dk_status key_decode(struct memory *memory, const struct view *key,
                     struct column **out) DK_NODISCARD;

/* Estimates how many groups `nexpected` rows have, of which `keys` are the first ones. It looks at
 * a few thousand, and also takes categories. */
dk_status hash_table_estimate(struct memory *memory, const struct view *keys, int32_t nkeys,
                              int64_t nexpected, double *out) DK_NODISCARD;

/* How many groups there are after `nleft` more rows, if there are `count` and the last rows made
 * new ones at `rate`, below 1. All groups are taken to be equally frequent. */
double extrapolate_groups(double count, double rate, double nleft);

#endif
