/* Large shuffles on Dask's workers, whose results can only move as a whole.
 *
 * A map output goes to a file of its worker's *shard store*, and only a directory with its location
 * (graph/shards.h) is a result. A tree merges the directories, and reducers fetch their byte ranges
 * from the stores. Python keeps the files and talks to peers
 * (python/cdask/_on_dask/_shard_store.py); its scheduler plugin frees them, and restarts a shuffle
 * that has lost one.
 *
 * Where there is no store, as on Dask's threads, the directories hold the outputs themselves. */
#ifndef FRAME_OPS_SHUFFLE_SHARD_STORE_H
#define FRAME_OPS_SHUFFLE_SHARD_STORE_H

#include "graph/shards.h"

#define STORE_SHARDS_TASK      "frame.store_shards"
#define MERGE_DIRECTORIES_TASK "frame.merge_directories"
/* The files live as long as its result. So it must keep a key of its own, and only functions that
 * begin with "frame." are fused. */
#define PUBLISH_DIRECTORY_TASK "shuffle.publish_directory"

/* frame.store_shards(output) -> its directory */
dk_status store_shards(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err) DK_NODISCARD;
/* frame.merge_directories(directories...) -> one of all their outputs */
dk_status merge_directories(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err) DK_NODISCARD;
/* The same as the last task of the tree. */
dk_status publish_directory(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err) DK_NODISCARD;

/* The shards of `range`, concatenated.   Errors: DK_ENOTSUP (there is no store), and the store's.
 */
dk_status shard_store_fetch(dk_task *task, const dk_table *locations,
                            const struct shard_range *range, dk_value *out,
                            dk_error *err) DK_NODISCARD;

#endif
