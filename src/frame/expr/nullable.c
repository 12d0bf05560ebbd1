#include "frame/expr/nullable.h"

#include <string.h>

#include "column/logical/types.h"
#include "column/nested/type.h"

static bool is_one_of(const char *name, const char *const *names)
{
    while (*names && strcmp(*names, name) != 0)
        names++;
    return *names != NULL;
}

/* Whether the call has `na`, the result for missing strings. */
static bool has_na_argument(const struct column_function *function, const struct col *const *inputs,
                            int32_t ninputs)
{
    return function->takes_na && ninputs > 2 && inputs[2]->type == DK_BOOL;
}

static bool tests_membership(const struct column_function *function)
{
    return function->id == FUNCTION_ISIN || function->id == FUNCTION_ISIN_SET;
}

dk_type nullable_result(const struct column_function *function, const struct col *const *inputs,
                        int32_t ninputs, dk_type found)
{
    /* They say whether values are missing, or which type is wanted. */
    if (function_is_null_test(function) || function->joins_keys ||
        function->id == FUNCTION_ASTYPE || function->id == FUNCTION_TO_NUMERIC ||
        function->id == FUNCTION_ROW_KEY_PART)
        return found;
    if (function->id == FUNCTION_LOOKUP)
        return inputs[2]->type;
    if (function_is_choice(function) &&
        (type_is_carried(inputs[0]->type) || type_base(inputs[0]->type) == DK_CATEGORY))
        return found == type_plain(inputs[0]->type) ? inputs[0]->type : found;
    bool is_nullable = false, is_arrow = false;
    if (tests_membership(function) &&
        (type_base(inputs[0]->type) == DK_TEXT || type_is_temporal(inputs[0]->type)))
        return found;
    int32_t count = function_is_choice(function) ? 1 : ninputs;
    for (int32_t i = 0; i < count; i++) {
        is_nullable |=
            type_is_nullable(inputs[i]->type) && type_base(inputs[i]->type) != DK_CATEGORY;
        is_arrow |= type_is_arrow(inputs[i]->type) || type_is_arrow_decimal(inputs[i]->type);
    }
    if (is_arrow)
        return type_with_arrow(type_with_na(found));
    /* The <NA> of other numbers stay <NA>. */
    if (function_is_choice(function) && function->id != FUNCTION_CLIP && type_is_number(found))
        is_nullable |= type_is_nullable(inputs[ninputs - 1]->type) &&
                       type_is_number(type_plain(inputs[ninputs - 1]->type));
    return is_nullable ? type_with_na(found) : found;
}

const char *nullable_mend(const struct column_function *function, const struct col *const *inputs,
                          int32_t ninputs, dk_type result)
{
    if (type_without_arrow(result) != type_with_na(DK_BOOL) ||
        has_na_argument(function, inputs, ninputs))
        return NULL;
    /* As a plain bool NaN is true. */
    if (function->id == FUNCTION_ASTYPE && type_is_float(type_plain(inputs[0]->type)))
        return "missing_of";
    if (function_is_choice(function) || tests_membership(function) || function->only_adds_nulls ||
        function->id == FUNCTION_ASTYPE || function->id == FUNCTION_LOOKUP)
        return NULL;
    if (function->id == FUNCTION_AND)
        return "missing_and";
    return function->id == FUNCTION_OR ? "missing_or" : "missing_of";
}

static bool is_nothing(const struct col *column)
{
    return column->kind == COL_LITERAL && !view_is_valid(&column->literal->view, 0);
}

/* Whether all inputs that have values, from the first one in steps of `step`, have the same type.
 */
static bool are_alike(const struct col *const *inputs, int32_t ninputs, int32_t step)
{
    for (int32_t i = step; i < ninputs; i += step)
        if (inputs[i]->type != inputs[0]->type && !is_nothing(inputs[i]))
            return false;
    return true;
}

bool foreign_is_key(dk_type type)
{
    return type_is_objects(type) || !type_is_opaque(type);
}

dk_status foreign_check(const struct column_function *function, const struct col *const *inputs,
                        int32_t ninputs, dk_error *err)
{
    for (int32_t i = 0; i < ninputs; i++) {
        if (!type_is_foreign(inputs[i]->type) || function_is_null_test(function) ||
            (function->nulls == NULLS_WITHOUT_OTHER && i != 1 && are_alike(inputs, ninputs, 2)))
            continue;
        if (function->joins_keys
                ? foreign_is_key(inputs[i]->type)
                : function_is_comparison(function) && !type_is_opaque(inputs[i]->type) &&
                      are_alike(inputs, ninputs, 1))
            continue;
        return error_set(
            err, DK_ETYPE,
            "%s: there are no native operations on values of type %s: convert them "
            "with astype(), or call a function with each partition with map_partitions()",
            function->name, logical_type_name(inputs[i]->type).text);
    }
    return DK_OK;
}

dk_status foreign_check_key(dk_type type, const char *what, const char *name, dk_error *err)
{
    if (foreign_is_key(type))
        return DK_OK;
    return error_set(err, DK_ETYPE,
                     "%s%s%s%s: lists and structs cannot be sorted or compared: convert them to "
                     "strings or numbers with astype(), or extract a key with map()",
                     what, name ? " '" : "", name ? name : "", name ? "'" : "");
}

dk_status foreign_aggregate(const char *name, dk_type in, dk_error *err)
{
    static const char *const any[] = {"count", "size", "first", "last", NULL};
    static const char *const ordered[] = {"min", "max", "nunique", NULL};
    if (!type_is_foreign(in) || is_one_of(name, any) ||
        (!type_is_opaque(in) && is_one_of(name, ordered)))
        return DK_OK;
    return error_set(err, DK_ETYPE,
                     "dtype '%s' does not support operation '%s': convert the values to numbers or "
                     "strings with astype() or map(), or leave the column out",
                     dk_type_name(in), name);
}
