/* Tables as the shards of a map output (graph/shards.h). A shard is a sequence of tables:
 *
 *     bytes of the schema | schema | buffers         each padded to a multiple of 8
 *
 * Tables lose their column names. A column that repeats a key is written once. */
#ifndef FRAME_OPS_SHUFFLE_SHARD_CODEC_H
#define FRAME_OPS_SHUFFLE_SHARD_CODEC_H

#include <cdask/value.h>

#include "base/vector.h"
#include "column/table.h"

/* Rows bucket after bucket. */
struct bucketed {
    dk_table *table;
    const int64_t *starts; /* of each bucket, and the number of rows */
};

/* Each shard gets its rows of all `ntables` tables. A shard without rows is left empty, unless the
 * output `is_first` of its shuffle: reducers learn the schema from that one.   Errors: DK_ENOMEM.
 */
dk_status shards_encode(const struct bucketed *tables, size_t ntables, int64_t nbuckets,
                        bool is_first, dk_value *out, dk_error *err) DK_NODISCARD;

/* Appends the tables of some shards to `tables`, a vector of dk_value. They keep `bytes`.
 * Errors: DK_EPARSE, DK_ENOMEM. */
dk_status shards_decode(dk_value bytes, struct vector *tables, dk_error *err) DK_NODISCARD;

#endif
