/* Which instructions the processor has, asked at run time. */
#ifndef PLATFORM_CPU_H
#define PLATFORM_CPU_H

#include <stdbool.h>

/* For a body that is compiled into each of its callers, with their instructions and constants. */
#define CPU_INLINE inline __attribute__((always_inline))

#if defined(__x86_64__)
#define CPU_X86 1
/* For functions that are called only where the test of that name is true. */
#define CPU_AVX2   __attribute__((target("avx2,bmi2,popcnt")))
#define CPU_AVX512 __attribute__((target("avx512f,avx512bw,avx512dq,avx512vl,popcnt")))
#define CPU_AVX512_VBMI                                                                            \
    __attribute__((target("avx512f,avx512bw,avx512dq,avx512vl,avx512vbmi,popcnt")))

static inline bool cpu_has_avx2(void)
{
    return __builtin_cpu_supports("avx2") && __builtin_cpu_supports("bmi2");
}

static inline bool cpu_has_avx512(void)
{
    return __builtin_cpu_supports("avx512bw") && __builtin_cpu_supports("avx512dq") &&
           __builtin_cpu_supports("avx512vl");
}

static inline bool cpu_has_avx512_vbmi(void)
{
    return cpu_has_avx512() && __builtin_cpu_supports("avx512vbmi");
}
#else
#define CPU_X86 0
#endif

#endif
