/* A lost result is recomputed from its lineage. But a user's function may give other rows when it
 * runs again, or another order, and a shuffle or a repartitioning of the rows of both runs would
 * lose or double some. So the results that were made from the first run are released.
 * python/cdask/_scheduler_plugin.py does the same on Dask's scheduler. */
#ifndef CORE_SCHEDULER_LINEAGE_H
#define CORE_SCHEDULER_LINEAGE_H

#include "core/scheduler/state.h"

/* Called when any task begins to wait. Acts on the tasks that take the rows of a user's function,
 * and on the barriers downstream of such. */
void sched_release_stale_results(struct sched *sched, struct sched_task *task);

#endif
