/* Memory: results go to disk, and a worker that is nearly full
 * takes no more tasks.   Source: distributed.worker_memory.WorkerMemoryManager. */
#include <inttypes.h>
#include <stdio.h>

#include "base/error.h"
#include "graph/host_thread.h"
#include "node/aside.h"
#include "node/worker/budget.h"
#include "node/worker/attempt.h"
#include "node/worker/deadlock.h"
#include "node/worker/eviction.h"
#include "node/worker/releaser.h"
#include "node/worker/renewal.h"
#include "payload/value.h"
#include "platform/unused_memory.h"
#include "platform/usage.h"

/* Of the memory limit, for results that are being written: packing may take as much again. */
#define WRITING 0.10
/* What the process has beyond the ledger, from which on the allocator is asked for it. */
#define UNUSED 0.10
/* Python's allocator is also asked as soon as the memory beside the results has grown by this. */
#define FREED 0.04

#define ROOM_LASTS_NS 1000000

#define MONITOR_MS 100
#define IDLE_MS    2000
#define RENEW_MS   1000
#define STUCK_MS   10000
#define SPILLS_MAX 4 /* at a time, each in a thread */
/* A thread costs more than writing a small result, so it takes several. */
#define SPILL_RESULTS_MAX 64
#define SPILL_NBYTES      4000000

/* ---- writing ---- */

struct leaving {
    struct wkr_task_id task;
    uint64_t serial;
    uint64_t number;
    dk_value value;
    struct wire_box *box;
    struct spilled *spilled; /* NULL: it could not be written */
    bool has_disk_failed;
};

struct spill {
    struct aside aside;
    struct worker_node *node;
    uint32_t epoch;
    uint32_t count;
    int64_t nbytes;
    dk_error err; /* of the last result that could not be written */
    struct leaving results[SPILL_RESULTS_MAX];
};

dk_status worker_write_spilled(struct worker_node *node, uint64_t number,
                               const struct wire_value *value, struct spilled **out, dk_error *err)
{
    uint64_t begun_ns = uv_hrtime();
    DK_TRY(spilled_new(node->memory, node->spill_folder.path, number, value, out, err));
    spill_counts_add(&node->spill_counts, SPILL_DISK_WRITE, spilled_nbytes(*out),
                     uv_hrtime() - begun_ns);
    return DK_OK;
}

dk_status worker_pack_and_write(struct worker_node *node, uint64_t number, dk_value value,
                                struct wire_box *box, struct spilled **out, dk_error *err)
{
    struct payload_value packed;
    uint64_t begun_ns = uv_hrtime();
    if (box)
        return worker_write_spilled(node, number, &box->value, out, err);
    DK_TRY(payload_pack_value(node->options.context, value, &packed, err));
    spill_counts_add(&node->spill_counts, SPILL_SERIALIZE, (int64_t)packed.nbytes,
                     uv_hrtime() - begun_ns);
    struct wire_value wire = payload_wire(&packed);
    dk_status status = worker_write_spilled(node, number, &wire, out, err);
    payload_value_deinit(&packed);
    return status;
}

static void write_results(void *self)
{
    struct spill *spill = self;
    for (uint32_t i = 0; i < spill->count; i++) {
        dk_error err = {0};
        struct leaving *result = &spill->results[i];
        dk_status status = worker_pack_and_write(spill->node, result->number, result->value,
                                                 result->box, &result->spilled, &err);
        if (status == DK_OK)
            continue;
        result->has_disk_failed = status == DK_EIO || status == DK_ENOFILE;
        error_prefix(&err, "cannot spill a result");
        spill->err = err;
    }
}

/* Tables must not wait for the interpreter. */
static void run_spill(void *self)
{
    struct spill *spill = self;
    bool has_pickle = false;
    for (uint32_t i = 0; i < spill->count; i++)
        has_pickle |= !spill->results[i].box && payload_is_pickle(spill->results[i].value);
    host_thread_run(has_pickle ? spill->node->options.context : NULL, write_results, spill);
}

static void take_spilled(struct worker_node *node, struct leaving *result, const dk_error *why)
{
    struct stored *stored = store_find(&node->store, result->task);
    if (!stored || stored->serial != result->serial)
        return; /* released meanwhile */
    stored->is_spilling = false;
    if (stored->copy) { /* written meanwhile, and listed for the next process */
        store_evict(&node->store, stored);
        return;
    }
    if (result->has_disk_failed) {
        worker_disk_fails(node, why->message);
        return;
    }
    if (!result->spilled) {
        list_remove(&stored->by_use); /* not again */
        snprintf(node->spill_failure, sizeof(node->spill_failure), "%.500s", why->message);
        worker_log(node, "WARNING", "%s", why->message);
        return;
    }
    store_set_spilled(&node->store, stored, result->spilled);
    result->spilled = NULL;
}

