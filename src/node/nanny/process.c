/* The process of the worker: made, listened to, looked at, and told to end. */
#include "node/nanny/parts.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/plain.h"
#include "platform/sockets.h"
#include "platform/usage.h"

/* A worker that does not live so long, so often in a row, will not next time. */
#define SHORT_NS   ((uint64_t)1000000000)
#define SHORTS_MAX 5
/* Of the time that a worker has to end: then it is killed, and the rest is for that. */
#define PATIENCE 0.8
/* A full worker may save its results for so long, unless it grows by this part of its limit. */
#define SAVING_NS     ((uint64_t)2000000000)
#define SAVING_GROWTH 0.05
/* Before that, it has so long to report its peak, however it grows. Without the report, the
 * scheduler takes the kill for a crash. */
#define REPORT_NS ((uint64_t)1000000000)

void nanny_keep_handover(struct nanny *nanny, int fd)
{
    if (nanny->handover_fd >= 0)
        close(nanny->handover_fd);
    nanny->handover_fd = fd;
}

static void take_word(struct nanny *nanny, char word)
{
    nanny->leaves |= word == NANNY_LEAVES;
    nanny->renews = word == NANNY_RENEWS || (nanny->renews && word != NANNY_LEAVES);
    if (word == NANNY_RENEWS) /* a full worker that saves results says so after its report */
        nanny->report_due_ns = 0;
    if (word == NANNY_TOLD && nanny->is_full) {
        nanny->spared_until_ns = 0;
        nanny_look_at_memory(&nanny->monitor);
    }
    if (word != NANNY_REGISTERED)
        return;
    nanny->is_registered = true;
    nanny_answer(nanny, true, NULL);
}

static void on_words(uv_poll_t *poll, int status, int events)
{
    struct nanny *nanny = poll->data;
    char word;
    int passed;
    ssize_t count = 0;
    (void)events;
    while (status == 0 && (count = socket_receive_byte(nanny->fd, &word, &passed)) > 0) {
        if (passed >= 0)
            nanny_keep_handover(nanny, passed);
        take_word(nanny, word);
    }
    if (count == 0 || (errno != EAGAIN && errno != EINTR))
        uv_poll_stop(poll); /* its end is told by its parent */
}

static void on_words_closed(uv_handle_t *handle);

static bool listen_to(struct nanny *nanny, int fd)
{
    if (uv_poll_init(nanny->loop, &nanny->words, fd) != 0) {
        close(fd);
        return false;
    }
    nanny->fd = fd;
    nanny->words.data = nanny;
    nanny->nopen++;
    uv_poll_start(&nanny->words, UV_READABLE, on_words);
    return true;
}

bool nanny_start_worker(struct nanny *nanny)
{
    int ends[2];
    if (socket_pair(ends, true) != 0)
        return false;
    if (!listen_to(nanny, ends[0])) {
        close(ends[1]);
        return false;
    }
    nanny->is_registered = nanny->leaves = nanny->was_told = nanny->starts_again = false;
    nanny->is_full = nanny->renews = false;
    nanny->started_ns = uv_hrtime();
    pid_t pid = nanny->options.start(nanny->options.self, nanny, ends[1]);
    int errnum = errno;
    close(ends[1]);
    nanny_keep_handover(nanny, -1);
    nanny->pid = pid > 0 ? pid : 0;
    if (pid > 0)
        return true;
    nanny_say(nanny, "ERROR", "cannot start a process: %s", plain_strerror(errnum));
    uv_close((uv_handle_t *)&nanny->words, on_words_closed);
    return false;
}

static void on_words_closed(uv_handle_t *handle)
{
    struct nanny *nanny = handle->data;
    close(nanny->fd);
    if (nanny->starts_again && nanny->is_last) {
        nanny_end(nanny, 0);
    } else if (nanny->starts_again) {
        nanny_say(nanny, "WARNING", "Restarting worker");
        if (!nanny_start_worker(nanny))
            nanny_end(nanny, 1);
    }
    nanny_part_closed(nanny);
}

/* One that says that it leaves has a reason, and so has one that could not begin. */
static bool should_restart(const struct nanny *nanny, int status)
{
    if (nanny->options.only_waits || nanny->is_last)
        return false;
    return nanny->was_told || nanny->renews ||
           ((WIFSIGNALED(status) || nanny->is_registered) && !nanny->leaves &&
            nanny->nshort < SHORTS_MAX);
}

