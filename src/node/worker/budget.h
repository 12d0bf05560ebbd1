/* Tasks that are larger than their worker. Beyond a budget, large blocks are mapped from files
 * (base/memory_disk.h), which the nanny does not count. So a native task that needs more than was
 * planned gets slow, and its worker lives. */
#ifndef NODE_WORKER_BUDGET_H
#define NODE_WORKER_BUDGET_H

#include "node/worker/parts.h"

/* The tasks of a worker that shares its process spill by the budget of that. */
bool worker_has_budget(const struct worker_node *node);
/* Once its spill folder is there. Neither does anything without a budget.   Errors: DK_ENOMEM. */
dk_status worker_open_budget(struct worker_node *node, dk_error *err) DK_NODISCARD;
/* Follows the rest of the process, which grows when Python imports pandas, for example. */
void worker_adjust_budget(struct worker_node *node);

/* While tasks run, each reuses the pages that the last one has freed. Only a worker that has its
 * process to itself keeps them, and no more than its budget allows. */
void worker_keep_pages(struct worker_node *node, bool keeps);

/* Shared memory cannot spill as it arrives. So only small results are shared, and only with a
 * worker that has room for one. */
bool worker_may_share(const struct worker_node *node, int64_t nbytes);
bool worker_may_map(const struct worker_node *node);

#endif
