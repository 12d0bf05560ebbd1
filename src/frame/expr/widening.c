#include "frame/expr/widening.h"

#include <math.h>

#include "column/functions/overflow.h"
#include "column/nullable.h"
#include "frame/expr/build.h"
#include "frame/expr/operate.h"
#include "frame/expr/unheld.h"
#include "frame/expr/unset.h"

/* pandas' nullable integers wrap around in pandas too. */
static bool is_plain_integer(dk_type type)
{
    return type == type_plain(type) && type_is_integer(type);
}

/* The operands of a checked function have the type of its result. */
static dk_status call_checked(dk_context *dk, const struct column_function *function,
                              const struct col **inputs, const struct col **out, dk_error *err)
{
    dk_type type = (*out)->type;
    for (int i = 0; i < function->most; i++) {
        if (type_plain(inputs[i]->type) != type_plain(type))
            DK_TRY(column_cast(dk, type_plain(type), &inputs[i], err));
    }
    DK_TRY(column_call(dk, function_find(function->checked), inputs, function->most, out, err));
    return column_mark(dk, *out, type, out, err);
}

/* Only the least integer, divided by -1, has a quotient that does not fit. A divisor of zero gives
 * no quotient to compare. */
static dk_status check_quotient(dk_context *dk, const struct col *const *inputs,
                                const struct col **quotient, dk_error *err)
{
    const struct col *divisor = inputs[1];
    dk_type type = (*quotient)->type;
    bool is_constant = divisor->kind == COL_LITERAL && divisor->type == DK_INT64;
    if (type_is_unsigned(type_plain(type)) ||
        inputs[0]->bound < ldexp(1, 8 * (int)type_nbytes(type_plain(type)) - 1) ||
        (is_constant && view_int(&divisor->literal->view, 0) != -1))
        return DK_OK;
    dk_frame zero = int_literal(dk, 0);
    DK_TRY(frame_check(zero, err));
    const struct col *test[] = {divisor, zero.expression->columns[0]};
    const struct col *choice[] = {NULL, NULL, test[1]}, *pair[] = {*quotient, NULL};
    DK_TRY(column_call(dk, function_find("div"), inputs, 2, &choice[0], err));
    pair[1] = choice[0];
    if (!is_constant) {
        DK_TRY(column_call(dk, function_find("ne"), test, 2, &choice[1], err));
        DK_TRY(column_call(dk, function_find("where"), choice, 3, &pair[1], err));
    }
    DK_TRY(column_call(dk, function_find("checked_total"), pair, 2, quotient, err));
    return column_mark(dk, *quotient, type, quotient, err);
}

static dk_status watch_call(dk_context *dk, const struct col **call, dk_error *err)
{
    struct col watched = **call;
    if (watched.kind != COL_CALL || watched.nulls < NULLS_UNSEEN ||
        !is_plain_integer(watched.type) || !overflow_is_possible(watched.function, watched.type))
        return DK_OK;
    if (!type_is_unsigned(watched.type) &&
        watched.bound < ldexp(1, 8 * (int)type_nbytes(watched.type) - 1))
        return DK_OK;
    watched.node = (struct node){0};
    watched.number = CALL_IS_WATCHED;
    *call = col_intern(dk->expressions, &watched);
    return *call ? DK_OK : error_nomem(err);
}

static bool is_scalar(const struct col *column)
{
    return !column->rows || column->kind == COL_SCALAR || column->rows->is_reduced;
}

/* The type of a column, or of the values that it reduces. A reduction has a plain type, so an
 * integer that was computed from one counts as its first operand that is not a literal. */
static dk_type type_of_values(const struct col *column)
{
    while (column->kind == COL_CALL && column->ninputs && is_scalar(column) &&
           is_plain_integer(column->type))
        column = column->inputs[column->inputs[0]->kind == COL_LITERAL ? column->ninputs - 1 : 0];
    return column->kind == COL_AGGREGATE && column->a ? column->a->type : column->type;
}

static bool is_arrow_number(const struct col *column)
{
    dk_type type = type_of_values(column);
    return type_is_arrow(type) && type_is_nullable(type) && type_is_number(type_plain(type));
}

static dk_status cast_with_mark(dk_context *dk, dk_type type, const struct col **column,
                                dk_error *err)
{
    bool is_arrow = type_is_arrow((*column)->type);
    DK_TRY(column_cast(dk, type, column, err));
    return is_arrow ? column_mark(dk, *column, type_with_arrow(type_with_na(type)), column, err)
                    : DK_OK;
}

/* Arrow takes a scalar as int64 or float64, and its reductions give Python's numbers. uint64 stays
 * where the result cannot be negative, and where pandas accepts values beyond int64. */
