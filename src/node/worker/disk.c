#include "node/worker/disk.h"

#include <stdio.h>

#include "node/worker/budget.h"

#define RETRY_MS   1000
#define FAILING_MS 5000
/* The scheduler needs no worker that is running, so its answer holds for a while. */
#define NEEDED_MS 5000

static bool is_within(const struct worker_node *node, uint64_t since_ms, uint64_t duration_ms)
{
    return since_ms && uv_now(node->loop) - since_ms < duration_ms;
}

bool worker_disk_is_failing(const struct worker_node *node)
{
    return is_within(node, node->disk.failed_ms, FAILING_MS);
}

bool worker_disk_may_write(const struct worker_node *node)
{
    return !is_within(node, node->disk.failed_ms, RETRY_MS);
}

bool worker_disk_wants_pause(const struct worker_node *node)
{
    return worker_disk_is_failing(node) && !is_within(node, node->disk.needed_ms, NEEDED_MS);
}

void worker_disk_fails(struct worker_node *node, const char *why)
{
    if (!worker_disk_is_failing(node))
        worker_log(node, "WARNING", "%s", why);
    snprintf(node->spill_failure, sizeof(node->spill_failure), "%.500s", why);
    node->disk.failed_ms = uv_now(node->loop);
}

/* ---- whether others can do the work ---- */

static void note_need(struct worker_node *node, bool is_needed)
{
    node->disk.is_needed = is_needed;
    if (is_needed)
        node->disk.needed_ms = uv_now(node->loop);
}

/* A scheduler of an earlier release refuses the question. */
static void on_need(void *self, struct message *answer, const dk_error *why)
{
    struct worker_node *node = self;
    node->disk.is_asking = false;
    note_need(node, answer && (why || wire_is_true(&answer->root)));
    if (answer)
        message_deinit(answer);
}

static void ask_for_need(struct worker_node *node)
{
    struct wire_entry fields[] = {{wire_text("op"), wire_text("needs_worker")},
                                  {wire_text("address"), wire_text(node->address)}};
    struct wire_value message = wire_map(fields, 2);
    struct pool_question question = {.address = node->options.scheduler,
                                     .message = &message,
                                     .timeout_ms = NEEDED_MS,
                                     .answered = on_need,
                                     .self = node};
    if (!node->has_native_scheduler)
        note_need(node, true);
    else if (!node->disk.is_asking)
        node->disk.is_asking = pool_ask(node->pool, &question, NULL, NULL) == DK_OK;
}

static void give_tasks_back(struct worker_node *node)
{
    worker_happen(node, &(struct wkr_event){.kind = WKR_GIVE_BACK}, "disk-failure", NULL, 0);
}

/* ---- lost files ---- */

bool worker_disk_recovers(struct worker_node *node, const struct spilled *spilled)
{
    if (!spilled_is_lost(spilled))
        return false;
    node->disk.has_lost_files = true;
    return !node->disk.is_hopeless;
}

/* No task may count on a result that the core releases. */
static void drop_lost_results(struct worker_node *node)
{
    struct disk_health *disk = &node->disk;
    worker_disk_fails(node, "cannot read a spilled result, which is dropped");
    give_tasks_back(node);
    if (!disk->first_loss)
        disk->first_loss = node->store.nserials;
    for (size_t i = 0; i < node->store.list.count && node->status != WORKER_CLOSING; i++) {
        const struct stored *stored = ((struct stored **)node->store.list.data)[i];
        if (!stored || !spilled_check_lost(stored->content.spilled))
            continue;
        disk->loses_new_files |= stored->serial >= disk->first_loss;
        struct wire_bytes key = wkr_task_key(node->core, stored->task);
        struct wkr_event event = {.kind = WKR_FREE_KEYS, .as.keys = {&key, 1}};
        worker_happen(node, &event, "disk-failure", NULL, 0);
    }
}

void worker_watch_disk(struct worker_node *node)
{
    struct disk_health *disk = &node->disk;
    dk_error why;
    if (worker_has_budget(node) && memory_take_disk_failure(node->memory, &why))
        worker_disk_fails(node, why.message);
    if (atomic_exchange(&disk->has_lost_files, false))
        drop_lost_results(node);
    disk->is_hopeless = disk->loses_new_files && is_within(node, disk->needed_ms, NEEDED_MS);
    if (node->status != WORKER_PAUSED || !worker_disk_is_failing(node))
        return;
    ask_for_need(node);
    give_tasks_back(node);
}
