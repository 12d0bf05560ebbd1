/* For tests under qemu-user, whose name tools/aarch64.sh puts into the environment. */
#ifndef SUPPORT_EMULATOR_H
#define SUPPORT_EMULATOR_H

#include <limits.h>
#include <stdbool.h>
#include <stdlib.h>
#include <unistd.h>

static inline bool is_emulated(void)
{
    return getenv("CDASK_EMULATOR") != NULL;
}

/* Starts this program anew with one argument; returns only on failure. The kernel cannot start a
 * program of another architecture by itself. */
static inline void exec_self(const char *argument)
{
    char path[PATH_MAX] = {0};
    const char *emulator = getenv("CDASK_EMULATOR");
    if (!emulator)
        execl("/proc/self/exe", "server", argument, (char *)NULL);
    else if (readlink("/proc/self/exe", path, sizeof(path) - 1) > 0)
        execlp(emulator, emulator, path, argument, (char *)NULL);
}

#endif
