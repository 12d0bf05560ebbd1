#include "column/kernels/elementwise/math_functions.h"

#include <math.h>

#include "column/kernels/elementwise/operand.h"
#include "column/kernels/elementwise/validity.h"

#define PI 3.14159265358979323846

static double to_radians(double x)
{
    return x * (PI / 180);
}

static float to_radiansf(float x)
{
    return x * ((float)PI / 180);
}

static double to_degrees(double x)
{
    return x * (180 / PI);
}

static float to_degreesf(float x)
{
    return x * (180 / (float)PI);
}

static double signum(double x)
{
    return isnan(x) ? x : (double)((x > 0) - (x < 0));
}

static float signumf(float x)
{
    return (float)signum((double)x);
}

#define BOTH_WIDTHS(name, function, help) [MATH_##name] = {function, function##f},

static const struct {
    double (*of_double)(double);
    float (*of_float)(float);
} unary_functions[] = {MATH_UNARY_LIST(BOTH_WIDTHS) MATH_ROUNDING_LIST(BOTH_WIDTHS)
                           BOTH_WIDTHS(sign, signum, "")};

static const struct {
    double (*of_double)(double, double);
    float (*of_float)(float, float);
} binary_functions[] = {MATH_BINARY_LIST(BOTH_WIDTHS)};

static int64_t rows_in_block(const struct vec *out, int64_t start)
{
    return out->nrows - start < BLOCK_ROWS ? out->nrows - start : BLOCK_ROWS;
}

static void *values_from(const struct vec *out, int64_t start)
{
    return (char *)out->data + (size_t)start * type_nbytes(out->type);
}

