#include "node/worker/budget.h"

#include <math.h>

#include "base/memory_hard_budget.h"
#include "platform/pages.h"

/* Below the mark at which the nanny kills, for small blocks and the memory that peers share: a part
 * of the limit, and some bytes. */
#define HEADROOM        0.12
#define HEADROOM_NBYTES 4e6
/* Under a lower limit, the untouched parts of huge pages would take all of that. */
#define HUGE_PAGES_LIMIT_MIN 256000000
/* Of the memory limit. A worker fetches no more at a time. */
#define SHARED_MAX 0.1
/* Results make room for tasks that were beyond the budget: up to this part of the limit, and a
 * little less with each look. */
#define WANTING_MAX 0.4
#define FADING      0.995
/* However full the process is otherwise. */
#define BUDGET_MIN 0.25

static bool has_nanny(const struct worker_node *node)
{
    return node->options.nanny && *node->options.nanny;
}

bool worker_has_budget(const struct worker_node *node)
{
    return !node->options.shares_process && node->options.memory_limit && node->marks.spill <= 1;
}

static int64_t choose_budget(const struct worker_node *node)
{
    double limit = (double)node->options.memory_limit;
    int64_t ours = memory_use(node->memory).current + atomic_load(&node->memory->bulk.unused);
    double others = node->process_nbytes > ours ? (double)(node->process_nbytes - ours) : 0;
    double share = fmin(node->marks.terminate, 1) - HEADROOM;
    return (int64_t)fmax(share * limit - HEADROOM_NBYTES - others, BUDGET_MIN * limit);
}

dk_status worker_open_budget(struct worker_node *node, dk_error *err)
{
    if (!worker_has_budget(node))
        return DK_OK;
    if (node->options.memory_limit < HUGE_PAGES_LIMIT_MIN)
        pages_forbid_huge();
    node->process_nbytes = worker_process_nbytes(node);
    node->mapped_nbytes = memory_use(node->memory).put_on_disk;
    if (memory_set_budget(node->memory, choose_budget(node), false, node->spill_folder.path) !=
        DK_OK)
        return error_nomem(err);
    worker_adjust_budget(node);
    return DK_OK;
}

void worker_adjust_budget(struct worker_node *node)
{
    if (!worker_has_budget(node))
        return;
    int64_t mapped = memory_use(node->memory).put_on_disk;
    memory_set_hard_budget(node->memory, choose_budget(node));
    if (mapped > node->mapped_nbytes)
        spill_counts_add(&node->spill_counts, SPILL_DISK_WRITE, mapped - node->mapped_nbytes, 0);
    double wanting = FADING * (double)node->wanting_nbytes + (double)(mapped - node->mapped_nbytes);
    node->wanting_nbytes = (int64_t)fmin(wanting, WANTING_MAX * (double)node->options.memory_limit);
    node->mapped_nbytes = mapped;
}

void worker_keep_pages(struct worker_node *node, bool keeps)
{
    bool may_keep = worker_has_budget(node) || (has_nanny(node) && !node->options.memory_limit);
    if (!may_keep || keeps == node->keeps_pages)
        return;
    node->keeps_pages = keeps;
    if (keeps) {
        memory_begin(node->memory);
    } else {
        (void)memory_give_back(node->memory);
        memory_end(node->memory);
    }
}

bool worker_may_share(const struct worker_node *node, int64_t nbytes)
{
    return !worker_has_budget(node) ||
           (double)nbytes <= SHARED_MAX * (double)node->options.memory_limit;
}

bool worker_may_map(const struct worker_node *node)
{
    return !worker_has_budget(node) ||
           worker_has_room(node, (int64_t)(SHARED_MAX * (double)node->options.memory_limit));
}