static void free_spill(struct spill *spill)
{
    for (uint32_t i = 0; i < spill->count; i++) {
        spilled_unref(spill->results[i].spilled);
        dk_value_unref(spill->results[i].value);
        wire_box_unref(spill->results[i].box);
    }
    spill->node->spilling_nbytes -= spill->nbytes;
    memory_free(spill->node->memory, spill, sizeof(*spill));
}

static void end_spill(void *self)
{
    struct spill *spill = self;
    struct worker_node *node = spill->node;
    node->nspills--;
    if (spill->epoch == node->epoch && node->status != WORKER_CLOSING)
        for (uint32_t i = 0; i < spill->count; i++)
            take_spilled(node, &spill->results[i], &spill->err);
    free_spill(spill);
    node->room_changed_ms = uv_now(node->loop);
    node->process_nbytes = worker_process_nbytes(node);
    if (node->status != WORKER_CLOSING)
        worker_watch_memory(node);
    worker_part_closed(node);
}

static void add_result(struct spill *spill, struct stored *stored)
{
    spill->results[spill->count++] = (struct leaving){.task = stored->task,
                                                      .serial = stored->serial,
                                                      .number = spill->node->nspilled++,
                                                      .value = dk_value_ref(stored->content.value),
                                                      .box = wire_box_ref(stored->content.box)};
    stored->is_spilling = true;
    spill->nbytes += stored->content.nbytes;
    spill->node->spilling_nbytes += stored->content.nbytes;
}

/* *Takes* it. */
static bool start_spill(struct spill *spill)
{
    struct worker_node *node = spill->node;
    if (aside_start(&spill->aside, node->loop, run_spill, end_spill, spill) != 0) {
        for (uint32_t i = 0; i < spill->count; i++)
            store_find(&node->store, spill->results[i].task)->is_spilling = false;
        free_spill(spill);
        return false;
    }
    node->nspills++;
    node->nopen++;
    return true;
}

/* ---- reading ---- */

dk_status worker_read_spilled(struct worker_node *node, struct spilled *spilled, struct held **out,
                              dk_error *err)
{
    uint64_t begun_ns = uv_hrtime();
    DK_TRY(spilled_read(spilled, out, err));
    spill_counts_add(&node->spill_counts, SPILL_DISK_READ, spilled_nbytes(spilled),
                     uv_hrtime() - begun_ns);
    return DK_OK;
}

dk_status worker_view_spilled(struct worker_node *node, struct spilled *spilled,
                              struct spilled_view *out, dk_error *err)
{
    DK_TRY(spilled_view_open(spilled, out, err));
    spill_counts_add(&node->spill_counts, SPILL_DISK_READ, spilled_nbytes(spilled), 0);
    return DK_OK;
}

void worker_count_use(struct worker_node *node, const struct content *content)
{
    if (!content->spilled)
        spill_counts_add(&node->spill_counts, SPILL_MEMORY_READ, content->nbytes, 0);
}

/* ---- how much there is ---- */

int64_t worker_process_nbytes(const struct worker_node *node)
{
    releaser_wait(node);
    return process_memory_nbytes(0) - node->options.inherited_nbytes;
}

/* The ledger is exact, at once, for what is ours; the system knows of the rest. */
int64_t worker_used_nbytes(const struct worker_node *node)
{
    int64_t ours = memory_use(node->memory).current;
    return ours > node->process_nbytes ? ours : node->process_nbytes;
}

dk_status worker_check_limit(const struct worker_node *node, dk_error *err)
{
    int64_t nbytes = worker_process_nbytes(node), limit = node->options.memory_limit;
    if (!limit || (double)nbytes <= node->marks.pause * (double)limit)
        return DK_OK;
    return error_set(err, DK_EINVAL,
                     "a memory limit of %.2f MiB is too low: the worker's process has %.2f MiB "
                     "before its first task",
                     (double)limit / 0x1p20, (double)nbytes / 0x1p20);
}

/* What Python holds is not in the ledger, so a worker with Python looks at the process.
 * A worker that refuses tasks looks, too: a native task may have leaked memory of its own. */
bool worker_has_room(const struct worker_node *node, int64_t nbytes)
{
    double limit = node->marks.pause * (double)node->options.memory_limit, more = (double)nbytes;
    if (limit <= 0)
        return true;
    if ((double)memory_use(node->memory).current + more > limit)
        return false;
    /* The peak takes a small part of the time to find out. */
    return !(node->has_python || node->refuses) ||
           (double)usage_peak_rss_nbytes() + more <= limit ||
           (double)worker_process_nbytes(node) + more <= limit;
}

