/* A nanny waits for a full worker's report before it kills that worker, but not for ever. */
#include "support/failing.h"

#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/nanny/nanny.h"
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

/* A worker that goes on growing, and never reports that it is full. */
static pid_t start_silent_worker(void *self, struct nanny *nanny, int fd)
{
    (void)self, (void)nanny;
    char word = NANNY_REGISTERED;
    pid_t pid = fork();
    if (pid != 0)
        return pid;
    alarm(300); /* in case the test fails first */
    if (send(fd, &word, 1, 0) != 1 || raise(SIGSTOP) != 0)
        _exit(1);
    take_memory(2 * LIMIT_NBYTES);
    while (recv(fd, &word, 1, 0) != 1)
        usleep(1000);
    take_memory(LIMIT_NBYTES);
    for (;;)
        pause();
}

static void note_kill(void *self, const char *level, const char *name, const char *text)
{
    (void)level, (void)name;
    if (strstr(text, "memory budget"))
        *(uint64_t *)self = uv_hrtime();
}

static void test_a_growing_worker_has_a_second_to_report(void **state)
{
    (void)state;
    uv_loop_t loop;
    struct memory *memory = memory_new(NULL, 0);
    struct nanny *nanny = NULL;
    uint64_t killed_ns = 0;
    int status = 0;
    assert_int_equal(uv_loop_init(&loop), 0);
    assert_non_null(memory);
    struct nanny_options options = {.memory = memory,
                                    .host = "127.0.0.1",
                                    .memory_limit = LIMIT_NBYTES,
                                    .inherited_nbytes = process_memory_nbytes(0),
                                    .start = start_silent_worker,
                                    .log = note_kill,
                                    .self = &killed_ns};
    assert_int_equal(nanny_new(&loop, &options, &nanny, NULL), DK_OK);
    pid_t pid = nanny_pid(nanny);
    assert_int_equal(waitpid(pid, &status, WUNTRACED), pid);
    uv_run(&loop, UV_RUN_NOWAIT); /* or it would be killed at once, as not yet registered */

    uint64_t started_ns = uv_hrtime();
    assert_int_equal(kill(pid, SIGCONT), 0);
    while (!killed_ns)
        uv_run(&loop, UV_RUN_ONCE);
    assert_int_equal(waitpid(pid, &status, 0), pid);
    nanny_close(nanny);
    nanny_lost(nanny, status);
    uv_run(&loop, UV_RUN_DEFAULT);

    assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
    assert_true(killed_ns - started_ns >= SECOND_NS);
    assert_int_equal(uv_loop_close(&loop), 0);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_growing_worker_has_a_second_to_report),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
