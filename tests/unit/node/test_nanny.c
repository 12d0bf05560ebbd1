/* A nanny waits for a full worker's report before it kills that worker, but not for ever. */
#include "support/failing.h"

#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/nanny/parts.h"
#include "platform/usage.h"

#define LIMIT_NBYTES (INT64_C(32) << 20)
#define SECOND_NS    1000000000

static void take_memory(int64_t nbytes)
{
    static volatile char room[3 * LIMIT_NBYTES];
    static int64_t taken;
    for (int64_t end = taken + nbytes; taken < end; taken += 1024)
        room[taken] = 1;
    (void)room[0];
}

struct trial {
    bool worker_reports;
    bool worker_grows; /* after the warning */
    uv_loop_t loop;
    struct memory *memory;
    struct nanny *nanny;
    uint64_t started_ns; /* just before the warning */
    uint64_t killed_ns;
};

/* The worker stops before it fills up, and again when it is full. */
static pid_t start_worker(void *self, struct nanny *nanny, int fd)
{
    (void)nanny;
    const struct trial *trial = self;
    char word = NANNY_REGISTERED;
    pid_t pid = fork();
    if (pid != 0)
        return pid;
    alarm(120); /* in case the nanny never kills it */
    if (send(fd, &word, 1, 0) != 1 || raise(SIGSTOP) != 0)
        _exit(1);
    take_memory(2 * LIMIT_NBYTES);
    word = NANNY_RENEWS;
    if (raise(SIGSTOP) != 0 || (trial->worker_reports && send(fd, &word, 1, 0) != 1))
        _exit(1);
    if (trial->worker_grows)
        take_memory(LIMIT_NBYTES);
    for (;;)
        pause();
}

static void note_kill(void *self, const char *level, const char *name, const char *text)
{
    (void)level, (void)name;
    struct trial *trial = self;
    if (!trial->killed_ns && strstr(text, "memory budget"))
        trial->killed_ns = uv_hrtime();
}

static void wait_for_stop(pid_t pid)
{
    int status = 0;
    assert_int_equal(waitpid(pid, &status, WUNTRACED), pid);
    assert_true(WIFSTOPPED(status));
}

static void run_until_warned(struct trial *trial)
{
    assert_int_equal(uv_loop_init(&trial->loop), 0);
    trial->memory = memory_new(NULL, 0);
    assert_non_null(trial->memory);
    struct nanny_options options = {.memory = trial->memory,
                                    .host = "127.0.0.1",
                                    .memory_limit = LIMIT_NBYTES,
                                    .inherited_nbytes = process_memory_nbytes(0),
                                    .start = start_worker,
                                    .log = note_kill,
                                    .self = trial};
    assert_int_equal(nanny_new(&trial->loop, &options, &trial->nanny, NULL), DK_OK);
    pid_t pid = nanny_pid(trial->nanny);
    wait_for_stop(pid);
    uv_run(&trial->loop, UV_RUN_NOWAIT); /* or it would be killed at once, as not yet registered */

    assert_int_equal(kill(pid, SIGCONT), 0);
    wait_for_stop(pid);
    trial->started_ns = uv_hrtime();
    nanny_look_at_memory(&trial->nanny->monitor);
    assert_true(trial->nanny->is_full);
}

static void run_until_killed(struct trial *trial)
{
    pid_t pid = nanny_pid(trial->nanny);
    int status = 0;
    assert_int_equal(kill(pid, SIGCONT), 0);
    pid_t ended;
    while ((ended = waitpid(pid, &status, WNOHANG)) == 0)
        uv_run(&trial->loop, UV_RUN_ONCE);
    assert_int_equal(ended, pid);
    nanny_close(trial->nanny);
    nanny_lost(trial->nanny, status);
    uv_run(&trial->loop, UV_RUN_DEFAULT);

    assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
    assert_int_not_equal(trial->killed_ns, 0);
    assert_int_equal(uv_loop_close(&trial->loop), 0);
    memory_close(trial->memory);
}

static void test_a_growing_worker_has_a_second_to_report(void **state)
{
    (void)state;
    struct trial trial = {.worker_grows = true};
    run_until_warned(&trial);
    trial.nanny->spared_until_ns = UINT64_MAX; /* so that only its growth gets it killed */
    run_until_killed(&trial);
    assert_true(trial.killed_ns - trial.started_ns >= SECOND_NS);
}

static void test_a_growing_worker_is_killed_after_its_report(void **state)
{
    (void)state;
    struct trial trial = {.worker_reports = true, .worker_grows = true};
    run_until_warned(&trial);
    trial.nanny->spared_until_ns = trial.nanny->report_due_ns = UINT64_MAX;
    run_until_killed(&trial);
}

static void test_a_worker_that_does_not_grow_has_two_seconds(void **state)
{
    (void)state;
    struct trial trial = {.worker_reports = true};
    run_until_warned(&trial);
    run_until_killed(&trial);
    assert_true(trial.killed_ns - trial.started_ns >= 2 * (uint64_t)SECOND_NS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_growing_worker_has_a_second_to_report),
        cmocka_unit_test(test_a_growing_worker_is_killed_after_its_report),
        cmocka_unit_test(test_a_worker_that_does_not_grow_has_two_seconds),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
