#include "platform/stuck.h"

#include "platform/choice.h"
#include "platform/process.h"

#if PLATFORM_LINUX
#include <dirent.h>
#include <linux/futex.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define TEXT_NBYTES 8192
/* The C library has the signals between the standard ones and SIGRTMIN for itself. */
#define LAST_STANDARD_SIGNAL 31

/* A file about a thread. False if it cannot be read. */
static bool read_about(int threads, const char *thread, const char *name, char text[TEXT_NBYTES])
{
    char path[sizeof(((struct dirent *)NULL)->d_name) + 16];
    snprintf(path, sizeof(path), "%s/%s", thread, name);
    /* NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): `threads` is from dirfd(). */
    int fd = openat(threads, path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return false;
    ssize_t nbytes = read(fd, text, TEXT_NBYTES - 1);
    close(fd);
    text[nbytes > 0 ? nbytes : 0] = '\0';
    return nbytes > 0;
}

/* `call` is the number of a system call and its arguments. Other processes cannot wake who waits
 * for a private futex. */
static bool waits_for_thread(char *call)
{
    unsigned long long arguments[4];
    if (strtol(call, &call, 10) != SYS_futex)
        return false;
    for (size_t i = 0; i < 4; i++)
        arguments[i] = strtoull(call, &call, 16);
    int operation = (int)arguments[1], command = operation & FUTEX_CMD_MASK;
    bool has_timeout = arguments[3] != 0;
    return (command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET) &&
           (operation & FUTEX_PRIVATE_FLAG) && !has_timeout;
}

static bool read_field(const char *status, const char *name, int base, uint64_t *out)
{
    const char *found = strstr(status, name);
    if (found)
        *out = strtoull(found + strlen(name), NULL, base);
    return found != NULL;
}

/* Handlers of faults, which report crashes, end no wait, and Ctrl-C is left to the parent. */
static bool expects_signal(uint64_t caught)
{
    for (int number = 1; number <= 64; number++) {
        bool is_fault = number == SIGSEGV || number == SIGBUS || number == SIGILL ||
                        number == SIGFPE || number == SIGABRT;
        bool is_reserved = number > LAST_STANDARD_SIGNAL && number < SIGRTMIN;
        if ((caught >> (number - 1) & 1) && !is_fault && !is_reserved && number != SIGINT)
            return true;
    }
    return false;
}

/* If the thread sleeps until another one wakes it, adds to `*mark` what changes when it runs. */
static bool add_sleeper(int threads, const char *thread, uint64_t *mark)
{
    char text[TEXT_NBYTES];
    uint64_t caught = 0, nsleeps = 0;
    if (!read_about(threads, thread, "syscall", text) || !waits_for_thread(text) ||
        !read_about(threads, thread, "status", text) || !strstr(text, "\nState:\tS") ||
        !read_field(text, "\nSigCgt:", 16, &caught) || expects_signal(caught) ||
        !read_field(text, "\nvoluntary_ctxt_switches:", 10, &nsleeps))
        return false;
    *mark = (*mark * 1000003 + strtoull(thread, NULL, 10)) * 1000003 + nsleeps;
    return true;
}

/* 0 unless all threads are such sleepers. */
static uint64_t mark_of(pid_t pid)
{
    char path[32];
    snprintf(path, sizeof(path), "/proc/%d/task", (int)pid);
    DIR *threads = opendir(path);
    if (!threads)
        return 0;
    uint64_t mark = 0;
    bool all_sleep = true;
    for (const struct dirent *entry; all_sleep && (entry = readdir(threads));)
        all_sleep = entry->d_name[0] == '.' || add_sleeper(dirfd(threads), entry->d_name, &mark);
    closedir(threads);
    return all_sleep ? mark : 0;
}

/* One look is not enough: threads are looked at in turn, and may wake each other meanwhile. */
bool stuck_look(pid_t pid, uint64_t *seen)
{
    uint64_t before = *seen;
    *seen = mark_of(pid);
    return *seen != 0 && *seen == before;
}

/* The thread that watches the parent never sleeps for good. */
bool stuck_can_look(pid_t pid)
{
    char folder[32], text[TEXT_NBYTES];
    snprintf(folder, sizeof(folder), "/proc/%d", (int)pid);
    return !process_needs_watcher() && read_about(AT_FDCWD, folder, "syscall", text);
}
#else
bool stuck_look(pid_t pid, uint64_t *seen)
{
    (void)pid;
    *seen = 0;
    return false;
}

bool stuck_can_look(pid_t pid)
{
    (void)pid;
    return false;
}
#endif
