#include "platform/unused_memory.h"

#include <stddef.h>

#ifdef __APPLE__
#include <malloc/malloc.h>

void unused_memory_decay(void)
{
}

bool unused_memory_return(void)
{
    return malloc_zone_pressure_relief(NULL, 0) > 0;
}

void unused_memory_keep_little(void)
{
}
#else
#include <malloc.h>

/* Of jemalloc, where that is the process's allocator. */
int mallctl(const char *name, void *old, size_t *old_nbytes, void *new, size_t new_nbytes)
    __attribute__((weak));

/* Its number for all arenas at once. */
#define ALL_ARENAS   "arena.4096."

void unused_memory_decay(void)
{
    if (mallctl)
        (void)mallctl(ALL_ARENAS "decay", NULL, NULL, NULL, 0);
}

bool unused_memory_return(void)
{
    if (mallctl)
        return mallctl(ALL_ARENAS "purge", NULL, NULL, NULL, 0) == 0;
    return malloc_trim(0);
}

/* From this size on NumPy asks for huge pages, so a new mapping costs few faults. */
#define LARGE_NBYTES (4 << 20)

void unused_memory_keep_little(void)
{
    (void)mallopt(M_MMAP_THRESHOLD, LARGE_NBYTES);
    (void)mallopt(M_TRIM_THRESHOLD, 2 * LARGE_NBYTES);
}
#endif
