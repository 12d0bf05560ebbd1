/* P2P shuffles, told as stories: who gets which part, and what happens when a worker is lost. */
#include "unit/core/scheduler_support.h"

#include "core/scheduler/queries.h"

/* Two parts, as "t" and "u" send them, for the tasks "x" and "y" behind the barrier. */
struct plan {
    struct wire_value parts[4];
    struct wire_value outputs[2];
    struct wire_entry fields[4];
    struct wire_value value;
};

static void begin_shuffle(struct story *story, struct plan *plan)
{
    for (int i = 0; i < 4; i++)
        plan->parts[i] = wire_int(i / 2);
    plan->outputs[0] = wire_array(plan->parts, 2);
    plan->outputs[1] = wire_array(plan->parts + 2, 2);
    plan->fields[0] = (struct wire_entry){wire_text("id"), wire_text("s")};
    plan->fields[1] = (struct wire_entry){wire_text("spec"), wire_bin((struct wire_bytes){"!", 1})};
    plan->fields[2] = (struct wire_entry){wire_text("nplaces"), wire_int(2)};
    plan->fields[3] = (struct wire_entry){wire_text("outputs"), wire_array(plan->outputs, 2)};
    plan->value = wire_map(plan->fields, 4);
    begin_story(story, NULL);
    add_worker(story, "w1", 1);
    add_worker(story, "w2", 1);
    story->plan = &plan->value;
    submit(story, "t; u; barrier=t,u; x=barrier; y=barrier", "x,y");
    expect_diary(story, "w1: compute-task t\nw2: compute-task u\n");
}

static void ask(struct story *story, enum sched_event_kind kind, const char *address,
                const char *task, int64_t run_id)
{
    struct wire_bytes name = key(task ? task : "");
    struct sched_event event = {.kind = kind, .worker = worker_id(story, address)};
    event.as.shuffle = (struct sched_shuffling){key("barrier"), task ? &name : NULL, run_id};
    take(story, event);
}

static struct sched_shuffle_run run_of(struct story *story)
{
    struct sched_shuffle_run run;
    sched_shuffle_describe(story->sched, key("barrier"), &run);
    return run;
}

static void send_all(struct story *story)
{
    ask(story, SCHED_JOIN_SHUFFLE, "w1", "t", 0);
    ask(story, SCHED_JOIN_SHUFFLE, "w2", "u", 0);
    finish(story, "w1", "t");
    finish(story, "w2", "u");
    finish(story, "w1", "barrier");
}

/* Proves that a run begins with the first task that sends, that each part has a worker, that a task
 * behind the barrier goes where its part is, and that workers are told when nobody needs the run.
 */
static void test_run(void **state)
{
    (void)state;
    struct story story;
    struct plan plan;
    begin_shuffle(&story, &plan);
    assert_int_equal(run_of(&story).id, 0);
    ask(&story, SCHED_JOIN_SHUFFLE, "w1", NULL, 0);
    expect_diary(&story, "refused: no active shuffle has the barrier barrier\n");
    send_all(&story);
    struct sched_shuffle_run run = run_of(&story);
    assert_int_equal(run.id, 1);
    assert_int_equal(run.nhomes, 2);
    assert_int_not_equal(run.homes[0], run.homes[1]);
    assert_int_equal(run.nworkers, 2);
    expect_diary(&story, "w1: compute-task barrier t@w1 u@w2\n"
                         "w2: free-keys u\nw1: free-keys t\n"
                         "w1: compute-task x barrier@w1\nw1: compute-task y barrier@w1\n");
    ask(&story, SCHED_BIND_TASK, "w2", "x", 2);
    expect_diary(&story, "refused: the shuffle of barrier no longer has the run 2\n");
    ask(&story, SCHED_BIND_TASK, "w2", "x", 1);
    say_keys(&story, SCHED_RESCHEDULE, worker_id(&story, "w1"), "x");
    expect_diary(&story, "w1: free-keys x\nw2: compute-task x barrier@w1\n");
    finish(&story, "w2", "x");
    finish(&story, "w1", "y");
    expect_diary(&story, "client: key-in-memory x\nclient: key-in-memory y\n"
                         "w1: shuffle-fail\nw2: shuffle-fail\nbarrier: shuffle-fail\n"
                         "w1: free-keys barrier\n");
    assert_int_equal(run_of(&story).id, 0);
    end_story(&story);
}

