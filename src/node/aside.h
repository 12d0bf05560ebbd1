/* Work that would hold up a loop, done by a thread that lives no longer than the work.
 *
 * libuv's pool (uv_queue_work(), and look-ups and uv_fs_ calls with a callback) is never used: its
 * threads stay for the life of the host's process and libuv joins them at exit(), where a forked
 * child, which does not have them, crashes. */
#ifndef NODE_ASIDE_H
#define NODE_ASIDE_H

#include <pthread.h>
#include <uv.h>

#include <cdask/status.h>

/* Part of whatever is to be done; stays where it is until `done`, which may free it or start it
 * again. */
struct aside {
    void (*run)(void *self);
    void (*done)(void *self);
    void *self;
    pthread_t thread;
    pthread_mutex_t starting; /* held until `ended` can be sent */
    uv_async_t ended;
};

/* Calls `run` in a new thread, which has all signals blocked, and then `done` in the loop, which
 * goes on until then.
 * Thread: the loop's.   Errors: UV_EAGAIN (there is no thread for it); neither is called then. */
int aside_start(struct aside *aside, uv_loop_t *loop, void (*run)(void *self),
                void (*done)(void *self), void *self) DK_NODISCARD;

#endif
