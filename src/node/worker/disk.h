/* A spill disk that is full or fails. Its worker pauses and gives its tasks back, but goes on
 * serving its results. It works again when the failures have stopped, or for tasks that no running
 * worker can take. A result whose file cannot be read is dropped, and so computed again. */
#ifndef NODE_WORKER_DISK_H
#define NODE_WORKER_DISK_H

#include <stdatomic.h>

#include "node/worker/spilled.h"

struct worker_node;

struct disk_health {
    uint64_t failed_ms; /* of the last failure; 0: there was none */
    uint64_t needed_ms; /* when the scheduler last needed this worker */
    bool is_needed;     /* by its last answer */
    bool is_asking;
    atomic_bool has_lost_files;
    uint64_t first_loss; /* the store's next serial at that time; 0: there was none */
    bool loses_new_files;
    atomic_bool is_hopeless; /* computing a lost result again here would lose it again */
};

void worker_disk_fails(struct worker_node *node, const char *why);
/* Whether it has failed in the last few seconds. */
bool worker_disk_is_failing(const struct worker_node *node);
/* False for a second after a failure. */
bool worker_disk_may_write(const struct worker_node *node);
/* Whether the worker should leave all tasks to others. */
bool worker_disk_wants_pause(const struct worker_node *node);
/* Called after a read has failed; `spilled` may be NULL. Returns whether the result is going to be
 * computed again, so that the reader should try later.   Thread: any. */
bool worker_disk_recovers(struct worker_node *node, const struct spilled *spilled);
/* Called by the memory monitor. The worker may be closing afterwards. */
void worker_watch_disk(struct worker_node *node);

#endif
