/* Speculative assignment: a chain of short tasks runs on its worker without a round trip to the
 * scheduler for each task.
 *
 * 1. The scheduler sends "compute-successor" for a task that waits only for one run on that worker:
 *    its predecessor, which is processing there or is a successor itself. The task stays waiting.
 * 2. The worker keeps the message outside its state machine. When that run succeeds, it handles the
 *    message as a "compute-task", and says so in the predecessor's "task-finished".
 * 3. Only that report makes the successor processing. After a report without it the scheduler
 *    places the task as usual, so a worker may drop a successor at any time, and silently.
 * 4. The scheduler revokes a successor with "free-keys", which also stops one that has started.
 *
 * Source: the idea of dask/distributed issue 3974.
 */
#ifndef CORE_SPECULATION_H
#define CORE_SPECULATION_H

#include <stdint.h>

/* A worker keeps the results of a chain until the scheduler has caught up. These limits bound that
 * memory: the successors that one task may have, and the size of a result that starts one. */
#define SPECULATION_DEPTH      32
#define SPECULATION_NBYTES_MAX ((int64_t)256 << 10)

/* Dependencies of a successor, its predecessor included. */
#define SPECULATION_NINPUTS_MAX 8

#endif
