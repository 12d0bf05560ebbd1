/* What a process may use of the machine, as control groups of both versions limit it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "platform/cgroup.h"
#include "platform/machine.h"

/* A machine of its own: files as in /proc, and hierarchies of groups. */
struct machine {
    char folder[32];
    char groups[64];
    char mounts[64];
};

static void say(const struct machine *machine, const char *name, const char *text)
{
    char path[256];
    snprintf(path, sizeof(path), "%s/%s", machine->folder, name);
    for (char *at = path + 1; *at; at++)
        if (*at == '/') {
            *at = '\0';
            (void)mkdir(path, 0700);
            *at = '/';
        }
    FILE *file = fopen(path, "w");
    assert_non_null(file);
    fputs(text, file);
    fclose(file);
}

static void begin(struct machine *machine, const char *groups, const char *mounts)
{
    char text[1024];
    snprintf(machine->folder, sizeof(machine->folder), "/tmp/cdask-test-XXXXXX");
    assert_non_null(mkdtemp(machine->folder));
    snprintf(machine->groups, sizeof(machine->groups), "%s/groups", machine->folder);
    snprintf(machine->mounts, sizeof(machine->mounts), "%s/mounts", machine->folder);
    snprintf(text, sizeof(text), mounts, machine->folder, machine->folder);
    say(machine, "groups", groups);
    say(machine, "mounts", text);
}

static void end(const struct machine *machine)
{
    char command[64];
    snprintf(command, sizeof(command), "rm -r %s", machine->folder);
    /* NOLINTNEXTLINE(bugprone-command-processor): the folder is our own. */
    assert_int_equal(system(command), 0);
}

static void expect(const struct machine *machine, double ncpus, int64_t nbytes)
{
    struct cgroup_limits limits = cgroup_limits(machine->groups, machine->mounts);
    if (isinf(ncpus))
        assert_true(isinf(limits.ncpus));
    else
        assert_true(fabs(limits.ncpus - ncpus) < 1e-9);
    assert_true(limits.nbytes == nbytes);
}

/* Proves that the process's own group counts, and those above it; that the least limit does; and
 * that memory which is kept for a group is no limit. */
static void test_second_version(void **state)
{
    struct machine machine;
    (void)state;
    begin(&machine, "0::/user/job\n",
          "22 1 0:1 / / rw - ext4 /dev/sda rw\n"
          "30 23 0:26 / %s/cgroup rw shared:4 - cgroup2 cgroup2 rw,nsdelegate\n");
    expect(&machine, INFINITY, INT64_MAX);
    say(&machine, "cgroup/user/memory.max", "3000000000\n");
    say(&machine, "cgroup/user/job/memory.max", "max\n");
    say(&machine, "cgroup/user/job/memory.low", "1000\n");
    say(&machine, "cgroup/user/job/cpu.max", "max 100000\n");
    expect(&machine, INFINITY, 3000000000);
    say(&machine, "cgroup/user/job/memory.high", "2000000000\n");
    say(&machine, "cgroup/user/job/cpu.max", "150000 100000\n");
    say(&machine, "cgroup/user/other/memory.max", "7\n");
    expect(&machine, 1.5, 2000000000);
    end(&machine);
}

/* Proves the same of the first version, where memory and CPUs have groups of their own, and that a
 * container which sees only its own group finds it. */
static void test_first_version(void **state)
{
    struct machine machine;
    (void)state;
    begin(&machine, "5:freezer:/\n4:cpu,cpuacct:/box/1\n3:memory:/box/1\n0::/\n",
          "31 25 0:27 /box/1 %s/cpu rw - cgroup cgroup rw,cpu,cpuacct\n"
          "32 25 0:28 / %s/memory rw - cgroup cgroup rw,memory\n");
    say(&machine, "cpu/cpu.cfs_quota_us", "300000\n");
    say(&machine, "cpu/cpu.cfs_period_us", "100000\n");
    say(&machine, "memory/memory.limit_in_bytes", "9223372036854771712\n");
    say(&machine, "memory/box/1/memory.limit_in_bytes", "5000000000\n");
    expect(&machine, 3, 5000000000);
    say(&machine, "cpu/cpu.cfs_quota_us", "-1\n");
    expect(&machine, INFINITY, 5000000000);
    end(&machine);
}

/* Proves that a group which is not below the one that is mounted, although its name begins with the
 * same letters, is taken for that one: it is all that can be seen. */
static void test_neighbours(void **state)
{
    struct machine machine;
    (void)state;
    begin(&machine, "0::/pod/box10\n",
          "36 35 0:24 /pod/box1 %s/cgroup rw,relatime - cgroup2 none rw\n");
    say(&machine, "cgroup/memory.max", "200000000\n");
    expect(&machine, INFINITY, 200000000);
    end(&machine);
}

/* Proves that this machine has something to use. */
static void test_this_machine(void **state)
{
    (void)state;
    assert_in_range(machine_ncpus(), 1, sysconf(_SC_NPROCESSORS_CONF));
    assert_true(machine_nbytes() > 1 << 20);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_second_version), cmocka_unit_test(test_first_version),
        cmocka_unit_test(test_neighbours), cmocka_unit_test(test_this_machine)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
