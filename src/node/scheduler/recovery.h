/* The scheduler's side of reconnection (see ../README.md): it tells cdask's peers that they may
 * return after a crash, and admits a returning client once the workers have reported. */
#ifndef NODE_SCHEDULER_RECOVERY_H
#define NODE_SCHEDULER_RECOVERY_H

#include "node/scheduler/parts.h"

/* Opens the timer `admission`. */
void recovery_init(struct scheduler_node *node);
void recovery_close(struct scheduler_node *node);

/* Whether the peer that registers with this message will return after a crash. */
bool recovery_applies(const struct scheduler_node *node, const struct wire_value *registration);
/* A worker that would return has registered (+1) or left (-1). */
void recovery_count_worker(struct scheduler_node *node, int change);
/* A returning worker has reported its results. */
void recovery_note_inventory(struct scheduler_node *node);

/* "await_workers": a returning client asks, with the number of workers that it last heard of. */
void recovery_await_workers(void *self, struct request *request);

#endif
