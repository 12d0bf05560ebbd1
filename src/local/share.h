/* Parts of running tasks that threads take which have nothing else to do.
 *
 * A task opens what it has to share. Its own thread runs parts as all others do, and waits in the
 * end only for those that others have begun. Where a computation has fewer tasks than it may have
 * threads, some are started for this alone, when there is something to share. */
#ifndef LOCAL_SHARE_H
#define LOCAL_SHARE_H

#include <pthread.h>
#include <stdatomic.h>

#include "graph/task.h"
#include "local/thread_pool.h"

/* The parts of one task; on the stack of its thread. */
struct shared {
    const struct task_parts *parts;
    size_t next;     /* the first part that nobody has taken */
    int32_t njoined; /* threads that have come to help, */
    int32_t nhelp;   /* and those that still do */
    bool is_open;    /* others may join */
    struct shared *older;
    size_t failed; /* the first part that did; SIZE_MAX: none */
    dk_status status;
    dk_error *error;
};

struct sharing {
    pthread_mutex_t lock;
    pthread_cond_t opened; /* for threads that only help, */
    pthread_cond_t left;   /* and for tasks that wait for their last parts */
    struct shared *open;   /* the newest first */
    atomic_int nopen;
    atomic_int nidle;    /* threads that have nothing to do */
    atomic_int nstarted; /* those that only help */
    int32_t most_started;
    struct thread_pool *threads;
    struct thread_job *started;
    bool is_over;
};

/* Up to `more` of `threads` may be started to help; `jobs` has room for them. */
void share_init(struct sharing *sharing, struct thread_pool *threads, struct thread_job *jobs,
                int32_t more);
/* Ends them. Nothing is shared any more. */
void share_deinit(struct sharing *sharing);

/* Whether somebody could help, and whether somebody needs help. */
bool share_has_helpers(struct sharing *sharing);
static inline bool share_is_open(const struct sharing *sharing)
{
    return atomic_load(&sharing->nopen) > 0;
}

/* To be followed by share_finish(), which runs parts until all have ended, and gives the error of
 * the first one that failed. */
void share_open(struct sharing *sharing, struct shared *shared, const struct task_parts *parts,
                dk_error *err);
dk_status share_finish(struct sharing *sharing, struct shared *shared) DK_NODISCARD;

/* Helps a task as long as it has parts; false: none needs help. */
bool share_help(struct sharing *sharing);

#endif
