#include "node/worker/releaser.h"

#include "base/thread.h"
#include "graph/host_thread.h"
#include "node/worker/attempt.h"
#include "platform/waiting.h"

#define BRIEF_NS 1000000
/* How long the loop waits for objects to be freed. */
#define PATIENCE_NS 200000000
/* Beside brief tasks, the loop waits only when so many objects are not freed yet. */
#define NPENDING_MAX 16

struct release {
    void (*function)(void *self);
    void *self;
};

struct releaser {
    struct host_releaser hook;
    struct worker_node *node;
    int (*holds_gil)(void);
    pthread_t thread;
    bool has_thread;
    pthread_mutex_t lock;
    pthread_cond_t wanted;
    pthread_cond_t done;
    struct vector waiting; /* of struct release; under the lock, as all that follows */
    size_t npending;       /* with the one that is being freed */
    bool is_stalled;       /* the loop has waited in vain for the pending ones */
    bool is_closing;
};

static void *release_all(void *self)
{
    struct releaser *releaser = self;
    pthread_mutex_lock(&releaser->lock);
    while (releaser->npending || !releaser->is_closing) {
        if (!releaser->npending) {
            pthread_cond_wait(&releaser->wanted, &releaser->lock);
            continue;
        }
        struct release next = ((struct release *)releaser->waiting.data)[--releaser->waiting.count];
        pthread_mutex_unlock(&releaser->lock);
        next.function(next.self);
        pthread_mutex_lock(&releaser->lock);
        if (--releaser->npending == 0) {
            releaser->is_stalled = false;
            pthread_cond_broadcast(&releaser->done);
        }
    }
    pthread_mutex_unlock(&releaser->lock);
    return NULL;
}

enum runs { NO_RUNS, BRIEF_RUNS, LONG_RUN };

/* A run that is brief so far, or has not begun, can still take the GIL first and keep it. */
static enum runs classify_runs(const struct worker_node *node)
{
    enum runs found = NO_RUNS;
    uint64_t now_ns = list_is_empty(&node->runs) ? 0 : uv_hrtime();
    LIST_EACH (at, &node->runs) {
        const struct attempt *attempt = LIST_ENTRY(at, struct attempt, link);
        uint64_t begun_ns = attempt->begun_ns;
        if (attempt->stop.has_ended)
            continue;
        if (begun_ns && begun_ns + BRIEF_NS < now_ns)
            return LONG_RUN;
        found = BRIEF_RUNS;
    }
    return found;
}

/* With the lock held. */
static void await_pending(struct releaser *releaser)
{
    const struct timespec until = deadline_after(PATIENCE_NS);
    while (releaser->npending && !releaser->is_stalled)
        if (condition_wait_until(&releaser->done, &releaser->lock, &until) != 0)
            releaser->is_stalled = releaser->npending > 0;
}

void releaser_wait(const struct worker_node *node)
{
    struct releaser *releaser = node->releaser;
    if (!releaser)
        return;
    pthread_mutex_lock(&releaser->lock);
    await_pending(releaser);
    pthread_mutex_unlock(&releaser->lock);
}

static bool take_release(void *hook, void (*function)(void *self), void *self)
{
    struct releaser *releaser = hook;
    struct release release = {function, self};
    enum runs runs = classify_runs(releaser->node);
    if (runs == NO_RUNS || releaser->holds_gil())
        return false;
    if (!releaser->has_thread)
        releaser->has_thread = thread_start(&releaser->thread, release_all, releaser) == 0;
    pthread_mutex_lock(&releaser->lock);
    bool is_taken = releaser->has_thread && vector_append(&releaser->waiting, &release, 1) == DK_OK;
    releaser->npending += is_taken;
    pthread_cond_signal(&releaser->wanted);
    if (runs == LONG_RUN || releaser->npending >= NPENDING_MAX)
        await_pending(releaser);
    pthread_mutex_unlock(&releaser->lock);
    return is_taken;
}

dk_status releaser_open(struct worker_node *node, int (*holds_gil)(void))
{
    struct releaser *releaser = memory_calloc(node->memory, sizeof(*releaser));
    if (!releaser)
        return DK_ENOMEM;
    releaser->hook = (struct host_releaser){take_release, releaser};
    releaser->node = node;
    releaser->holds_gil = holds_gil;
    pthread_mutex_init(&releaser->lock, NULL);
    pthread_cond_init(&releaser->wanted, NULL);
    condition_init(&releaser->done);
    vector_init(&releaser->waiting, node->memory, sizeof(struct release));
    node->releaser = releaser;
    host_releaser_set(&releaser->hook);
    return DK_OK;
}

void releaser_free(struct worker_node *node)
{
    struct releaser *releaser = node->releaser;
    if (!releaser)
        return;
    host_releaser_set(NULL);
    node->releaser = NULL;
    pthread_mutex_lock(&releaser->lock);
    releaser->is_closing = true;
    pthread_cond_signal(&releaser->wanted);
    pthread_mutex_unlock(&releaser->lock);
    if (releaser->has_thread)
        pthread_join(releaser->thread, NULL);
    pthread_mutex_destroy(&releaser->lock);
    pthread_cond_destroy(&releaser->wanted);
    pthread_cond_destroy(&releaser->done);
    vector_deinit(&releaser->waiting);
    memory_free(node->memory, releaser, sizeof(*releaser));
}
