/* The map side of a shuffle: rows are put into buckets. */
#ifndef FRAME_OPS_SHUFFLE_BUCKETS_H
#define FRAME_OPS_SHUFFLE_BUCKETS_H

#include "frame/ops/shuffle/shard_codec.h"

/* The most that a shuffle by hash has. */
#define BUCKETS_MAX (1 << 17)

/* The rows of a partition as a map task shuffles them. With `keeps_index` they have an index, even
 * if it only counts them; else they have none. `last` is one more column, or NULL.
 * Errors: DK_ENOMEM. */
dk_status rows_to_shuffle(dk_table *table, bool keeps_index, struct column *last,
                          dk_table **out) DK_NODISCARD;

/* Writes the bucket of each row by its first `nkeys` columns, none of which is a category. Buckets
 * are independent of the radix partitions of hash tables. */
void hash_buckets(const dk_table *table, int32_t nkeys, int64_t nbuckets, uint32_t *buckets);

/* The rows bucket after bucket, each in its order. Writes `starts[nbuckets + 1]`.
 * Errors: DK_ENOMEM. */
dk_status sort_into_buckets(dk_table *table, const uint32_t *buckets, int64_t nbuckets,
                            int64_t *starts, dk_table **out) DK_NODISCARD;
/* The same by hash_buckets(), which gets categories as their strings. */
dk_status sort_by_hash(dk_table *table, int32_t nkeys, int64_t nbuckets, int64_t *starts,
                       dk_table **out, dk_error *err) DK_NODISCARD;

/* The map output of one table by sort_by_hash().   Errors: DK_ENOMEM. */
dk_status shard_rows_by_hash(dk_table *table, int32_t nkeys, int64_t nbuckets, bool is_first,
                             dk_value *out, dk_error *err) DK_NODISCARD;

#endif