static dk_status widen_arrow_operand(dk_context *dk, const struct column_function *function,
                                     const struct col **operand, const struct col **other,
                                     dk_error *err)
{
    dk_type own = type_plain((*operand)->type), scalar = type_plain((*other)->type);
    if (!is_arrow_number(*operand) || !is_scalar(*other))
        return DK_OK;
    if (own == DK_FLOAT32 && type_is_float(scalar) && (*other)->kind == COL_LITERAL)
        return cast_with_mark(dk, DK_FLOAT64, operand, err);
    if (!function->checked || !type_is_integer(own) || !type_is_integer(scalar) ||
        (scalar == DK_UINT64 && (*other)->kind == COL_LITERAL && type_nbytes(own) == 8))
        return DK_OK;
    if (type_nbytes(own) < 8)
        return cast_with_mark(dk, DK_INT64, operand, err);
    if (own != DK_UINT64 || function->widens != WIDENS_UNSIGNED ||
        (is_scalar(*operand) && type_plain(type_of_values(*operand)) == DK_UINT64))
        return DK_OK;
    DK_TRY(cast_with_mark(dk, DK_INT64, operand, err));
    return cast_with_mark(dk, DK_INT64, other, err);
}

dk_status widening_call(dk_context *dk, const struct column_function *function,
                        const struct col *const *inputs, int32_t ninputs, const struct col **out,
                        dk_error *err)
{
    const struct col *met[FUNCTION_INPUTS_MAX];
    bool needs_check = false;
    DK_TRY(columns_meet(dk, function, inputs, ninputs, met, err));
    bool is_arrow = is_arrow_number(met[0]) || is_arrow_number(met[ninputs - 1]);
    for (int i = 0; i < 2 && ninputs == 2; i++)
        DK_TRY(widen_arrow_operand(dk, function, &met[i], &met[1 - i], err));
    if (is_arrow && function->id == FUNCTION_NEG && type_is_unsigned(type_plain(met[0]->type)))
        DK_TRY(cast_with_mark(dk, DK_INT64, &met[0], err));
    if (function->widens == WIDENS_NOTHING) {
        DK_TRY(column_call(dk, function, met, ninputs, out, err));
        return watch_call(dk, out, err);
    }
    double bound = function->checked && function->bound
                       ? function->bound(function->op, met[0]->bound, met[ninputs - 1]->bound)
                       : 0;
    for (int32_t i = 0; i < ninputs; i++) {
        if (!is_plain_integer(met[i]->type) || met[i]->nulls < NULLS_POSSIBLE)
            continue;
        /* Without a NaT, pandas has int32 for a date's fields. They keep it while it suffices. */
        bool is_likely = met[i]->nulls >= NULLS_LIKELY;
        needs_check |= is_likely || (bound >= 0x1p63 && isfinite(bound));
        if (!is_likely && (met[i]->type != DK_INT32 || bound <= INT32_MAX))
            continue;
        if (met[i]->type != DK_INT64 &&
            (met[i]->type != DK_UINT64 || function->widens == WIDENS_UNSIGNED))
            DK_TRY(column_cast(dk, DK_INT64, &met[i], err));
    }
    DK_TRY(column_call(dk, function, met, ninputs, out, err));
    dk_type type = (*out)->type;
    if (is_arrow) /* Arrow's operators fail on an overflow */
        needs_check = type_is_integer(type_plain(type));
    else if (type != DK_INT64 && type != DK_UINT64)
        needs_check = false;
    if (needs_check && function->id == FUNCTION_FLOORDIV)
        return check_quotient(dk, met, out, err);
    return needs_check && function->checked ? call_checked(dk, function, met, out, err)
                                            : watch_call(dk, out, err);
}

dk_status widening_check_product(dk_context *dk, const struct col **product, dk_error *err)
{
    struct col estimate = **product;
    const struct col *factors = estimate.a;
    if (!is_plain_integer(factors->type) || factors->nulls < NULLS_UNSEEN)
        return DK_OK;
    estimate.node = (struct node){0};
    estimate.type = DK_FLOAT64;
    DK_TRY(column_cast(dk, DK_FLOAT64, &estimate.a, err));
    const struct col *inputs[] = {*product, col_intern(dk->expressions, &estimate)};
    if (!inputs[1])
        return error_nomem(err);
    if (factors->nulls < NULLS_LIKELY) {
        DK_TRY(widening_call(dk, function_find("with_estimate"), inputs, 2, product, err));
        inputs[0] = *product;
        dk_frame series = frame_series(dk, factors->rows, NULL, factors);
        dk_frame has_nulls = unheld(dk_max(call_function("isna", &series, 1)));
        DK_TRY(frame_check(has_nulls, err));
        const struct col *choice[] = {inputs[1], has_nulls.expression->columns[0]};
        DK_TRY(column_call(dk, function_find("where"), choice, 2, &inputs[1], err));
    }
    return column_call(dk, function_find("checked_total"), inputs, 2, product, err);
}
