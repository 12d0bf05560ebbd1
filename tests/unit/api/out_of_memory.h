/* Scenarios of public functions, run with every allocation failing. The answer is DK_ENOMEM or a
 * right result, nothing leaks, and what failed works when there is memory again.
 *
 * A scenario calls what it calls unconditionally, up to the first status that is not DK_OK, and
 * checks what it gets: tools/out_of_memory.py watches that the scenarios call every public
 * function. It is run once and more for each of its allocations, so two short ones are faster than
 * a long one. What it asks compute_rows() for is run alone for each of its own. */
#ifndef OUT_OF_MEMORY_H
#define OUT_OF_MEMORY_H

#include <limits.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>

#include "api_support.h"

#include "base/error.h"

/* What a scenario finds beside its context. */
struct trial {
    struct days days;
    dk_allocator allocator; /* for contexts that it opens itself */
    atomic_llong *left;     /* allocations until the one that fails; 0: there is none, or was */
    bool for_good;          /* those after it fail, too */
    atomic_llong nblocks;   /* in use, in this process */
};

/* What compute_rows() does: a scenario is run again and again with each allocation failing that
 * builds frames, and then once more, where each of their computations is run again and again. */
static enum {
    COMPUTE,
    SKIP_COMPUTING,
    FAIL_COMPUTING,
} computing;
static struct trial *computing_trial;

struct scenario {
    const char *name;
    /* Gets an open context and gives the status of what it did. */
    dk_status (*run)(dk_context *dk, struct trial *trial);
};

/* The count is in memory that forked processes share. */
static inline void *trial_resize(void *self, void *ptr, size_t old_nbytes, size_t new_nbytes)
{
    struct trial *trial = self;
    (void)old_nbytes;
    if (!new_nbytes) {
        atomic_fetch_sub(&trial->nblocks, 1);
        free(ptr);
        return NULL;
    }
    long long left = atomic_load(trial->left);
    while (left > 0 && !atomic_compare_exchange_weak(trial->left, &left, left - 1)) {
    }
    if (left == 1 || (left == 0 && trial->for_good))
        return NULL;
    void *block = realloc(ptr, new_nbytes);
    if (block && !ptr)
        atomic_fetch_add(&trial->nblocks, 1);
    return block;
}

/* False when fewer than `n` allocations were made, so that none failed. */
static inline bool check_status(const struct trial *trial, dk_status status, long long n)
{
    bool has_failed = atomic_load(trial->left) == 0;
    if (status != DK_OK && !(status == DK_ENOMEM && has_failed))
        fail_msg("allocation %lld: %s", n, dk_status_text(status));
    return has_failed;
}

static inline void check_blocks(const struct trial *trial, long long n)
{
    if (atomic_load(&trial->nblocks) != 0)
        fail_msg("allocation %lld: %lld blocks leak", n, atomic_load(&trial->nblocks));
}

/* With CDASK_SCENARIOS_ONCE no allocation fails: tools/out_of_memory.py only asks what is called.
 */
static inline bool runs_once(void)
{
    return getenv("CDASK_SCENARIOS_ONCE") != NULL;
}

/* With CDASK_FAIL_EVERY=N a sweep fails every Nth allocation, and not each. */
static inline long long failure_stride(void)
{
    const char *every = getenv("CDASK_FAIL_EVERY");
    long long stride = every ? strtoll(every, NULL, 10) : 1;
    return stride > 1 ? stride : 1;
}

/* Each sweep starts one allocation later, so that sweeps of the same code fail different ones. So
 * does each CDASK_FAIL_TURN. */
static inline long long first_to_fail(void)
{
    static long long nsweeps;
    const char *turn = getenv("CDASK_FAIL_TURN");
    long long shift = turn ? llabs(strtoll(turn, NULL, 10)) : 0;
    return runs_once() ? LLONG_MAX / 2 : 1 + (shift + nsweeps++) % failure_stride();
}

/* Each allocation alone, those of opening the context too. */
static inline void fail_once(const struct scenario *scenario, struct trial *trial)
{
    dk_options options = {.allocator = &trial->allocator, .num_workers = 2};
    bool has_failed = true;
    for (long long n = first_to_fail(); has_failed; n += failure_stride()) {
        dk_context *dk = NULL;
        atomic_store(trial->left, n);
        dk_status status = dk_open_with(&options, &dk, NULL);
        if (status == DK_OK) {
            status = scenario->run(dk, trial);
            dk_close(dk);
        }
        has_failed = check_status(trial, status, n);
        check_blocks(trial, n);
    }
}

