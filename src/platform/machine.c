#include "platform/machine.h"

#include <fcntl.h>
#include <math.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include "platform/cgroup.h"
#include "platform/choice.h"

#ifdef __APPLE__
#include <sys/sysctl.h>
#endif

/* The kernel refuses a mask that has no room for all CPUs that there could be. */
#define NCPUS_MAX (1 << 20)

static int32_t count_cpus(void)
{
#if PLATFORM_LINUX
    for (int ncpus = CPU_SETSIZE; ncpus <= NCPUS_MAX; ncpus *= 2) {
        cpu_set_t *set = CPU_ALLOC(ncpus);
        size_t nbytes = CPU_ALLOC_SIZE(ncpus);
        if (!set)
            break;
        int error = sched_getaffinity(0, nbytes, set) == 0 ? 0 : errno;
        int32_t count = error ? 0 : CPU_COUNT_S(nbytes, set);
        CPU_FREE(set);
        if (!error)
            return count;
        if (error != EINVAL)
            break;
    }
#endif
    return (int32_t)sysconf(_SC_NPROCESSORS_ONLN);
}

/* Reading them takes longer than all else of opening a context, or a small file, so each thread
 * remembers them. A forked process may have been put into a group of its own and reads again. */
static struct cgroup_limits own_limits(void)
{
    static _Thread_local struct cgroup_limits limits;
    static _Thread_local pid_t reader;
    pid_t self = getpid();
    if (reader != self) {
        limits = cgroup_own_limits();
        reader = self;
    }
    return limits;
}

int32_t machine_ncpus(void)
{
    double allowed = ceil(own_limits().ncpus);
    int32_t count = count_cpus();
    if (allowed < count)
        count = (int32_t)allowed;
    return count > 0 ? count : 1;
}

int64_t machine_nbytes(void)
{
    int64_t nbytes = (int64_t)sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE);
    int64_t allowed = own_limits().nbytes;
    return allowed < nbytes ? allowed : nbytes;
}

#ifdef __APPLE__
void machine_boot(char out[MACHINE_BOOT_MAX])
{
    size_t nbytes = MACHINE_BOOT_MAX;
    if (sysctlbyname("kern.bootsessionuuid", out, &nbytes, NULL, 0) != 0)
        out[0] = '\0';
}

const char *machine_mounts_path(void)
{
    return "/"; /* all processes see the same mounts */
}

const char *machine_pids_path(void)
{
    return "/";
}
#else
void machine_boot(char out[MACHINE_BOOT_MAX])
{
    FILE *file = fopen("/proc/sys/kernel/random/boot_id", "re");
    if (!file || !fgets(out, MACHINE_BOOT_MAX, file))
        out[0] = '\0';
    if (file)
        fclose(file);
    /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): strcspn() stops at the end. */
    out[strcspn(out, "\n")] = '\0';
}

const char *machine_mounts_path(void)
{
    return "/proc/self/ns/mnt";
}

const char *machine_pids_path(void)
{
    return "/proc/self/ns/pid";
}
#endif

uint64_t machine_random(void)
{
    uint64_t bits = 0;
    if (getentropy(&bits, sizeof(bits)) == 0)
        return bits;
    int fd = open("/dev/urandom", O_RDONLY | O_CLOEXEC);
    bool has_read = fd >= 0 && read(fd, &bits, sizeof(bits)) == sizeof(bits);
    if (fd >= 0)
        close(fd);
    if (has_read)
        return bits;
    /* The time, the process and the thread's stack. An odd factor spreads them to the high bits. */
    const uint64_t odd = UINT64_C(0x9E3779B97F4A7C15);
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    bits = ((uint64_t)getpid() * odd + (uintptr_t)&now) * odd;
    return (bits + (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec) * odd;
}
