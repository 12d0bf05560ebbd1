#include "column/types/common_type.h"

#include "base/hash.h"
#include "column/kernels/elementwise/binary.h"
#include "column/logical/types.h"

/* ---- decimals, wide times and bytes ---- */

static int greater(int a, int b)
{
    return a > b ? a : b;
}

static dk_type common_decimal(dk_type a, dk_type b)
{
    int scale = greater(decimal_scale(a), decimal_scale(b));
    int precision = scale + greater(decimal_precision(a) - decimal_scale(a),
                                    decimal_precision(b) - decimal_scale(b));
    return decimal_type(precision < DECIMAL_DIGITS_MAX ? precision : DECIMAL_DIGITS_MAX, scale,
                        type_is_arrow_decimal(a) || type_is_arrow_decimal(b));
}

/* Beside timestamps, dates need no finer unit than seconds. */
static dk_type as_timestamp(dk_type type)
{
    return type_is_date(type) ? time_type(DK_TIMESTAMP, UNIT_S, 0) : type_plain(type);
}

static dk_type common_time(dk_type a, dk_type b)
{
    if (type_is_date(a) && type_is_date(b))
        return type_widened(DATE_TYPE);
    return type_widened(type_of_times(as_timestamp(a), as_timestamp(b)));
}

static dk_type common_unmarked(dk_type a, dk_type b)
{
    dk_type other = type_is_decimal(a) ? b : a;
    if (a == b)
        return a;
    if (type_is_decimal(a) || type_is_decimal(b)) {
        if (type_is_decimal(other) || type_is_integral(other))
            return common_decimal(a, b);
        return type_is_float(type_plain(other)) ? DK_FLOAT64 : DK_TYPE_COUNT;
    }
    if (logical_times_are_alike(a, b))
        return common_time(type_narrowed(a), type_narrowed(b));
    return type_is_bytes(a) && type_is_bytes(b) ? BINARY_TYPE : DK_TYPE_COUNT;
}

dk_type logical_common_type(dk_type a, dk_type b)
{
    dk_type common = common_unmarked(type_without_arrow(a), type_without_arrow(b));
    return type_is_arrow(a) || type_is_arrow(b) ? type_with_arrow(common) : common;
}

/* ---- physical types ---- */

static bool has_strings(dk_type type)
{
    return type == DK_TEXT || type == DK_CATEGORY;
}

dk_type unite_types(dk_type a, dk_type b)
{
    if (a == b)
        return a;
    if (type_is_logical(a) || type_is_logical(b))
        return logical_common_type(a, b);
    if (times_are_alike(a, b))
        return type_of_times(a, b);
    if (has_strings(a) && has_strings(b))
        return DK_TEXT;
    return type_is_number(a) && type_is_number(b) ? binary_common(a, b) : DK_TYPE_COUNT;
}

dk_type common_key_type(dk_type a, dk_type b)
{
    dk_type common = unite_types(a, b);
    if (a == b || !type_is_number(a) || !type_is_number(b))
        return common == DK_CATEGORY ? DK_TEXT : common;
    if (type_is_float(common)) /* which would round uint64 and signed integers */
        return type_is_float(a) || type_is_float(b) ? DK_FLOAT64 : DK_TYPE_COUNT;
    return type_is_unsigned(common) ? DK_UINT64 : DK_INT64;
}

static dk_type common_physical(dk_type a, dk_type b, enum combination how)
{
    if (how == COMBINE_VALUES)
        return type_zone(a) == type_zone(b) ? unite_types(a, b) : DK_TYPE_COUNT;
    if ((a == DK_BOOL && type_is_number(b)) || (b == DK_BOOL && type_is_number(a)))
        return a == DK_BOOL ? b : a;
    dk_type key = common_key_type(a, b);
    return key == DK_TYPE_COUNT ? unite_types(a, b) : key;
}

/* ---- the types of expressions ---- */

static dk_type common_of_values(dk_type a, dk_type b, enum combination how)
{
    if (a == b || type_is_logical(a) || type_is_logical(b))
        return unite_types(a, b);
    if (type_is_foreign(a) || type_is_foreign(b))
        return DK_TYPE_COUNT;
    dk_type common = common_physical(type_plain(a), type_plain(b), how);
    if (type_is_nullable(a) || type_is_nullable(b))
        common = type_with_na(common);
    if (how == COMBINE_KEYS)
        return common;
    if (type_is_date(a) && type_is_date(b))
        common = DATE_TYPE;
    return type_is_arrow(a) || type_is_arrow(b) ? type_with_arrow(common) : common;
}

static bool has_native_categories(const struct logical_type *type)
{
    return type_knows_categories(type) && type->value_type != OBJECT_TYPE;
}

dk_type uncategorized_type(const struct logical_type *type)
{
    if (!has_native_categories(type))
        return type_without_categories(type->handle);
    return type->backend == DK_BACKEND_NUMPY ? type->value_type : type_with_na(type->value_type);
}

/* Equal for the same categories in any order. */
static struct token unordered_token(const struct view *categories)
{
    struct token sum = {0};
    for (int64_t i = 0; i < categories->nrows; i++) {
        struct word category = word_at(categories, i);
        struct token one = token_of(category.bytes, category.nbytes);
        sum.lo += one.lo;
        sum.hi += one.hi;
    }
    return sum;
}

/* As pandas compares dtypes. A column without categories fits any. */
static bool fits_categories(const struct logical_type *type, const struct logical_type *wanted)
{
    const struct column *ours = type->categories, *theirs = wanted->categories;
    if (!ours->view.nrows || word_equal(type->parameters, wanted->parameters))
        return true;
    return !ours->is_ordered && !theirs->is_ordered &&
           token_equal(unordered_token(&ours->view), unordered_token(&theirs->view));
}

static dk_type common_of_categoricals(const struct logical_type *a, const struct logical_type *b,
                                      enum combination how)
{
    if (type_knows_categories(a) && type_knows_categories(b)) {
        if (fits_categories(b, a))
            return a->handle;
        if (!a->categories->view.nrows)
            return b->handle;
    }
    if (has_native_categories(a) && has_native_categories(b))
        return common_of_values(uncategorized_type(a), uncategorized_type(b), how);
    return a->backend == b->backend ? type_family(a->handle) : DK_CATEGORY;
}

dk_type common_type_of(const struct logical_type *a, const struct logical_type *b,
                       enum combination how)
{
    if (how == COMBINE_KEYS && a->id == DK_ID_NESTED)
        return DK_TYPE_COUNT;
    if (a->handle == b->handle)
        return a->handle;
    if (a->id == DK_ID_CATEGORY && b->id == DK_ID_CATEGORY)
        return common_of_categoricals(a, b, how);
    if (a->id == DK_ID_STRING || b->id == DK_ID_STRING) /* any categories become strings then */
        return common_of_values(type_without_categories(a->handle),
                                type_without_categories(b->handle), how);
    return common_of_values(uncategorized_type(a), uncategorized_type(b), how);
}
