/* Sums and extremes along any axes. A block of results is finished before the next begins, so the
 * accumulators stay in the cache, and a view of moving windows is never expanded. */
#include <fenv.h>
#include <stdlib.h>
#include <string.h>

#include "column/kernels/ndarray/lanes.h"
#include "column/kernels/ndarray/ndarray.h"
#include "column/kernels/ndarray/runs.h"

/* Strided elements are copied in pieces of this shape. */
#define GATHER_ROWS  16
#define GATHER_WIDTH 128
/* From this length on, a run is spread over lanes, which are folded into its one result. */
#define FOLDED_LENGTH_MIN 128

struct reduction {
    const struct lane_kernels *kernels;
    int64_t itemsize;
    struct runs kept, reduced;
    int64_t nfolded; /* lanes for one result, a power of two; 0: each result has one lane */
    enum lane_op op;
    bool skip_nan;
    dk_type type;
    void *results, *squares;
    int64_t *counts;
    struct lanes *lanes;
};

static void accumulate_strided(const struct reduction *job, enum lane_op op, struct lane_rows rows,
                               int64_t step)
{
    if (step == job->itemsize || rows.width == 1) {
        job->kernels->accumulate(job->lanes, op, job->skip_nan, &rows);
        return;
    }
    if (step == rows.count * job->itemsize)
        lane_prefetch(rows.data, 0, rows.width * step);
    _Alignas(32) char buffer[sizeof(double) * GATHER_ROWS * GATHER_WIDTH];
    for (int64_t i = 0; i < rows.count; i += GATHER_ROWS) {
        int64_t count = rows.count - i < GATHER_ROWS ? rows.count - i : GATHER_ROWS;
        struct lane_rows some = {rows.data + i * rows.stride, count, rows.stride, rows.width};
        struct lane_rows dense = {buffer, count, rows.width * job->itemsize, rows.width};
        job->kernels->gather(&some, step, buffer);
        job->kernels->accumulate(job->lanes, op, job->skip_nan, &dense);
    }
}

static void accumulate_folded(const struct reduction *job, enum lane_op op, const char *run)
{
    int64_t width = job->nfolded, step = job->reduced.stride;
    int64_t count = job->reduced.length / width, rest = job->reduced.length % width;
    accumulate_strided(job, op, (struct lane_rows){run, count, width * step, width}, step);
    if (rest)
        accumulate_strided(job, op, (struct lane_rows){run + count * width * step, 1, 0, rest},
                           step);
}

static void fold_upper_half(const struct reduction *job, enum lane_op op, int64_t half)
{
    struct lanes *lanes = job->lanes;
    if (op == LANE_MIN || op == LANE_MAX) {
        struct lane_rows upper = {lanes->extremes + half * job->itemsize, 1, 0, half};
        job->kernels->accumulate(lanes, op, job->skip_nan, &upper);
    } else if (op == LANE_INTEGER_SUM) {
        for (int64_t j = 0; j < half; j++)
            lanes->integers[j] += lanes->integers[half + j];
    } else {
        for (int64_t j = 0; j < half; j++) {
            lanes->errors[j] += lanes->errors[half + j];
            lane_add_compensated(&lanes->sums[j], &lanes->errors[j], lanes->sums[half + j]);
        }
    }
    for (int64_t j = 0; op == LANE_SUM && job->skip_nan && j < half; j++)
        lanes->counts[j] += lanes->counts[half + j];
}

/* Extremes start from their first values. */
static void reset_lanes(const struct reduction *job, enum lane_op op, const char *data,
                        int64_t width)
{
    struct lanes *lanes = job->lanes;
    if (op == LANE_MIN || op == LANE_MAX) {
        int64_t step = job->nfolded ? job->reduced.stride : job->kept.stride;
        if (step == job->itemsize)
            memcpy(lanes->extremes, data, width * step);
        else
            job->kernels->gather(&(struct lane_rows){data, 1, 0, width}, step, lanes->extremes);
        return;
    }
    memset(lanes->sums, 0, width * sizeof(double));
    if (op != LANE_INTEGER_SUM)
        memset(lanes->errors, 0, width * sizeof(double));
    if (op == LANE_SUM && job->skip_nan)
        memset(lanes->counts, 0, width * sizeof(int64_t));
}

/* Leaves `width` results in the first lanes. */
static void accumulate_block(const struct reduction *job, enum lane_op op, const char *data,
                             int64_t width)
{
    const struct runs *reduced = &job->reduced;
    reset_lanes(job, op, data, job->nfolded ? job->nfolded : width);
    for (int64_t i = 0; i < reduced->count; i++) {
        struct lane_rows rows = {data + runs_offset(reduced, i), reduced->length, reduced->stride,
                                 width};
        if (job->nfolded)
            accumulate_folded(job, op, rows.data);
        else
            accumulate_strided(job, op, rows, job->kept.stride);
    }
    for (int64_t half = job->nfolded / 2; half; half /= 2)
        fold_upper_half(job, op, half);
}

