/* Warnings of a task, wherever it runs. */
#ifndef GRAPH_TASK_WARN_H
#define GRAPH_TASK_WARN_H

#include "graph/context.h"

/* Takes the warnings of a task on a worker. `classes` is as for dk_worker_warn(). */
struct warning_sink {
    void (*take)(void *self, const char *text, const char *classes);
    void *self;
};

/* For the calling thread, since readers are shared by tasks and do not know them. NULL ends it. */
void warning_sink_set(const struct warning_sink *sink);
/* False: the calling thread has no sink. */
bool warning_sink_take(const char *text, const char *classes);
/* Warnings that go to the thread's sink, or else to the context. */
dk_warnings warnings_for_tasks(dk_context *dk);

/* A worker sends the message to the clients. Elsewhere it is a warning of the context. `task` may
 * be NULL. */
void task_warn(const dk_task *task, const char *message);

#endif