/* Makes room for the result, and prepares reading the input as `type`. */
static dk_status open_one(struct operand *operand, const struct view *in, dk_type type,
                          struct vec *out, dk_error *err)
{
    DK_TRY(operand_open(operand, in, type, in->nrows, err));
    return vec_reset(out, in->nrows) == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status open_two(struct operand operands[2], const struct view *a, const struct view *b,
                          dk_type type, struct vec *out, dk_error *err)
{
    int64_t nrows = operand_rows(a, b);
    DK_TRY(operand_open(&operands[0], a, type, nrows, err));
    DK_TRY(operand_open(&operands[1], b, type, nrows, err));
    return vec_reset(out, nrows) == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- floats ---- */

static void map_block(enum math_unary op, dk_type type, const void *in, void *out, int64_t n)
{
    for (int64_t i = 0; type == DK_FLOAT64 && i < n; i++)
        ((double *)out)[i] = unary_functions[op].of_double(((const double *)in)[i]);
    for (int64_t i = 0; type == DK_FLOAT32 && i < n; i++)
        ((float *)out)[i] = unary_functions[op].of_float(((const float *)in)[i]);
}

dk_status math_unary_apply(enum math_unary op, const struct view *in, struct vec *out,
                           dk_error *err)
{
    struct operand operand;
    DK_TRY(open_one(&operand, in, out->type, out, err));
    for (int64_t start = 0; start < out->nrows; start += BLOCK_ROWS) {
        int64_t n = rows_in_block(out, start);
        map_block(op, out->type, operand_block(&operand, start, n), values_from(out, start), n);
    }
    return DK_OK;
}

static void combine_block(enum math_binary op, dk_type type, const void *a, const void *b,
                          void *out, int64_t n)
{
    for (int64_t i = 0; type == DK_FLOAT64 && i < n; i++)
        ((double *)out)[i] =
            binary_functions[op].of_double(((const double *)a)[i], ((const double *)b)[i]);
    for (int64_t i = 0; type == DK_FLOAT32 && i < n; i++)
        ((float *)out)[i] =
            binary_functions[op].of_float(((const float *)a)[i], ((const float *)b)[i]);
}

dk_status math_binary_apply(enum math_binary op, const struct view *a, const struct view *b,
                            struct vec *out, dk_error *err)
{
    struct operand operands[2];
    DK_TRY(open_two(operands, a, b, out->type, out, err));
    for (int64_t start = 0; start < out->nrows; start += BLOCK_ROWS) {
        int64_t n = rows_in_block(out, start);
        combine_block(op, out->type, operand_block(&operands[0], start, n),
                      operand_block(&operands[1], start, n), values_from(out, start), n);
    }
    return DK_OK;
}

dk_status math_classify(bool wants_infinite, const struct view *in, struct vec *out, dk_error *err)
{
    struct operand operand;
    DK_TRY(open_one(&operand, in, DK_FLOAT64, out, err));
    for (int64_t start = 0; start < out->nrows; start += BLOCK_ROWS) {
        int64_t n = rows_in_block(out, start);
        const double *restrict values = operand_block(&operand, start, n);
        uint8_t *restrict found = values_from(out, start);
        for (int64_t i = 0; i < n; i++)
            found[i] = wants_infinite ? isinf(values[i]) != 0 : isfinite(values[i]) != 0;
    }
    return DK_OK;
}

/* ---- any numbers, which are widened to 64 bits ---- */

dk_status math_integer_sign(const struct view *in, struct vec *out, dk_error *err)
{
    struct operand operand;
    int64_t signs[BLOCK_ROWS], below_zero = in->type == DK_UINT64 ? 1 : -1;
    DK_TRY(open_one(&operand, in, in->type == DK_UINT64 ? DK_UINT64 : DK_INT64, out, err));
    for (int64_t start = 0; start < out->nrows; start += BLOCK_ROWS) {
        int64_t n = rows_in_block(out, start);
        const int64_t *values = operand_block(&operand, start, n);
        for (int64_t i = 0; i < n; i++)
            signs[i] = values[i] < 0 ? below_zero : values[i] > 0;
        convert_find(DK_INT64, out->type)(signs, values_from(out, start), n);
    }
    validity_merge(out, in, NULL);
    return DK_OK;
}

static void choose_floats(bool wants_greater, const double *a, const double *b,
                          double *restrict out, int64_t n)
{
    for (int64_t i = 0; i < n; i++)
        out[i] = isnan(a[i]) || (wants_greater ? a[i] > b[i] : a[i] < b[i]) ? a[i] : b[i];
}

/* With their top bits flipped, signed integers are in the order of unsigned ones. */
static void choose_integers(bool wants_greater, bool are_signed, const uint64_t *a,
                            const uint64_t *b, uint64_t *restrict out, int64_t n)
{
    uint64_t flip = (uint64_t)are_signed << 63;
    for (int64_t i = 0; i < n; i++)
        out[i] = ((a[i] ^ flip) > (b[i] ^ flip)) == wants_greater ? a[i] : b[i];
}

dk_status math_extreme(bool wants_greater, const struct view *a, const struct view *b,
                       struct vec *out, dk_error *err)
{
    struct operand operands[2];
    union {
        double floats[BLOCK_ROWS];
        uint64_t integers[BLOCK_ROWS];
    } chosen;
    bool are_floats = type_is_float(out->type);
    dk_type wide = are_floats ? DK_FLOAT64 : out->type == DK_UINT64 ? DK_UINT64 : DK_INT64;
    DK_TRY(open_two(operands, a, b, wide, out, err));
    for (int64_t start = 0; start < out->nrows; start += BLOCK_ROWS) {
        int64_t n = rows_in_block(out, start);
        const void *left = operand_block(&operands[0], start, n);
        const void *right = operand_block(&operands[1], start, n);
        if (are_floats)
            choose_floats(wants_greater, left, right, chosen.floats, n);
        else
            choose_integers(wants_greater, wide == DK_INT64, left, right, chosen.integers, n);
        convert_find(wide, out->type)(&chosen, values_from(out, start), n);
    }
    if (!are_floats)
        validity_merge(out, a, b);
    return DK_OK;
}
