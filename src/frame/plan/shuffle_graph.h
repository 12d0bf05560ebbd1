/* The tasks between the map tasks and the reducers of a shuffle (graph/shards.h).
 *
 * Where workers serve shards, that is one barrier, and the graph has n + m tasks. Under Dask's
 * scheduler a result can only move as a whole, so tasks cut each map output into the slices that
 * reducers need. Where these would be many, Dask's workers keep the outputs in a shard store
 * (ops/shuffle/shard_store.h). Without one they move in two steps, with about n * sqrt(n) tasks. */
#ifndef FRAME_PLAN_SHUFFLE_GRAPH_H
#define FRAME_PLAN_SHUFFLE_GRAPH_H

#include "frame/plan/emission.h"

struct regroup_job;

struct shuffle_graph {
    /* ---- the caller's ---- */
    struct emission *emission;
    const char *name;  /* begins the keys of its tasks, */
    const char *label; /* and this ends them */
    const dk_task_id *maps;
    int32_t nmaps;
    int32_t nbuckets;
    bool needs_directory; /* however few the shards are; the target must be able to have one */
    /* ---- its own ---- */
    bool has_barrier;
    dk_task_id barrier;
    const char *names[3];
    dk_task_id *scratch;
    dk_task_id *merged; /* the current `width` buckets of every `height` outputs */
    int32_t width;      /* 0: there is one step */
    int32_t height;
};

/* Whether shuffles get barriers. */
bool shuffles_have_barriers(struct lowering *lowering);
/* Whether the shuffles of an operator have directories, which its reducers then may rely on. */
bool regroup_has_directories(const struct regroup_job *job);
/* The least number whose square is not below `count`. */
int32_t ceiling_root(int32_t count);

dk_status shuffle_graph_begin(struct shuffle_graph *shuffle) DK_NODISCARD;
/* Appends the last arguments of the reducer of `bucket`, for shuffle_input_open(). Called for all
 * buckets in ascending order. */
dk_status shuffle_graph_push(struct shuffle_graph *shuffle, int32_t bucket,
                             struct vector *args) DK_NODISCARD;

#endif
