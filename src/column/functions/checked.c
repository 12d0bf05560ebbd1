/* Arithmetic that gives the mathematical result, or a missing value where 64 bits do not hold it.
 * Decimal rounding goes by the exact value of a float, as Python's round() and format() do. */
#include "column/functions/translated.h"

#include <math.h>

#include "base/error.h"
#include "column/functions/rules.h"
#include "column/kernels/elementwise/operand.h"
#include "column/kernels/elementwise/validity.h"

enum checked { ADD, SUB, MUL, FLOORDIV, MOD, POW };

#define DECIMALS_MAX 22 /* larger powers of ten are no doubles */

/* ---- two operands ---- */

static bool power(int64_t base, int64_t exponent, int64_t *out)
{
    *out = 1;
    for (int64_t left = exponent; left > 0; left >>= 1) {
        if (left & 1 && __builtin_mul_overflow(*out, base, out))
            return false;
        if (left > 1 && __builtin_mul_overflow(base, base, &base))
            return false;
    }
    return exponent >= 0;
}

static inline bool divide(bool wants_remainder, int64_t a, int64_t b, int64_t *out)
{
    if (b == 0 || (b == -1 && a == INT64_MIN))
        return false;
    int64_t remainder = a % b;
    bool rounds_down = remainder != 0 && (remainder < 0) != (b < 0);
    *out = wants_remainder ? remainder + (rounds_down ? b : 0) : a / b - rounds_down;
    return true;
}

static inline bool compute(enum checked op, int64_t a, int64_t b, int64_t *out)
{
    switch (op) {
    case ADD:
        return !__builtin_add_overflow(a, b, out);
    case SUB:
        return !__builtin_sub_overflow(a, b, out);
    case MUL:
        return !__builtin_mul_overflow(a, b, out);
    case FLOORDIV:
    case MOD:
        return divide(op == MOD, a, b, out);
    case POW:
        break;
    }
    return power(a, b, out);
}

static dk_status checked_rule(struct function_use *use, dk_error *err)
{
    use->type = use->inputs[0].type;
    bool takes_floats = use->function->op == POW;
    if (use->inputs[1].type == use->type &&
        (use->type == DK_INT64 || (takes_floats && use->type == DK_FLOAT64)))
        return DK_OK;
    return error_set(err, DK_ETYPE, "%s needs two operands of int64%s", use->function->name,
                     takes_floats ? ", or two of float64" : "");
}

static void compute_integers(enum checked op, const struct view *left, const struct view *right,
                             struct vec *out)
{
    const int64_t *a = left->data, *b = right->data;
    int64_t a_step = left->nrows != 1, b_step = right->nrows != 1, nrows = out->nrows;
    int64_t *results = out->data;
    validity_merge(out, left, right);
    for (int64_t i = 0; i < nrows; i++) {
        int64_t result = 0;
        if (!compute(op, a[i * a_step], b[i * b_step], &result))
            vec_set_null(out, i);
        results[i] = result;
    }
}

/* The kernel of ** multiplies for small exponents, which rounds differently from pow(). */
static void compute_powers(const struct view *left, const struct view *right, struct vec *out)
{
    const double *a = left->data, *b = right->data;
    int64_t a_step = left->nrows != 1, b_step = right->nrows != 1;
    double *results = out->data;
    for (int64_t i = 0; i < out->nrows; i++) {
        double result = pow(a[i * a_step], b[i * b_step]);
        results[i] = isinf(result) ? (double)NAN : result;
    }
}

static dk_status checked_kernel(const struct column_function *function,
                                const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                dk_error *err)
{
    (void)ninputs;
    if (vec_reset(out, operand_rows(inputs[0], inputs[1])) != DK_OK)
        return error_nomem(err);
    if (out->type == DK_FLOAT64)
        compute_powers(inputs[0], inputs[1], out);
    else
        compute_integers((enum checked)function->op, inputs[0], inputs[1], out);
    return DK_OK;
}

/* ---- rounding ---- */

static dk_status rounding_rule(struct function_use *use, dk_error *err)
{
    const struct function_input *decimals = &use->inputs[1];
    use->type = (dk_type)use->function->op;
    if (use->inputs[0].type != DK_FLOAT64)
        return error_set(err, DK_ETYPE, "%s needs float64, not %s", use->function->name,
                         dk_type_name(use->inputs[0].type));
    if (use->ninputs == 1 || (has_value(decimals) && decimals->type == DK_INT64 &&
                              (uint64_t)view_int(decimals->value, 0) <= DECIMALS_MAX))
        return DK_OK;
    return error_set(err, DK_EINVAL, "%s: decimals must be an integer from 0 to %d",
                     use->function->name, DECIMALS_MAX);
}

