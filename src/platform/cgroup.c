#include "platform/cgroup.h"

#include <math.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#define PATH_NBYTES 4096
/* A line of /proc/self/mountinfo has several paths. */
#define LINE_NBYTES (4 * PATH_NBYTES)

/* A mounted hierarchy: `root` of it is seen at `place`. */
struct mount {
    char root[PATH_NBYTES];
    char place[PATH_NBYTES];
    char options[PATH_NBYTES]; /* of version 1: "rw,cpu,cpuacct" */
    bool is_second;
    bool has_memory, has_cpu;
};

/* ---- the files of one group ---- */

/* How many of up to two numbers the file begins with. */
static int read_numbers(const char *folder, const char *name, double out[2])
{
    char path[PATH_NBYTES + 64];
    snprintf(path, sizeof(path), "%s/%s", folder, name);
    FILE *file = fopen(path, "re");
    if (!file)
        return 0;
    int found = fscanf(file, "%lf %lf", &out[0], &out[1]);
    fclose(file);
    return found;
}

/* What is unlimited says "max", -1, or a number beyond any machine. What memory.low says is kept
 * for a group, and limits nothing. */
static int64_t read_memory(const char *folder, bool is_second)
{
    static const char *const names[][2] = {{"memory.limit_in_bytes", "memory.soft_limit_in_bytes"},
                                           {"memory.max", "memory.high"}};
    int64_t least = INT64_MAX;
    for (int i = 0; i < 2; i++) {
        double limit[2];
        if (read_numbers(folder, names[is_second][i], limit) >= 1 && limit[0] > 0 &&
            limit[0] < (double)least)
            least = (int64_t)limit[0];
    }
    return least;
}

/* Version 2 has "QUOTA PERIOD" in one file, version 1 two files. */
static double read_cpus(const char *folder, bool is_second)
{
    double quota[2], period[2];
    if (is_second)
        return read_numbers(folder, "cpu.max", quota) == 2 && quota[1] > 0 ? quota[0] / quota[1]
                                                                           : INFINITY;
    if (read_numbers(folder, "cpu.cfs_quota_us", quota) >= 1 && quota[0] > 0 &&
        read_numbers(folder, "cpu.cfs_period_us", period) >= 1 && period[0] > 0)
        return quota[0] / period[0];
    return INFINITY;
}

static void apply_folder(const struct mount *mount, const char *folder,
                         struct cgroup_limits *limits)
{
    int64_t nbytes = mount->has_memory ? read_memory(folder, mount->is_second) : INT64_MAX;
    limits->nbytes = nbytes < limits->nbytes ? nbytes : limits->nbytes;
    if (mount->has_cpu)
        limits->ncpus = fmin(limits->ncpus, read_cpus(folder, mount->is_second));
}

/* ---- where the groups are ---- */

/* Whether one of the words in `list`, which commas part, is `word`. */
static bool has_word(const char *list, const char *word)
{
    size_t length = strlen(word);
    for (const char *at = list; at; at = strchr(at, ',')) {
        at += *at == ',';
        if (strncmp(at, word, length) == 0 && (at[length] == ',' || !at[length]))
            return true;
    }
    return false;
}

/* "36 35 0:31 ROOT PLACE rw,... shared:1 - cgroup2 SOURCE OPTIONS", if it can limit us. Version 1
 * has a hierarchy for each of many things: every context asks, so only the right ones are opened.
 */
static bool read_mount(const char *line, struct mount *out)
{
    char kind[32];
    const char *rest = strstr(line, " - ");
    if (!rest || sscanf(line, "%*s %*s %*s %4095s %4095s", out->root, out->place) != 2 ||
        sscanf(rest, " - %31s %*s %4095s", kind, out->options) != 2)
        return false;
    out->is_second = strcmp(kind, "cgroup2") == 0;
    if (!out->is_second && strcmp(kind, "cgroup") != 0)
        return false;
    out->has_memory = out->is_second || has_word(out->options, "memory");
    out->has_cpu = out->is_second || has_word(out->options, "cpu");
    return out->has_memory || out->has_cpu;
}

/* "0::PATH" of version 2, "4:cpu,cpuacct:PATH" of version 1: the path, if it is of the mount. */
static const char *path_in(const struct mount *mount, char *line)
{
    char *names = strchr(line, ':'), *path = names ? strchr(names + 1, ':') : NULL;
    if (!path)
        return NULL;
    *path++ = '\0';
    /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): strcspn() stops at the end. */
    path[strcspn(path, "\n")] = '\0';
    names++;
    if (mount->is_second)
        return *names ? NULL : path;
    names[strcspn(names, ",")] = '\0';
    return *names && has_word(mount->options, names) ? path : NULL;
}

/* A container may see its own group as the root, or the names that its host has for it. */
static void apply_group(const struct mount *mount, const char *path, struct cgroup_limits *limits)
{
    char folder[PATH_NBYTES + LINE_NBYTES];
    size_t nroot = strcmp(mount->root, "/") == 0 ? 0 : strlen(mount->root);
    bool is_below = strncmp(path, mount->root, nroot) == 0 && !strstr(path, "/..") &&
                    (path[nroot] == '/' || !path[nroot]);
    const char *rest = is_below && strcmp(path + nroot, "/") != 0 ? path + nroot : "";
    size_t nplace = strlen(mount->place);
    snprintf(folder, sizeof(folder), "%s%s", mount->place, rest);
    for (char *end = folder + strlen(folder); end; end = strrchr(folder, '/')) {
        *end = '\0';
        if (strlen(folder) < nplace)
            break;
        apply_folder(mount, folder, limits);
    }
}

static void apply_mount(const struct mount *mount, const char *groups, struct cgroup_limits *limits)
{
    char line[LINE_NBYTES];
    FILE *file = fopen(groups, "re");
    while (file && fgets(line, sizeof(line), file)) {
        const char *path = path_in(mount, line);
        if (path)
            apply_group(mount, path, limits);
    }
    if (file)
        fclose(file);
}

struct cgroup_limits cgroup_limits(const char *groups, const char *mounts)
{
    struct cgroup_limits limits = {INFINITY, INT64_MAX};
    char line[LINE_NBYTES];
    struct mount mount;
    FILE *file = fopen(mounts, "re");
    while (file && fgets(line, sizeof(line), file))
        if (read_mount(line, &mount))
            apply_mount(&mount, groups, &limits);
    if (file)
        fclose(file);
    return limits;
}

struct cgroup_limits cgroup_own_limits(void)
{
    return cgroup_limits("/proc/self/cgroup", "/proc/self/mountinfo");
}
