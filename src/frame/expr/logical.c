#include "frame/expr/logical.h"

#include <stdio.h>

#include <cdask/types.h>

#include "column/functions/rules.h"
#include "column/kernels/elementwise/binary.h"
#include "column/kernels/temporal/datetime.h"
#include "column/logical/scaled.h"
#include "column/logical/values.h"
#include "column/types/label.h"
#include "frame/expr/build.h"
#include "frame/expr/date32.h"
#include "frame/expr/nullable.h"
#include "frame/expr/operate.h"
#include "frame/expr/unset.h"

#define PREFIX "logical."

/* ---- literals ---- */

/* Takes `value`. NULL: out of memory. */
static const struct col *intern_literal(dk_context *dk, dk_type type, struct column *value,
                                        const char *text)
{
    struct col wanted = {.kind = COL_LITERAL, .type = type, .literal = value, .text = text};
    return col_intern(dk->expressions, &wanted);
}

static const struct col *stored_literal(dk_context *dk, dk_type type, int128 value,
                                        const char *text)
{
    struct vec vec;
    struct column *column = NULL;
    vec_init(&vec, dk->memory, type_plain(type));
    bool is_made = decimal_append(&vec, value) == DK_OK && vec_freeze(&vec, &column) == DK_OK;
    vec_deinit(&vec);
    return is_made ? intern_literal(dk, type, column, text) : NULL;
}

const struct col *logical_literal(dk_context *dk, dk_type type, int128 value)
{
    return stored_literal(dk, type, value, logical_value_text(type, value).text);
}

const struct col *type_literal(dk_context *dk, dk_type type)
{
    type = type_without_arrow(type);
    return stored_literal(dk, DK_INT64, (uint32_t)type, logical_type_name(type).text);
}

static dk_frame decimal_literal(dk_context *dk, const char *text)
{
    int128 value = 0;
    int scale = 0;
    if (!text || !decimal_parse((struct word){text, strlen(text)}, &value, &scale))
        return frame_fail(dk, DK_EPARSE,
                          "'%s' is not a decimal: write it as -12.50, with at most 38 digits",
                          text ? text : "");
    int precision = decimal_count_digits(value);
    dk_type type = decimal_type(precision > scale ? precision : scale, scale, false);
    return frame_series(dk, NULL, NULL, logical_literal(dk, type, value));
}

dk_frame dk_decimal(dk_context *dk, const char *text)
{
    NEED_CONTEXT(dk);
    building_begin(dk);
    return hand_out(decimal_literal(dk, text));
}

static dk_frame binary_literal(dk_context *dk, const char *bytes, size_t nbytes)
{
    char shown[48];
    struct vec vec;
    struct column *column = NULL;
    if (!bytes && nbytes)
        return frame_fail(dk, DK_EINVAL, "dk_binary: `bytes` is NULL, but `nbytes` is %zu", nbytes);
    (void)snprintf(shown, sizeof(shown), "<%zu bytes>", nbytes);
    vec_init(&vec, dk->memory, DK_TEXT);
    bool is_made = vec_append_text(&vec, nbytes ? bytes : "", nbytes) == DK_OK &&
                   vec_freeze(&vec, &column) == DK_OK;
    vec_deinit(&vec);
    return frame_series(dk, NULL, NULL,
                        is_made ? intern_literal(dk, BINARY_TYPE, column, shown) : NULL);
}

dk_frame dk_binary(dk_context *dk, const void *bytes, size_t nbytes)
{
    NEED_CONTEXT(dk);
    building_begin(dk);
    return hand_out(binary_literal(dk, bytes, nbytes));
}

static bool is_literal(const struct col *column)
{
    return column->kind == COL_LITERAL && column->literal->view.nrows == 1;
}

static bool is_missing_literal(const struct col *column)
{
    return is_literal(column) && !view_is_valid(&column->literal->view, 0);
}

/* ---- calls ---- */

/* Calls "logical.`name`". An input is NULL if there was no memory for it. */
static dk_status call_kernel(dk_context *dk, const char *name, const struct col *const *inputs,
                             int32_t ninputs, dk_type type, const struct col **out, dk_error *err)
{
    char whole[32];
    const struct column_function *function = NULL;
    (void)snprintf(whole, sizeof(whole), PREFIX "%s", name);
    for (int32_t i = 0; i < ninputs; i++)
        if (!inputs[i])
            return error_nomem(err);
    DK_TRY(function_get(whole, &function, err));
    return column_call_stored(dk, function, inputs, ninputs, type, out, err);
}

