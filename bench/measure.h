/* What the benchmark programs share: a clock, this process's peak memory, and the line they print.
 */
#ifndef BENCH_MEASURE_H
#define BENCH_MEASURE_H

#include <stdint.h>
#include <stdio.h>
#include <sys/resource.h>
#include <time.h>

static inline double measure_read(clockid_t clock)
{
    struct timespec now;

    clock_gettime(clock, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static inline double measure_now(void)
{
    return measure_read(CLOCK_MONOTONIC);
}

/* Processor time tells more than the clock on the wall while others use the machine, and pages that
 * the process did not have yet tell why it varies: the system may have to ask for them itself. */
struct measure_time {
    double seconds;
    double cpu_seconds;
    long page_faults;
};

static inline struct measure_time measure_since(struct measure_time start)
{
    struct rusage usage = {};
    long page_faults = getrusage(RUSAGE_SELF, &usage) ? 0 : usage.ru_minflt;

    return (struct measure_time){measure_now() - start.seconds,
                                 measure_read(CLOCK_PROCESS_CPUTIME_ID) - start.cpu_seconds,
                                 page_faults - start.page_faults};
}

static inline struct measure_time measure_begin(void)
{
    return measure_since((struct measure_time){0, 0, 0});
}

/* Peak resident memory. Not getrusage's, which keeps what the process had been before it was
 * exec'd. */
static inline double measure_peak_mb(void)
{
    FILE *file = fopen("/proc/self/status", "r");
    char line[256];
    long kib = 0;

    while (file && fgets(line, sizeof line, file) && sscanf(line, "VmHWM: %ld", &kib) != 1)
        ;
    if (file)
        fclose(file);
    return (double)kib / 1024;
}

/* `checksum` tells whether all contenders found the same. `name` says of what, if there are several
 * lines; else NULL. */
static inline void measure_report_work(const char *name, struct measure_time taken, int64_t nrows,
                                       double checksum)
{
    printf("{");
    if (name)
        printf("\"name\": \"%s\", ", name);
    printf("\"seconds\": %.6f, \"cpu_seconds\": %.6f, \"page_faults\": %ld, \"rows\": %lld, "
           "\"checksum\": %.10f, \"peak_mb\": %.1f}\n",
           taken.seconds, taken.cpu_seconds, taken.page_faults, (long long)nrows, checksum,
           measure_peak_mb());
}

static inline void measure_report_table(struct measure_time taken, int64_t nrows, double checksum)
{
    measure_report_work(NULL, taken, nrows, checksum);
}

/* `name` says what ran, and in which shape: "threads independent", "flow graph chains". */
static inline void measure_report_tasks(const char *name, const char *version, int64_t ntasks,
                                        double seconds)
{
    printf("{\"name\": \"%s\", \"version\": \"%s\", \"tasks\": %lld, \"seconds\": %.6f, "
           "\"ns_per_task\": %.1f}\n",
           name, version, (long long)ntasks, seconds, seconds / (double)ntasks * 1e9);
}

#endif
