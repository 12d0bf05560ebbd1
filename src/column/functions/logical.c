/* Kernels of logical types. Programs have plain types only, so the logical types of the inputs
 * follow them as literals. frame/expr/logical.h builds these calls. */
#include "column/functions/rules.h"

#include "column/kernels/elementwise/binary.h"
#include "column/kernels/elementwise/operand.h"
#include "column/logical/scaled.h"
#include "column/logical/values.h"
#include "column/logical/wide_time.h"

static dk_type type_in(const struct view *literal)
{
    return (dk_type)(uint32_t)view_int(literal, 0);
}

/* The type that input `literal` names; DK_TYPE_COUNT: none. */
static dk_type named_type(const struct function_use *use, int32_t literal)
{
    const struct function_input *input = &use->inputs[literal];
    if (!has_value(input) || input->type != DK_INT64)
        return DK_TYPE_COUNT;
    dk_type type = type_in(input->value);
    return type_is_storage(type_plain(type)) ? type : DK_TYPE_COUNT;
}

/* The same if input `values` is stored so. */
static dk_type type_of(const struct function_use *use, int32_t values, int32_t literal)
{
    dk_type type = named_type(use, literal);
    return type_plain(type) == use->inputs[values].type ? type : DK_TYPE_COUNT;
}

static dk_status check(const struct function_use *use, bool is_sound, dk_error *err)
{
    if (is_sound && use->type != DK_TYPE_COUNT)
        return DK_OK;
    return error_set(err, DK_ETYPE, "%s is internal: call the function without 'logical.'",
                     use->function->name);
}

/* ---- two operands ---- */

static bool is_scaled(dk_type type)
{
    return type_is_decimal(type) || type == DK_INT64;
}

static dk_status scaled_rule(struct function_use *use, dk_error *err)
{
    enum binary_op op = (enum binary_op)use->function->op;
    dk_type a = type_of(use, 0, 2), b = type_of(use, 1, 3);
    bool are_numbers = is_scaled(a) && is_scaled(b);
    use->type = binary_is_compare(op) ? DK_BOOL : scaled_result_type(op, a, b);
    return check(use,
                 are_numbers || (binary_is_compare(op) ? logical_times_are_alike(a, b)
                                                       : type_is_wide(a) && type_is_wide(b)),
                 err);
}

static dk_status scaled_kernel(const struct column_function *function,
                               const struct view *const *inputs, int32_t ninputs, struct vec *out,
                               dk_error *err)
{
    enum binary_op op = (enum binary_op)function->op;
    struct scaled a = {inputs[0], type_in(inputs[2])}, b = {inputs[1], type_in(inputs[3])};
    (void)ninputs;
    return (binary_is_compare(op) ? scaled_compare : scaled_apply)(op, a, b, out, err);
}

/* ---- casts ---- */

/* (values, their type, the type of the result, what errors call the values) */
static dk_status cast_rule(struct function_use *use, dk_error *err)
{
    use->type = named_type(use, 2);
    bool is_named = has_value(&use->inputs[3]) && use->inputs[3].type == DK_TEXT;
    return check(use, is_named && logical_can_cast(type_of(use, 0, 1), use->type), err);
}

static dk_status cast_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    (void)function, (void)ninputs;
    struct word origin = word_at(inputs[3], 0);
    dk_status status = logical_cast(inputs[0], type_in(inputs[1]), out, type_in(inputs[2]), err);
    if (status != DK_OK && status != DK_ENOMEM && origin.nbytes)
        error_prefix(err, "%.*s", (int)origin.nbytes, origin.bytes);
    return status;
}

/* (date32 values, the type of the result) */
static dk_status widen_rule(struct function_use *use, dk_error *err)
{
    use->type = named_type(use, 1);
    bool is_date = use->type == DATE_TYPE || use->type == type_widened(DATE_TYPE);
    return check(use, is_date && use->inputs[0].type == DK_INT32, err);
}

static dk_status widen_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    (void)function, (void)ninputs;
    return logical_cast(inputs[0], DATE32_TYPE, out, type_in(inputs[1]), err);
}

/* ---- decimals, row by row ---- */

enum decimal_op { DECIMAL_NEG, DECIMAL_ABS, DECIMAL_ROUND, DECIMAL_MEAN };

/* (values, their type, the type of the result, [the digits to round to, or the counts]) */
static dk_status decimal_rule(struct function_use *use, dk_error *err)
{
    const struct function_input *more = &use->inputs[3];
    dk_type from = type_of(use, 0, 1);
    use->type = named_type(use, 2);
    bool is_sound = type_is_decimal(from) && type_is_decimal(use->type) &&
                    (use->ninputs == 3 || more->type == DK_INT64);
    if (use->function->op == DECIMAL_ROUND)
        is_sound = is_sound && has_value(more) &&
                   decimal_magnitude(view_int(more->value, 0)) <= DECIMAL_DIGITS_MAX;
    return check(use, is_sound, err);
}

/* To a multiple of 10^ndropped, from half way to the even one. False: that has too many digits. */
static bool round_value(int128 *value, int ndropped)
{
    if (ndropped <= 0 || ndropped > DECIMAL_DIGITS_MAX) {
        *value = ndropped <= 0 ? *value : 0;
        return true;
    }
    uint128 step = decimal_power(ndropped), magnitude = decimal_magnitude(*value);
    uint128 steps = magnitude / step, rest = magnitude - steps * step;
    steps += rest > step / 2 || (rest == step / 2 && steps % 2);
    if (steps * step >= decimal_power(DECIMAL_DIGITS_MAX))
        return false;
    *value = decimal_with_sign(steps * step, *value < 0);
    return true;
}

