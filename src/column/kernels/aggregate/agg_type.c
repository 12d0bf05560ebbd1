/* Which functions there are, and what they make of which type. */
#include "column/kernels/aggregate/groups.h"

static const char *const agg_names[AGG_COUNT_OF] = {
#define AGG_NAME(name, text) text,
    AGG_LIST(AGG_NAME)
#undef AGG_NAME
};

const char *agg_name(enum agg agg)
{
    return agg_names[agg];
}

static bool is_words(dk_type type)
{
    return type_base(type) == DK_TEXT || type == DK_CATEGORY;
}

static bool is_possible(enum agg agg, dk_type in)
{
    if (in == CONTAINER_TYPE)
        return agg == AGG_COUNT || agg == AGG_SIZE || agg == AGG_FIRST || agg == AGG_LAST;
    switch (agg) {
    case AGG_SUM:
        return !is_words(in) && type_base(in) != DK_TIMESTAMP;
    case AGG_MEAN:
    case AGG_STD:
    case AGG_MEDIAN:
        return !is_words(in);
    case AGG_QUANTILE:
        return !is_words(in) && in != DK_BOOL;
    case AGG_PROD:
    case AGG_VAR:
    case AGG_COV:
    case AGG_CORR:
    case AGG_CORR_FIRST:
    case AGG_CORR_SECOND:
        return !is_words(in) && !type_is_temporal(in);
    case AGG_DECIMAL_SUM:
        return in == DK_INT64 || in == INT128_TYPE;
    case AGG_CHECKED_SUM:
    case AGG_WATCHED_SUM:
        return in == DK_INT64 || in == DK_UINT64;
    case AGG_CONCAT:
        return in == DK_TEXT;
    case AGG_MIN:
    case AGG_MAX:
        return in != DK_CATEGORY;
    default:
        return true;
    }
}

static dk_type sum_type(dk_type in)
{
    if (type_is_float(in) || type_base(in) == DK_DURATION)
        return in;
    return type_is_unsigned(in) ? DK_UINT64 : DK_INT64;
}

dk_status agg_type(enum agg agg, dk_type in, dk_type *out, dk_error *err)
{
    if (!is_possible(agg, in)) {
        if (in == DK_CATEGORY && (agg == AGG_MIN || agg == AGG_MAX))
            return error_set(err, DK_ETYPE, "Cannot perform %s with non-ordered Categorical",
                             agg_name(agg));
        return error_set(err, DK_ETYPE, "dtype '%s' does not support operation '%s'",
                         dk_type_name(in), agg_name(agg));
    }
    switch (agg) {
    case AGG_SUM:
    case AGG_PROD:
        *out = sum_type(in);
        break;
    case AGG_COV:
    case AGG_CORR:
    case AGG_CORR_FIRST:
    case AGG_CORR_SECOND:
        *out = DK_FLOAT64;
        break;
    case AGG_QUANTILE:
        *out = type_is_temporal(in) ? in : DK_FLOAT64;
        break;
    case AGG_MEAN:
    case AGG_MEDIAN:
        *out = type_is_temporal(in) || in == DK_FLOAT32 ? in : DK_FLOAT64;
        break;
    case AGG_STD:
    case AGG_VAR:
        *out = in == DK_FLOAT32 ? in : DK_FLOAT64;
        if (type_is_temporal(in))
            *out = time_type(DK_DURATION, type_unit(in), 0);
        break;
    case AGG_DECIMAL_SUM:
        *out = INT128_TYPE;
        break;
    case AGG_COUNT:
    case AGG_SIZE:
    case AGG_NUNIQUE:
        *out = DK_INT64;
        break;
    default:
        *out = in;
    }
    return DK_OK;
}
