/* The shards of map outputs that this worker holds (graph/shards.h), for its own tasks and for
 * peers:
 *
 *     {"op": "get_shards", "keys": [key ...], "from": bucket, "to": bucket}
 *     {"status": "OK", "data": a frame for each key}    or    {"status": "missing"}
 *
 * Without "from" and "to" the answer has one frame, the rows before each bucket, summed over the
 * keys. A spilled output is never read as a whole. */
#ifndef NODE_WORKER_SHARD_LOOKUP_H
#define NODE_WORKER_SHARD_LOOKUP_H

#include "node/worker/parts.h"

#define ROW_COUNTS (-1) /* as `from` */

struct shard_lookup {
    struct worker_node *node;
    int64_t from;
    int64_t to;
    size_t count;
    struct content *outputs;
    dk_value *pieces; /* bytes: one for each key, or one of row counts */
};

/* Finds the outputs. To be followed by shard_lookup_close(), also on failure.
 * Thread: the loop's.   Errors: DK_EKEY (one is not here), DK_ENOMEM. */
dk_status shard_lookup_open(struct shard_lookup *lookup, struct worker_node *node,
                            const struct wire_bytes *keys, size_t count, int64_t from,
                            int64_t to) DK_NODISCARD;
/* Fills `pieces`.   Thread: any.
 * Errors: DK_EKEY (the file of one is lost), DK_EIO, DK_EPARSE, DK_ENOMEM. */
dk_status shard_lookup_read(struct shard_lookup *lookup, dk_error *err) DK_NODISCARD;
/* Thread: any. */
void shard_lookup_close(struct shard_lookup *lookup);

void worker_get_shards(void *self, struct request *request);

#endif
