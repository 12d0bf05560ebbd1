/* Finds the rows with equal keys, for aggregation, distinct and joins. Keys of several columns are
 * hashed and compared column by column. Callers radix-partition their rows by the top bits of the
 * hashes first, so that the table of one partition fits the caches. No key column is a category. */
#ifndef KERNELS_HASH_TABLE_H
#define KERNELS_HASH_TABLE_H

#include "column/column.h"

/* Writes the radix partition of each row, below `nparts`. Here and in the table, nulls and NaNs
 * are equal, and so are zeros of both signs. */
void hash_partitions(const struct view *keys, int32_t nkeys, uint32_t nparts, uint32_t *parts);

/* Writes the hashes of at most KEY_BLOCK rows (key_words.h) from `start` on. */
void hash_block(const struct view *keys, int32_t nkeys, int64_t start, int64_t nrows,
                uint64_t *hashes);

static inline uint32_t hash_partition_of(uint64_t hash, uint32_t nparts)
{
    return (uint32_t)((hash >> 32) * nparts >> 32);
}

/* ---- a table that is kept, to look other rows up ---- */

#define HASH_PARTITIONS_MAX 256

/* Partition i has the slots from starts[i] to before starts[i + 1]: one at least, and more than it
 * has rows. */
struct partitioned_table {
    const struct view *keys; /* of its rows, fewer than 2^31 */
    int32_t nkeys;
    uint32_t npartitions;
    const uint64_t *starts;
    const uint32_t *slots;
};

/* Fills the `nslots` slots of one partition with its `count` rows, in this order. `hashes` and
 * `leaders` have an entry for each row of `keys`. Overwrites the hashes of these rows, and writes
 * the first row with the key of each. Threads may fill different partitions at once. */
void hash_table_insert(const struct view *keys, int32_t nkeys, const uint32_t *rows, int64_t count,
                       uint64_t *hashes, uint32_t *slots, uint64_t nslots, uint32_t *leaders);
/* Writes the first row of the table with the key of each row of `probe`, or -1. The key columns
 * have the table's types. Stays within the table, whatever its slots hold. */
void hash_table_find(const struct partitioned_table *table, const struct view *probe,
                     int32_t *firsts);

/* ---- groups ---- */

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
