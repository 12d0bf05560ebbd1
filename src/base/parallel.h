/* A parallel loop for kernels and formats, which know no tasks. NULL stands for the calling thread
 * alone. Results never depend on it. */
#ifndef BASE_PARALLEL_H
#define BASE_PARALLEL_H

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"

/* Part `i` should take about 50 microseconds or more. It must not wait for another part. */
typedef dk_status parallel_part(void *arg, size_t i, dk_error *err);

struct parallel {
    dk_status (*run)(const void *self, size_t nparts, parallel_part *part, void *arg,
                     dk_error *err);
    const void *self;
    /* How many threads it can count on. Where dividing the work adds to it, that decides. */
    int32_t nthreads;
};

/* The error is that of the first part that failed; those behind it may have been left out. */
static inline dk_status parallel_run(const struct parallel *parallel, size_t nparts,
                                     parallel_part *part, void *arg, dk_error *err)
{
    if (parallel)
        return parallel->run(parallel->self, nparts, part, arg, err);
    for (size_t i = 0; i < nparts; i++)
        DK_TRY(part(arg, i, err));
    return DK_OK;
}

/* Two threads gain too little to pay for another copy of the rows. */
#define PARALLEL_THREADS_MIN 3

/* Into how many parts of at least `nrows_min` rows to divide work that this adds to. */
static inline int32_t parallel_count_parts(const struct parallel *parallel, int64_t nrows,
                                           int64_t nrows_min)
{
    int64_t count = nrows / nrows_min;
    if (!parallel || parallel->nthreads < PARALLEL_THREADS_MIN || count < 2)
        return 1;
    return count < 2 * (int64_t)parallel->nthreads ? (int32_t)count : 2 * parallel->nthreads;
}

#endif
