/* Warnings of a task, wherever it runs. */
#ifndef GRAPH_TASK_WARN_H
#define GRAPH_TASK_WARN_H

#include "graph/context.h"

/* A worker's interpreter sends the message to the clients. Elsewhere it is a warning of the
 * context. `task` may be NULL. */
void task_warn(const dk_task *task, const char *message);

#endif
