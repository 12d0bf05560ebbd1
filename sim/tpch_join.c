#include "sim/tpch_join.h"

#include <math.h>

/* As frame/plan/target.c, for workers with 4 GB or more for each thread. */
#define JOIN_TASK_NBYTES 256e6
/* A directory has a location for each map output, and row counts for each join task. */
#define LOCATION_NBYTES 100
#define COUNTS_NBYTES   16

static struct sim_stage scaled(const char *name, enum sim_role role, double ntasks, double seconds,
                               double megabytes, double scale)
{
    return (struct sim_stage){name, role, (uint32_t)ceil(ntasks * scale), seconds * scale,
                              megabytes * 1e6 * scale};
}

static struct sim_stage barrier(const char *name, uint32_t nmaps, uint32_t njoins)
{
    return (struct sim_stage){name, SIM_BARRIER, 1, 0.001 * nmaps,
                              (double)LOCATION_NBYTES * nmaps + (double)COUNTS_NBYTES * njoins};
}

/* Tasks, seconds and megabytes per unit of scale are those that bench/join_costs.py has printed for
 * a real run at scale 3. */
uint32_t sim_tpch_stages(const struct sim_options *options, struct sim_stage stages[NSTAGES])
{
    double scale = options->scale;
    stages[STAGE_SCAN_LINEITEM] = scaled("scan-lineitem", SIM_PLAIN, 6, 1.235, 144, scale);
    stages[STAGE_MAP_LINEITEM] = scaled("map-lineitem", SIM_MAP, 6, 2.894, 144, scale);
    stages[STAGE_SCAN_ORDERS] = scaled("scan-orders", SIM_PLAIN, 2.67, 0.130, 24, scale);
    stages[STAGE_MAP_ORDERS] = scaled("map-orders", SIM_MAP, 2.67, 0.341, 24, scale);
    stages[STAGE_JOIN] = scaled("join", SIM_REDUCER, 0, 3.865, 144, scale);
    stages[STAGE_AGGREGATE] = scaled("aggregate", SIM_PLAIN, 0, 0.832, 0.29, scale);

    double nbytes = stages[STAGE_MAP_LINEITEM].nbytes + stages[STAGE_MAP_ORDERS].nbytes;
    uint32_t njoins = (uint32_t)fmax(ceil(nbytes / JOIN_TASK_NBYTES),
                                     (double)options->workers * options->threads);
    stages[STAGE_JOIN].ntasks = stages[STAGE_AGGREGATE].ntasks = njoins;
    stages[STAGE_BARRIER_LINEITEM] =
        barrier("barrier-lineitem", stages[STAGE_MAP_LINEITEM].ntasks, njoins);
    stages[STAGE_BARRIER_ORDERS] =
        barrier("barrier-orders", stages[STAGE_MAP_ORDERS].ntasks, njoins);

    uint32_t ntasks = 0;
    for (int i = 0; i < NSTAGES; i++)
        ntasks += stages[i].ntasks;
    return ntasks;
}
