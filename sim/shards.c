/* Reducers fetch their shards themselves, past the cores (graph/shards.h). */
#include <math.h>

#include "sim/cluster.h"

static bool is_held(const struct cluster *cluster, uint32_t number)
{
    struct wire_bytes key = keys_packed(&cluster->work.keys, number);
    for (uint32_t i = 0; i < cluster->options->workers; i++) {
        const struct sim_worker *worker = &cluster->workers[i];
        struct wkr_task_id id;
        if (worker->core && wkr_find(worker->core, key, &id) && sim_worker_holds(worker, id))
            return true;
    }
    return false;
}

bool sim_has_shards(const struct cluster *cluster, const struct sim_task *reducer)
{
    const struct sim_work *work = &cluster->work;
    const struct sim_task *barrier = sim_task_at(work, sim_dependencies(work, reducer)[0]);
    for (uint32_t i = 0; i < barrier->ndependencies; i++)
        if (!is_held(cluster, sim_dependencies(work, barrier)[i]))
            return false;
    return true;
}

/* One request goes to each holder for each barrier. A worker's threads share its bandwidth. */
int64_t sim_fetch_shards(struct cluster *cluster, struct sim_worker *worker,
                         const struct sim_task *reducer)
{
    const struct sim_work *work = &cluster->work;
    uint32_t nreducers = sim_task_at(work, sim_dependencies(work, reducer)[0])->ndependents;
    uint32_t npeers = 0;
    double nbytes = 0;
    for (uint32_t i = 0; i < cluster->options->workers; i++) {
        struct sim_worker *holder = &cluster->workers[i];
        if (holder == worker || !holder->map_nbytes)
            continue;
        double share = (double)holder->map_nbytes / nreducers;
        holder->traffic.sent_nbytes += share;
        nbytes += share;
        npeers++;
    }
    worker->traffic.received_nbytes += nbytes;
    worker->traffic.nrequests += (double)npeers * reducer->ndependencies;
    worker->traffic.npeers = fmax(worker->traffic.npeers, npeers);
    return 2 * worker->latency_us +
           (int64_t)(nbytes * cluster->options->threads / worker->bandwidth * 1e6);
}

void sim_sum_traffic(const struct cluster *cluster, struct sim_traffic *mean,
                     struct sim_traffic *most)
{
    uint32_t count = cluster->options->workers;
    *mean = *most = (struct sim_traffic){0};
    for (uint32_t i = 0; i < count; i++) {
        const struct sim_traffic *one = &cluster->workers[i].traffic;
        mean->sent_nbytes += one->sent_nbytes / count;
        mean->received_nbytes += one->received_nbytes / count;
        mean->nrequests += one->nrequests / count;
        mean->npeers += one->npeers / count;
        most->sent_nbytes = fmax(most->sent_nbytes, one->sent_nbytes);
        most->received_nbytes = fmax(most->received_nbytes, one->received_nbytes);
        most->nrequests = fmax(most->nrequests, one->nrequests);
        most->npeers = fmax(most->npeers, one->npeers);
    }
}
