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
    static const char *const searches[] = {"str.contains",   "str.match",    "str.fullmatch",
                                           "str.startswith", "str.endswith", NULL};
    return is_one_of(function->name, searches) && ninputs > 2 && inputs[2]->type == DK_BOOL;
}

dk_type nullable_result(const struct column_function *function, const struct col *const *inputs,
                        int32_t ninputs, dk_type found)
{
    /* They say whether values are missing, or which type is wanted. */
    static const char *const others[] = {"isna",         "notna",   "astype",
                                         "to_numeric",   "row_key", "row_key_with_missing",
                                         "row_key_part", NULL};
    /* Only the first input has values that the result may have. */
    static const char *const choices[] = {"where", "mask", "clip", "fillna", NULL};
    static const char *const replacing[] = {"where", "mask", "fillna", NULL};
    if (is_one_of(function->name, others))
        return found;
    if (strcmp(function->name, "lookup") == 0)
        return inputs[2]->type;
    if (is_one_of(function->name, choices) &&
        (type_is_carried(inputs[0]->type) || type_base(inputs[0]->type) == DK_CATEGORY))
        return found == type_plain(inputs[0]->type) ? inputs[0]->type : found;
    bool is_nullable = false, is_arrow = false;
    if (strncmp(function->name, "isin", 4) == 0 &&
        (type_base(inputs[0]->type) == DK_TEXT || type_is_temporal(inputs[0]->type)))
        return found;
    int32_t count = is_one_of(function->name, choices) ? 1 : ninputs;
    for (int32_t i = 0; i < count; i++) {
        is_nullable |=
            type_is_nullable(inputs[i]->type) && type_base(inputs[i]->type) != DK_CATEGORY;
        is_arrow |= type_is_arrow(inputs[i]->type) || type_is_arrow_decimal(inputs[i]->type);
    }
    if (is_arrow)
        return type_with_arrow(type_with_na(found));
    /* The <NA> of other numbers stay <NA>. */
    if (is_one_of(function->name, replacing) && type_is_number(found))
        is_nullable |= type_is_nullable(inputs[ninputs - 1]->type) &&
                       type_is_number(type_plain(inputs[ninputs - 1]->type));
    return is_nullable ? type_with_na(found) : found;
}

const char *nullable_mend(const struct column_function *function, const struct col *const *inputs,
                          int32_t ninputs, dk_type result)
{
    static const char *const whole[] = {"astype",     "isin",        "isin_set", "where",
                                        "mask",       "clip",        "fillna",   "missing_of",
                                        "missing_or", "missing_and", "lookup",   NULL};
    if (type_without_arrow(result) != type_with_na(DK_BOOL) ||
        has_na_argument(function, inputs, ninputs))
        return NULL;
    /* As a plain bool NaN is true. */
    if (strcmp(function->name, "astype") == 0 && type_is_float(type_plain(inputs[0]->type)))
        return "missing_of";
    if (is_one_of(function->name, whole))
        return NULL;
    if (strcmp(function->name, "and") == 0)
        return "missing_and";
    return strcmp(function->name, "or") == 0 ? "missing_or" : "missing_of";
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
    /* They look at missing values, or choose whole values. */
    static const char *const any[] = {"isna", "notna", NULL}, *const choices[] = {"where", "mask",
                                                                                  NULL};
    static const char *const compared[] = {
        "eq", "ne", "lt", "le", "gt", "ge", "row_key", "row_key_with_missing", NULL};
    for (int32_t i = 0; i < ninputs; i++) {
        if (!type_is_foreign(inputs[i]->type) || is_one_of(function->name, any) ||
            (is_one_of(function->name, choices) && i != 1 && are_alike(inputs, ninputs, 2)))
            continue;
        bool is_row_key = strncmp(function->name, "row_key", 7) == 0;
        if (is_one_of(function->name, compared) &&
            (is_row_key ? foreign_is_key(inputs[i]->type)
                        : !type_is_opaque(inputs[i]->type) && are_alike(inputs, ninputs, 1)))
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
