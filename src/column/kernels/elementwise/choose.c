#include "column/kernels/elementwise/choose.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "column/kernels/elementwise/operand.h"
#include "column/kernels/cast/unite.h"
#include "column/kernels/elementwise/validity.h"
#include "column/kernels/strings/words.h"
#include "column/null_tags.h"

/* ---- one of two ---- */

/* A missing value of any type that has no text. */
static struct view missing_value(void)
{
    static const int64_t zero;
    static const uint8_t no_bits;
    return (struct view){.type = DK_INT64, .nrows = 1, .data = &zero, .validity = &no_bits};
}

static void find_numbers(const struct view *view, int64_t start, int64_t n, uint8_t *valid)
{
    if (view->type == DK_FLOAT32) {
        const float *values = (const float *)view->data + start;
        for (int64_t i = 0; i < n; i++)
            valid[i] = values[i] == values[i];
    } else {
        const double *values = (const double *)view->data + start;
        for (int64_t i = 0; i < n; i++)
            valid[i] = values[i] == values[i];
    }
}

/* valid[i] = whether row `start + i` has a value; one row stands for all. */
static void find_valid(const struct view *view, int64_t start, int64_t n, uint8_t *valid)
{
    if (view->nrows == 1)
        memset(valid, view_is_valid(view, 0), (size_t)n);
    else if (type_is_float(view->type))
        find_numbers(view, start, n, valid);
    else
        validity_bytes(view, start, n, valid);
}

/* first[i] = 1 where the first value is chosen, else 0. */
static void choose_rows(enum choice choice, const struct view *condition, int64_t start, int64_t n,
                        uint8_t *restrict first)
{
    find_valid(condition, start, n, first);
    if (choice == CHOOSE_VALID)
        return;
    const uint8_t *restrict values = condition->data;
    bool is_one = condition->nrows == 1;
    uint8_t flip = choice == CHOOSE_MASK;
    if (is_one && values[0] == flip)
        memset(first, 0, (size_t)n);
    for (int64_t i = 0; !is_one && i < n; i++)
        first[i] &= values[start + i] ^ flip;
}

