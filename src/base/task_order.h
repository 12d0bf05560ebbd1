/* Cull and order: which tasks are needed, and in which order one worker runs them.
 *
 * Depth first from the wanted tasks, the heavier dependency first, where the weight of a task is
 * the number of results that must be held at once to compute it (Sethi and Ullman's register
 * count). A reduction tree over n partitions therefore holds about log(n) results. Source: the aim
 * of dask.order ("small goals, big steps"), not its procedure. */
#ifndef BASE_TASK_ORDER_H
#define BASE_TASK_ORDER_H

#include "base/vector.h"

/* A result that comes from another graph. It has the weight 1, and no place in the order. */
#define TASK_OUTSIDE UINT32_MAX

/* A graph whose tasks are numbered from 0. */
struct numbered_graph {
    const void *self;
    size_t ntasks;
    /* Appends them to a vector of uint32_t, in the order of the task's arguments. */
    dk_status (*list_dependencies)(const void *self, uint32_t task, struct vector *out);
};

/* Appends the needed tasks to `order`, a vector of uint32_t, dependencies before dependents.
 * Errors: DK_ECYCLE and those of list_dependencies(), at the task `*culprit`; DK_ENOMEM. */
dk_status task_order(struct numbered_graph graph, const uint32_t *wanted, size_t nwanted,
                     struct vector *order, uint32_t *culprit) DK_NODISCARD;

#endif