/* Proves that a run goes on when a worker gives the barrier back, as ours do with tasks that have
 * waited for a thread: what was sent is not sent again, so no other run would begin. */
static void test_barrier_given_back(void **state)
{
    (void)state;
    struct story story;
    struct plan plan;
    begin_shuffle(&story, &plan);
    ask(&story, SCHED_JOIN_SHUFFLE, "w1", "t", 0);
    finish(&story, "w1", "t");
    finish(&story, "w2", "u");
    expect_diary(&story, "w1: compute-task barrier t@w1 u@w2\n");
    say_keys(&story, SCHED_RESCHEDULE, worker_id(&story, "w1"), "barrier");
    expect_diary(&story, "w1: free-keys barrier\nw1: compute-task barrier t@w1 u@w2\n");
    assert_int_equal(run_of(&story).id, 1);
    say_keys(&story, SCHED_CLIENT_RELEASES, 0, "x,y");
    assert_non_null(strstr(story.diary.data, "w1: shuffle-fail\n"));
    assert_non_null(strstr(story.diary.data, "w2: shuffle-fail\n"));
    end_story(&story);
}

/* Proves that all runs again when a worker is lost that has a part, and with another number. */
static void test_lost_worker(void **state)
{
    (void)state;
    struct story story;
    struct plan plan;
    begin_shuffle(&story, &plan);
    send_all(&story);
    text_deinit(&story.diary);
    text_init(&story.diary, story.memory);
    remove_worker(&story, "w2");
    assert_int_equal(run_of(&story).id, 0);
    assert_non_null(strstr(story.diary.data, "w1: shuffle-fail\n"));
    assert_non_null(strstr(story.diary.data, "w1: compute-task t\n"));
    assert_non_null(strstr(story.diary.data, "w1: compute-task u\n"));
    ask(&story, SCHED_JOIN_SHUFFLE, "w1", "t", 0);
    assert_int_equal(run_of(&story).id, 2);
    assert_int_equal(run_of(&story).homes[1], worker_id(&story, "w1"));
    end_story(&story);
}

/* Proves that a running barrier fails with its run: its worker needs the thread for the next. */
static void test_lost_worker_in_barrier(void **state)
{
    (void)state;
    struct story story;
    struct plan plan;
    begin_shuffle(&story, &plan);
    ask(&story, SCHED_JOIN_SHUFFLE, "w1", "t", 0);
    finish(&story, "w1", "t");
    finish(&story, "w2", "u");
    expect_diary(&story, "w1: compute-task barrier t@w1 u@w2\n");
    remove_worker(&story, "w2");
    assert_non_null(strstr(story.diary.data, "barrier: shuffle-fail\n"));
    assert_string_equal(state_of(&story, "barrier"), "waiting");
    end_story(&story);
}

/* Proves that all runs again when what was sent turns out to be of several runs. */
static void test_inconsistent(void **state)
{
    (void)state;
    struct story story;
    struct plan plan;
    begin_shuffle(&story, &plan);
    ask(&story, SCHED_JOIN_SHUFFLE, "w1", "t", 0);
    finish(&story, "w1", "t");
    finish(&story, "w2", "u");
    ask(&story, SCHED_REPEAT_SHUFFLE, "w1", NULL, 1);
    assert_int_equal(run_of(&story).id, 0);
    assert_string_equal(state_of(&story, "barrier"), "waiting");
    assert_string_equal(state_of(&story, "t"), "processing");
    end_story(&story);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_run),          cmocka_unit_test(test_barrier_given_back),
        cmocka_unit_test(test_lost_worker),  cmocka_unit_test(test_lost_worker_in_barrier),
        cmocka_unit_test(test_inconsistent),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
