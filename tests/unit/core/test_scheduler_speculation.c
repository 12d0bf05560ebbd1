/* Speculative assignment on the scheduler: which tasks it sends ahead, and when it revokes them. */
#include "core/speculation.h"
#include "unit/core/scheduler_support.h"

#define SHORT_S 1e-5

static void add_own_worker(struct story *story, const char *address)
{
    struct sched_add_worker added = a_worker(address, 1);
    added.takes_successors = true;
    assert_int_equal(add_worker_with(story, added), DK_OK);
}

/* `started` is the successor that the worker has started; NULL: none. */
static void report(struct story *story, const char *name, double seconds, int64_t nbytes,
                   const char *started)
{
    struct sched_event event = {.kind = SCHED_TASK_FINISHED, .worker = worker_id(story, "w1")};
    event.as.finished = (struct sched_finished){
        .key = key(name),
        .run_id = story->run_ids[(unsigned char)*name],
        .nbytes = nbytes,
        .compute_s = seconds,
        .successor_run_id = started ? story->run_ids[(unsigned char)*started] : 0};
    take(story, event);
}

static void advance(struct story *story, const char *name, const char *started)
{
    report(story, name, SHORT_S, 8, started);
}

/* Runs a task once, so that its prefix is known. */
static void teach(struct story *story, const char *name, double seconds, int64_t nbytes)
{
    submit(story, name, name);
    report(story, name, seconds, nbytes, NULL);
    say_keys(story, SCHED_CLIENT_RELEASES, 0, name);
    text_deinit(&story->diary);
}

/* One worker; a, b and c are known to be short. */
static void begin_taught(struct story *story, const struct sched_options *options)
{
    begin_story(story, options);
    add_own_worker(story, "w1");
    teach(story, "a", SHORT_S, 8);
    teach(story, "b", SHORT_S, 8);
    teach(story, "c", SHORT_S, 8);
}

static void begin_chain(struct story *story, uint16_t retries)
{
    begin_taught(story, NULL);
    submit_with(story, "a; b=a; c=b", "c", (struct sched_wishes){.retries = retries}, SCHED_NATIVE);
    expect_diary(story,
                 "w1: compute-task a\nw1: compute-successor b a\nw1: compute-successor c b\n");
}

/* Proves that a chain runs without another assignment, and that each task passes its states. */
static void test_chain(void **state)
{
    (void)state;
    struct story story;
    begin_chain(&story, 0);
    assert_string_equal(state_of(&story, "b"), "waiting");
    advance(&story, "a", "b");
    expect_diary(&story, "");
    assert_string_equal(state_of(&story, "b"), "processing");
    advance(&story, "b", "c");
    advance(&story, "c", NULL);
    expect_diary(&story, "w1: free-keys a\nclient: key-in-memory c\nw1: free-keys b\n");
    end_story(&story);
}

/* Proves that a successor that the worker has not started is assigned as usual. */
static void test_declined(void **state)
{
    (void)state;
    struct story story;
    begin_chain(&story, 0);
    advance(&story, "a", NULL);
    expect_diary(&story, "w1: compute-task b a@w1\nw1: compute-successor c b\n");
    end_story(&story);
}

/* Proves that a failure revokes the successors and fails them, and that a retry does not. */
static void test_failure(void **state)
{
    (void)state;
    struct story story;
    begin_chain(&story, 1);
    fail_task(&story, "w1", "a");
    expect_diary(&story, "w1: free-keys c\nw1: free-keys b\nw1: free-keys a\nw1: compute-task a\n");
    advance(&story, "a", NULL);
    expect_diary(&story, "w1: compute-task b a@w1\nw1: compute-successor c b\n");
    end_story(&story);

    begin_chain(&story, 0);
    fail_task(&story, "w1", "a");
    expect_diary(&story, "w1: free-keys c\nw1: free-keys b\nclient: task-erred c boom\n");
    end_story(&story);
}

