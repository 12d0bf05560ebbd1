#include "frame/plan/target.h"

#include <math.h>

#include "frame/ops/sort/adaptive_partitions.h"
#include "graph/external.h"

/* A reducer holds its input in up to four forms, beside the results that its worker keeps. */
#define TASK_PART       (1.0 / 16)
#define TASK_NBYTES_MAX 256e6
/* The pieces of a stream are smaller, as it holds several, and its reader waits for them. */
#define STREAMED_PART (1.0 / 4)
/* So few shards move as results of Dask's, which need no files and are recomputed one by one. */
#define UNSTORED_SHARDS_MAX (16 * 16)

struct plan_target plan_target_of(dk_context *dk, dk_get get, const dk_get_options *options)
{
    dk_get chosen = get ? get : dk->default_get;
    bool is_cluster = chosen && (chosen == dk->cluster_get || chosen == dk_get_external);
    return (struct plan_target){.dk = dk, .get = get, .options = options, .is_cluster = is_cluster};
}

int32_t target_nthreads(const struct plan_target *target)
{
    int32_t asked = target->options && !target->is_cluster ? target->options->num_workers : 0;
    return asked > 0 ? asked : target->dk->num_workers;
}

const struct cluster_shape *target_shape(struct plan_target *target)
{
    if (!target->is_cluster || target->is_described)
        return &target->shape;
    if (target->get == dk_get_external)
        external_describe_cluster(target->options, &target->shape);
    else if (target->dk->describe_cluster)
        target->dk->describe_cluster(target->dk, target->options, &target->shape);
    target->is_described = true;
    return &target->shape;
}

bool target_has_directory(struct plan_target *target, int64_t nshards)
{
    const struct cluster_shape *shape = target_shape(target);
    return !target->is_cluster || shape->serves_shards ||
           (shape->stores_shards && nshards > UNSTORED_SHARDS_MAX);
}

double target_worker_nbytes(struct plan_target *target)
{
    int64_t nbytes = target_shape(target)->worker_nbytes;
    if (!nbytes)
        nbytes = memory_use(target->dk->memory).budget;
    return nbytes ? (double)nbytes : INFINITY;
}

bool target_makes_pieces(struct plan_target *target)
{
    return !target->is_cluster || target_shape(target)->worker_nbytes;
}

static double share_of_task(struct plan_target *target)
{
    int64_t nbytes = target_shape(target)->thread_nbytes;
    double share = TASK_PART * (nbytes ? (double)nbytes : target_worker_nbytes(target));
    return fmax(TARGET_SMALL_NBYTES, share);
}

double target_task_nbytes(struct plan_target *target)
{
    double nbytes = fmin(share_of_task(target), TASK_NBYTES_MAX);
    return target->is_streamed ? STREAMED_PART * nbytes : nbytes;
}
