/* The threads that help a task, as a parallel loop. */
#ifndef GRAPH_TASK_PARALLEL_H
#define GRAPH_TASK_PARALLEL_H

#include "base/parallel.h"
#include "graph/task.h"

/* For `nsiblings`: the task does not know, so the threads count if some are idle now. */
#define SIBLINGS_UNKNOWN 0

/* `nsiblings` tasks like this one, itself included, divide the threads among them. Where memory is
 * short it counts on no thread, since work that is divided needs more of it at once. */
struct parallel task_parallel(const dk_task *task, int64_t nsiblings);

#endif
