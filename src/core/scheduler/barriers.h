/* The barrier of a dataframe shuffle (graph/shards.h). Its dependencies are the map tasks, whose
 * results stay on their workers: the barrier only lists where they are, and reducers fetch their
 * shards from there. So a barrier keeps its dependencies for as long as its own result is needed,
 * and runs again when one of them is lost. */
#ifndef CORE_SCHEDULER_BARRIERS_H
#define CORE_SCHEDULER_BARRIERS_H

#include "core/scheduler/state.h"

bool sched_is_barrier(const struct sched_task *task);
/* Whether it is one whose map tasks may give other rows when they run again (lineage.h). */
bool sched_is_restarting_barrier(const struct sched_task *task);

#endif