static dk_status truncate_kernel(const struct column_function *function,
                                 const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                 dk_error *err)
{
    const double *values = inputs[0]->data;
    (void)function, (void)ninputs;
    if (vec_reset(out, inputs[0]->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < out->nrows; i++) {
        bool fits = values[i] >= -0x1p63 && values[i] < 0x1p63;
        ((int64_t *)out->data)[i] = fits ? (int64_t)values[i] : 0;
        if (!fits)
            vec_set_null(out, i);
    }
    return DK_OK;
}

static double power_of_ten(int64_t exponent)
{
    double made = 1;
    while (exponent-- > 0)
        made *= 10;
    return made;
}

/* The integer nearest to the exact product, or NaN. The rounded product can reach a half but not
 * cross it, so only there its error has to decide. */
static double scaled(double value, double scale)
{
    double product = fabs(value) * scale;
    if (!(product < 0x1p52))
        return NAN;
    double nearest = rint(product);
    if (fabs(product - nearest) != 0.5)
        return nearest;
    double error = fma(fabs(value), scale, -product);
    return error == 0 ? nearest : product + copysign(0.5, error);
}

static dk_status round_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    const double *values = inputs[0]->data;
    double scale = power_of_ten(view_int(inputs[1], 0));
    (void)function, (void)ninputs;
    if (vec_reset(out, inputs[0]->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < out->nrows; i++)
        ((double *)out->data)[i] = copysign(scaled(values[i], scale) / scale, values[i]);
    return DK_OK;
}

static dk_status append_fixed(struct vec *out, uint64_t digits, int64_t decimals, bool is_negative)
{
    char buffer[DECIMALS_MAX + 20], *end = buffer + sizeof(buffer), *at = end;
    for (int64_t place = 0; digits || place <= decimals; place++, digits /= 10) {
        if (place && place == decimals)
            *--at = '.';
        *--at = (char)('0' + digits % 10);
    }
    if (is_negative)
        *--at = '-';
    return vec_append_text(out, at, (size_t)(end - at));
}

static dk_status format_kernel(const struct column_function *function,
                               const struct view *const *inputs, int32_t ninputs, struct vec *out,
                               dk_error *err)
{
    const double *values = inputs[0]->data;
    int64_t decimals = view_int(inputs[1], 0);
    double scale = power_of_ten(decimals);
    dk_status status = vec_reset(out, inputs[0]->nrows);
    (void)function, (void)ninputs;
    for (int64_t i = 0; status == DK_OK && i < inputs[0]->nrows; i++) {
        double digits = scaled(values[i], scale);
        status = isnan(digits) ? vec_append_null(out)
                               : append_fixed(out, (uint64_t)digits, decimals, signbit(values[i]));
    }
    return status == DK_OK ? DK_OK : error_nomem(err);
}

#define CHECKED(called, number, says)                                                              \
    {                                                                                              \
        .name = "try_" called, .op = number, .help = says, .parameters = "other", .least = 2,      \
        .most = 2, .fails = FAILS_NEVER, .rule = checked_rule, .kernel = checked_kernel            \
    }
#define DECIMAL(called, type, runs, says)                                                          \
    {                                                                                              \
        .name = "try_" called, .op = type, .help = says, .parameters = "decimals", .least = 2,     \
        .most = 2, .fails = FAILS_NEVER, .rule = rounding_rule, .kernel = runs                     \
    }

const struct column_function checked_functions[] = {
    CHECKED("add", ADD, "The sum of int64; missing if it overflows."),
    CHECKED("sub", SUB, "The difference of int64; missing if it overflows."),
    CHECKED("mul", MUL, "The product of int64; missing if it overflows."),
    CHECKED("floordiv", FLOORDIV, "The quotient of int64, rounded down; missing if there is none."),
    CHECKED("mod", MOD, "The remainder of try_floordiv."),
    CHECKED("pow", POW, "The power of int64 or float64; missing unless it is a finite one."),
    {.name = "try_trunc",
     .op = DK_INT64,
     .help = "The float as int64, without its fraction; missing if it does not fit.",
     .least = 1,
     .most = 1,
     .fails = FAILS_NEVER,
     .rule = rounding_rule,
     .kernel = truncate_kernel},
    DECIMAL("round", DK_FLOAT64, round_kernel,
            "The float, correctly rounded to `decimals` places; missing from 2^52 such units."),
    DECIMAL("format", DK_TEXT, format_kernel, "The same as a string with all those places."),
    {0},
};
