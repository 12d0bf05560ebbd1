#include "node/scheduler/python.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/error.h"
#include "base/write_file.h"
#include "platform/scratch.h"
#include "platform/sockets.h"

/* Made of python/graph_helper.py by the build. */
extern const unsigned char graph_helper[];
extern const size_t graph_helper_nbytes;

#define MESSAGE_NBYTES_MAX  ((uint64_t)16 << 30)
#define MESSAGE_NFRAMES_MAX ((uint64_t)1 << 24)
#define NO_DASK             3      /* with which the helper ends */
#define START_MS            120000 /* importing Dask takes a second, or a minute on a busy machine */
#define EXPECTING_MS        500    /* a client that leaves sooner has no use for it */

/* ---- finding one ---- */

static bool is_program(const char *path)
{
    return access(path, X_OK) == 0;
}

/* The python3 beside this program. */
static bool find_neighbour(char *out, size_t capacity)
{
    char own[512];
    size_t length = sizeof(own);
    char *slash = uv_exepath(own, &length) == 0 ? strrchr(own, '/') : NULL;
    if (!slash)
        return false;
    *slash = '\0';
    return snprintf(out, capacity, "%s/python3", own) < (int)capacity && is_program(out);
}

/* Number `place` of all there are: the one that was asked for, or else the neighbour and those on
 * the PATH. */
static bool find_program(const struct python *python, size_t place, char *out, size_t capacity)
{
    const char *named = python->node->options.python;
    if (named && *named)
        return place == 0 && snprintf(out, capacity, "%s", named) < (int)capacity;
    if (find_neighbour(out, capacity) && place-- == 0)
        return true;
    for (const char *at = getenv("PATH"); at && *at;) {
        size_t length = strcspn(at, ":");
        int written = snprintf(out, capacity, "%.*s/python3", (int)length, at);
        if (length && written < (int)capacity && is_program(out) && place-- == 0)
            return true;
        /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): strcspn() stops at the end. */
        at += length + (at[length] == ':');
    }
    return false;
}

/* ---- the end of one ---- */

static void look_for_another(struct python *python)
{
    python->place++;
    if (find_program(python, python->place, python->program, sizeof(python->program))) {
        python_start(python);
        return;
    }
    if (*python->why == '\0')
        snprintf(python->why, sizeof(python->why), "there is no python3 on the PATH");
    python->place = 0;
    python_fail_all(python);
}

static void free_python(struct python *python)
{
    struct scheduler_node *node = python->node;
    node->python = NULL;
    memory_free(node->memory, python, sizeof(*python));
    scheduler_part_closed(node);
}

static void on_timer_closed(uv_handle_t *handle)
{
    free_python(handle->data);
}

/* Both the process and the connection are gone. */
static void end_if_gone(struct python *python)
{
    bool was_ready = python->is_ready;
    if (python->has_process || python->has_comm)
        return;
    python->is_ready = false;
    uv_timer_stop(&python->patience);
    if (python->is_closing) {
        uv_close((uv_handle_t *)&python->patience, on_timer_closed);
        return;
    }
    if (!was_ready) {
        look_for_another(python);
        return;
    }
    python_fail_given(python);
    python_fail_calls(python, false);
    python_end_feeds(python, false);
    if (!list_is_empty(&python->graphs) || !list_is_empty(&python->calls))
        python_start(python);
}

static void on_process_closed(uv_handle_t *handle)
{
    struct python *python = handle->data;
    python->has_process = false;
    end_if_gone(python);
}

/* What it has written before it ended. */
static void read_reason(struct python *python)
{
    ssize_t length = pread(python->reason, python->why, sizeof(python->why) - 1, 0);
    python->why[length > 0 ? length : 0] = '\0';
}

static void on_ended(uv_process_t *process, int64_t status, int number)
{
    struct python *python = process->data;
    if (*python->why == '\0' && status == NO_DASK)
        read_reason(python);
    else if (*python->why == '\0' && number)
        snprintf(python->why, sizeof(python->why), "it was ended by signal %d (%s)", number,
                 strsignal(number));
    else if (*python->why == '\0')
        snprintf(python->why, sizeof(python->why), "it has ended with status %d", (int)status);
    close(python->reason);
    if (python->has_comm)
        comm_close(python->comm);
    uv_close((uv_handle_t *)process, on_process_closed);
}

/* Once it has ended, its number may be another's. */
static void end_process(struct python *python)
{
    if (python->has_process && uv_is_active((uv_handle_t *)&python->process))
        uv_process_kill(&python->process, SIGKILL);
}

