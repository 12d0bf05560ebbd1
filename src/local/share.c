#include "local/share.h"

/* To start a thread pays if it gets so many short parts. */
#define PARTS_EACH 4

void share_init(struct sharing *sharing, struct thread_pool *threads, struct thread_job *jobs,
                int32_t more)
{
    *sharing = (struct sharing){.most_started = more, .threads = threads, .started = jobs};
    pthread_mutex_init(&sharing->lock, NULL);
    pthread_cond_init(&sharing->opened, NULL);
    pthread_cond_init(&sharing->left, NULL);
}

void share_deinit(struct sharing *sharing)
{
    pthread_mutex_lock(&sharing->lock);
    sharing->is_over = true;
    pthread_cond_broadcast(&sharing->opened);
    pthread_mutex_unlock(&sharing->lock);
    for (int i = 0; i < atomic_load(&sharing->nstarted); i++)
        thread_pool_join(sharing->threads, &sharing->started[i]);
    pthread_cond_destroy(&sharing->left);
    pthread_cond_destroy(&sharing->opened);
    pthread_mutex_destroy(&sharing->lock);
}

bool share_has_helpers(struct sharing *sharing)
{
    return atomic_load(&sharing->nidle) > 0 ||
           atomic_load(&sharing->nstarted) < sharing->most_started;
}

/* ---- with the lock held ---- */

static void close_to_others(struct sharing *sharing, struct shared *shared)
{
    struct shared **at = &sharing->open;
    if (!shared->is_open)
        return;
    while (*at != shared)
        at = &(*at)->older;
    *at = shared->older;
    shared->is_open = false;
    atomic_fetch_sub(&sharing->nopen, 1);
}

/* After a failure no more parts begin. All before it have begun, so the first failure is found. */
static void note_failure(struct shared *shared, size_t part, dk_status status,
                         const dk_error *error)
{
    shared->next = shared->parts->count;
    if (part > shared->failed)
        return;
    shared->failed = part;
    shared->status = status;
    if (shared->error)
        *shared->error = *error;
}

static void run_parts(struct sharing *sharing, struct shared *shared, int32_t lane)
{
    const struct task_parts *parts = shared->parts;
    while (shared->next < parts->count) {
        dk_error error = {0};
        size_t part = shared->next++;
        pthread_mutex_unlock(&sharing->lock);
        dk_status status = parts->run(parts->self, part, lane, &error);
        pthread_mutex_lock(&sharing->lock);
        if (status != DK_OK)
            note_failure(shared, part, status, &error);
    }
    close_to_others(sharing, shared);
}

static bool help(struct sharing *sharing)
{
    struct shared *shared = sharing->open;
    if (!shared)
        return false;
    int32_t lane = ++shared->njoined;
    shared->nhelp++;
    if (lane == TASK_LANES - 1 || (size_t)lane + 1 == shared->parts->count)
        close_to_others(sharing, shared);
    run_parts(sharing, shared, lane);
    if (!--shared->nhelp)
        pthread_cond_broadcast(&sharing->left);
    return true;
}

/* ---- threads that only help ---- */

static void help_all(void *self)
{
    struct sharing *sharing = self;
    pthread_mutex_lock(&sharing->lock);
    while (!sharing->is_over) {
        if (help(sharing))
            continue;
        atomic_fetch_add(&sharing->nidle, 1);
        pthread_cond_wait(&sharing->opened, &sharing->lock);
        atomic_fetch_sub(&sharing->nidle, 1);
    }
    pthread_mutex_unlock(&sharing->lock);
}

/* One that cannot be started is one helper fewer. */
static void start_helpers(struct sharing *sharing, const struct task_parts *parts)
{
    size_t wanted = parts->nrows == TASK_LONG_PARTS ? parts->count - 1 : parts->count / PARTS_EACH;
    for (size_t i = (size_t)atomic_load(&sharing->nidle); i < wanted; i++) {
        int n = atomic_load(&sharing->nstarted);
        if (n >= sharing->most_started ||
            !thread_pool_start(sharing->threads, &sharing->started[n], help_all, sharing))
            return;
        atomic_store(&sharing->nstarted, n + 1);
    }
}

/* ---- calls ---- */

void share_open(struct sharing *sharing, struct shared *shared, const struct task_parts *parts,
                dk_error *err)
{
    *shared = (struct shared){.parts = parts, .is_open = true, .failed = SIZE_MAX, .error = err};
    pthread_mutex_lock(&sharing->lock);
    shared->older = sharing->open;
    sharing->open = shared;
    atomic_fetch_add(&sharing->nopen, 1);
    start_helpers(sharing, parts);
    for (size_t i = 1; i < parts->count && i <= (size_t)atomic_load(&sharing->nstarted); i++)
        pthread_cond_signal(&sharing->opened);
    pthread_mutex_unlock(&sharing->lock);
}

dk_status share_finish(struct sharing *sharing, struct shared *shared)
{
    pthread_mutex_lock(&sharing->lock);
    run_parts(sharing, shared, 0);
    while (shared->nhelp)
        pthread_cond_wait(&sharing->left, &sharing->lock);
    pthread_mutex_unlock(&sharing->lock);
    return shared->status;
}

bool share_help(struct sharing *sharing)
{
    if (!share_is_open(sharing))
        return false;
    pthread_mutex_lock(&sharing->lock);
    bool has_helped = help(sharing);
    pthread_mutex_unlock(&sharing->lock);
    return has_helped;
}
