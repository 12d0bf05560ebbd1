/* The kernels behind <cdask/ndarray.h>, which has their contracts. Their arguments are valid. */
#ifndef KERNELS_NDARRAY_H
#define KERNELS_NDARRAY_H

#include <cdask/ndarray.h>

#include "base/memory.h"
#include "column/column.h"

/* False: an operation has overflowed or was invalid. `skip_nan` is for floats only. */
bool ndarray_sum(const dk_ndarray *values, uint32_t axes, bool skip_nan, dk_type type, void *sums,
                 int64_t *counts, void *squares);

void ndarray_extreme(const dk_ndarray *values, uint32_t axes, bool skip_nan, bool is_max,
                     void *extremes);

struct quantile_bounds {
    const double *quantiles;
    int32_t nquantiles;
    void *lower, *upper;
    int64_t *counts;
};

/* Errors: DK_ENOMEM. */
dk_status ndarray_quantile_bounds(struct memory *memory, const dk_ndarray *values, uint32_t axes,
                                  const struct quantile_bounds *bounds) DK_NODISCARD;

void ndarray_histogram(const dk_ndarray *values, const double *edges, int32_t nbins,
                       int64_t *counts);

void ndarray_where(const dk_ndarray *condition, const dk_ndarray *x, const dk_ndarray *y,
                   void *out);

#endif
