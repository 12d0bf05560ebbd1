#include "local/admission.h"

#define TASK_NBYTES (INT64_C(32) << 20)
/* This part of the budget is for the tasks that may always run. */
#define ALWAYS_PART 8
#define ALWAYS_MIN  2

void admission_init(struct admission *admission, const struct memory *memory, int32_t nthreads)
{
    int64_t budget = atomic_load(&memory->budget), count = budget / ALWAYS_PART / TASK_NBYTES;
    count = count < ALWAYS_MIN ? ALWAYS_MIN : count;
    *admission = (struct admission){.memory = memory,
                                    .is_needed = count < nthreads,
                                    .nalways = count < nthreads ? (int32_t)count : nthreads,
                                    .limit = budget - budget / ALWAYS_PART};
    pthread_mutex_init(&admission->lock, NULL);
    pthread_cond_init(&admission->changed, NULL);
}

void admission_deinit(struct admission *admission)
{
    pthread_cond_destroy(&admission->changed);
    pthread_mutex_destroy(&admission->lock);
}

static bool has_room(const struct admission *admission, int nrunning)
{
    int64_t used = atomic_load_explicit(&admission->memory->current, memory_order_relaxed);
    return nrunning < admission->nalways || used + (nrunning + 1) * TASK_NBYTES <= admission->limit;
}

static bool try_to_enter(struct admission *admission)
{
    int nrunning = atomic_load(&admission->nrunning);
    while (has_room(admission, nrunning))
        if (atomic_compare_exchange_weak(&admission->nrunning, &nrunning, nrunning + 1))
            return true;
    return false;
}

void admission_enter(struct admission *admission)
{
    if (!atomic_load(&admission->nwaiting) && try_to_enter(admission))
        return;
    pthread_mutex_lock(&admission->lock);
    atomic_fetch_add(&admission->nwaiting, 1);
    uint64_t ticket = admission->ntickets++;
    while (ticket != admission->nadmitted || !try_to_enter(admission))
        pthread_cond_wait(&admission->changed, &admission->lock);
    admission->nadmitted++;
    atomic_fetch_sub(&admission->nwaiting, 1);
    pthread_cond_broadcast(&admission->changed);
    pthread_mutex_unlock(&admission->lock);
}

void admission_leave(struct admission *admission)
{
    atomic_fetch_sub(&admission->nrunning, 1);
    if (!atomic_load(&admission->nwaiting))
        return;
    pthread_mutex_lock(&admission->lock);
    pthread_cond_broadcast(&admission->changed);
    pthread_mutex_unlock(&admission->lock);
}