/* Proves that an unwanted successor is revoked, even if the worker has started it meanwhile. */
static void test_released(void **state)
{
    (void)state;
    struct story story;
    begin_chain(&story, 0);
    say_keys(&story, SCHED_CLIENT_DESIRES, 0, "b");
    text_deinit(&story.diary);
    say_keys(&story, SCHED_CLIENT_RELEASES, 0, "c");
    expect_diary(&story, "w1: free-keys c\n");
    advance(&story, "a", "b");
    advance(&story, "b", "c");
    expect_diary(&story, "client: key-in-memory b\nw1: free-keys a\n");
    end_story(&story);
}

/* Proves that a successor may have other inputs only on its worker, and is revoked with them. */
static void test_other_inputs(void **state)
{
    (void)state;
    struct story story;
    begin_taught(&story, NULL);
    submit(&story, "d", "d");
    advance(&story, "d", NULL);
    submit(&story, "a", "a");
    add_own_worker(&story, "w2");
    scatter(&story, "far", 8, "w2", NULL);
    text_deinit(&story.diary);
    submit(&story, "b=a,d; c=b,far", "c");
    expect_diary(&story, "w1: compute-successor b a d\n");
    say_keys(&story, SCHED_RELEASE_DATA, worker_id(&story, "w1"), "d");
    expect_diary(&story, "client: lost-data d\nw1: free-keys b\nw2: compute-task d\n");
    advance(&story, "a", "b");
    assert_string_equal(state_of(&story, "b"), "waiting");
    end_story(&story);
}

/* Proves that the tasks of a chain whose worker has died are assigned one by one. */
static void test_death(void **state)
{
    (void)state;
    struct story story;
    begin_chain(&story, 0);
    remove_worker(&story, "w1");
    text_deinit(&story.diary);
    add_own_worker(&story, "w1");
    advance(&story, "a", NULL);
    expect_diary(&story, "w1: compute-task a\nw1: compute-task b a@w1\n");
    end_story(&story);
}

/* Proves that nothing is sent after a long task, a large result or a task with restrictions, nor
 * with the option, nor to a worker that has not asked for it. */
static void test_not_sent(void **state)
{
    (void)state;
    struct story story;
    struct wire_value name = wire_text("w1"), workers = wire_array(&name, 1);
    begin_taught(&story, NULL);
    teach(&story, "long", 1, 8);
    teach(&story, "huge", SHORT_S, SPECULATION_NBYTES_MAX + 1);
    submit(&story, "long; x=long", "x");
    submit(&story, "huge; y=huge", "y");
    submit_with(&story, "a; b=a", "b", (struct sched_wishes){.workers = &workers}, SCHED_NATIVE);
    expect_diary(&story, "w1: compute-task long\nw1: compute-task huge\nw1: compute-task a\n");
    end_story(&story);

    begin_taught(&story, &(struct sched_options){.no_speculation = true});
    submit(&story, "a; b=a", "b");
    expect_diary(&story, "w1: compute-task a\n");
    end_story(&story);

    begin_story(&story, NULL);
    add_worker(&story, "w1", 1);
    teach(&story, "a", SHORT_S, 8);
    submit(&story, "a; b=a", "b");
    expect_diary(&story, "w1: compute-task a\n");
    end_story(&story);
}

/* Proves that a long chain is sent only as far as the limit. */
static void test_depth(void **state)
{
    (void)state;
    struct story story;
    char graph[32], last[16];
    int nsent = 0;
    begin_taught(&story, NULL);
    submit(&story, "a-0; a-1=a-0; a-2=a-1; a-3=a-2; a-4=a-3", "a-4"); /* fewer look like roots */
    for (int i = 5; i < 2 * SPECULATION_DEPTH; i++) {
        snprintf(graph, sizeof(graph), "a-%d=a-%d", i, i - 1);
        snprintf(last, sizeof(last), "a-%d", i);
        submit(&story, graph, last);
    }
    for (const char *at = story.diary.data; (at = strstr(at, "compute-successor")); at++)
        nsent++;
    assert_int_equal(nsent, SPECULATION_DEPTH);
    end_story(&story);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_chain),        cmocka_unit_test(test_declined),
        cmocka_unit_test(test_failure),      cmocka_unit_test(test_released),
        cmocka_unit_test(test_other_inputs), cmocka_unit_test(test_death),
        cmocka_unit_test(test_not_sent),     cmocka_unit_test(test_depth),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
