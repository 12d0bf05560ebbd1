#include "io/parquet/bounds.h"

#include "base/utf8.h"
#include "column/kernels/cast/convert.h"
#include "column/kernels/join/key_filter.h"
#include "io/parquet/convert.h"
#include "io/parquet/encoded_levels.h"
#include "io/parquet/logical_values.h"
#include "io/parquet/spark_calendar.h"
#include "io/parquet/statistics_trust.h"

/* -1, 0 or 1 as the value is less than the literal, perhaps equal, or greater. Whole numbers that
 * doubles cannot tell apart are perhaps equal. */
static int compare_numbers(dk_type type, const void *value, const struct view *literal)
{
    double left = 0, right = 0;
    convert_find(type, DK_FLOAT64)(value, &left, 1);
    convert_find(literal->type, DK_FLOAT64)(literal->data, &right, 1);
    return (left > right) - (left < right);
}

/* Bounds may be cut short: then they are below the least and above the greatest text. */
static int compare_words(struct parquet_bytes bytes, const struct view *literal)
{
    return word_compare((struct word){bytes.data, bytes.nbytes}, word_at(literal, 0));
}

/* Of a decimal or a wide time. */
static bool read_logical_bound(const struct parquet_element *element, dk_type type,
                               struct parquet_bytes bound, int128 *out)
{
    struct word bytes = {bound.data, bound.nbytes};
    return bound.data && !type_is_bytes(type) && element->physical != PARQUET_INT96 &&
           parquet_logical_converts(element, type) &&
           (element->physical == PARQUET_BYTES || bound.nbytes == parquet_width(element)) &&
           parquet_logical_value(element, bytes, type, out, NULL) == DK_OK;
}

/* The literal is stored as the values are. */
static int compare_logical(const struct parquet_element *element, dk_type type,
                           struct parquet_bytes bound, const struct view *literal)
{
    int128 value = 0;
    if (literal->type != type_plain(type) || view_is_null(literal, 0) ||
        !read_logical_bound(element, type, bound, &value))
        return 0;
    return (value > decimal_at(literal, 0)) - (value < decimal_at(literal, 0));
}

bool parquet_read_bound(const struct parquet_element *element, dk_type type,
                        struct parquet_bytes bound, int64_t *out)
{
    int128 value = 0;
    if (type_is_logical(type)) {
        bool is_read =
            type_is_integer(type_plain(type)) && read_logical_bound(element, type, bound, &value);
        *out = (int64_t)value;
        return is_read;
    }
    return bound.data && element->physical <= PARQUET_DOUBLE && !type_is_fixed16(type) &&
           element->physical != PARQUET_INT96 && bound.nbytes == parquet_width(element) &&
           parquet_convert(element, bound.data, 1, type, out, NULL) == DK_OK;
}

bool parquet_bound_has_digits(const struct parquet_element *element, struct parquet_bytes bound,
                              int ndigits)
{
    int128 value = 0;
    dk_type type = parquet_logical_type(element);
    if (!type_is_decimal(type) || !read_logical_bound(element, type, bound, &value))
        return false;
    for (int i = 0; i < ndigits; i++)
        value /= 10;
    return value == 0;
}

/* Compares a bound; 0 as well if that is not possible. */
static int compare_bound(const struct parquet_element *element, dk_type type,
                         struct parquet_bytes bound, const struct view *literal)
{
    int64_t value = 0;
    bool is_text = type == DK_TEXT || type == DK_CATEGORY;
    if (type_is_logical(type))
        return compare_logical(element, type, bound, literal);
    if (!bound.data || view_is_null(literal, 0) || is_text != (literal->type == DK_TEXT))
        return 0;
    if (type == DK_CATEGORY && parquet_bound_is_encoded(bound))
        return 0;
    if (is_text)
        return element->physical == PARQUET_BYTES ? compare_words(bound, literal) : 0;
    bool is_time = type_is_temporal(type);
    if ((is_time && !times_are_alike(literal->type, type)) || literal->type == DK_CATEGORY ||
        !parquet_read_bound(element, type, bound, &value))
        return 0;
    return compare_numbers(type, &value, literal);
}

