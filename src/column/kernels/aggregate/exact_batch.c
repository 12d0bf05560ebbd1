#include "column/kernels/aggregate/exact_batch.h"

#include <float.h>
#include <math.h>
#include <string.h>

#include "platform/cpu.h"

#define LANES 4

typedef double lanes __attribute__((vector_size(LANES * 8)));
typedef int64_t mask __attribute__((vector_size(LANES * 8)));
typedef double unaligned_lanes __attribute__((vector_size(LANES * 8), aligned(8)));

static const mask magnitude_bits = {INT64_MAX, INT64_MAX, INT64_MAX, INT64_MAX};

/* A macro only because a function would pass vectors by an ABI that depends on the instruction set.
 */
#define pick(where, yes, no) ((lanes)(((mask)(yes) & (where)) | ((mask)(no) & ~(where))))

/* The two cuts of a value: numbers that are added to it and subtracted again. */
struct cuts {
    double first;
    double second;
};

#define BATCH(name) name##_plain
#define BATCH_TARGET
#include "column/kernels/aggregate/exact_batch.inc.h"

#if CPU_X86
#define BATCH(name)  name##_avx2
#define BATCH_TARGET __attribute__((target("avx2")))
#include "column/kernels/aggregate/exact_batch.inc.h"
#endif

/* 1.5 * 2^exponent: the half keeps x + it, of either sign of x, between two powers of two, where
 * doubles are evenly spaced. */
static double cutter(int exponent)
{
    uint64_t bits = ((uint64_t)(exponent + 1023) << 52) | (UINT64_C(1) << 51);
    double value;
    memcpy(&value, &bits, sizeof value);
    return value;
}

static int exponent_of(double magnitude)
{
    uint64_t bits;
    memcpy(&bits, &magnitude, sizeof bits);
    int field = (int)(bits >> 52);
    return (field ? field : 1) - 1023;
}

static double largest(const double *values, int64_t n, int64_t *nvalues)
{
#if CPU_X86
    if (cpu_has_avx2())
        return largest_avx2(values, n, nvalues);
#endif
    return largest_plain(values, n, nvalues);
}

/* For up to 2^log2 values no larger than `top`. False: their sum may overflow. */
static bool choose_cuts(double top, int log2, struct cuts *out)
{
    /* Values below 2^(exponent + 1) sum to less than 2^first. The pieces left below the first cut
     * are at most 2^(first - 53), so the same holds one level down. */
    int first = exponent_of(top) + 1 + log2;
    if (first > DBL_MAX_EXP - 2)
        return false;
    int second = first - 53 + log2;
    /* The smallest normal exponent cuts at the last bit a double can have. */
    if (second < DBL_MIN_EXP - 1)
        second = DBL_MIN_EXP - 1;
    *out = (struct cuts){cutter(first), cutter(second)};
    return true;
}

bool exact_batch_sum(const double *values, int64_t n, struct exact_batch *out)
{
    struct cuts cuts;
    if (!choose_cuts(largest(values, n, &out->nvalues), EXACT_BATCH_LOG2, &cuts))
        return false;
#if CPU_X86
    if (cpu_has_avx2())
        return cut_avx2(values, n, cuts.first, cuts.second, out);
#endif
    return cut_plain(values, n, cuts.first, cuts.second, out);
}

#if CPU_X86 || defined(FP_FAST_FMA)
#if CPU_X86
__attribute__((target("avx2,fma")))
#endif
static bool
multiply_fused(const double *x, const double *y, int64_t n, double *restrict rounded,
               double *restrict errors)
{
    int64_t nunfit = 0;
    for (int64_t i = 0; i < n; i++) {
        double product = x[i] * y[i], magnitude = fabs(product);
        rounded[i] = product;
        errors[i] = __builtin_fma(x[i], y[i], -product);
        nunfit += (magnitude > 0x1p900) | ((magnitude < 0x1p-900) & (x[i] != 0) & (y[i] != 0));
    }
    return nunfit == 0;
}
#endif

bool exact_batch_multiply(const double *x, const double *y, int64_t n, double *rounded,
                          double *errors)
{
#if CPU_X86
    return cpu_has_avx2() && __builtin_cpu_supports("fma") &&
           multiply_fused(x, y, n, rounded, errors);
#elif defined(FP_FAST_FMA)
    return multiply_fused(x, y, n, rounded, errors);
#else
    (void)x, (void)y, (void)n, (void)rounded, (void)errors;
    return false;
#endif
}

bool exact_batch_sum_by(const double *values, const uint32_t *groups, int64_t n, uint32_t ngroups,
                        struct exact_batch *out)
{
    struct cuts cuts;
    int64_t nvalues = 0;
    if (!choose_cuts(largest(values, n, &nvalues), EXACT_GROUPED_LOG2, &cuts))
        return false;
#if CPU_X86
    if (cpu_has_avx2())
        return cut_by_avx2(values, groups, n, ngroups, cuts, out);
#endif
    return cut_by_plain(values, groups, n, ngroups, cuts, out);
}