/* Without a branch, which would be mispredicted. */
#define CHOOSE(bits)                                                                               \
    static void choose_##bits(const uint8_t *restrict first, const void *restrict x,               \
                              const void *restrict y, void *restrict out, int64_t n)               \
    {                                                                                              \
        const uint##bits##_t *a = x, *b = y;                                                       \
        uint##bits##_t *to = out;                                                                  \
        for (int64_t i = 0; i < n; i++)                                                            \
            to[i] = (uint##bits##_t)(b[i] ^ ((a[i] ^ b[i]) & (uint##bits##_t)(int8_t)-first[i]));  \
    }
CHOOSE(8)
CHOOSE(16)
CHOOSE(32)
CHOOSE(64)

static void choose_values(size_t width, const uint8_t *first, const void *a, const void *b,
                          void *out, int64_t n)
{
    if (width == 1)
        choose_8(first, a, b, out, n);
    else if (width == 2)
        choose_16(first, a, b, out, n);
    else if (width == 4)
        choose_32(first, a, b, out, n);
    else
        choose_64(first, a, b, out, n);
}

/* Whether digits can get lost between the two types. */
static bool may_round(dk_type from, dk_type to)
{
    return type_is_float(to) && (from == DK_INT64 || from == DK_UINT64);
}

/* pandas keeps the integers if it has nothing to replace. That is not known here when the column
 * gets its type, and a long number must not change in silence. */
static dk_status refuse_rounding(const struct view *view, int64_t row, dk_error *err)
{
    int64_t value = ((const int64_t *)view->data)[row];
    char text[32];
    if (view->type == DK_UINT64)
        snprintf(text, sizeof(text), "%" PRIu64, (uint64_t)value);
    else
        snprintf(text, sizeof(text), "%" PRId64, value);
    return error_set(
        err, DK_EOVERFLOW,
        "the integer %s would be rounded, because the new values convert its column to floats: use "
        "integers, leave the column out, or convert it first with astype('float64')",
        text);
}

static dk_status check_rounding(const struct view *view, const uint8_t *kept, int64_t start,
                                int64_t n, dk_error *err)
{
    int64_t step = view->nrows != 1;
    for (int64_t i = 0; i < n; i++) {
        int64_t row = (start + i) * step;
        if (kept[i] && unite_rounds(view->type, view->data, row) && view_is_valid(view, row))
            return refuse_rounding(view, row, err);
    }
    return DK_OK;
}

/* Floats are missing by their values already. */
static void mark_missing(const uint8_t *first, const struct view *a, const struct view *b,
                         int64_t start, int64_t n, struct vec *out)
{
    uint8_t valid_a[BLOCK_ROWS], valid_b[BLOCK_ROWS];
    find_valid(a, start, n, valid_a);
    find_valid(b, start, n, valid_b);
    for (int64_t i = 0; i < n; i++)
        if (!(first[i] ? valid_a[i] : valid_b[i]))
            vec_set_null(out, start + i);
}

static dk_status choose_fixed(enum choice choice, const struct view *condition,
                              const struct view *a, const struct view *b, struct vec *out,
                              dk_error *err)
{
    struct operand left, right;
    uint8_t first[BLOCK_ROWS];
    size_t width = type_nbytes(out->type);
    DK_TRY(operand_open(&left, a, out->type, out->nrows, err));
    DK_TRY(operand_open(&right, b, out->type, out->nrows, err));
    bool may_miss = !type_is_float(out->type) && (a->validity || b->validity);
    for (int64_t start = 0; start < out->nrows; start += BLOCK_ROWS) {
        int64_t n = out->nrows - start < BLOCK_ROWS ? out->nrows - start : BLOCK_ROWS;
        choose_rows(choice, condition, start, n, first);
        if (may_round(a->type, out->type))
            DK_TRY(check_rounding(a, first, start, n, err));
        choose_values(width, first, operand_block(&left, start, n), operand_block(&right, start, n),
                      (char *)out->data + (size_t)start * width, n);
        if (may_miss)
            mark_missing(first, a, b, start, n, out);
    }
    return DK_OK;
}

static dk_status choose_texts(enum choice choice, const struct view *condition,
                              const struct view *a, const struct view *b, int64_t nrows,
                              struct vec *out)
{
    uint8_t first[BLOCK_ROWS];
    for (int64_t i = 0; i < nrows; i++) {
        if (i % BLOCK_ROWS == 0)
            choose_rows(choice, condition, i, nrows - i < BLOCK_ROWS ? nrows - i : BLOCK_ROWS,
                        first);
        const struct view *from = first[i % BLOCK_ROWS] ? a : b;
        int64_t row = from->nrows == 1 ? 0 : i;
        bool is_text =
            from->type == DK_TEXT || from->type == DK_CATEGORY; /* else: missing_value() */
        if (!is_text || view_is_null(from, row)) {
            DK_TRY(vec_append_null_of(out, from, row));
            continue;
        }
        struct word word = word_at(from, row);
        DK_TRY(vec_append_text(out, word.bytes, word.nbytes));
    }
    return DK_OK;
}

/* Appends `count` rows from `start` on; one row stands for all. */
static dk_status append_run(const struct view *from, int64_t start, int64_t count, struct vec *out)
{
    if (from->type == out->type && from->nrows != 1) {
        struct view run = view_slice(from, start, count);
        return vec_append_view(out, &run);
    }
    for (int64_t i = 0; i < count; i++) /* another type is that of a missing value */
        DK_TRY(from->type == out->type ? vec_append_view(out, from) : vec_append_null(out));
    return DK_OK;
}

static dk_status choose_runs(enum choice choice, const struct view *condition, const struct view *a,
                             const struct view *b, int64_t nrows, struct vec *out)
{
    uint8_t first[BLOCK_ROWS];
    out->nrows = 0;
    for (int64_t start = 0; start < nrows; start += BLOCK_ROWS) {
        int64_t n = nrows - start < BLOCK_ROWS ? nrows - start : BLOCK_ROWS;
        choose_rows(choice, condition, start, n, first);
        for (int64_t i = 0, end = 0; i < n; i = end) {
            while (end < n && first[end] == first[i])
                end++;
            DK_TRY(append_run(first[i] ? a : b, start + i, end - i, out));
        }
    }
    return DK_OK;
}

dk_status choose_apply(enum choice choice, const struct view *condition, const struct view *a,
                       const struct view *b, struct vec *out, dk_error *err)
{
    struct view missing = missing_value();
    b = b ? b : &missing;
    int64_t nrows = operand_rows(a, b);
    if (nrows == 1)
        nrows = condition->nrows;
    if (vec_reset(out, nrows) != DK_OK)
        return error_nomem(err);
    if (out->type == CONTAINER_TYPE || type_is_fixed16(out->type))
        return choose_runs(choice, condition, a, b, nrows, out) == DK_OK ? DK_OK : error_nomem(err);
    if (out->type != DK_TEXT)
        return choose_fixed(choice, condition, a, b, out, err);
    return choose_texts(choice, condition, a, b, nrows, out) == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- bounds ---- */

/* Comparisons with NaN are false, so that it stays. */
#define CLIP(name, T)                                                                              \
    static void clip_##name(const void *restrict in, const void *low, const void *high,            \
                            void *restrict out, int64_t n)                                         \
    {                                                                                              \
        const T *values = in, *least = low, *most = high;                                          \
        T *to = out;                                                                               \
        for (int64_t i = 0; i < n; i++) {                                                          \
            T value = least && values[i] < *least ? *least : values[i];                            \
            to[i] = most && values[i] > *most ? *most : value;                                     \
        }                                                                                          \
    }
CLIP(int8, int8_t)
CLIP(int16, int16_t)
CLIP(int32, int32_t)
CLIP(int64, int64_t)
CLIP(uint8, uint8_t)
CLIP(uint16, uint16_t)
CLIP(uint32, uint32_t)
CLIP(uint64, uint64_t)
CLIP(float32, float)
CLIP(float64, double)

typedef void (*clip_fn)(const void *restrict in, const void *low, const void *high,
                        void *restrict out, int64_t n);

static const clip_fn clips[DK_TYPE_COUNT] = {
    [DK_INT8] = clip_int8,       [DK_INT16] = clip_int16,     [DK_INT32] = clip_int32,
    [DK_INT64] = clip_int64,     [DK_UINT64] = clip_uint64,   [DK_UINT8] = clip_uint8,
    [DK_UINT16] = clip_uint16,   [DK_UINT32] = clip_uint32,   [DK_FLOAT32] = clip_float32,
    [DK_FLOAT64] = clip_float64, [DK_TIMESTAMP] = clip_int64, [DK_DURATION] = clip_int64,
};

/* The same for what is between the bounds. */
static dk_status check_clipped(const struct view *in, const struct view *low,
                               const struct view *high, int64_t start, int64_t n, dk_error *err)
{
    uint8_t kept[BLOCK_ROWS];
    double least = low ? *(const double *)low->data : -(double)INFINITY;
    double most = high ? *(const double *)high->data : (double)INFINITY;
    for (int64_t i = 0; i < n; i++) {
        double value = in->type == DK_UINT64 ? (double)((const uint64_t *)in->data)[start + i]
                                             : (double)((const int64_t *)in->data)[start + i];
        kept[i] = value > least && value < most;
    }
    return check_rounding(in, kept, start, n, err);
}

static int64_t time_bound_at(const struct view *bound, int64_t row, int64_t unbounded)
{
    row = bound && bound->nrows == 1 ? 0 : row;
    return bound && !view_is_null(bound, row) ? ((const int64_t *)bound->data)[row] : unbounded;
}

static void clip_times(const struct view *low, const struct view *high, struct vec *out)
{
    int64_t *times = out->data;
    for (int64_t i = 0; i < out->nrows; i++) {
        int64_t least = time_bound_at(low, i, INT64_MIN), most = time_bound_at(high, i, INT64_MAX);
        times[i] = times[i] > most ? most : times[i] < least ? least : times[i];
    }
}

dk_status clip_apply(const struct view *in, const struct view *low, const struct view *high,
                     struct vec *out, dk_error *err)
{
    struct operand operand;
    size_t width = type_nbytes(out->type);
    bool is_by_row = (low && low->nrows != 1) || (high && high->nrows != 1);
    DK_TRY(operand_open(&operand, in, out->type, in->nrows, err));
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t start = 0; start < in->nrows; start += BLOCK_ROWS) {
        int64_t n = in->nrows - start < BLOCK_ROWS ? in->nrows - start : BLOCK_ROWS;
        if (may_round(in->type, out->type))
            DK_TRY(check_clipped(in, low, high, start, n, err));
        clips[type_base(out->type)](
            operand_block(&operand, start, n), low && !is_by_row ? low->data : NULL,
            high && !is_by_row ? high->data : NULL, (char *)out->data + (size_t)start * width, n);
    }
    if (is_by_row)
        clip_times(low, high, out);
    if (!type_is_float(out->type))
        validity_merge(out, in, NULL);
    return DK_OK;
}

/* ---- decimals ---- */

static void round_doubles(const double *restrict in, double power, bool is_whole,
                          double *restrict out, int64_t n)
{
    for (int64_t i = 0; i < n; i++)
        out[i] = is_whole ? rint(in[i] / power) * power : rint(in[i] * power) / power;
}

static void round_floats(const float *restrict in, float power, bool is_whole, float *restrict out,
                         int64_t n)
{
    for (int64_t i = 0; i < n; i++)
        out[i] = is_whole ? rintf(in[i] / power) * power : rintf(in[i] * power) / power;
}

dk_status round_decimals_apply(const struct view *in, int64_t decimals, struct vec *out,
                               dk_error *err)
{
    double power = pow(10, (double)(decimals < 0 ? -decimals : decimals));
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    if (in->type == DK_FLOAT32)
        round_floats(in->data, (float)power, decimals < 0, out->data, in->nrows);
    else
        round_doubles(in->data, power, decimals < 0, out->data, in->nrows);
    return DK_OK;
}
