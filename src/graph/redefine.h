/* Changing a task of a graph. */
#ifndef GRAPH_REDEFINE_H
#define GRAPH_REDEFINE_H

#include <cdask/graph.h>

/* Lets the task call `function` with one argument instead. After a failure it is not defined.
 * Ownership: *takes* the argument on success.   Errors: as dk_graph_add(). */
dk_status graph_redefine(dk_graph *graph, dk_task_id id, const char *function, dk_value argument,
                         dk_error *err) DK_NODISCARD;

#endif
