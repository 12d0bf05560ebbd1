/* Makes the commits of a graph wait for its other tasks: `commits_last` of dk_compute_options. */
#ifndef FRAME_PLAN_COMMIT_GATE_H
#define FRAME_PLAN_COMMIT_GATE_H

#include "graph/graph.h"

/* frame.after(value, awaited...) -> the value */
#define AFTER_TASK "frame.after"

/* Afterwards each commit that `keys` (dk_task_id) need depends on all their tasks that need no
 * commit. A commit without any dependency is left alone.
 * Errors: as graph_order(). */
dk_status commit_gate_add(dk_graph *graph, const struct vector *keys, dk_error *err) DK_NODISCARD;

#endif