/* False: the result has too many digits. */
static bool compute_decimal(enum decimal_op op, int64_t argument, int scale, int128 *value)
{
    uint128 magnitude = decimal_magnitude(*value);
    if (magnitude >= decimal_power(DECIMAL_DIGITS_MAX))
        return false;
    if (op == DECIMAL_ROUND)
        return round_value(value, scale - (int)argument);
    if (op == DECIMAL_MEAN) /* from half way away from zero, as in Arrow */
        magnitude = (magnitude + (uint64_t)argument / 2) / (uint64_t)argument;
    *value = decimal_with_sign(magnitude, op != DECIMAL_ABS && (*value < 0) != (op == DECIMAL_NEG));
    return true;
}

static dk_status decimal_kernel(const struct column_function *function,
                                const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                dk_error *err)
{
    const struct view *in = inputs[0], *more = inputs[ninputs - 1];
    enum decimal_op op = (enum decimal_op)function->op;
    dk_type from = type_in(inputs[1]), to = type_in(inputs[2]);
    int64_t nrows = operand_rows(in, more);
    dk_status status = vec_reset(out, 0);
    for (int64_t i = 0; i < nrows && status == DK_OK; i++) {
        int64_t row = in->nrows == 1 ? 0 : i, argument = view_int(more, more->nrows == 1 ? 0 : i);
        int128 given = decimal_at(in, row), value = given;
        if (view_is_null(in, row) || (op == DECIMAL_MEAN && argument <= 0)) {
            status = vec_append_null(out);
            continue;
        }
        if (!compute_decimal(op, argument, decimal_scale(from), &value) ||
            !decimal_rescale(value, decimal_scale(from), decimal_scale(to), &value) ||
            !decimal_fits(value, to))
            return error_set(err, DK_EOVERFLOW,
                             "%s of %s does not fit into %s: convert to a larger precision or to "
                             "float64 with astype()",
                             function->name + strlen("logical."),
                             logical_value_text(from, given).text, logical_type_name(to).text);
        status = decimal_append(out, value);
    }
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- wide timestamps ---- */

enum fold_part { FOLD_TIMESTAMP, FOLD_YEARS };

static dk_status fold_rule(struct function_use *use, dk_error *err)
{
    dk_type type = type_of(use, 0, 1), narrow = type_plain(type_narrowed(type));
    use->type = use->function->op == FOLD_YEARS ? DK_INT32 : narrow;
    return check(use, type_is_wide(type) && type_base(narrow) == DK_TIMESTAMP, err);
}

static dk_status fold_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    const struct view *in = inputs[0];
    dk_type type = type_in(inputs[1]);
    (void)ninputs;
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        int64_t count = view_is_null(in, i) ? 0 : view_int(in, i);
        struct folded_time time = wide_time_fold(type, count);
        if (function->op == FOLD_TIMESTAMP)
            ((int64_t *)out->data)[i] = time.ns;
        else if (decimal_magnitude(time.years) < INT32_MAX - 3000)
            ((int32_t *)out->data)[i] = (int32_t)time.years;
        else
            return error_set(err, DK_EOVERFLOW, "the year of %s does not fit into int32",
                             logical_value_text(type, count).text);
        if (view_is_null(in, i))
            vec_set_null(out, i);
    }
    return DK_OK;
}

#define LOGICAL(called, family, number, count, names, ...)                                         \
    {                                                                                              \
        .name = "logical." called, .op = (number), .help = __VA_ARGS__, .parameters = (names),     \
        .least = (count), .most = (count), .rule = family##_rule, .kernel = family##_kernel        \
    }
#define SCALED(called, number, failure)                                                            \
    LOGICAL(called, scaled, number, 4, "other type other_type", "Of decimals or wide times.",      \
            .fails = (failure))

const struct column_function logical_functions[] = {
    SCALED("add", OP_ADD, FAILS_AT_FULL_PRECISION),
    SCALED("sub", OP_SUB, FAILS_AT_FULL_PRECISION),
    SCALED("mul", OP_MUL, FAILS_AT_FULL_PRECISION),
    SCALED("div", OP_DIV, FAILS_ON_VALUES),
    SCALED("eq", OP_EQ, FAILS_NEVER),
    SCALED("ne", OP_NE, FAILS_NEVER),
    SCALED("lt", OP_LT, FAILS_NEVER),
    SCALED("le", OP_LE, FAILS_NEVER),
    SCALED("gt", OP_GT, FAILS_NEVER),
    SCALED("ge", OP_GE, FAILS_NEVER),
    LOGICAL("cast", cast, 0, 4, "type dtype origin", "The values as another type.",
            .id = FUNCTION_LOGICAL_CAST, .fails = FAILS_IF_NARROWED),
    {.name = "logical.widen_dates",
     .id = FUNCTION_WIDEN_DATES,
     .fails = FAILS_NEVER,
     .help = "The date32 values in 8 bytes.",
     .parameters = "dtype",
     .least = 2,
     .most = 2,
     .nulls = NULLS_UNCHANGED,
     .rule = widen_rule,
     .kernel = widen_kernel},
    LOGICAL("neg", decimal, DECIMAL_NEG, 3, "type dtype", "The negative of a decimal."),
    LOGICAL("abs", decimal, DECIMAL_ABS, 3, "type dtype", "A decimal without its sign."),
    LOGICAL("round", decimal, DECIMAL_ROUND, 4, "type dtype decimals", "A rounded decimal."),
    LOGICAL("mean", decimal, DECIMAL_MEAN, 4, "type dtype count", "A sum divided by its count."),
    LOGICAL("fold", fold, FOLD_TIMESTAMP, 2, "type", "The timestamp in a year of its calendar.",
            .fails = FAILS_NEVER),
    LOGICAL("folded_years", fold, FOLD_YEARS, 2, "type", "The years by which fold moves it."),
    {0},
};
