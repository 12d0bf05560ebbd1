/* Frees the interpreter's objects for the loop, while a task may hold the GIL.
 *
 * A loop that waited for the GIL would not hear the scheduler ask for an interrupt of that very
 * task. So another thread frees the object, and the loop waits for it only briefly. Waiting costs
 * two wake-ups, so beside brief tasks the loop goes on. With no task, it frees objects itself. */
#ifndef NODE_WORKER_RELEASER_H
#define NODE_WORKER_RELEASER_H

#include "node/worker/parts.h"

/* For the calling thread, which is the loop's. `holds_gil` is about its own caller.
 * Errors: DK_ENOMEM. */
dk_status releaser_open(struct worker_node *node, int (*holds_gil)(void)) DK_NODISCARD;
/* Before memory is measured.   Blocks: until all is freed, but only briefly. */
void releaser_wait(const struct worker_node *node);
/* After the tasks have ended. Blocks: until all is freed. */
void releaser_free(struct worker_node *node);

#endif
