#include "node/aside.h"

#include <stdbool.h>

#include "base/thread.h"

static void *run_thread(void *self)
{
    struct aside *aside = self;
    aside->run(aside->self);
    pthread_mutex_lock(&aside->starting);
    pthread_mutex_unlock(&aside->starting);
    uv_async_send(&aside->ended);
    return NULL;
}

static void on_closed(uv_handle_t *ended)
{
    struct aside *aside = ended->data;
    aside->done(aside->self);
}

static void on_ended(uv_async_t *ended)
{
    struct aside *aside = ended->data;
    pthread_join(aside->thread, NULL);
    pthread_mutex_destroy(&aside->starting);
    uv_close((uv_handle_t *)ended, on_closed);
}

/* The thread comes first: a handle that libuv knows could not be taken back at once. Making it
 * cannot fail, as all of a loop share the descriptor that the loop was made with. */
int aside_start(struct aside *aside, uv_loop_t *loop, void (*run)(void *self),
                void (*done)(void *self), void *self)
{
    *aside = (struct aside){.run = run, .done = done, .self = self};
    pthread_mutex_init(&aside->starting, NULL);
    pthread_mutex_lock(&aside->starting);
    bool has_thread = thread_start(&aside->thread, run_thread, aside) == 0;
    if (has_thread) {
        uv_async_init(loop, &aside->ended, on_ended);
        aside->ended.data = aside;
    }
    pthread_mutex_unlock(&aside->starting);
    if (has_thread)
        return 0;
    pthread_mutex_destroy(&aside->starting);
    return UV_EAGAIN;
}