static void on_comm_closed(void *self, const dk_error *why)
{
    struct python *python = self;
    (void)why;
    python->has_comm = false;
    end_process(python);
    end_if_gone(python);
}

void python_kill(struct python *python, const char *why)
{
    snprintf(python->why, sizeof(python->why), "%s", why);
    end_process(python);
}

/* ---- the beginning ---- */

static void on_message(void *self, const struct wire_value *message)
{
    python_take_message(self, message);
}

static void on_opened(void *self)
{
    struct python *python = self;
    struct stream_events events = {
        .self = python, .received = on_message, .closed = on_comm_closed};
    stream_init(&python->stream, python->comm, events);
    python->is_ready = true;
    scheduler_log(python->node, "INFO", "Graphs of Dask's expressions are built by %s (pid %d)",
                  python->program, (int)python->process.pid);
    python_give_files(python);
    python_give_calls(python);
    python_give_feeds(python);
    python_give_graphs(python);
}

/* A file without a name that holds the program; -1: the system has none for us. */
static int write_program(void)
{
    int fd = scratch_open_memory("graph_helper.py");
    /* This leaves the position at 0: on macOS, who opens /dev/fd/3 shares it. */
    if (fd < 0 || write_all_at(fd, (const char *)graph_helper, graph_helper_nbytes, 0) == 0)
        return fd;
    close(fd);
    return -1;
}

/* What it prints goes where our errors go. */
static int spawn(struct python *python, int fd, int program)
{
    char file[] = "/dev/fd/3", name[] = "cdask-graphs"; /* the name is for people who look */
    char *words[] = {python->program, file, name, NULL};
    uv_stdio_container_t files[] = {
        {UV_INHERIT_FD, {.fd = fd}},
        {UV_INHERIT_FD, {.fd = STDERR_FILENO}},
        {UV_INHERIT_FD, {.fd = STDERR_FILENO}},
        {UV_INHERIT_FD, {.fd = program}},
        {UV_INHERIT_FD, {.fd = python->reason}},
    };
    uv_process_options_t options = {
        .exit_cb = on_ended, .file = python->program, .args = words, .stdio = files};
    options.stdio_count = sizeof(files) / sizeof(files[0]);
    python->process.data = python;
    python->has_process = true;
    int status = uv_spawn(python->node->loop, &python->process, &options);
    if (status < 0)
        uv_close((uv_handle_t *)&python->process, on_process_closed);
    return status;
}

static dk_status talk_to(struct python *python, int fd)
{
    struct comm_options options = {.limits = {MESSAGE_NFRAMES_MAX, MESSAGE_NBYTES_MAX},
                                   .open_ms = START_MS,
                                   .pickle_protocol = 5};
    struct comm_events events = {.self = python, .opened = on_opened, .closed = on_comm_closed};
    DK_TRY(comm_adopt(python->node->loop, python->node->memory, fd, "the scheduler's Python",
                      &options, events, &python->comm));
    python->has_comm = true;
    return DK_OK;
}

static void launch(struct python *python)
{
    int ends[2], program = write_program();
    python->reason = scratch_open_memory("reason");
    if (program < 0 || python->reason < 0 || socket_pair(ends, true) < 0) {
        if (program >= 0)
            close(program);
        if (python->reason >= 0)
            close(python->reason);
        snprintf(python->why, sizeof(python->why), "too many open files");
        python_fail_all(python);
        return;
    }
    int status = spawn(python, ends[1], program);
    close(ends[1]);
    close(program);
    if (status < 0) {
        snprintf(python->why, sizeof(python->why), "%s", uv_strerror(status));
        close(ends[0]);
        close(python->reason);
    } else if (talk_to(python, ends[0]) != DK_OK) {
        python_kill(python, dk_status_text(DK_ENOMEM));
    }
}

void python_start(struct python *python)
{
    if (python->has_process || python->has_comm || python->is_closing)
        return;
    *python->why = '\0';
    if (find_program(python, python->place, python->program, sizeof(python->program)))
        launch(python);
    else
        look_for_another(python);
}

static void on_expected(uv_timer_t *timer)
{
    python_start(timer->data);
}

void python_expect(struct scheduler_node *node)
{
    if (!node->options.has_python || node->python)
        return;
    struct python *python = python_get(node);
    if (python)
        uv_timer_start(&python->patience, on_expected, EXPECTING_MS, 0);
}

void python_close(struct scheduler_node *node)
{
    struct python *python = node->python;
    if (!python || python->is_closing)
        return;
    python->is_closing = true;
    python_fail_all(python);
    python_kill(python, "the scheduler is closing");
    end_if_gone(python);
}
