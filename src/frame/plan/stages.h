/* A build side that is probably small, but may be too large to broadcast, is a *stage*. A call that
 * waits for its result anyway computes the stage first, keeps it on the cluster, and reads its
 * size. If it fits, the rest of the same graph goes on from there. */
#ifndef FRAME_PLAN_STAGES_H
#define FRAME_PLAN_STAGES_H

#include "frame/plan/target.h"
#include "graph/graph.h"

/* Of a row in a hash table. */
#define HASH_ENTRY_NBYTES 24

struct stage {
    dk_task_id first; /* of the consecutive tasks that give its tables */
    int32_t ntables;
    int64_t most_nbytes;
};

/* Runs the stages in their order, for a graph whose results are `keys`. Both are vectors. Unless
 * `*outcome` stays STAGES_ALLOWED, the caller has to plan with that in place of running the graph.
 * Errors: DK_ENOMEM, and those of `get`. */
dk_status stages_run(const struct vector *stages, dk_graph *graph, const struct vector *keys,
                     dk_get get, const dk_get_options *options, enum stage_mode *outcome,
                     dk_error *err) DK_NODISCARD;

/* frame.build_size(table) -> the bytes that its rows take in a hash table */
dk_status measure_build_side(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                             dk_error *err) DK_NODISCARD;

#endif