static dk_status call_named(dk_context *dk, const char *name, const struct col *const *inputs,
                            int32_t ninputs, const struct col **out, dk_error *err)
{
    const struct column_function *function = NULL;
    DK_TRY(function_get(name, &function, err));
    return column_call(dk, function, inputs, ninputs, out, err);
}

/* ---- casts ---- */

/* Whether every stored value stays as it is, and is one of the new type. */
static bool keeps_values(dk_type from, dk_type to)
{
    if (type_is_decimal(from) && type_is_decimal(to))
        return type_plain(from) == type_plain(to) && decimal_scale(from) == decimal_scale(to) &&
               decimal_precision(from) <= decimal_precision(to);
    return type_without_arrow(from) == type_without_arrow(to);
}

/* "column 'price'" as a literal, for errors of values that come from it. NULL: out of memory. */
static const struct col *origin_literal(dk_context *dk, const struct col *column)
{
    char text[LABEL_SHOWN_MAX + 40] = "", room[LABEL_SHOWN_MAX];
    bool is_computed = false;
    while (column->a || (column->kind == COL_CALL && column->ninputs)) {
        is_computed |=
            (column->kind == COL_CALL && !date32_of(column)) || column->kind == COL_AGGREGATE;
        column = column->a ? column->a
                           : column->inputs[column->ninputs > 1 && is_literal(column->inputs[0])];
    }
    const char *name = column->kind == COL_SOURCE  ? column->text
                       : column->kind == COL_INDEX ? column->rows->index_fields.name
                                                   : NULL;
    if (name && *name)
        (void)snprintf(text, sizeof(text), "%scolumn '%s'",
                       is_computed ? "a value computed from " : "", label_shown(name, room));
    const struct dk_expression *literal = text_literal(dk, text).expression;
    return literal->error ? NULL : literal->columns[0];
}

/* The date32 column that has the values of `column`, if a cast to `type` can begin with it and
 * only has to widen or mark it; else NULL. */
static const struct col *days_for_cast(const struct col *column, dk_type type)
{
    if (!type_is_date(type_narrowed(type)) || !logical_times_are_alike(column->type, type) ||
        column->kind == COL_LITERAL)
        return NULL;
    if (type_is_date32(column->type))
        return column;
    /* A wide date may be outside the range of "date", which the cast has to report. */
    bool keeps_unit = date32_of(column) && type_is_wide(type) &&
                      date32_counts_per_day(column) * type_tick_ns(column->type) == NS_PER_DAY;
    return keeps_unit ? date32_of(column) : NULL;
}

static dk_status cast_days(dk_context *dk, const struct col *days, dk_type type,
                           const struct col **out, dk_error *err)
{
    DK_TRY(column_mark(dk, days, type_is_date32(type) ? type : DATE32_TYPE, out, err));
    if (!type_is_date32(type))
        *out = date32_widen(dk, *out, type);
    return *out ? DK_OK : error_nomem(err);
}

dk_status logical_cast_col(dk_context *dk, const struct col *column, dk_type type,
                           const struct col **out, dk_error *err)
{
    struct column *value = NULL;
    dk_type from = column->type;
    if (keeps_values(from, type))
        return column_mark(dk, column, type, out, err);
    if (days_for_cast(column, type))
        return cast_days(dk, days_for_cast(column, type), type, out, err);
    if (!logical_can_cast(from, type) && !is_missing_literal(column))
        return error_set(err, DK_ETYPE, "cannot convert %s to %s", logical_type_name(from).text,
                         logical_type_name(type).text);
    if (!is_literal(column)) {
        const struct col *inputs[] = {column, type_literal(dk, from), type_literal(dk, type),
                                      origin_literal(dk, column)};
        return call_kernel(dk, "cast", inputs, 4, type, out, err);
    }
    if (is_missing_literal(column)) {
        struct vec missing;
        vec_init(&missing, dk->memory, type_plain(type));
        bool is_made = vec_append_null(&missing) == DK_OK && vec_freeze(&missing, &value) == DK_OK;
        vec_deinit(&missing);
        if (!is_made)
            return error_nomem(err);
    } else {
        DK_TRY(logical_cast_column(dk->memory, &column->literal->view, from, type, &value, err));
    }
    *out = intern_literal(dk, type, value, column->text);
    return *out ? DK_OK : error_nomem(err);
}

