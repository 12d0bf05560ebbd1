/* The partials of unordered groups on their way through a shuffle by hash (graph/shards.h). A shard
 * has, for each partial, its tables of groups and then its rows that are not aggregated yet. */
#ifndef FRAME_EXEC_GROUP_SHUFFLE_H
#define FRAME_EXEC_GROUP_SHUFFLE_H

#include "graph/task.h"

/* frame.shard_groups(program, sink, buckets, partition, result of a pass) -> its map output */
dk_status shard_groups(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err) DK_NODISCARD;
/* frame.finish_bucket(program, sink, bucket, shards...) -> the table of its groups */
dk_status finish_bucket(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err) DK_NODISCARD;

#endif
