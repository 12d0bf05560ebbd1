/* Tables as the shards of a map output (graph/shards.h). A shard is a sequence of tables:
 *
 *     bytes of the schema | schema | buffers         each padded to a multiple of 8
 *
 * Tables lose their column names. A column that repeats a key is written once, and so are large
 * dictionaries (shard_dictionaries.h). */
#ifndef FRAME_OPS_SHUFFLE_SHARD_CODEC_H
#define FRAME_OPS_SHUFFLE_SHARD_CODEC_H

#include <cdask/value.h>

#include "base/vector.h"
#include "frame/ops/shuffle/shard_dictionaries.h"

/* Rows bucket after bucket. */
struct bucketed {
    dk_table *table;
    const int64_t *starts; /* of each bucket, and the number of rows */
};

/* Each shard gets its rows of all `ntables` tables. A shard without rows is left empty, unless the
 * tables have categories or the output `is_first` of its shuffle: reducers learn the schema from
 * that one.   Errors: DK_ENOMEM. */
dk_status shards_encode(const struct bucketed *tables, size_t ntables, int64_t nbuckets,
                        bool is_first, dk_value *out, dk_error *err) DK_NODISCARD;
/* The same with the bytes `last` as one more shard, unless that is null. */
dk_status shards_encode_with(const struct bucketed *tables, size_t ntables, int64_t nbuckets,
                             bool is_first, dk_value last, dk_value *out,
                             dk_error *err) DK_NODISCARD;

/* Decodes the shards of a reducer, and keeps the dictionaries that it has seen. */
struct shard_decoder {
    struct vector known;
    /* Gives a home shard with the token of `header`. NULL: there are no other shards. */
    dk_status (*fetch)(void *self, const struct shard_header *header, dk_value *out, dk_error *err);
    void *self;
};

void shard_decoder_init(struct shard_decoder *decoder, struct memory *memory);
void shard_decoder_deinit(struct shard_decoder *decoder);

/* Appends the tables of some shards to `tables`, a vector of dk_value. They keep `bytes`.
 * Errors: DK_EPARSE, DK_ENOMEM, and those of `fetch`. */
dk_status shards_decode(struct shard_decoder *decoder, dk_value bytes, struct vector *tables,
                        dk_error *err) DK_NODISCARD;

#endif
