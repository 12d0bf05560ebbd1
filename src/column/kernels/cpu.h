/* Which instructions the processor has, asked at run time. */
#ifndef KERNELS_CPU_H
#define KERNELS_CPU_H

#include <stdbool.h>

#if defined(__x86_64__)
#define CPU_X86 1
/* For functions that are called only where the test of that name is true. */
#define CPU_AVX2 __attribute__((target("avx2")))
#define CPU_AVX512_VBMI                                                                            \
    __attribute__((target("avx512f,avx512bw,avx512dq,avx512vl,avx512vbmi,popcnt")))

static inline bool cpu_has_avx2(void)
{
    return __builtin_cpu_supports("avx2");
}

static inline bool cpu_has_avx512_vbmi(void)
{
    return __builtin_cpu_supports("avx512bw") && __builtin_cpu_supports("avx512dq") &&
           __builtin_cpu_supports("avx512vl") && __builtin_cpu_supports("avx512vbmi");
}
#else
#define CPU_X86 0
#endif

#endif
