/* Prefetches belong into the loop that does the work, some dozen rows ahead. Of a loop that only
 * prefetches, processors drop most. */
#ifndef BASE_PREFETCH_H
#define BASE_PREFETCH_H

#include <stddef.h>
#include <stdint.h>

/* Begins a function that does nothing but prefetch. GCC takes such a function for one without
 * effect, and removes its calls unless they are inlined first. */
#define PREFETCH_FUNCTION static inline __attribute__((always_inline)) void

/* For a write to `base` + `offset`, which may lie anywhere. */
PREFETCH_FUNCTION prefetch_at(const void *base, size_t offset)
{
    __builtin_prefetch((const void *)((uintptr_t)base + offset), 1);
}

#endif
