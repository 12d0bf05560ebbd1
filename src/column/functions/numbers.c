/* What only numbers and durations have. */
#include "column/functions/rules.h"

#include "base/error.h"
#include "column/kernels/elementwise/choose.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/kernels/elementwise/math_functions.h"

/* What has no decimals stays as it is. */
static dk_status round_rule(struct function_use *use, dk_error *err)
{
    const struct function_input *decimals = &use->inputs[1];
    bool is_given = use->ninputs == 2;
    use->type = use->inputs[0].type;
    if (is_given && !(has_value(decimals) && decimals->type == DK_INT64))
        return error_set(err, DK_ETYPE, "round: the number of decimals has to be an integer");
    bool is_whole = is_given && *(const int64_t *)decimals->value->data < 0;
    if (is_whole && type_is_integer(use->type))
        return error_set(
            err, DK_ENOTSUP,
            "round: integers cannot be rounded to tens; convert them to float64 first");
    use->is_first = !type_is_float(use->type);
    return DK_OK;
}

static dk_status round_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    (void)function;
    if (!type_is_float(inputs[0]->type))
        return cast_apply(inputs[0], out, err);
    return round_decimals_apply(inputs[0], ninputs == 2 ? *(const int64_t *)inputs[1]->data : 0,
                                out, err);
}

/* ---- NumPy's functions ---- */

static dk_status check_numbers(const struct function_use *use, dk_error *err)
{
    for (int32_t i = 0; i < use->ninputs; i++)
        if (!type_is_number(use->inputs[i].type) && use->inputs[i].type != DK_BOOL)
            return error_set(err, DK_ETYPE, "%s needs numbers, not %s: convert them with astype",
                             use->function->name, dk_type_name(use->inputs[i].type));
    return DK_OK;
}

static dk_status float_rule(struct function_use *use, dk_error *err)
{
    use->type = use->inputs[0].type == DK_FLOAT32 ? DK_FLOAT32 : DK_FLOAT64;
    return check_numbers(use, err);
}

static dk_status same_type_rule(struct function_use *use, dk_error *err)
{
    use->type = use->inputs[0].type;
    return check_numbers(use, err);
}

static dk_status rounding_rule(struct function_use *use, dk_error *err)
{
    use->is_first = !type_is_float(use->inputs[0].type);
    return same_type_rule(use, err);
}

static dk_status math_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    if (ninputs == 2)
        return math_binary_apply((enum math_binary)function->op, inputs[0], inputs[1], out, err);
    if (type_is_float(out->type))
        return math_unary_apply((enum math_unary)function->op, inputs[0], out, err);
    return (function->op == MATH_sign ? math_integer_sign : cast_apply)(inputs[0], out, err);
}

static dk_status square_kernel(const struct column_function *function,
                               const struct view *const *inputs, int32_t ninputs, struct vec *out,
                               dk_error *err)
{
    (void)function, (void)ninputs;
    return binary_apply(OP_MUL, inputs[0], inputs[0], out, err);
}

static dk_status class_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_BOOL;
    return check_numbers(use, err);
}

static dk_status class_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    (void)ninputs;
    return math_classify(function->op, inputs[0], out, err);
}

static dk_status two_floats_rule(struct function_use *use, dk_error *err)
{
    DK_TRY(check_numbers(use, err));
    return binary_rule_of(OP_DIV, use, err);
}

static dk_status extreme_rule(struct function_use *use, dk_error *err)
{
    DK_TRY(check_numbers(use, err));
    return binary_rule_of(OP_ADD, use, err);
}

static dk_status extreme_kernel(const struct column_function *function,
                                const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                dk_error *err)
{
    (void)ninputs;
    return math_extreme(function->op, inputs[0], inputs[1], out, err);
}

#define OF_ONE(called, number, its_rule, its_kernel, says)                                         \
    {                                                                                              \
        .name = #called, .op = number, .help = says, .least = 1, .most = 1,                        \
        .fails = FAILS_ON_TIMES, .rule = its_rule, .kernel = its_kernel                            \
    }
#define OF_TWO(called, number, its_rule, its_kernel, says)                                         \
    {                                                                                              \
        .name = #called, .op = number, .help = says, .parameters = "other", .least = 2, .most = 2, \
        .fails = FAILS_ON_TIMES, .rule = its_rule, .kernel = its_kernel                            \
    }
#define OF_FLOAT(name, function, help) OF_ONE(name, MATH_##name, float_rule, math_kernel, help),
#define ROUNDING(name, function, help) OF_ONE(name, MATH_##name, rounding_rule, math_kernel, help),
#define OF_FLOATS(name, function, help)                                                            \
    OF_TWO(name, MATH_##name, two_floats_rule, math_kernel, help),

const struct column_function number_functions[] = {
    {.name = "abs",
     .id = FUNCTION_ABS,
     .fails = FAILS_ON_TIMES,
     .is_strict = true,
     .widens = WIDENS_NARROW,
     .checked = "checked_abs",
     .nulls = NULLS_OF_OPERANDS,
     .op = OP_ABS,
     .help = "The value without its sign.",
     .least = 1,
     .most = 1,
     .rule = unary_rule,
     .kernel = unary_kernel},
    {.name = "round",
     .id = FUNCTION_ROUND,
     .fails = FAILS_ON_TIMES,
     .help = "Rounded to `decimals` places; ties go to the even digit.",
     .parameters = "decimals",
     .least = 1,
     .most = 2,
     .rule = round_rule,
     .kernel = round_kernel},
    OF_ONE(sign, MATH_sign, same_type_rule, math_kernel, "-1, 0 or 1, in the type of the value."),
    OF_ONE(square, 0, same_type_rule, square_kernel, "The value times itself."),
    OF_ONE(isnan, OP_ISNA, class_rule, unary_kernel, "Whether the number is missing."),
    OF_ONE(isinf, true, class_rule, class_kernel, "Whether the number is infinite."),
    OF_ONE(isfinite, false, class_rule, class_kernel,
           "Whether it is neither infinite nor missing."),
    OF_TWO(maximum, true, extreme_rule, extreme_kernel, "The greater one; missing if one is."),
    OF_TWO(minimum, false, extreme_rule, extreme_kernel, "The lesser one; missing if one is."),
    /* clang-format off */
    MATH_UNARY_LIST(OF_FLOAT)
    MATH_ROUNDING_LIST(ROUNDING)
    MATH_BINARY_LIST(OF_FLOATS)
    {0},
    /* clang-format on */
};