static int status_of(int status)
{
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

void nanny_lost(struct nanny *nanny, int status)
{
    bool is_short = uv_hrtime() - nanny->started_ns < SHORT_NS;
    on_words(&nanny->words, 0, UV_READABLE); /* its last */
    bool is_early =
        is_short && !nanny->is_registered; /* those that tasks kill the scheduler counts */
    nanny->nshort = is_early && status && !nanny->was_told ? nanny->nshort + 1 : 0;
    if (nanny->was_signalled && WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM)
        status = 0; /* as it was to */
    if (WIFSIGNALED(status))
        nanny_say(nanny, "WARNING", "Worker process %d was killed by signal %d", (int)nanny->pid,
                  WTERMSIG(status));
    if (nanny->was_told) /* a restart that was ordered keeps nothing */
        nanny_keep_handover(nanny, -1);
    nanny->pid = 0;
    nanny->starts_again = should_restart(nanny, status);
    uv_timer_stop(&nanny->patience);
    uv_close((uv_handle_t *)&nanny->words, on_words_closed);
    nanny_answer(nanny, false, NULL);
    if (!nanny->starts_again)
        nanny_end(nanny, nanny->was_told ? 0 : status_of(status));
}

static void lose_patience(uv_timer_t *timer)
{
    struct nanny *nanny = timer->data;
    if (!nanny->pid)
        return;
    nanny_say(nanny, "WARNING", "Worker process %d is still there, killing", (int)nanny->pid);
    kill(nanny->pid, SIGKILL);
}

void nanny_tell(const struct nanny *nanny, char word)
{
    while (send(nanny->fd, &word, 1, MSG_NOSIGNAL) < 0 && errno == EINTR)
        continue;
}

void nanny_end_worker(struct nanny *nanny, double timeout_s)
{
    if (!nanny->pid)
        return;
    nanny->was_told = true;
    nanny_tell(nanny, NANNY_END);
    uv_timer_start(&nanny->patience, lose_patience, (uint64_t)(PATIENCE * timeout_s * 1e3), 0);
}

/* ---- memory ---- */

/* The scheduler is told why before the worker is gone, so that whoever waits for its tasks learns
 * it, and the worker saves results. If it goes on growing, the saving ends with the next look. */
void nanny_look_at_memory(uv_timer_t *timer)
{
    struct nanny *nanny = timer->data;
    int64_t limit = nanny->options.memory_limit;
    double terminate = memory_marks_of(nanny->options.marks).terminate;
    int64_t nbytes =
        nanny->pid ? process_memory_nbytes(nanny->pid) - nanny->options.inherited_nbytes : 0;
    bool was_full = nanny->is_full;
    nanny->is_full = (double)nbytes > terminate * (double)limit;
    uint64_t now_ns = uv_hrtime();
    bool has_grown = nbytes > nanny->spared_nbytes && now_ns >= nanny->report_due_ns;
    if (nanny->is_full && !was_full && nanny->is_registered) {
        nanny->report_due_ns = now_ns + REPORT_NS;
        nanny->spared_until_ns = now_ns + SAVING_NS;
        nanny->spared_nbytes = nbytes + (int64_t)(SAVING_GROWTH * (double)limit);
        nanny_tell(nanny, NANNY_FULL);
    } else if (nanny->is_full &&
               (!nanny->is_registered || has_grown || now_ns >= nanny->spared_until_ns)) {
        nanny_say(nanny, "WARNING",
                  "Worker process %d exceeded %d%% memory budget. Restarting...  Process memory: "
                  "%" PRId64 " bytes -- Worker memory limit: %" PRId64 " bytes",
                  (int)nanny->pid, (int)(100 * terminate), nbytes, limit);
        kill(nanny->pid, SIGKILL);
    }
}

/* ---- in the worker's process ---- */

static void close_fd(uv_handle_t *handle, void *unused)
{
    uv_os_fd_t fd;
    (void)unused;
    if (uv_fileno(handle, &fd) == 0)
        close(fd);
}

void nanny_forget_parent(uv_loop_t *loop)
{
    uv_walk(loop, close_fd, NULL);
    close(uv_backend_fd(loop));
}
