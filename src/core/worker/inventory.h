/* The report of a worker to a restarted scheduler. */
#ifndef CORE_WORKER_INVENTORY_H
#define CORE_WORKER_INVENTORY_H

#include "core/worker/messages.h"

/* {"op": "worker-inventory", "results": [[key, nbytes, type, type name] ...], "running": [key ...]}
 * It follows the event WKR_REJOIN, which drops all other tasks. `type_of` describes a result.
 *
 * Ownership: the message borrows the keys until the next step. */
struct wire_value wkr_inventory(struct wire_builder *builder, const struct wkr *worker,
                                struct wkr_type (*type_of)(void *self, struct wkr_task_id task),
                                void *self);

#endif
