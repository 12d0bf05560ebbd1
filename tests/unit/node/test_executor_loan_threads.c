/* The executor lends the loop to its threads while brief jobs follow each other. */
#include "support/failing.h"

#include <pthread.h>
#include <signal.h>

#include "node/worker/executor.h"

#define NCHAINS 3
#define NHOPS   3000

/* Only `done` and the loop's callbacks touch it, without a lock: the thread sanitizer sees whether
 * they exclude each other. */
struct bench {
    struct memory *memory;
    uv_loop_t loop;
    uv_check_t check;
    struct executor *executor;
    pthread_t loop_thread;
    long nturns;
    long ndones;
    long nborrowed; /* of these, in another thread than the loop's */
    long nerrands;
    long nstray; /* errands that were not run in the loop's thread */
};

struct chain {
    struct job job;
    struct bench *bench;
    long nruns;
    long ndones;
    bool calls_loop;
};

static void errand(void *self)
{
    struct bench *bench = self;
    bench->nerrands++;
    bench->nstray += !pthread_equal(pthread_self(), bench->loop_thread);
}

static void run(struct job *job)
{
    struct chain *chain = LIST_ENTRY(job, struct chain, job);
    if (++chain->nruns % 100 == 0 && chain->calls_loop)
        executor_call_in_loop(chain->bench->executor, errand, chain->bench);
}

static void done(struct job *job)
{
    struct chain *chain = LIST_ENTRY(job, struct chain, job);
    struct bench *bench = chain->bench;
    if (chain->ndones < chain->nruns) { /* else it was given back */
        chain->ndones++;
        bench->ndones++;
        bench->nborrowed += !pthread_equal(pthread_self(), bench->loop_thread);
        bench->nturns++;
        if (chain->ndones % 100 == 0)
            executor_call_unlent(bench->executor, errand, bench);
    }
    if (chain->nruns < NHOPS)
        executor_submit(bench->executor, job);
}

static void on_turn(uv_check_t *check)
{
    ((struct bench *)check->data)->nturns++;
}

/* Returns how many jobs were reported by a thread of the executor. */
static long run_chains(uint32_t nthreads, bool calls_loop)
{
    struct bench bench = {.memory = memory_new(NULL, 0), .loop_thread = pthread_self()};
    struct chain chains[NCHAINS];
    assert_int_equal(uv_loop_init(&bench.loop), 0);
    assert_int_equal(executor_new(&bench.loop, bench.memory, NULL, nthreads, &bench.executor, NULL),
                     DK_OK);
    uv_check_init(&bench.loop, &bench.check);
    bench.check.data = &bench;
    uv_check_start(&bench.check, on_turn);
    executor_expect_more(bench.executor, true);
    for (int i = 0; i < NCHAINS; i++) {
        chains[i] = (struct chain){{.run = run, .done = done}, &bench, 0, 0, calls_loop};
        executor_submit(bench.executor, &chains[i].job);
    }
    while (executor_njobs(bench.executor))
        uv_run(&bench.loop, UV_RUN_ONCE);
    assert_int_equal(bench.ndones, NCHAINS * NHOPS);
    assert_int_equal(bench.nerrands, (1 + calls_loop) * NCHAINS * NHOPS / 100);
    assert_int_equal(bench.nstray, 0);
    uv_close((uv_handle_t *)&bench.check, NULL);
    executor_close(bench.executor, NULL, NULL);
    uv_run(&bench.loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&bench.loop), 0);
    assert_int_equal(memory_use(bench.memory).current, 0);
    memory_close(bench.memory);
    return bench.nborrowed;
}

/* Proves that the threads report jobs themselves, that each job is reported once, and that calls
 * which need the loop's own thread still get it. A busy machine may let every loan of a round
 * expire, so rounds are repeated until one was used. */
static void test_threads_report(void **state)
{
    (void)state;
    signal(SIGPIPE, SIG_IGN);
    for (uint32_t nthreads = 1; nthreads <= 4; nthreads += 3) {
        long nborrowed = run_chains(nthreads, true);
        for (int round = 0; round < 100 && !nborrowed; round++)
            nborrowed = run_chains(nthreads, false);
        assert_true(nborrowed > 0);
    }
}

/* Proves that the loop is not lent to threads that a write to a closed socket would kill. */
static void test_sigpipe(void **state)
{
    (void)state;
    signal(SIGPIPE, SIG_DFL);
    assert_int_equal(run_chains(1, false), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_threads_report),
        cmocka_unit_test(test_sigpipe),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