static bool may_be_among(const struct parquet_element *element, dk_type type,
                         struct parquet_bytes min, struct parquet_bytes max,
                         const struct view *filter)
{
    int64_t least = 0, greatest = 0, bounds[2];
    if (type == DK_TEXT)
        return element->physical != PARQUET_BYTES || !min.data || !max.data ||
               key_filter_overlaps_strings(filter, (struct word){min.data, min.nbytes},
                                           (struct word){max.data, max.nbytes});
    if (type == DK_CATEGORY || !parquet_read_bound(element, type, min, &least) ||
        !parquet_read_bound(element, type, max, &greatest))
        return true;
    size_t width = type_nbytes(type);
    memcpy(bounds, &least, width);
    memcpy((char *)bounds + width, &greatest, width);
    return key_filter_overlaps_numbers(
        filter, &(struct view){.type = type_plain(type), .nrows = 2, .data = bounds});
}

struct stored_bounds {
    const struct parquet_element *element;
    dk_type type;
    struct parquet_bytes min, max;
};

static bool is_outside(void *self, enum bound_side side, const struct view *value, bool or_equal)
{
    const struct stored_bounds *stored = self;
    (void)or_equal; /* compare_bound() is never certain of equality */
    return side == BOUND_MIN ? compare_bound(stored->element, stored->type, stored->min, value) > 0
                             : compare_bound(stored->element, stored->type, stored->max, value) < 0;
}

bool parquet_may_fulfil(const struct parquet_element *element, dk_type type,
                        struct parquet_bytes min, struct parquet_bytes max,
                        const struct source_condition *condition)
{
    const struct view *literal = condition->literal;
    /* Such bounds still show that the column is wide, but are not those of the rebased values. */
    if (!literal || parquet_needs_rebase(element, min))
        return true;
    if (condition->comparison == SOURCE_AMONG)
        return may_be_among(element, type, min, max, literal);
    struct stored_bounds stored = {element, type, min, max};
    const struct value_bounds bounds = {is_outside, &stored, {min.data, min.data ? min.nbytes : 0}};
    return condition_may_hold(condition, &bounds);
}

bool parquet_chunk_may_fulfil(uint32_t writer_faults, const struct parquet_element *element,
                              dk_type type, const struct parquet_chunk *chunk,
                              const struct source_condition *condition)
{
    int64_t nvalues = 0;
    if (condition->comparison != SOURCE_NULL)
        return parquet_may_fulfil(element, type, chunk->statistics.min, chunk->statistics.max,
                                  condition);
    /* Null counts leave out a NaT that is stored as a number. Floats may be stored as integers. */
    bool is_counted = type == DK_TEXT || type == DK_CATEGORY || type == DK_BOOL ||
                      type_is_integer(type) || type_is_float(type);
    return !is_counted ||
           !parquet_trust_count(writer_faults, element, chunk->nvalues, chunk, &nvalues) ||
           nvalues < chunk->nvalues;
}

/* ---- bounds as values ---- */

/* A bound of zero does not say which sign the values have. */
static bool is_float_zero(dk_type type, const void *bound)
{
    double value = 1;
    if (type_is_float(type))
        convert_find(type, DK_FLOAT64)(bound, &value, 1);
    return value == 0;
}

static bool append_number(const struct parquet_element *element, dk_type type,
                          struct parquet_bytes bound, struct vec *out)
{
    int64_t value = 0;
    return parquet_read_bound(element, type, bound, &value) && !is_float_zero(out->type, &value) &&
           vec_append_view(out, &(struct view){.type = out->type, .nrows = 1, .data = &value}) ==
               DK_OK;
}

static bool append_string(const struct parquet_element *element, struct parquet_bytes bound,
                          struct vec *out)
{
    const int64_t offsets[] = {0, (int64_t)bound.nbytes};
    struct view string = {.type = DK_TEXT, .nrows = 1, .data = bound.data, .offsets = offsets};
    return element->physical == PARQUET_BYTES && element->meaning == MEANS_TEXT &&
           text_is_utf8(bound.data, bound.nbytes) && vec_append_view(out, &string) == DK_OK;
}

bool parquet_exact_bounds(const struct parquet_element *element, dk_type type,
                          const struct parquet_chunk *chunk, struct vec *out)
{
    const struct parquet_statistics *statistics = &chunk->statistics;
    if (!chunk->has_exact_bounds || out->type == DK_CATEGORY || vec_reset(out, 0) != DK_OK)
        return false;
    if (type != DK_TEXT)
        return append_number(element, type, statistics->min, out) &&
               append_number(element, type, statistics->max, out);
    /* Writers truncated long strings before the format had flags for that. */
    return statistics->nflags_exact == 2 && append_string(element, statistics->min, out) &&
           append_string(element, statistics->max, out);
}
