#include "node/worker/gil_watch.h"

#include <string.h>

#include "base/thread.h"
#include "graph/host_thread.h"
#include "node/worker/attempt.h"
#include "node/worker/releaser.h"
#include "platform/parking.h"
#include "platform/waiting.h"

#define LOOK_NS 100000000
/* Threads that take turns pass the GIL on much sooner. */
#define STUCK_NS 1000000000

struct gil_watch {
    struct worker_node *node;
    struct parking_lock gil;
    const volatile int *nactors;
    const volatile int *is_shuffling;
    pthread_t thread;
    bool has_thread;
    pthread_mutex_t lock;
    pthread_cond_t closing;
    bool is_closing;      /* under the lock */
    atomic_ullong end_ns; /* of the process; 0: none */
    /* A thread that gets the GIL and ends. */
    pthread_t probe;
    uint64_t probed_ns; /* when it was started; 0: there is none */
    atomic_bool has_probed;
};

/* ---- whether the GIL can be had ---- */

/* host_thread_run() would not enter a free-threaded interpreter. There the probe is stuck when a
 * task keeps the interpreter from stopping all threads. */
static void *probe_gil(void *self)
{
    struct gil_watch *watch = self;
    host_thread_end(watch->node->options.context);
    watch->has_probed = true;
    return NULL;
}

static bool is_gil_stuck(struct gil_watch *watch, bool may_probe)
{
    if (watch->probed_ns && watch->has_probed) {
        pthread_join(watch->probe, NULL);
        watch->probed_ns = 0;
    }
    if (watch->probed_ns)
        return uv_hrtime() - watch->probed_ns > STUCK_NS;
    watch->has_probed = false;
    if (may_probe && thread_start(&watch->probe, probe_gil, watch) == 0)
        watch->probed_ns = uv_hrtime();
    return false;
}

/* ---- the runs ---- */

struct look {
    struct gil_watch *watch;
    uint64_t stopped_ns; /* the earliest time at which a run was to stop */
    bool has_parked;
};

static struct attempt *attempt_of(struct job *job)
{
    return LIST_ENTRY(job, struct attempt, job);
}

/* When the run is or was to stop; 0: never. A loop that waits for the GIL has not interrupted it at
 * its time limit. */
static uint64_t stop_time(const struct attempt *attempt)
{
    uint64_t begun_ns = attempt->begun_ns, stopped_ns = attempt->interrupted_ns;
    if (begun_ns && attempt->limit_ns &&
        (!stopped_ns || begun_ns + (uint64_t)attempt->limit_ns < stopped_ns))
        stopped_ns = begun_ns + (uint64_t)attempt->limit_ns;
    return stopped_ns;
}

static void note_stop(void *self, struct job *job)
{
    struct look *look = self;
    const struct attempt *attempt = attempt_of(job);
    uint64_t stopped_ns = stop_time(attempt);
    if (stopped_ns && stopped_ns < look->stopped_ns && !attempt->is_commit &&
        !attempt->is_abandoned)
        look->stopped_ns = stopped_ns;
}

static void park_holder(void *self, struct job *job)
{
    struct look *look = self;
    struct attempt *attempt = attempt_of(job);
    if (look->has_parked || attempt->is_commit || attempt->is_parked)
        return;
    look->has_parked = parking_park(job->thread, &look->watch->gil, &attempt->is_parked);
}

/* In a free-threaded interpreter, the threads that wait for the holder look like holders too. The
 * run that does not stop is the likely one. */
static void park_stopped_holder(void *self, struct job *job)
{
    uint64_t stopped_ns = stop_time(attempt_of(job));
    if (stopped_ns && stopped_ns <= uv_hrtime())
        park_holder(self, job);
}

