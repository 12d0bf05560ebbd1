/* Admission control: a dataframe's task waits for running ones to end, instead of forcing their
 * data to disk. Nobody knows what a task will need, so each is assumed to need a fixed amount more.
 * Some tasks may always run, which ensures progress. */
#ifndef LOCAL_ADMISSION_H
#define LOCAL_ADMISSION_H

#include <pthread.h>
#include <stdatomic.h>

#include "base/memory.h"

struct admission {
    const struct memory *memory;
    bool is_needed;  /* there are more threads than may always run */
    int32_t nalways; /* so many */
    int64_t limit;   /* of the memory in use and that which is assumed */
    atomic_int nrunning;
    atomic_int nwaiting;
    pthread_mutex_t lock;
    pthread_cond_t changed;
    uint64_t ntickets; /* tasks are admitted in the order in which they came */
    uint64_t nadmitted;
};

void admission_init(struct admission *admission, const struct memory *memory, int32_t nthreads);
void admission_deinit(struct admission *admission);

/* Blocks until there is room for one more task. */
void admission_enter(struct admission *admission);
void admission_leave(struct admission *admission);

#endif
