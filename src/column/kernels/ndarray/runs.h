/* Some axes of a strided array, as runs of evenly spaced elements in C order. */
#ifndef KERNELS_NDARRAY_RUNS_H
#define KERNELS_NDARRAY_RUNS_H

#include <cdask/ndarray.h>

struct runs {
    int64_t count;
    int64_t length, stride; /* of each run */
    int32_t nouter;         /* axes that number the runs, the fastest first */
    int64_t outer_lengths[DK_NDARRAY_NDIM_MAX], outer_strides[DK_NDARRAY_NDIM_MAX];
};

/* The runs are as long as the strides allow. Without axes, there is one run of one element. */
static inline struct runs runs_along(const dk_ndarray *array, uint32_t axes)
{
    struct runs runs = {.count = 1, .length = 1};
    for (int32_t i = array->ndim; i-- > 0;) {
        int64_t length = array->shape[i], stride = array->strides[i];
        if (!(axes >> i & 1) || length == 1)
            continue;
        if (runs.length == 1)
            runs.stride = stride;
        if (!runs.nouter && stride == runs.length * runs.stride) {
            runs.length *= length;
        } else {
            runs.outer_lengths[runs.nouter] = length;
            runs.outer_strides[runs.nouter++] = stride;
            runs.count *= length;
        }
    }
    return runs;
}

/* In bytes from the array's first element. */
static inline int64_t runs_offset(const struct runs *runs, int64_t run)
{
    int64_t offset = 0;
    for (int32_t i = 0; i < runs->nouter; i++) {
        offset += run % runs->outer_lengths[i] * runs->outer_strides[i];
        run /= runs->outer_lengths[i];
    }
    return offset;
}

static inline int64_t runs_element_offset(const struct runs *runs, int64_t element)
{
    return runs_offset(runs, element / runs->length) + element % runs->length * runs->stride;
}

static inline int64_t runs_size(const struct runs *runs)
{
    return runs->count * runs->length;
}

/* The size of the piece of a run that begins at `first`. */
static inline int64_t runs_piece(const struct runs *runs, int64_t first, int64_t limit)
{
    return runs->length - first < limit ? runs->length - first : limit;
}

#endif
