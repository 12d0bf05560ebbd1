#include "platform/process.h"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/wait.h>

#include "platform/choice.h"
#include "platform/libc.h"
#include "platform/usage.h"

#include <unistd.h>
#if PLATFORM_LINUX
#include <sys/prctl.h>
#endif

#define WATCH_MS             50
#define WATCHER_STACK_NBYTES ((size_t)256 << 10)
#define GENERATIONS_MAX      8 /* each takes a list of children on the stack */

/* ---- in the child ---- */

static atomic_int death_signal; /* of the process, as it is in the kernel */

/* Polls, because a pipe from the parent would stay open in whatever else the parent forks. */
static void *watch_parent(void *parent)
{
    while (atomic_load(&death_signal) && getppid() == (pid_t)(intptr_t)parent)
        (void)poll(NULL, 0, WATCH_MS);
    int number = atomic_load(&death_signal);
    if (number)
        kill(getpid(), number);
    return NULL;
}

static bool start_watcher(pid_t parent)
{
    pthread_t thread;
    pthread_attr_t attributes;
    void *argument = (void *)(intptr_t)parent;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, WATCHER_STACK_NBYTES);
    /* The host's thread-local variables may need more than a small stack. */
    bool has_started = pthread_create(&thread, &attributes, watch_parent, argument) == 0 ||
                       pthread_create(&thread, NULL, watch_parent, argument) == 0;
    pthread_attr_destroy(&attributes);
    if (has_started)
        pthread_detach(thread);
    return has_started;
}

/* False: the kernel will not send it. */
static bool set_death_signal(int number)
{
    atomic_store(&death_signal, number);
#if PLATFORM_LINUX
    return prctl(PR_SET_PDEATHSIG, number) == 0;
#else
    return false;
#endif
}

bool process_die_with(pid_t parent)
{
    return (set_death_signal(SIGKILL) || start_watcher(parent)) && getppid() == parent;
}

void process_set_death_signal(int number)
{
    (void)set_death_signal(number);
}

bool process_needs_watcher(void)
{
#if PLATFORM_LINUX
    int number = 0;
    return prctl(PR_GET_PDEATHSIG, &number) != 0;
#else
    return true;
#endif
}

/* ---- in the parent ---- */

int process_open(pid_t child)
{
#if PLATFORM_LINUX
    return (int)syscall(SYS_pidfd_open, child, 0); /* older C libraries lack the function */
#else
    (void)child;
    return -1;
#endif
}

bool process_has_ended(pid_t child)
{
    siginfo_t info = {0};
    if (waitid(P_PID, (id_t)child, &info, WEXITED | WNOHANG | WNOWAIT) != 0)
        return errno == ECHILD; /* the host has reaped it */
    return info.si_pid == child;
}

/* The number may be another process's by now if the host reaps children. */
void process_kill(pid_t child, int fd)
{
#if PLATFORM_LINUX
    if (fd >= 0 && (syscall(SYS_pidfd_send_signal, fd, SIGKILL, NULL, 0) == 0 || errno == ESRCH))
        return;
#endif
    (void)fd;
    if (!process_has_ended(child))
        kill(child, SIGKILL);
}

/* It is stopped first, so that it starts no further child. Once dead, it would list none. */
static void kill_tree(void *generation, pid_t pid)
{
    int next = *(const int *)generation + 1;
    if (kill(pid, SIGSTOP) != 0)
        return;
    if (next < GENERATIONS_MAX)
        usage_visit_children(pid, kill_tree, &next);
    kill(pid, SIGKILL);
}

static void kill_if_recent(void *limit_ns, pid_t child)
{
    int64_t age_ns = usage_age_ns(child);
    if (age_ns >= 0 && age_ns <= *(const int64_t *)limit_ns)
        kill_tree(&(int){0}, child);
}

void process_kill_recent_children(int64_t age_ns)
{
    usage_visit_children(0, kill_if_recent, &age_ns);
}

/* ---- arguments ---- */

#ifdef __APPLE__
const char *process_name(void)
{
    return (*_NSGetArgv())[0];
}

bool process_arguments(void (*append)(void *self, const char *bytes, size_t nbytes), void *self)
{
    for (char **word = *_NSGetArgv(); *word; word++)
        append(self, *word, strlen(*word) + 1);
    return true;
}
#else
const char *process_name(void)
{
    return program_invocation_name;
}

bool process_arguments(void (*append)(void *self, const char *bytes, size_t nbytes), void *self)
{
    char part[4096];
    FILE *file = fopen("/proc/self/cmdline", "re");
    if (!file)
        return false;
    for (size_t nbytes;
         !feof(file) && !ferror(file) && (nbytes = fread(part, 1, sizeof(part), file)) > 0;)
        append(self, part, nbytes);
    fclose(file);
    return true;
}
#endif
