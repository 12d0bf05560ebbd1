#include "column/functions/overflow.h"

#include <math.h>

#include "base/error.h"
#include "column/kernels/cast/convert.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/logical/block.h"

#define BLOCK_ROWS 512

/* A view of one row stands for all. */
static void load_doubles(const struct view *view, int64_t start, int64_t n, double *out)
{
    bool is_one = view->nrows == 1;
    const char *data =
        (const char *)view->data + (is_one ? 0 : (size_t)start) * type_nbytes(view->type);
    convert_find(view->type, DK_FLOAT64)(data, out, is_one ? 1 : n);
    for (int64_t i = 1; is_one && i < n; i++)
        out[i] = out[0];
}

/* A quarter of the distance by which a value of this type wraps around. */
static double tolerance_of(dk_type type)
{
    return ldexp(1, 8 * (int)type_nbytes(type) - 2);
}

static double magnitude_of(const struct view *view)
{
    return view->type == DK_INT64 ? (double)block_kernels()->bound(view->data, view->nrows)
                                  : 4 * tolerance_of(view->type);
}

static double approximate(const struct column_function *function, double x, double y)
{
    if (function->id == FUNCTION_WITH_ESTIMATE)
        return y;
    if (function->most == 1)
        return function->op == OP_NEG ? -y : fabs(y);
    if (function->op == OP_ADD || function->op == OP_SUB)
        return function->op == OP_ADD ? x + y : x - y;
    return function->op == OP_MUL ? x * y : pow(x, y);
}

static dk_status refuse_value(double value, dk_type type, dk_error *err)
{
    return error_set(err, DK_EOVERFLOW, "%g does not fit %s, and " OVERFLOW_ADVICE, value,
                     dk_type_name(type));
}

dk_status overflow_check(const struct column_function *function, const struct view *const *inputs,
                         const struct view *results, dk_error *err)
{
    const struct view *first = inputs[0], *last = inputs[function->most - 1];
    double x[BLOCK_ROWS], y[BLOCK_ROWS], made[BLOCK_ROWS], tolerance = tolerance_of(results->type);
    if (results->type == DK_INT64 && function->most == 1 && magnitude_of(first) < tolerance)
        return DK_OK;
    if (results->type == DK_INT64 && function->bound &&
        function->bound(function->op, magnitude_of(first), magnitude_of(last)) < tolerance)
        return DK_OK;
    for (int64_t start = 0; start < results->nrows; start += BLOCK_ROWS) {
        int64_t n = results->nrows - start < BLOCK_ROWS ? results->nrows - start : BLOCK_ROWS;
        load_doubles(first, start, n, x);
        load_doubles(last, start, n, y);
        load_doubles(results, start, n, made);
        for (int64_t i = 0; i < n; i++) {
            double estimate = approximate(function, x[i], y[i]);
            if (!(fabs(estimate - made[i]) > tolerance) || !view_is_valid(results, start + i))
                continue;
            if (function->most == 1 || !function->symbol)
                return refuse_value(estimate, results->type, err);
            return error_set(err, DK_EOVERFLOW, "%g %s %g does not fit %s, and " OVERFLOW_ADVICE,
                             x[i], function->symbol, y[i], dk_type_name(results->type));
        }
    }
    return DK_OK;
}

dk_status overflow_total_rule(struct function_use *use, dk_error *err)
{
    use->type = use->inputs[0].type;
    if (type_is_integer(use->type) && use->inputs[1].type == DK_FLOAT64)
        return DK_OK;
    return error_set(err, DK_ETYPE, "checked_total needs integers and their estimates in float64");
}

dk_status overflow_total_kernel(const struct column_function *function,
                                const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                dk_error *err)
{
    const struct view *totals = inputs[0];
    const double *estimates = inputs[1]->data;
    double made[BLOCK_ROWS], tolerance = tolerance_of(totals->type);
    (void)ninputs;
    bool checks = function->id != FUNCTION_WITH_ESTIMATE;
    if (inputs[1]->nrows != totals->nrows)
        return error_set(err, DK_EALIGN, "checked_total needs an estimate for each integer");
    for (int64_t start = 0; checks && start < totals->nrows; start += BLOCK_ROWS) {
        int64_t n = totals->nrows - start < BLOCK_ROWS ? totals->nrows - start : BLOCK_ROWS;
        load_doubles(totals, start, n, made);
        for (int64_t i = 0; i < n; i++)
            if (fabs(estimates[start + i] - made[i]) > tolerance &&
                view_is_valid(totals, start + i))
                return refuse_value(estimates[start + i], totals->type, err);
    }
    return vec_reset(out, 0) == DK_OK && vec_append_view(out, totals) == DK_OK ? DK_OK
                                                                               : error_nomem(err);
}
