/* What a planner knows of the cluster that is going to run its graph. */
#ifndef GRAPH_CLUSTER_SHAPE_H
#define GRAPH_CLUSTER_SHAPE_H

#include <stdbool.h>
#include <stdint.h>

/* All zero: nothing is known. */
struct cluster_shape {
    int32_t nworkers;
    int32_t nthreads;      /* of all workers */
    int64_t worker_nbytes; /* the least memory limit; 0: no worker has one */
    int64_t thread_nbytes; /* the least limit for each thread of a worker */
    bool serves_shards;    /* scheduler and workers know barriers (shards.h) */
    bool stores_shards;    /* else: Dask's workers keep and serve map outputs as files */
    bool spans_hosts;
};

static inline void cluster_shape_add(struct cluster_shape *shape, int32_t nthreads,
                                     int64_t memory_limit)
{
    int64_t each = memory_limit / (nthreads > 0 ? nthreads : 1);
    shape->nworkers++;
    shape->nthreads += nthreads;
    if (each <= 0)
        return;
    if (!shape->worker_nbytes || memory_limit < shape->worker_nbytes)
        shape->worker_nbytes = memory_limit;
    if (!shape->thread_nbytes || each < shape->thread_nbytes)
        shape->thread_nbytes = each;
}

#endif