/* Each allocation and all that follow, one time after the other in the same context. */
static inline void fail_for_good(const struct scenario *scenario, struct trial *trial)
{
    dk_options options = {.allocator = &trial->allocator, .num_workers = 2};
    atomic_store(trial->left, 0);
    dk_context *dk = dk_open(&options);
    assert_non_null(dk);
    trial->for_good = true;
    bool has_failed = true;
    for (long long n = first_to_fail(); has_failed; n += failure_stride()) {
        atomic_store(trial->left, n);
        has_failed = check_status(trial, scenario->run(dk, trial), n);
    }
    dk_close(dk);
    check_blocks(trial, 0);
}

/* Each allocation of the computations, which find what was built before them. */
static inline void fail_computing(const struct scenario *scenario, struct trial *trial)
{
    dk_options options = {.allocator = &trial->allocator, .num_workers = 2};
    trial->for_good = false;
    atomic_store(trial->left, 0);
    dk_context *dk = dk_open(&options);
    assert_non_null(dk);
    dk_status status = scenario->run(dk, trial);
    dk_close(dk);
    if (status != DK_OK)
        fail_msg("with all the memory: %s", dk_status_text(status));
    check_blocks(trial, 0);
}

static inline void fail_each(void **state)
{
    struct trial trial = {.allocator = {trial_resize, &trial}};
    trial.left =
        mmap(NULL, sizeof(*trial.left), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    assert_ptr_not_equal(trial.left, MAP_FAILED);
    days_make(&trial.days, 3);
    computing_trial = &trial;
    computing = runs_once() ? COMPUTE : SKIP_COMPUTING;
    fail_once(*state, &trial);
    fail_for_good(*state, &trial);
    computing = runs_once() ? COMPUTE : FAIL_COMPUTING;
    fail_computing(*state, &trial);
    days_remove(&trial.days);
    munmap(trial.left, sizeof(*trial.left));
}

/* A test for each scenario; what main() returns. */
static inline int run_scenarios(const struct scenario *scenarios, size_t count)
{
    struct CMUnitTest tests[count];
    for (size_t i = 0; i < count; i++) {
        tests[i] = (struct CMUnitTest){
            .name = scenarios[i].name,
            .test_func = fail_each,
            .initial_state = (void *)(uintptr_t)&scenarios[i],
        };
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* DK_OK when the function refused as it should, which it can only when it finds the memory. */
static inline dk_status refused(dk_status status, dk_status wanted)
{
    if (status == wanted)
        return DK_OK;
    assert_int_equal(status, DK_ENOMEM);
    return DK_ENOMEM;
}

/* What the expression carries. */
static inline dk_status built(dk_frame frame)
{
    const dk_error *error = dk_frame_error(frame);
    return error ? error->status : DK_OK;
}

/* Computes under sync into a table that the caller releases; `*out` is NULL on failure. */
static inline dk_status compute(dk_frame frame, dk_table **out)
{
    *out = NULL;
    return dk_compute(frame, &(dk_compute_options){.scheduler = "sync"}, out);
}

/* Looks at a result. It has all the memory, as only the computation is on trial. */
typedef void (*check_result)(const dk_table *table, const void *wanted);

static inline dk_status compute_now(dk_frame frame, check_result check, const void *wanted)
{
    dk_table *table = NULL;
    dk_status status = compute(frame, &table);
    if (status == DK_OK) {
        long long left = atomic_exchange(computing_trial->left, -1);
        check(table, wanted);
        atomic_store(computing_trial->left, left);
    }
    dk_table_unref(table);
    return status;
}

/* With each allocation failing. What the context keeps of one computation is not allocated by the
 * next, which counts from there: it begins anew until nothing is kept. */
static inline void fail_each_of(dk_frame frame, check_result check, const void *wanted,
                                bool for_good)
{
    struct trial *trial = computing_trial;
    long long nblocks;
    trial->for_good = for_good;
    do {
        nblocks = atomic_load(&trial->nblocks);
        bool has_failed = true;
        for (long long n = first_to_fail(); has_failed; n += failure_stride()) {
            atomic_store(trial->left, n);
            has_failed = check_status(trial, compute_now(frame, check, wanted), n);
        }
    } while (atomic_load(&trial->nblocks) != nblocks);
    trial->for_good = false;
    atomic_store(trial->left, 0);
}

/* Computes what nothing that follows needs. */
static inline dk_status compute_checked(dk_frame frame, check_result check, const void *wanted)
{
    if (computing == SKIP_COMPUTING)
        return built(frame);
    if (computing == FAIL_COMPUTING) {
        fail_each_of(frame, check, wanted, true);
        fail_each_of(frame, check, wanted, false);
    }
    return compute_now(frame, check, wanted);
}

static inline void check_nrows(const dk_table *table, const void *wanted)
{
    assert_int_equal(dk_table_nrows(table), *(const int64_t *)wanted);
}

static inline dk_status compute_rows(dk_frame frame, int64_t nrows)
{
    return compute_checked(frame, check_nrows, &nrows);
}

#endif
