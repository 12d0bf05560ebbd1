/* Where a plan is going to run, and how much its tasks may hold there. */
#ifndef FRAME_PLAN_TARGET_H
#define FRAME_PLAN_TARGET_H

#include "graph/cluster_shape.h"
#include "graph/context.h"

/* No cluster is asked about less data than this. */
#define TARGET_SMALL_NBYTES 262144.0

/* Of a worker's memory, for a build side. It holds the input of a hash table beside it, and those
 * of other joins of the pass. */
#define BUILD_WORKER_PART (1.0 / 5)

/* Whether a build side may be broadcast on condition that it turns out small (stages.h). */
enum stage_mode {
    STAGES_NEVER,
    STAGES_ALLOWED,
    STAGES_EXCEEDED /* no more, since one was too large */
};

struct plan_target {
    dk_context *dk;
    dk_get get;
    const dk_get_options *options; /* may be NULL */
    bool is_cluster; /* results travel, so that a task should get no more than it needs */
    enum stage_mode stage_mode;
    bool is_streamed;      /* the result is read a few partitions at a time (batches.h) */
    bool has_spare_pieces; /* joins of a local plan get them, too (optimize/join_sizes.c) */
    bool is_described;
    struct cluster_shape shape;
};

/* `get` NULL: the default scheduler, although any may run the graph. */
struct plan_target plan_target_of(dk_context *dk, dk_get get, const dk_get_options *options);

/* How many threads a local scheduler is going to have. */
int32_t target_nthreads(const struct plan_target *target);
/* The first call asks the cluster. */
const struct cluster_shape *target_shape(struct plan_target *target);
/* Whether a shuffle with so many shards has a directory (graph/shards.h). Else a task cuts each
 * shard out of its map output. */
bool target_has_directory(struct plan_target *target, int64_t nshards);
/* The memory of the smallest worker, or else the local budget; INFINITY: there is no limit. */
double target_worker_nbytes(struct plan_target *target);
/* Whether large partitions are made in pieces. They are not on workers without a limit. */
bool target_makes_pieces(struct plan_target *target);
/* How many bytes one task of a shuffle, or one piece, should get. Under a local scheduler that does
 * not depend on the threads, so neither do the pieces. */
double target_task_nbytes(struct plan_target *target);

#endif
