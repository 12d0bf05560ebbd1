/* Arithmetic, element by element. Also of timestamps and durations; + joins texts. */
#include "column/functions/rules.h"

#include <math.h>

#include "base/error.h"
#include "column/functions/overflow.h"
#include "column/kernels/elementwise/elementwise.h"

static double arithmetic_bound(int32_t op, double x, double y)
{
    if (op == OP_MUL || op == OP_POW)
        return op == OP_MUL ? x * y : pow(fmax(x, 1), y);
    return op == OP_FLOORDIV ? x : op == OP_MOD ? y : x + y;
}

#define ARITHMETIC(called, written, number, null_rule, ...)                                        \
    {                                                                                              \
        .name = called, .symbol = written, .op = number, .help = __VA_ARGS__,                      \
        .parameters = "other", .least = 2, .most = 2, .nulls = null_rule,                          \
        .bound = arithmetic_bound, .rule = binary_rule, .kernel = binary_kernel                    \
    }

static dk_status checked_kernel(const struct column_function *function,
                                const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                dk_error *err)
{
    DK_TRY((ninputs == 1 ? unary_kernel : binary_kernel)(function, inputs, ninputs, out, err));
    const struct view made = vec_view(out);
    return overflow_check(function, inputs, &made, err);
}

static dk_status checked_rule(struct function_use *use, dk_error *err)
{
    dk_type type = use->inputs[0].type;
    if (!type_is_integer(type) || use->inputs[use->ninputs - 1].type != type)
        return error_set(err, DK_ETYPE, "%s needs integers of one type", use->function->name);
    return (use->ninputs == 1 ? unary_rule : binary_rule)(use, err);
}

#define CHECKED(called, written, number, says)                                                     \
    {                                                                                              \
        .name = called, .symbol = written, .op = number, .help = says, .parameters = "other",      \
        .least = 2, .most = 2, .bound = arithmetic_bound, .rule = checked_rule,                    \
        .kernel = checked_kernel                                                                   \
    }

#define CHECKED_UNARY(called, number, says)                                                        \
    {                                                                                              \
        .name = called, .op = number, .help = says, .least = 1, .most = 1,                         \
        .nulls = NULLS_OF_OPERANDS, .rule = checked_rule, .kernel = checked_kernel                 \
    }

const struct column_function arithmetic_functions[] = {
    ARITHMETIC("add", "+", OP_ADD, NULLS_OF_OPERANDS, "The sum, or the concatenation of strings.",
               .id = FUNCTION_ADD, .fails = FAILS_ON_TIMES, .is_strict = true,
               .widens = WIDENS_NARROW, .checked = "checked_add"),
    ARITHMETIC("sub", "-", OP_SUB, NULLS_OF_OPERANDS, "The difference.", .id = FUNCTION_SUB,
               .fails = FAILS_ON_TIMES, .is_strict = true, .widens = WIDENS_UNSIGNED,
               .checked = "checked_sub"),
    ARITHMETIC("mul", "*", OP_MUL, NULLS_OF_OPERANDS, "The product.", .id = FUNCTION_MUL,
               .fails = FAILS_ON_TIMES, .is_strict = true, .widens = WIDENS_NARROW,
               .checked = "checked_mul"),
    ARITHMETIC("div", "/", OP_DIV, NULLS_MAY_ARISE, "The quotient, as a float.",
               .fails = FAILS_ON_TIMES, .is_strict = true),
    ARITHMETIC("floordiv", "//", OP_FLOORDIV, NULLS_OF_DIVISION, "The quotient, rounded down.",
               .id = FUNCTION_FLOORDIV, .fails = FAILS_ON_TIMES, .widens = WIDENS_NARROW),
    ARITHMETIC("mod", "%", OP_MOD, NULLS_OF_DIVISION,
               "The remainder of floordiv; it has the sign of the divisor.", .id = FUNCTION_MOD,
               .fails = FAILS_ON_TIMES, .widens = WIDENS_NARROW),
    ARITHMETIC("pow", "**", OP_POW, NULLS_MAY_ARISE, "The power.", .id = FUNCTION_POW,
               .fails = FAILS_UNLESS_FLOAT, .widens = WIDENS_NARROW, .checked = "checked_pow"),
    CHECKED("checked_add", "+", OP_ADD, "The sum of integers; an overflow is an error."),
    CHECKED("checked_sub", "-", OP_SUB, "The difference of integers; an overflow is an error."),
    CHECKED("checked_mul", "*", OP_MUL, "The product of integers; an overflow is an error."),
    CHECKED("checked_pow", "**", OP_POW, "The power of integers; an overflow is an error."),
    CHECKED_UNARY("checked_neg", OP_NEG, "The negative of an integer; an overflow is an error."),
    CHECKED_UNARY("checked_abs", OP_ABS, "An integer without its sign; an overflow is an error."),
    {.name = "checked_total",
     .help = "The integer; an error if its float `estimate` shows that it has wrapped around.",
     .parameters = "estimate",
     .least = 2,
     .most = 2,
     .nulls = NULLS_OF_FIRST,
     .rule = overflow_total_rule,
     .kernel = overflow_total_kernel},
    {.name = "with_estimate",
     .id = FUNCTION_WITH_ESTIMATE,
     .help = "The integer; a watched call compares it with its float `estimate`.",
     .parameters = "estimate",
     .least = 2,
     .most = 2,
     .nulls = NULLS_OF_FIRST,
     .rule = overflow_total_rule,
     .kernel = overflow_total_kernel},
    {.name = "neg",
     .id = FUNCTION_NEG,
     .fails = FAILS_ON_TIMES,
     .is_strict = true,
     .widens = WIDENS_UNSIGNED,
     .checked = "checked_neg",
     .symbol = "-",
     .op = OP_NEG,
     .nulls = NULLS_OF_OPERANDS,
     .help = "The negative.",
     .least = 1,
     .most = 1,
     .rule = unary_rule,
     .kernel = unary_kernel},
    {0},
};
