/* dk_call(), and the functions that are typed often enough to have names of their own. */
#include <stdio.h>
#include <string.h>

#include "column/logical/types.h"
#include "frame/expr/build.h"
#include "frame/expr/nested.h"
#include "frame/expr/operate.h"
#include "frame/expr/lineage.h"
#include "frame/expr/row_ids.h"
#include "frame/expr/unset.h"
#include "frame/expr/types.h"

dk_frame dk_call(const char *function, const dk_frame *inputs, size_t ninputs)
{
    if (!ninputs)
        return frame_of_nothing();
    NEED_LIST(inputs, ninputs);
    function = function ? function : ""; /* which there is none of */
    building_begin(inputs[0].dk);
    const dk_frame *widest = inputs; /* the first frame, else the first series */
    for (size_t i = 1; i < ninputs; i++)
        if (inputs[i].expression->shape < widest->expression->shape)
            widest = &inputs[i];
    if (strncmp(function, LINEAGE_PREFIX, strlen(LINEAGE_PREFIX)) == 0)
        return hand_out_from(inputs, 1,
                             lineage_call(function + strlen(LINEAGE_PREFIX), inputs, ninputs));
    if (strncmp(function, ROW_IDS_PREFIX, strlen(ROW_IDS_PREFIX)) == 0)
        return hand_out_from(inputs, 1,
                             row_ids_call(function + strlen(ROW_IDS_PREFIX), inputs, ninputs));
    return hand_out_from(widest, 1, call_function(function, inputs, ninputs));
}

const char *dk_function_parameters(const char *function)
{
    const struct column_function *found = function_find(function);
    if (!found)
        return NULL;
    return found->parameters ? found->parameters : "";
}

#define OF_ONE(function, name)                                                                     \
    dk_frame function(dk_frame x)                                                                  \
    {                                                                                              \
        return dk_call(name, &x, 1);                                                               \
    }
#define OF_TWO(function, name)                                                                     \
    dk_frame function(dk_frame a, dk_frame b)                                                      \
    {                                                                                              \
        return dk_call(name, (dk_frame[]){a, b}, 2);                                               \
    }

OF_TWO(dk_add, "add")
OF_TWO(dk_sub, "sub")
OF_TWO(dk_mul, "mul")
OF_TWO(dk_div, "div")
OF_TWO(dk_floordiv, "floordiv")
OF_TWO(dk_mod, "mod")
OF_TWO(dk_pow, "pow")
OF_TWO(dk_eq, "eq")
OF_TWO(dk_ne, "ne")
OF_TWO(dk_lt, "lt")
OF_TWO(dk_le, "le")
OF_TWO(dk_gt, "gt")
OF_TWO(dk_ge, "ge")
OF_TWO(dk_and, "and")
OF_TWO(dk_or, "or")
OF_TWO(dk_xor, "xor")
OF_ONE(dk_neg, "neg")
OF_ONE(dk_abs, "abs")
OF_ONE(dk_not, "not")
OF_ONE(dk_isna, "isna")
OF_ONE(dk_notna, "notna")

/* Calls a function of one column that is told a word. */
static dk_frame call_with_text(const char *function, dk_frame x, const char *text)
{
    NEED_FRAMES(x);
    building_begin(x.dk);
    return hand_out_from(&x, 1,
                         call_function(function, (dk_frame[]){x, text_literal(x.dk, text)}, 2));
}

/* A series whose values stand for those of a carried type, or get the categories of `type`. */
static dk_frame mark_series(dk_frame x, dk_type type)
{
    dk_error err = {0};
    const struct col *column = NULL;
    const struct dk_expression *series = x.expression;
    if (series->error)
        return x;
    if (!is_series(x))
        return frame_fail(x.dk, DK_EINVAL, "astype: only a series can be converted to %s",
                          dk_type_name(type));
    if ((type_base(type) == DK_CATEGORY ? categories_cast : column_mark)(
            x.dk, series->columns[0], type, &column, &err) != DK_OK)
        return frame_error(x.dk, &err);
    return frame_series(x.dk, series->rows, series->names[0], column);
}

/* Integers become wide times and times of day as they are: as counts of their unit. */
static bool are_counts(dk_frame x, dk_type type)
{
    return (type_is_wide(type) || type_is_time_of_day(type)) && !x.expression->error &&
           is_series(x) && type_is_integral(x.expression->columns[0]->type);
}

static dk_frame decode_series(dk_frame x, dk_type type)
{
    const struct col *decoded = NULL;
    dk_error err = {0};
    if (nested_decoded(x.dk, x.expression->columns[0], type, &decoded, &err) != DK_OK)
        return frame_error(x.dk, &err);
    return frame_series(x.dk, decoded->rows, x.expression->names[0], decoded);
}

/* Strings are taken for encoded rows. Nested values can only get other flags. */
static dk_frame as_nested_type(dk_frame x, dk_type type)
{
    if (x.expression->error || !is_series(x))
        return mark_series(x, type);
    dk_type from = x.expression->columns[0]->type;
    const struct nested_type *own = nested_tree_of(x.dk, from),
                             *wanted = nested_tree_of(x.dk, type);
    if (wanted && from == DK_TEXT && type_plain(type) != DK_TEXT)
        return decode_series(x, type);
    if (wanted && (own ? nested_types_equal(own, wanted) : from == type_plain(type)))
        return mark_series(x, type);
    return frame_fail(x.dk, DK_ETYPE, "cannot convert %.200s to %.200s",
                      own ? nested_name_of(x.dk, from) : logical_type_name(from).text,
                      wanted ? nested_name_of(x.dk, type)
                             : "a type that dk_type_nested() did not give");
}

dk_frame as_type(dk_frame x, dk_type type)
{
    if (type_is_nested(type))
        return as_nested_type(x, type);
    if (type_without_categories(type) != type)
        return mark_series(x, type);
    if (type_is_foreign(type) && (!type_is_logical(type) || are_counts(x, type)))
        return mark_series(x, type);
    dk_frame name = text_literal(x.dk, logical_type_name(type).text);
    return call_function("astype", (dk_frame[]){x, name}, 2);
}

dk_frame stored_as(dk_frame x, dk_type type)
{
    return type_is_foreign(type) ? mark_series(x, type) : as_type(x, type);
}

dk_frame dk_astype(dk_frame x, dk_type type)
{
    NEED_FRAMES(x);
    building_begin(x.dk);
    /* Python objects give the strings that stand for them. */
    if (type == DK_TEXT && !x.expression->error && is_series(x) &&
        type_is_objects(x.expression->columns[0]->type))
        return hand_out(mark_series(x, type));
    return hand_out_from(&x, 1, as_type(x, type));
}

dk_frame dk_dt_round(dk_frame series, const char *freq)
{
    return call_with_text("dt.round", series, freq);
}

dk_frame dk_dt_floor(dk_frame series, const char *freq)
{
    return call_with_text("dt.floor", series, freq);
}

dk_frame dk_dt_ceil(dk_frame series, const char *freq)
{
    return call_with_text("dt.ceil", series, freq);
}

dk_frame dk_dt(dk_frame series, const char *field)
{
    char name[64];
    snprintf(name, sizeof(name), "dt.%s", field);
    return dk_call(name, &series, 1);
}
