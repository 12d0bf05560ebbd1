/* The values at two neighbouring places of what would be sorted, without sorting it. */
#ifndef KERNELS_NTH_VALUE_H
#define KERNELS_NTH_VALUE_H

#include <stdint.h>

/* What stands at place `n` (from 0) and behind it when `values[count]` are sorted; for the last
 * place both are that. The values are moved and overwritten. The time is linear for any values. */
struct neighbours {
    uint64_t at;
    uint64_t behind;
};
struct neighbours nth_value(uint64_t *values, int64_t count, int64_t n);

#endif
