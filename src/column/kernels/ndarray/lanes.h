/* The vectorised loops of reductions: column j of some rows is accumulated in lane j. */
#ifndef KERNELS_NDARRAY_LANES_H
#define KERNELS_NDARRAY_LANES_H

#include <cdask/ndarray.h>

#include "platform/cpu.h"

#define LANES_MAX 1024

struct lanes {
    union {
        double sums[LANES_MAX];
        uint64_t integers[LANES_MAX];
        char extremes[LANES_MAX * sizeof(double)]; /* in the type of the values */
    };
    double errors[LANES_MAX]; /* the rounding errors of `sums` */
    double means[LANES_MAX];
    int64_t counts[LANES_MAX]; /* only if NaN is skipped */
};

/* Each row has `width` adjacent elements. */
struct lane_rows {
    const char *data;
    int64_t count, stride, width;
};

enum lane_op { LANE_SUM, LANE_SQUARES, LANE_INTEGER_SUM, LANE_MIN, LANE_MAX };

struct lane_kernels {
    void (*accumulate)(struct lanes *lanes, enum lane_op op, bool skip_nan,
                       const struct lane_rows *rows);
    /* Copies rows whose elements are `step` bytes apart, without gaps. */
    void (*gather)(const struct lane_rows *rows, int64_t step, void *out);
};

/* NULL: it is no type of numbers. */
const struct lane_kernels *lane_kernels_of(dk_type type);

/* For adjacent bytes that are not read in order, which the processor does not predict. They begin
 * `distance` after `data`, and need not exist. */
static CPU_INLINE void lane_prefetch(const char *data, int64_t distance, int64_t nbytes)
{
    for (int64_t at = 0; at < nbytes; at += 64)
        __builtin_prefetch((const void *)((uintptr_t)data + distance + at));
}

/* Source: Knuth's TwoSum. */
static inline void lane_add_compensated(double *sum, double *error, double term)
{
    double before = *sum, after = before + term, added = after - before;
    *error += (before - (after - added)) + (term - added);
    *sum = after;
}

#endif
