/* TPC-H's largest join, lineitem with orders, as the graph that cdask makes of it: a scan and a map
 * task for each partition, a barrier for each side, join tasks, and a pass that aggregates each
 * joined partition. */
#ifndef SIM_TPCH_JOIN_H
#define SIM_TPCH_JOIN_H

#include "sim/work.h"

/* Tasks that are alike. They split `seconds` and `nbytes` evenly. */
struct sim_stage {
    const char *name;
    enum sim_role role;
    uint32_t ntasks;
    double seconds;
    double nbytes;
};

enum {
    STAGE_SCAN_LINEITEM,
    STAGE_MAP_LINEITEM,
    STAGE_BARRIER_LINEITEM,
    STAGE_SCAN_ORDERS,
    STAGE_MAP_ORDERS,
    STAGE_BARRIER_ORDERS,
    STAGE_JOIN,
    STAGE_AGGREGATE,
    NSTAGES
};

/* The stages at the options' scale factor. Returns the number of all tasks. */
uint32_t sim_tpch_stages(const struct sim_options *options, struct sim_stage stages[NSTAGES]);

#endif
