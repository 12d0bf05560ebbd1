/* Speculative assignment on the worker: when it starts a successor, and when it drops one. */
#include "support/failing_allocator.h"
#include "support/worker_trace.h"

static const struct wkr_options one_thread = {.nthreads = 1};

static const char chain[] = "scatter d\n"
                            "> keep d\n"
                            "compute a\n"
                            "> execute a\n"
                            "successor b 2 a 1\n"
                            "successor c 3 b 2 d\n"
                            "successor e 4 c 3\n"
                            "? b\n"
                            "> b is unknown\n"
                            "done a\n"
                            "> keep a\n"
                            "> task-finished a run=1 nbytes=1 successor=2\n"
                            "> execute b\n"
                            "done b\n"
                            "> keep b\n"
                            "> task-finished b run=2 nbytes=1 successor=3\n"
                            "> execute c\n";

/* Proves that each success starts the next task of a chain, and says so. */
static void test_chain(void **state)
{
    (void)state;
    trace_tell(one_thread, chain);
}

/* Proves that a successor does not overtake a ready task of higher priority. */
static void test_priority(void **state)
{
    (void)state;
    trace_tell(one_thread, "compute a\n"
                           "> execute a\n"
                           "successor b 2 a 1\n"
                           "compute u run=3 prio=-1,0,0\n"
                           "done a\n"
                           "> keep a\n"
                           "> task-finished a run=1 nbytes=1 successor=2\n"
                           "> execute u\n"
                           "? b\n"
                           "> b is ready\n");
}

/* After `events`, which follow the start of a, a's success must start nothing. */
static void expect_dropped(const char *events)
{
    char script[1024];
    snprintf(script, sizeof(script),
             "compute a\n> execute a\n%sdone a\n> keep a\n> task-finished a run=1 nbytes=1\n",
             events);
    trace_tell(one_thread, script);
}

/* Proves that a successor is not started without its inputs, after another run, on a paused worker,
 * when its key is known, after it was revoked, or for a restarted scheduler. */
static void test_dropped(void **state)
{
    (void)state;
    expect_dropped("successor b 2 a 1 absent\n");
    expect_dropped("successor b 2 a 7\n");
    expect_dropped("compute a run=5\nsuccessor b 6 a 5\n");
    expect_dropped("successor b 2 a 1\npause\n");
    expect_dropped("successor b 2 a 1\nscatter b\n> keep b\n");
    expect_dropped("successor b 2 a 1\nsuccessor c 3 b 2\nfree b\n");
    expect_dropped("successor b 2 a 1\nrejoin\n");
    expect_dropped("successor b 2 a 1\nfree a\ncompute a\n");
    expect_dropped("successor a 2 a 1\n");
}

/* Proves that a failure and a large result end a chain, and that a late successor is ignored. */
static void test_ends(void **state)
{
    (void)state;
    trace_tell(one_thread, "compute a\n"
                           "> execute a\n"
                           "successor b 2 a 1\n"
                           "fail a\n"
                           "> task-erred a run=1\n"
                           "compute a\n"
                           "> execute a\n"
                           "done a\n"
                           "> keep a\n"
                           "> task-finished a run=1 nbytes=1\n"
                           "successor b 2 a 1\n"
                           "compute x run=3\n"
                           "> execute x\n"
                           "successor y 4 x 3\n"
                           "done x 300000\n"
                           "> keep x\n"
                           "> task-finished x run=3 nbytes=300000\n"
                           "? b y\n"
                           "> b is unknown\n"
                           "> y is unknown\n");
}

/* Proves that revoking a successor leaves those before it, and cancels one that has started. */
static void test_revoked(void **state)
{
    (void)state;
    trace_tell(one_thread, "compute a\n"
                           "> execute a\n"
                           "successor b 2 a 1\n"
                           "successor c 3 b 2\n"
                           "free c\n"
                           "done a\n"
                           "> keep a\n"
                           "> task-finished a run=1 nbytes=1 successor=2\n"
                           "> execute b\n"
                           "successor c 4 b 2\n"
                           "free b\n"
                           "done b\n"
                           "? b c\n"
                           "> b is unknown\n"
                           "> c is unknown\n");
}

static dk_status play_chain(struct memory *memory)
{
    struct wkr_options options = {.address = trace_bytes("w:1"), .nthreads = 1};
    struct trace trace;
    dk_status status = trace_open(&trace, memory, &options);
    if (status == DK_OK)
        status = trace_play(&trace, chain);
    if (status == DK_OK && trace.log.failed)
        status = DK_ENOMEM;
    trace_close(&trace);
    return status;
}

/* Proves that no failed allocation is missed, and that none leaks a successor. */
static void test_out_of_memory(void **state)
{
    (void)state;
    fail_each_allocation(play_chain);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_chain),   cmocka_unit_test(test_priority),
        cmocka_unit_test(test_dropped), cmocka_unit_test(test_ends),
        cmocka_unit_test(test_revoked), cmocka_unit_test(test_out_of_memory),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
