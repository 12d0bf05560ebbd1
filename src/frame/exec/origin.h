/* Which file an error is about: people know their files, and not the tasks that read them. */
#ifndef FRAME_EXEC_ORIGIN_H
#define FRAME_EXEC_ORIGIN_H

#include <cdask/graph.h>

/* Returns `status`, that of running the graph. If it failed, but not for I/O, and the failed task
 * needs the rows of one file alone, whose path the message does not have yet, the message begins
 * with that.   `err` may be NULL. */
dk_status with_origin(const dk_graph *graph, dk_status status, dk_error *err) DK_NODISCARD;

#endif
