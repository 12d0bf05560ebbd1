/* Threads that call the host's interpreter many times. Without a state of the thread that stays,
 * CPython makes and frees one for each call, which costs more than a brief task. */
#ifndef GRAPH_HOST_THREAD_H
#define GRAPH_HOST_THREAD_H

#include <stdbool.h>

#include <cdask/context.h>

/* Whether `dk`, which may be NULL, has an interpreter. */
bool host_thread_is_wanted(dk_context *dk);
/* Calls `run` once in this thread: through the interpreter, if `dk` has one. `dk` may be NULL. */
void host_thread_run(dk_context *dk, void (*run)(void *self), void *self);
/* Tells the interpreter that this thread has run its last task, so that it frees what it keeps for
 * the thread. `dk` may be NULL. */
void host_thread_end(dk_context *dk);
/* Lets the interpreter, if `dk` has one, prepare the process of a worker that is about to start.
 * Errors: those of the interpreter. */
dk_status host_prepare_worker(dk_context *dk, dk_error *err) DK_NODISCARD;

/* Takes over calls that free something of the interpreter's, from a thread that must not wait for
 * the interpreter. `take` returns false to leave a call to that thread. */
struct host_releaser {
    bool (*take)(void *hook, void (*release)(void *self), void *self);
    void *hook;
};

/* For the calling thread; NULL: none.   Ownership: borrows it until the next call. */
void host_releaser_set(const struct host_releaser *releaser);
const struct host_releaser *host_releaser_get(void);
/* Calls `release`, or has the thread's releaser call it. */
void host_release(void (*release)(void *self), void *self);

#endif
