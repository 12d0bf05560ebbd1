/* Requests that a running task sends to other nodes, several at a time. The loop sends them, and
 * the task's thread waits.   Thread: the task's. */
#ifndef NODE_WORKER_TASK_REQUESTS_H
#define NODE_WORKER_TASK_REQUESTS_H

#include <pthread.h>

#include "node/held.h"
#include "node/worker/parts.h"

struct task_requests;

struct task_request {
    const char *address; /* NULL: the scheduler's */
    struct wire_value message;
    /* ---- once none is pending ---- */
    struct held *answer; /* NULL: there is none */
    dk_error why;        /* DK_OK: the answer is no failure */
    /* ---- the loop's ---- */
    struct task_requests *all;
    struct pool_call *call;
};

struct task_requests {
    struct worker_node *node;
    struct task_request *list;
    size_t count;
    pthread_mutex_t lock;
    pthread_cond_t changed;
    size_t npending; /* under the lock */
};

/* Sends `list[count]`, which stays where it is until task_requests_end(). */
void task_requests_send(struct task_requests *requests, struct worker_node *node,
                        struct task_request *list, size_t count);
/* Whether none is pending, after at most so long. */
bool task_requests_wait(struct task_requests *requests, int timeout_ms);
/* Ends those that are pending, by DK_ECANCELED. The answers that have come are the caller's. */
void task_requests_end(struct task_requests *requests);

#endif
