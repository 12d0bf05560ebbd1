/* Histograms. Arithmetic gives the position of a value, counted in bins. Near an edge, where its
 * rounding matters, comparisons with the edges decide. */
#include <math.h>

#include "column/kernels/ndarray/ndarray.h"
#include "column/kernels/ndarray/runs.h"
#include "platform/cpu.h"

#define BATCH 256

struct bins {
    const double *edges;
    int32_t count;
    double first, scale;
    double slack; /* the position of no edge is further from its number */
};

static CPU_INLINE double position_in_bins(struct bins bins, double value)
{
    return (value - bins.first) * bins.scale;
}

static struct bins describe_bins(const double *edges, int32_t count)
{
    struct bins bins = {edges, count, edges[0], count / (edges[count] - edges[0]), 0};
    for (int32_t i = 0; i <= count; i++) {
        double distance = fabs(position_in_bins(bins, edges[i]) - i);
        bins.slack = isnan(distance) ? 1 : distance > bins.slack ? distance : bins.slack;
    }
    return bins;
}

/* Searches from an estimate. -1: the value is in no bin. */
static CPU_INLINE int32_t search_bin(struct bins bins, int32_t bin, double value)
{
    if (!(value >= bins.first && value <= bins.edges[bins.count]))
        return -1;
    while (bin == bins.count || value < bins.edges[bin])
        bin--;
    while (bin + 1 < bins.count && value >= bins.edges[bin + 1])
        bin++;
    return bin;
}

/* Compilers vectorise the first three loops only if they are apart. */
static CPU_INLINE void count_batch(struct bins bins, const double *values, int64_t n,
                                   int64_t *counts)
{
    double end = bins.count, positions[BATCH];
    int32_t found[BATCH]; /* an estimate has its bits inverted */
    for (int64_t i = 0; i < n; i++) {
        double position = position_in_bins(bins, values[i]);
        positions[i] = position < end ? position : end;
    }
    for (int64_t i = 0; i < n; i++)
        positions[i] = positions[i] > 0 ? positions[i] : 0;
    for (int64_t i = 0; i < n; i++) {
        int32_t bin = (int32_t)positions[i];
        found[i] = fabs(positions[i] - bin - 0.5) < 0.5 - bins.slack ? bin : ~bin;
    }
    for (int64_t i = 0; i < n; i++) {
        int32_t bin = found[i];
        if (__builtin_expect(bin >= 0, 1) || (bin = search_bin(bins, ~bin, values[i])) >= 0)
            counts[bin]++;
    }
}

static CPU_INLINE void load_batch(const void *from, bool is_float32, int64_t step, int64_t n,
                                  double *batch)
{
    for (int64_t i = 0; i < n; i++)
        batch[i] = is_float32 ? ((const float *)from)[i * step] : ((const double *)from)[i * step];
}

static CPU_INLINE void count_array(const dk_ndarray *values, struct bins bins, int64_t *counts)
{
    struct runs runs = runs_along(values, UINT32_MAX);
    bool is_float32 = values->type == DK_FLOAT32;
    int64_t step = runs.stride / (is_float32 ? 4 : 8);
    double batch[BATCH];
    for (int64_t run = 0; run < runs.count; run++) {
        const char *data = (const char *)values->data + runs_offset(&runs, run);
        for (int64_t first = 0; first < runs.length; first += BATCH) {
            const void *from = data + first * runs.stride;
            int64_t n = runs_piece(&runs, first, BATCH);
            if (step == 1)
                load_batch(from, is_float32, 1, n, batch);
            else
                load_batch(from, is_float32, step, n, batch);
            count_batch(bins, batch, n, counts);
        }
    }
}

#if CPU_X86
CPU_AVX2 static void count_array_avx2(const dk_ndarray *values, struct bins bins, int64_t *counts)
{
    count_array(values, bins, counts);
}
#endif

void ndarray_histogram(const dk_ndarray *values, const double *edges, int32_t nbins,
                       int64_t *counts)
{
#if CPU_X86
    if (cpu_has_avx2()) {
        count_array_avx2(values, describe_bins(edges, nbins), counts);
        return;
    }
#endif
    count_array(values, describe_bins(edges, nbins), counts);
}
