/* Order statistics along any axes. A slice is the values of one result. Short slices go through a
 * sorting network side by side, and long ones through a radix selection. */
#include <math.h>
#include <string.h>

#include "column/kernels/aggregate/nth_value.h"
#include "column/kernels/ndarray/ndarray.h"
#include "column/kernels/ndarray/runs.h"
#include "platform/cpu.h"

#define ROW_NBYTES 128
/* Up to here, the network's rows fit the second cache. */
#define NETWORK_LENGTH_MAX 2048

struct selection {
    const char *data;
    bool is_float32;
    struct runs kept, reduced;
    int64_t nslices, length;
    struct quantile_bounds bounds;
};

static int64_t lower_rank(const struct selection *job, int32_t q, int64_t count)
{
    return count ? (int64_t)((double)(count - 1) * job->bounds.quantiles[q]) : 0;
}

/* Keys sort as their floats do. */
static uint64_t key_of_float(double value)
{
    uint64_t bits;
    memcpy(&bits, &value, sizeof(bits));
    return bits ^ ((0 - (bits >> 63)) | UINT64_C(1) << 63);
}

static double float_of_key(uint64_t key)
{
    double value;
    key ^= ((key >> 63) - 1) | UINT64_C(1) << 63;
    memcpy(&value, &key, sizeof(value));
    return value;
}

#define T          float
#define NAME(name) name##_float32
#include "column/kernels/ndarray/quantile.inc.h"

#define T          double
#define NAME(name) name##_float64
#include "column/kernels/ndarray/quantile.inc.h"

static CPU_INLINE void sort_slices_any(const struct selection *job, void *rows)
{
    if (job->is_float32)
        sort_slices_float32(job, rows);
    else
        sort_slices_float64(job, rows);
}

#if CPU_X86
CPU_AVX2 static void sort_slices_avx2(const struct selection *job, void *rows)
{
    sort_slices_any(job, rows);
}
#endif

static void sort_slices(const struct selection *job, void *rows)
{
#if CPU_X86
    if (cpu_has_avx2()) {
        sort_slices_avx2(job, rows);
        return;
    }
#endif
    sort_slices_any(job, rows);
}

dk_status ndarray_quantile_bounds(struct memory *memory, const dk_ndarray *values, uint32_t axes,
                                  const struct quantile_bounds *bounds)
{
    struct selection job = {.data = values->data,
                            .is_float32 = values->type == DK_FLOAT32,
                            .kept = runs_along(values, ~axes),
                            .reduced = runs_along(values, axes),
                            .bounds = *bounds};
    job.nslices = runs_size(&job.kept);
    job.length = runs_size(&job.reduced);
    bool is_short = job.length <= NETWORK_LENGTH_MAX;
    size_t key_nbytes = (bounds->nquantiles > 1 ? 2 : 1) * sizeof(uint64_t), nbytes;
    if (__builtin_mul_overflow((size_t)job.length + 1, is_short ? ROW_NBYTES : key_nbytes, &nbytes))
        return DK_ENOMEM;
    void *scratch = memory_alloc(memory, nbytes);
    if (!scratch)
        return DK_ENOMEM;
    if (is_short) /* aligned, so that no vector straddles two cache lines */
        sort_slices(&job, (char *)scratch + (0 - (uintptr_t)scratch) % ROW_NBYTES);
    for (int64_t slice = 0; !is_short && slice < job.nslices; slice++)
        (job.is_float32 ? select_in_slice_float32 : select_in_slice_float64)(&job, slice, scratch);
    memory_free(memory, scratch, nbytes);
    return DK_OK;
}
