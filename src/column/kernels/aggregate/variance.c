#include "column/kernels/aggregate/variance.h"

#include <math.h>

#include "base/error.h"

/* out += factor * sum, exactly. */
static dk_status add_multiple(struct exact_sum *out, const struct exact_sum *sum, double factor,
                              struct memory *memory)
{
    double parts[EXACT_SUM_MAX_PARTS];
    int nparts = exact_sum_parts(sum, parts);
    for (int i = 0; i < nparts; i++)
        DK_TRY(exact_sum_add_product(out, factor, parts[i], memory));
    return DK_OK;
}

/* The sum of (x - cx) * (y - cy) = sum xy - cy sum x - cx sum y + n cx cy, without rounding. */
static dk_status add_spread(struct exact_sum *out, const struct co_moments *of, double cx,
                            double cy, struct memory *memory)
{
    double head = cx * cy, tail = fma(cx, cy, -head);
    DK_TRY(exact_sum_merge(out, of->products, memory));
    DK_TRY(add_multiple(out, of->x, -cy, memory));
    DK_TRY(add_multiple(out, of->y, -cx, memory));
    DK_TRY(exact_sum_add_product(out, (double)of->count, head, memory));
    return exact_sum_add_product(out, (double)of->count, tail, memory);
}

/* What the sum of x - center is. */
static dk_status find_offset(const struct exact_sum *sum, double count, double center,
                             struct memory *memory, double *out)
{
    struct exact_sum offset;
    exact_sum_init(&offset);
    dk_status status = exact_sum_merge(&offset, sum, memory);
    if (status == DK_OK)
        status = exact_sum_add_product(&offset, -count, center, memory);
    *out = exact_sum_round(&offset);
    exact_sum_deinit(&offset, memory);
    return status;
}

/* Next to the means nothing cancels any more: what the centers are off by is corrected for in
 * doubles. */
dk_status co_moments_centered(const struct co_moments *of, struct memory *memory, double *out)
{
    struct exact_sum spread;
    double count = (double)of->count, off_x, off_y;
    double cx = exact_sum_round(of->x) / count, cy = exact_sum_round(of->y) / count;
    exact_sum_init(&spread);
    dk_status status = add_spread(&spread, of, cx, cy, memory);
    if (status == DK_OK)
        status = find_offset(of->x, count, cx, memory, &off_x);
    if (status == DK_OK)
        status = find_offset(of->y, count, cy, memory, &off_y);
    if (status == DK_OK) {
        double off = off_x * (off_y / count);
        *out = exact_sum_round(&spread) - off;
        if (fabs(*out) < 1e-12 * fabs(off)) /* only what rounding left: all values are one */
            *out = 0;
    }
    exact_sum_deinit(&spread, memory);
    return status;
}

dk_status variance(const struct exact_sum *sum, const struct exact_sum *squares, int64_t count,
                   struct memory *memory, double *out)
{
    *out = NAN;
    if (count < 2 || !isfinite(exact_sum_round(sum)))
        return DK_OK;
    *out = exact_sum_round(squares);
    /* The values were finite: only their squares were not. */
    if (!isfinite(*out))
        return DK_OK;
    struct co_moments of = {sum, sum, squares, count};
    DK_TRY(co_moments_centered(&of, memory, out));
    /* A product along the way left the range of doubles, as the squares nearly did. */
    *out = isfinite(*out) ? fmax(*out, 0) / (double)(count - 1) : INFINITY;
    return DK_OK;
}
