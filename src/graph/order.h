/* The order of base/task_order.h for the tasks of a dk_graph. */
#ifndef GRAPH_ORDER_H
#define GRAPH_ORDER_H

#include "graph/graph.h"

/* Appends the ids of the needed tasks to `order` (a vector of uint32_t), dependencies before
 * dependents. Errors: DK_ECYCLE, DK_EKEY, DK_ENOMEM. */
dk_status graph_order(const dk_graph *graph, const dk_task_id *keys, size_t nkeys,
                      struct vector *order, dk_error *err) DK_NODISCARD;

#endif
