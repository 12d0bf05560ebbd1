/* What the tasks of a dataframe shuffle ask of their worker (graph/shards.h).
 *
 * Both functions go on trying while a holder cannot be reached, and follow outputs that have moved.
 * If an output is lost, the scheduler cancels the task, and gives it out again when the output is
 * back.   Thread: the task's. */
#ifndef NODE_WORKER_SHARD_FETCH_H
#define NODE_WORKER_SHARD_FETCH_H

#include "graph/shards.h"
#include "node/worker/parts.h"

/* The directory of the outputs with these keys, in place of a barrier's function. */
dk_status worker_locate_shards(struct worker_node *node, dk_task *task,
                               const struct wire_bytes *keys, size_t nkeys, dk_value *out,
                               dk_error *err) DK_NODISCARD;
/* As `read` of a struct shard_reader. */
dk_status worker_fetch_shards(struct worker_node *node, dk_task *task, const dk_table *locations,
                              const struct shard_range *range, dk_value *out,
                              dk_error *err) DK_NODISCARD;

#endif