static dk_status lower_astype(const struct logical_call *call, const struct col **out)
{
    const struct col *name = call->inputs[1];
    if (!is_literal(name) || name->type != DK_TEXT)
        return DK_OK;
    struct word word = word_at(&name->literal->view, 0);
    dk_type type = type_named(word.bytes, word.nbytes);
    if (!type_is_logical(type) && !type_is_logical(call->inputs[0]->type))
        return DK_OK;
    return logical_cast_col(call->dk, call->inputs[0], type, out, call->err);
}

/* ---- arithmetic ---- */

dk_status logical_call_floats(const struct logical_call *call, const struct col **out)
{
    const struct col *inputs[FUNCTION_INPUTS_MAX] = {NULL};
    for (int32_t i = 0; i < call->ninputs; i++) {
        dk_type type = call->inputs[i]->type;
        dk_type real =
            type_is_arrow_decimal(type) ? type_with_arrow(type_with_na(DK_FLOAT64)) : DK_FLOAT64;
        inputs[i] = call->inputs[i];
        if (type_is_decimal(type))
            DK_TRY(logical_cast_col(call->dk, inputs[i], real, &inputs[i], call->err));
    }
    return column_call(call->dk, call->function, inputs, call->ninputs, out, call->err);
}

/* Kernels take decimals and int64. Of other integers, the result's precision needs the digits. */
static dk_status widen_integer(const struct logical_call *call, const struct col **column,
                               dk_type *type)
{
    if (!type_is_integral(*type))
        return DK_OK;
    if (type_plain(*type) == DK_INT64) {
        *type = DK_INT64;
        return DK_OK;
    }
    *type = decimal_type(decimal_precision(*type), 0, false);
    return logical_cast_col(call->dk, *column, *type, column, call->err);
}

dk_status logical_call_scaled(const struct logical_call *call, const struct col *a,
                              const struct col *b, const dk_type types[2], const struct col **out)
{
    enum binary_op op = (enum binary_op)call->function->op;
    dk_type left = types[0], right = types[1];
    /* Nullable integers lose their <NA> when they become decimals. */
    dk_type truth = nullable_result(call->function, (const struct col *[]){a, b}, 2, DK_BOOL);
    DK_TRY(widen_integer(call, &a, &left));
    DK_TRY(widen_integer(call, &b, &right));
    dk_type type = binary_is_compare(op) ? truth : scaled_result_type(op, left, right);
    if (type == DK_TYPE_COUNT)
        return error_set(call->err, DK_ETYPE, "cannot apply %s to %s and %s%s",
                         call->function->symbol, logical_type_name(left).text,
                         logical_type_name(right).text,
                         op == OP_MUL ? ": the scale would be above 38; round() first" : "");
    if (type_is_arrow(left) || type_is_arrow(right))
        type = type_with_arrow(type);
    const struct col *inputs[] = {a, b, type_literal(call->dk, left),
                                  type_literal(call->dk, right)};
    return call_kernel(call->dk, call->function->name, inputs, 4, type, out, call->err);
}

/* An integer literal has the digits that it shows, which keeps results in 64 bits. It has those of
 * its type where Arrow's dtype shows them, and in a divisor, where they decide the scale. */
static dk_status narrow_literal(const struct logical_call *call, int32_t i, const struct col **out)
{
    const struct col *literal = *out = call->inputs[i];
    if (!is_literal(literal) || literal->type != DK_INT64 || is_missing_literal(literal) ||
        type_is_arrow_decimal(call->inputs[1 - i]->type) || (i && call->function->op == OP_DIV))
        return DK_OK;
    int64_t value = view_int(&literal->literal->view, 0);
    *out = logical_literal(call->dk, decimal_type(decimal_count_digits(value), 0, false), value);
    return *out ? DK_OK : error_nomem(call->err);
}

static dk_status lower_decimal_arithmetic(const struct logical_call *call, const struct col **out)
{
    const struct col *sides[2] = {NULL, NULL};
    dk_type common = logical_common_type(call->inputs[0]->type, call->inputs[1]->type);
    if (common == DK_FLOAT64)
        return logical_call_floats(call, out);
    if (common == DK_TYPE_COUNT || call->function->op > OP_DIV)
        return DK_OK;
    DK_TRY(narrow_literal(call, 0, &sides[0]));
    DK_TRY(narrow_literal(call, 1, &sides[1]));
    return logical_call_scaled(call, sides[0], sides[1],
                               (dk_type[]){sides[0]->type, sides[1]->type}, out);
}