bool worker_is_full(const struct worker_node *node)
{
    return !worker_has_room(node, 0);
}

/* A look at the process costs more than a brief task, and little can be filled in the meantime. */
bool worker_may_begin(struct worker_node *node)
{
    uint64_t now_ns = uv_hrtime();
    if (node->has_python && now_ns - atomic_load(&node->had_room_ns) < ROOM_LASTS_NS)
        return true;
    if (worker_is_full(node))
        return false;
    atomic_store(&node->had_room_ns, now_ns);
    return true;
}

static bool may_write(const struct worker_node *node, const struct stored *stored)
{
    double limit = (double)node->options.memory_limit;
    int64_t writing = node->spilling_nbytes + stored->content.nbytes;
    if (!worker_disk_may_write(node))
        return false;
    return !node->nspills || (node->nspills < SPILLS_MAX && (double)writing <= WRITING * limit);
}

static bool should_spill(const struct worker_node *node)
{
    double limit = (double)node->options.memory_limit;
    int64_t left = node->store.memory_nbytes - node->spilling_nbytes;
    if (worker_is_over_target(node) || worker_spills_all(node))
        return true;
    /* Until the worker is stuck, results can be at fault only for their own share. */
    bool is_much =
        (double)(worker_used_nbytes(node) - node->spilling_nbytes) > node->marks.spill * limit;
    return (is_much || worker_lacks_room(node, node->spilling_nbytes)) &&
           (double)left > FEW_RESULTS * limit;
}

dk_status worker_refuse_full(const struct worker_node *node, dk_error *err)
{
    return error_set(err, DK_ENOMEM,
                     "the memory of worker %s is full (its limit is %" PRId64
                     " bytes), and has been for %d s: %s%s",
                     node->address, node->options.memory_limit, STUCK_MS / 1000,
                     *node->spill_failure ? node->spill_failure : "none of it can be spilled",
                     *node->spill_failure ? "; --local-directory chooses another disk" : "");
}

static double used_share(const struct worker_node *node)
{
    return (double)worker_used_nbytes(node) / (double)node->options.memory_limit;
}

static bool is_full_after_spilling(const struct worker_node *node)
{
    bool is_paused = node->status == WORKER_PAUSED && used_share(node) > node->marks.pause;
    bool is_spilling = node->nspills && !worker_disk_is_failing(node);
    return (is_paused || worker_is_full(node)) && !is_spilling;
}

/* Nothing that is under way will free memory: no task runs, and no result is being spilled. */
static bool is_stuck(const struct worker_node *node)
{
    return is_full_after_spilling(node) && !executor_njobs(node->executor);
}

/* A worker that is full for good is renewed. If it cannot be, its tasks fail, rather than wait for
 * ever. With a failing disk, the time counts only while no other worker can take them. */
static void look_whether_stuck(struct worker_node *node)
{
    int64_t now_ms = (int64_t)uv_now(node->loop);
    if (worker_disk_wants_pause(node)) {
        node->refuses = false;
        node->stuck_since_ms = 0;
    }
    if (!is_stuck(node)) {
        node->stuck_since_ms = 0;
        node->refuses = node->refuses && worker_is_full(node);
        node->renewal.is_refused = node->renewal.is_refused && worker_is_full(node);
        return;
    }
    if (!node->stuck_since_ms || (worker_disk_is_failing(node) && !node->disk.is_needed))
        node->stuck_since_ms = now_ms;
    node->refuses = node->refuses || now_ms - node->stuck_since_ms >= STUCK_MS;
    if (now_ms - node->stuck_since_ms >= RENEW_MS)
        worker_stays_full(node);
}

static void pause_or_resume(struct worker_node *node)
{
    double share = used_share(node);
    bool is_full = (share > node->marks.pause && !node->refuses) || worker_disk_wants_pause(node);
    if (node->is_away || worker_is_draining(node) || is_full == (node->status == WORKER_PAUSED) ||
        (node->status != WORKER_RUNNING && node->status != WORKER_PAUSED))
        return;
    worker_log(node, "WARNING",
               "Worker is at %d%% memory usage%s. %s worker.  Process memory: %" PRId64
               " bytes -- Worker memory limit: %" PRId64 " bytes",
               (int)(share * 100), worker_disk_is_failing(node) ? " and its disk fails" : "",
               is_full ? "Pausing" : "Resuming", worker_used_nbytes(node),
               node->options.memory_limit);
    worker_set_status(node, is_full ? WORKER_PAUSED : WORKER_RUNNING);
}

