/* A parallel loop (base/parallel.h) on two threads, none of whose parts may fail. */
#ifndef TESTS_TWO_THREADS_H
#define TESTS_TWO_THREADS_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "base/parallel.h"

struct two_threads {
    parallel_part *part;
    void *arg;
    size_t nparts;
    atomic_size_t next;
};

static inline void *run_next_parts(void *self)
{
    struct two_threads *loop = self;
    for (size_t i = loop->next++; i < loop->nparts; i = loop->next++)
        if (loop->part(loop->arg, i, NULL) != DK_OK)
            abort();
    return NULL;
}

static inline dk_status run_in_two_threads(const void *self, size_t nparts, parallel_part *part,
                                           void *arg, dk_error *err)
{
    struct two_threads loop = {part, arg, nparts, 0};
    pthread_t other;
    (void)self, (void)err;
    if (pthread_create(&other, NULL, run_next_parts, &loop) != 0)
        abort();
    run_next_parts(&loop);
    pthread_join(other, NULL);
    return DK_OK;
}

#endif
