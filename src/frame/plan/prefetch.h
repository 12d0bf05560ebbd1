/* Fetching for the scans of a graph before it runs. Otherwise each table of a join would wait for
 * its first bytes only when the table before it is done. */
#ifndef FRAME_PLAN_PREFETCH_H
#define FRAME_PLAN_PREFETCH_H

#include "graph/graph.h"

/* Begins to fetch what the scans of remote files will read for `keys`, if `get` runs them in this
 * process. It is a hint, which ignores a lack of memory. */
void prefetch_scans(const dk_graph *graph, dk_get get, const dk_task_id *keys, size_t nkeys);

#endif