static void store_sums(const struct reduction *job, void *out, int64_t first, int64_t width)
{
    const struct lanes *lanes = job->lanes;
    if (job->type == DK_FLOAT32)
        for (int64_t j = 0; j < width; j++)
            ((float *)out)[first + j] = (float)(lanes->sums[j] + lanes->errors[j]);
    else
        for (int64_t j = 0; j < width; j++)
            ((double *)out)[first + j] = lanes->sums[j] + lanes->errors[j];
}

static int64_t count_of_lane(const struct reduction *job, int64_t j)
{
    return job->skip_nan ? job->lanes->counts[j] : runs_size(&job->reduced);
}

static void reduce_block(const struct reduction *job, const char *data, int64_t first,
                         int64_t width)
{
    struct lanes *lanes = job->lanes;
    size_t nbytes = type_nbytes(job->type);
    accumulate_block(job, job->op, data, width);
    if (job->op == LANE_SUM)
        store_sums(job, job->results, first, width);
    else
        memcpy((char *)job->results + first * nbytes, lanes->extremes, width * nbytes);
    for (int64_t j = 0; job->counts && j < width; j++)
        job->counts[first + j] = count_of_lane(job, j);
    if (!job->squares)
        return;
    for (int64_t j = 0; j < width; j++) {
        int64_t count = count_of_lane(job, j);
        lanes->means[j] = (lanes->sums[j] + lanes->errors[j]) / (double)(count ? count : 1);
    }
    for (int64_t j = 1; j < job->nfolded; j++)
        lanes->means[j] = lanes->means[0];
    accumulate_block(job, LANE_SQUARES, data, width);
    store_sums(job, job->squares, first, width);
}

/* More lanes make longer loops, and take longer to fold. */
static int64_t choose_nfolded(const struct reduction *job)
{
    const struct runs *kept = &job->kept, *reduced = &job->reduced;
    bool is_inner = kept->length == 1 || llabs(reduced->stride) < llabs(kept->stride);
    if (!is_inner || reduced->length < FOLDED_LENGTH_MIN)
        return 0;
    int64_t nfolded = job->itemsize < 4 ? 32 : 16;
    while (nfolded < GATHER_WIDTH && 64 * nfolded <= reduced->length)
        nfolded *= 2;
    return nfolded;
}

/* Not inlined, so that all its arithmetic lies between the caller's accesses to the flags. */
__attribute__((noinline)) static void reduce_array(struct reduction job, const dk_ndarray *values,
                                                   uint32_t axes)
{
    _Alignas(64) struct lanes lanes;
    job.lanes = &lanes;
    job.kernels = lane_kernels_of(values->type);
    job.itemsize = (int64_t)type_nbytes(values->type);
    job.kept = runs_along(values, ~axes);
    job.reduced = runs_along(values, axes);
    job.nfolded = choose_nfolded(&job);
    const struct runs *kept = &job.kept;
    int64_t width = job.nfolded ? 1 : kept->stride == job.itemsize ? LANES_MAX : GATHER_WIDTH;
    for (int64_t i = 0; i < kept->count; i++) {
        const char *run = (const char *)values->data + runs_offset(kept, i);
        for (int64_t j = 0; j < kept->length; j += width)
            reduce_block(&job, run + j * kept->stride, i * kept->length + j,
                         runs_piece(kept, j, width));
    }
}

bool ndarray_sum(const dk_ndarray *values, uint32_t axes, bool skip_nan, dk_type type, void *sums,
                 int64_t *counts, void *squares)
{
    struct reduction job = {
        .skip_nan = skip_nan, .type = type, .results = sums, .squares = squares};
    job.op = type == DK_FLOAT32 || type == DK_FLOAT64 ? LANE_SUM : LANE_INTEGER_SUM;
    job.counts = counts;
    fexcept_t before;
    fegetexceptflag(&before, FE_INVALID | FE_OVERFLOW);
    feclearexcept(FE_INVALID | FE_OVERFLOW);
    reduce_array(job, values, axes);
    bool is_valid = !fetestexcept(FE_INVALID | FE_OVERFLOW);
    fesetexceptflag(&before, FE_INVALID | FE_OVERFLOW);
    return is_valid;
}

void ndarray_extreme(const dk_ndarray *values, uint32_t axes, bool skip_nan, bool is_max,
                     void *extremes)
{
    struct reduction job = {.skip_nan = skip_nan, .type = values->type, .results = extremes};
    job.op = is_max ? LANE_MAX : LANE_MIN;
    reduce_array(job, values, axes);
}