/* Both sides get the finer unit. If that is nanoseconds, the plain function takes them. */
static dk_status lower_time_arithmetic(const struct logical_call *call, const struct col **out)
{
    const struct col *sides[2] = {call->inputs[0], call->inputs[1]};
    enum time_unit unit = UNIT_S;
    for (int i = 0; i < 2; i++) {
        dk_type narrow = type_narrowed(sides[i]->type);
        if (!type_is_temporal(narrow) || call->function->op > OP_SUB)
            return DK_OK;
        unit = !type_is_date(narrow) && type_unit(narrow) < unit ? type_unit(narrow) : unit;
    }
    for (int i = 0; i < 2; i++) {
        dk_type narrow = type_plain(type_narrowed(sides[i]->type));
        dk_type type = type_widened(time_type(type_base(narrow), unit, type_zone(narrow)));
        type = type_is_arrow(sides[i]->type) ? type_with_arrow(type) : type;
        if (type_is_wide(type) || type_is_wide(sides[i]->type))
            DK_TRY(logical_cast_col(call->dk, sides[i], type, &sides[i], call->err));
    }
    if (unit == UNIT_NS)
        return column_call(call->dk, call->function, sides, 2, out, call->err);
    return logical_call_scaled(call, sides[0], sides[1],
                               (dk_type[]){sides[0]->type, sides[1]->type}, out);
}

/* As round() of Python, the result has that scale. An Arrow-backed column keeps its type. */
static dk_status lower_round(const struct logical_call *call, const struct col **out)
{
    const struct col *column = call->inputs[0], *given = call->inputs[call->ninputs - 1];
    dk_type type = column->type;
    if (call->ninputs == 2 && (!is_literal(given) || given->type != DK_INT64))
        return error_set(call->err, DK_ETYPE, "round: the number of decimals has to be an integer");
    int64_t ndigits = call->ninputs == 2 ? view_int(&given->literal->view, 0) : 0;
    if (decimal_magnitude(ndigits) > DECIMAL_DIGITS_MAX)
        return error_set(call->err, DK_ETYPE, "round: decimals have at most 38 digits");
    int scale = ndigits < 0 ? 0 : (int)ndigits;
    int ninteger = decimal_precision(type) - decimal_scale(type);
    int precision = (ninteger < 0 ? 0 : ninteger) + 1 + scale;
    if (!type_is_arrow_decimal(type))
        type = decimal_type(precision < DECIMAL_DIGITS_MAX ? precision : DECIMAL_DIGITS_MAX, scale,
                            false);
    const struct col *inputs[] = {column, type_literal(call->dk, column->type),
                                  type_literal(call->dk, type),
                                  logical_literal(call->dk, DK_INT64, ndigits)};
    return call_kernel(call->dk, "round", inputs, 4, type, out, call->err);
}

static dk_status lower_sign(const struct logical_call *call, const struct col **out)
{
    const struct col *column = call->inputs[0], *type = type_literal(call->dk, column->type);
    return call_kernel(call->dk, call->function->name, (const struct col *[]){column, type, type},
                       3, column->type, out, call->err);
}

/* ---- where, mask, fillna ---- */

/* `*other` in the type of the column if that holds it exactly, as 2.0 counts as 2 in pandas. */
static dk_status adapt_literal(const struct logical_call *call, dk_type type,
                               const struct col **other)
{
    const struct col *adapted = NULL;
    bool is_exact = false;
    if (is_missing_literal(*other) && type_is_logical(type))
        return logical_cast_col(call->dk, *other, type, other, call->err);
    if (!is_literal(*other) || !type_is_logical(type) || (*other)->type == DK_TEXT)
        return DK_OK;
    DK_TRY(logical_bound(call->dk, *other, type, false, &adapted, &is_exact, call->err));
    *other = adapted && is_exact ? adapted : *other;
    return DK_OK;
}

static dk_status lower_choice(const struct logical_call *call, const struct col **out)
{
    const struct col *inputs[3] = {NULL};
    int32_t last =
        call->ninputs == 3 || call->function->id == FUNCTION_FILLNA ? call->ninputs - 1 : 0;
    memcpy(inputs, call->inputs, (size_t)call->ninputs * sizeof(*inputs));
    DK_TRY(adapt_literal(call, inputs[0]->type, &inputs[last]));
    dk_type type = logical_common_type(inputs[0]->type, inputs[last]->type);
    if (type == DK_FLOAT64)
        return logical_call_floats(call, out);
    if (type == DK_TYPE_COUNT || (last != 1 && type_is_logical(inputs[1]->type)))
        return DK_OK;
    for (int32_t i = 0; i < call->ninputs; i++)
        if (i == 0 || i == last)
            DK_TRY(logical_cast_col(call->dk, inputs[i], type, &inputs[i], call->err));
    return column_call_stored(call->dk, call->function, inputs, call->ninputs, type, out,
                              call->err);
}