static void look_at_runs(struct gil_watch *watch)
{
    struct worker_node *node = watch->node;
    struct look look = {watch, UINT64_MAX, false};
    uint64_t now_ns = uv_hrtime(), end_ns = watch->end_ns;
    if (end_ns && now_ns > end_ns)
        node->options.end_process(node->options.self);
    executor_visit(node->executor, note_stop, &look);
    bool is_stopping = look.stopped_ns <= now_ns;
    bool is_overdue =
        is_stopping && (double)(now_ns - look.stopped_ns) / 1e9 >= node->options.interrupt_grace_s;
    if (!is_gil_stuck(watch, is_stopping || end_ns) || !(is_overdue || end_ns) ||
        worker_has_actors(node))
        return;
    executor_visit(node->executor, park_stopped_holder, &look);
    executor_visit(node->executor, park_holder, &look);
    watch->probed_ns = uv_hrtime();
}

static void *keep_watch(void *self)
{
    struct gil_watch *watch = self;
    pthread_mutex_lock(&watch->lock);
    while (!watch->is_closing) {
        const struct timespec until = deadline_after(LOOK_NS);
        if (condition_wait_until(&watch->closing, &watch->lock, &until) != 0)
            look_at_runs(watch);
    }
    pthread_mutex_unlock(&watch->lock);
    if (watch->probed_ns)
        pthread_join(watch->probe, NULL);
    return NULL;
}

/* ---- opening and closing ---- */

static dk_status read_addresses(struct gil_watch *watch, dk_value list, dk_error *err)
{
    void *const targets[] = {&watch->gil.is_held, &watch->gil.release, &watch->nactors,
                             &watch->is_shuffling};
    size_t count = 0;
    const dk_value *items = dk_value_items(list, &count);
    if (count != sizeof(targets) / sizeof(*targets))
        return error_set(err, DK_ETYPE, "python.process must return four addresses");
    for (size_t i = 0; i < count; i++) {
        uintptr_t address = (uintptr_t)items[i].as.integer;
        memcpy(targets[i], &address, sizeof(address));
    }
    return DK_OK;
}

dk_status gil_watch_open(struct worker_node *node, dk_error *err)
{
    const struct function *host = registry_find(&node->options.context->registry, "python.process");
    dk_value addresses = dk_value_null();
    if (!host || !node->options.renews)
        return DK_OK;
    struct gil_watch *watch = memory_calloc(node->memory, sizeof(*watch));
    if (!watch)
        return error_nomem(err);
    watch->node = node;
    pthread_mutex_init(&watch->lock, NULL);
    condition_init(&watch->closing);
    node->gil_watch = watch;
    DK_TRY(worker_call_aside(node, host, NULL, 0, NULL, &addresses, err));
    dk_status status = read_addresses(watch, addresses, err);
    dk_value_unref(addresses);
    DK_TRY(status);
    return releaser_open(node, watch->gil.is_held) == DK_OK ? DK_OK : error_nomem(err);
}

void gil_watch_start(struct worker_node *node)
{
    struct gil_watch *watch = node->gil_watch;
    if (watch && !watch->has_thread)
        watch->has_thread = thread_start(&watch->thread, keep_watch, watch) == 0;
}

void gil_watch_stop(struct worker_node *node)
{
    struct gil_watch *watch = node->gil_watch;
    if (!watch)
        return;
    pthread_mutex_lock(&watch->lock);
    watch->is_closing = true;
    pthread_cond_signal(&watch->closing);
    pthread_mutex_unlock(&watch->lock);
}

void gil_watch_free(struct worker_node *node)
{
    struct gil_watch *watch = node->gil_watch;
    if (!watch)
        return;
    releaser_free(node);
    if (watch->has_thread)
        pthread_join(watch->thread, NULL);
    pthread_mutex_destroy(&watch->lock);
    pthread_cond_destroy(&watch->closing);
    memory_free(node->memory, watch, sizeof(*watch));
}

void gil_watch_expect_progress(struct worker_node *node, double within_s)
{
    if (node->gil_watch)
        node->gil_watch->end_ns = uv_hrtime() + (uint64_t)(within_s * 1e9);
}

bool worker_has_actors(const struct worker_node *node)
{
    return node->gil_watch && cancel_is_set(node->gil_watch->nactors);
}

bool worker_is_shuffling(const struct worker_node *node)
{
    return node->gil_watch && cancel_is_set(node->gil_watch->is_shuffling);
}