/* A result that Python frees stays in the process, whose size would then have the next ones spilled
 * and the worker paused for nothing. */
static void give_up_freed(struct worker_node *node)
{
    double limit = (double)node->options.memory_limit;
    int64_t beside = node->process_nbytes - node->store.memory_nbytes;
    if (!node->has_python || (double)node->process_nbytes <= node->marks.spill * limit)
        return;
    if ((double)(beside - node->beside_results_nbytes) > FREED * limit) {
        if (worker_has_budget(node)) /* so the process is the worker's alone */
            unused_memory_keep_little();
        (void)unused_memory_return();
        node->process_nbytes = worker_process_nbytes(node);
        node->beside_results_nbytes = node->process_nbytes - node->store.memory_nbytes;
    } else if (beside < node->beside_results_nbytes) {
        node->beside_results_nbytes = beside;
    }
}

static void evict(struct worker_node *node, struct stored *stored)
{
    store_evict(&node->store, stored);
    node->room_changed_ms = uv_now(node->loop);
    node->process_nbytes = worker_process_nbytes(node);
    give_up_freed(node);
}

static bool fits_in(const struct spill *spill, const struct stored *stored)
{
    return spill->count < SPILL_RESULTS_MAX && !stored->copy &&
           spill->nbytes + stored->content.nbytes <= SPILL_NBYTES;
}

/* Of `stored`, and of the next results while they have to go as well. */
static bool begin_spill(struct worker_node *node, struct stored *stored)
{
    struct spill *spill = memory_calloc(node->memory, sizeof(*spill));
    if (!spill)
        return false;
    spill->node = node;
    spill->epoch = node->epoch;
    do
        add_result(spill, stored);
    while (should_spill(node) && (stored = worker_next_to_spill(node)) != NULL &&
           fits_in(spill, stored));
    return start_spill(spill);
}

void worker_watch_memory(struct worker_node *node)
{
    struct stored *stored;
    if (!node->options.memory_limit || node->status == WORKER_CLOSING)
        return;
    give_up_freed(node);
    pause_or_resume(node);
    while (should_spill(node) && (stored = worker_next_to_spill(node)) != NULL) {
        if (stored->copy)
            evict(node, stored);
        else if (!may_write(node, stored) || !begin_spill(node, stored))
            break;
    }
    worker_grant_claims(node);
}

/* Freed memory that the allocator keeps counts for those who look at the process. */
static void give_up_unused(struct worker_node *node)
{
    double limit = (double)node->options.memory_limit;
    int64_t unused = node->process_nbytes - memory_use(node->memory).current;
    if ((double)node->process_nbytes <= node->marks.spill * limit ||
        (double)unused <= UNUSED * limit)
        return;
    bool had_blocks = memory_give_back(node->memory);
    if (unused_memory_return() || had_blocks)
        node->process_nbytes = worker_process_nbytes(node);
}

/* What is kept for the next tasks goes back to the system while none come. Without a limit it
 * outlasts the wait for a hash table that another worker builds. */
static void give_back_idle(struct worker_node *node)
{
    node->idle_ms = wkr_counts(node->core).executing ? 0 : node->idle_ms + MONITOR_MS;
    if (node->idle_ms > MONITOR_MS && (node->options.memory_limit || node->idle_ms >= IDLE_MS))
        worker_keep_pages(node, false);
    if (node->idle_ms < IDLE_MS)
        return;
    (void)memory_give_back(node->memory);
    node->idle_ms = 0;
}

static void on_monitor(uv_timer_t *timer)
{
    struct worker_node *node = timer->data;
    unused_memory_decay();
    give_back_idle(node);
    if (node->gil_watch && node->renewal.phase == RENEWAL_NONE && worker_has_parked_neighbour(node))
        worker_renew(node, WKR_FOR_RENEWAL);
    worker_watch_deadlock(node, node->renewal.has_aged ||
                                    (node->options.memory_limit && is_full_after_spilling(node)));
    if (!node->options.memory_limit)
        return;
    node->process_nbytes = worker_process_nbytes(node);
    give_up_unused(node);
    worker_adjust_budget(node);
    look_whether_stuck(node);
    worker_watch_memory(node);
    if (node->status != WORKER_CLOSING)
        worker_watch_disk(node);
}

void worker_monitor_memory(struct worker_node *node)
{
    uv_timer_start(&node->monitor, on_monitor, MONITOR_MS, MONITOR_MS);
}
