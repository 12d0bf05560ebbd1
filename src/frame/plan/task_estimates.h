/* Cardinality estimates for the tasks of a plan, by which an external scheduler can tell the
 * operators that are not worth distributing. */
#ifndef FRAME_PLAN_TASK_ESTIMATES_H
#define FRAME_PLAN_TASK_ESTIMATES_H

#include "frame/plan/lower.h"

/* Sets what dk_graph_estimated_rows() returns for the tasks that lower_emit() has added.
 * Errors: DK_ENOMEM. */
dk_status lower_estimate_tasks(const struct lowering *lowering, dk_graph *graph,
                               dk_error *err) DK_NODISCARD;

#endif