/* ---- fields of wide timestamps ---- */

static bool is_field(const struct column_function *function)
{
    return function->id == FUNCTION_DT_FIELD && function->op != DT_BUSINESS_DAY;
}

static dk_status lower_field(const struct logical_call *call, const struct col **out)
{
    dk_context *dk = call->dk;
    const struct col *inputs[] = {call->inputs[0], type_literal(dk, call->inputs[0]->type)};
    const struct col *parts[2] = {NULL, NULL};
    DK_TRY(call_kernel(dk, "fold", inputs, 2, DK_TYPE_COUNT, &parts[0], call->err));
    DK_TRY(column_call(dk, call->function, parts, 1, out, call->err));
    if (call->function->op != DT_YEAR)
        return DK_OK;
    parts[0] = *out;
    DK_TRY(call_kernel(dk, "folded_years", inputs, 2, DK_TYPE_COUNT, &parts[1], call->err));
    return call_named(dk, "add", parts, 2, out, call->err);
}

/* ---- any call ---- */

static bool has_input(const struct logical_call *call, bool (*is_one)(dk_type))
{
    for (int32_t i = 0; i < call->ninputs; i++)
        if (is_one(call->inputs[i]->type))
            return true;
    return false;
}

dk_status logical_lower(const struct logical_call *call, const struct col **out)
{
    const struct column_function *function = call->function;
    dk_type first = call->inputs[0]->type;
    *out = NULL;
    if (call->function->id == FUNCTION_ASTYPE)
        return lower_astype(call, out);
    if (function->kernel == binary_kernel && binary_is_compare((enum binary_op)function->op))
        return logical_lower_comparison(call, out);
    if (!has_input(call, type_is_logical))
        return DK_OK;
    if (function->kernel == binary_kernel && !binary_is_logic((enum binary_op)function->op))
        return has_input(call, type_is_decimal) ? lower_decimal_arithmetic(call, out)
                                                : lower_time_arithmetic(call, out);
    if (call->function->id == FUNCTION_WHERE || call->function->id == FUNCTION_MASK ||
        call->function->id == FUNCTION_FILLNA)
        return lower_choice(call, out);
    if (type_is_decimal(first) && call->function->id == FUNCTION_ROUND)
        return lower_round(call, out);
    if (type_is_decimal(first) &&
        (call->function->id == FUNCTION_NEG || call->function->id == FUNCTION_ABS))
        return lower_sign(call, out);
    if (type_is_wide(first) && type_base(type_narrowed(first)) == DK_TIMESTAMP &&
        is_field(function))
        return lower_field(call, out);
    return DK_OK;
}

/* ---- aggregates ---- */

static const struct col *aggregate_of(dk_context *dk, const struct rowset *rows, enum agg agg,
                                      const struct col *column, dk_type type)
{
    struct col wanted = {
        .kind = COL_AGGREGATE, .type = type, .rows = rows, .number = (int32_t)agg, .a = column};
    return col_intern(dk->expressions, &wanted);
}

/* The mean is a float as in pandas, which has a decimal of Arrow-backed columns only. */
dk_status logical_aggregate(dk_context *dk, const struct rowset *rows, enum agg agg,
                            const struct col *column, const struct col **out, dk_error *err)
{
    dk_type type = column->type;
    dk_type total =
        decimal_type(DECIMAL_DIGITS_MAX, decimal_scale(type), type_is_arrow_decimal(type));
    const struct col *sum = *out = aggregate_of(dk, rows, AGG_DECIMAL_SUM, column, total);
    if (!sum || agg == AGG_SUM)
        return sum ? DK_OK : error_nomem(err);
    const struct col *count = aggregate_of(dk, rows, AGG_COUNT, column, DK_INT64);
    if (!count)
        return error_nomem(err);
    if (type_is_arrow_decimal(type)) {
        const struct col *inputs[] = {sum, type_literal(dk, total), type_literal(dk, type), count};
        return call_kernel(dk, "mean", inputs, 4, type, out, err);
    }
    DK_TRY(logical_cast_col(dk, sum, DK_FLOAT64, &sum, err));
    return call_named(dk, "div", (const struct col *[]){sum, count}, 2, out, err);
}
