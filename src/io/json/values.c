/* Values as those of a column. */
#include <math.h>
#include <string.h>

#include "base/utf8.h"
#include "column/kernels/temporal/date_text.h"
#include "column/logical/types.h"
#include "io/csv/cells.h"
#include "io/csv/float.h"
#include "io/json/logical.h"

/* Numbers are at most that long where they are looked at closely. */
#define NUMBER_NBYTES_MAX 800

/* ---- numbers ---- */

/* Texts are numbers with blanks around them, too. Words such as "inf" are none. */
static bool find_number(const struct json_value *value, const char **begin, const char **end)
{
    const char *at = value->text;
    const char *behind = at + value->nbytes;
    if (value->kind != JSON_NUMBER && (value->kind != JSON_TEXT || value->has_escapes))
        return false;
    while (at < behind && *at == ' ')
        at++;
    while (behind > at && behind[-1] == ' ')
        behind--;
    *begin = at;
    *end = behind;
    bool has_sign = at < behind && (*at == '-' || *at == '+');
    at += has_sign;
    return at < behind && behind - at < NUMBER_NBYTES_MAX &&
           (*at == '.' || (*at >= '0' && *at <= '9'));
}

/* Whole numbers are 1.0 and 1e3, too. */
static bool read_whole(const char *begin, const char *end, bool *is_negative, uint64_t *out)
{
    const char *at = begin + (*begin == '-' || *begin == '+');
    double real;
    *is_negative = *begin == '-';
    *out = 0;
    for (; at < end && *at >= '0' && *at <= '9'; at++) {
        if (__builtin_mul_overflow(*out, 10, out) ||
            __builtin_add_overflow(*out, (uint64_t)(*at - '0'), out))
            return false;
    }
    if (at == end)
        return true;
    if (!float_parse(begin, end, &real) || real != trunc(real) || fabs(real) >= 9007199254740992.0)
        return false;
    *out = (uint64_t)fabs(real);
    return true;
}

bool json_read_uint(const struct json_value *value, uint64_t *out)
{
    const char *begin, *end;
    bool is_negative = false;
    *out = value->kind == JSON_TRUE;
    if (value->kind == JSON_TRUE || value->kind == JSON_FALSE)
        return true;
    return find_number(value, &begin, &end) && read_whole(begin, end, &is_negative, out) &&
           (!is_negative || *out == 0);
}

bool json_read_int(const struct json_value *value, int64_t *out)
{
    const char *begin, *end;
    bool is_negative = false;
    uint64_t size = 0;
    *out = value->kind == JSON_TRUE;
    if (value->kind == JSON_TRUE || value->kind == JSON_FALSE)
        return true;
    if (!find_number(value, &begin, &end) || !read_whole(begin, end, &is_negative, &size) ||
        size > (uint64_t)INT64_MAX + is_negative)
        return false;
    *out = (int64_t)(is_negative ? 0 - size : size);
    return true;
}

/* As Python writes it. No other word is a number. */
static bool read_infinity(const struct json_value *value, double *out)
{
    bool is_negative = value->nbytes && *value->text == '-';
    *out = is_negative ? -(double)INFINITY : (double)INFINITY;
    return value->kind == JSON_NUMBER && value->nbytes == 8u + is_negative &&
           memcmp(value->text + is_negative, "Infinity", 8) == 0;
}

bool json_read_float(const struct json_value *value, double *out)
{
    const char *begin, *end;
    *out = value->kind == JSON_TRUE;
    if (value->kind == JSON_TRUE || value->kind == JSON_FALSE)
        return true;
    if (!find_number(value, &begin, &end))
        return read_infinity(value, out);
    return csv_float_fast(begin, end, '.', out) || float_parse(begin, end, out);
}

/* The whole units and the rest are scaled apart, which rounds as pandas.to_datetime does. */
static bool scale_fraction(double units, int64_t unit_ns, int64_t *out_ns)
{
    double whole = trunc(units), scale = (double)unit_ns;
    double fraction = rint((units - whole) * scale) / scale;
    return fabs(whole) < (double)INT64_MAX &&
           !__builtin_mul_overflow((int64_t)whole, unit_ns, out_ns) &&
           !__builtin_add_overflow(*out_ns, (int64_t)(fraction * scale), out_ns);
}

bool json_read_time(const struct json_value *value, int64_t unit_ns, int64_t *out_ns)
{
    int64_t units;
    double number;
    if (value->kind == JSON_TEXT && !value->has_escapes)
        return date_read_alone(value->text, value->nbytes, out_ns) == DATE_READ;
    if (value->kind != JSON_NUMBER || !unit_ns)
        return false;
    if (json_read_int(value, &units))
        return !__builtin_mul_overflow(units, unit_ns, out_ns);
    return json_read_float(value, &number) && scale_fraction(number, unit_ns, out_ns);
}

/* ---- columns ---- */

/* What is no text stands as it is written: 1.50, true, {"a": 1}. */
static dk_status append_text(const struct json_value *value, struct text *scratch, struct vec *out,
                             bool *is_sound)
{
    const char *bytes = value->text;
    size_t nbytes = value->nbytes;
    *is_sound = text_is_utf8(bytes, nbytes);
    if (value->has_escapes) {
        scratch->length = 0;
        *is_sound = *is_sound && json_unescape(value, scratch);
        bytes = scratch->length ? scratch->data : "";
        nbytes = scratch->length;
    }
    if (scratch->failed)
        return DK_ENOMEM;
    return *is_sound ? vec_append_text(out, bytes, nbytes) : vec_append_null(out);
}

static dk_status convert_texts(const struct json_value *values, size_t stride, const int32_t *rows,
                               int64_t nrows, struct vec *out, int64_t *fault)
{
    struct text scratch;
    text_init(&scratch, out->memory);
    dk_status status = vec_reset(out, 0);
    for (int64_t i = 0; i < nrows && status == DK_OK && *fault < 0; i++) {
        const struct json_value *value = &values[(size_t)(rows ? rows[i] : i) * stride];
        bool is_sound = true;
        status = value->kind == JSON_NULL ? vec_append_null(out)
                                          : append_text(value, &scratch, out, &is_sound);
        if (!is_sound)
            *fault = i;
    }
    text_deinit(&scratch);
    return status;
}

/* Whether a timestamp keeps its meaning in the column. A sample that had this value would not have
 * given the column its type if the UTC offset is another one, or if the number is too small. A zone
 * that the caller has given takes any offset. */
static bool fits_column(const struct json_column *column, const struct json_value *value,
                        int64_t ns)
{
    int ahead = 0;
    if (ns % type_unit_ns(column->type))
        return false;
    if (value->kind != JSON_TEXT)
        return column->is_given || ns > JSON_LEAST_TIME * column->unit_ns;
    bool has_offset = date_find_offset(value->text, value->nbytes, &ahead);
    if (type_zone(column->type))
        return has_offset && (column->is_given || ahead == column->ahead);
    return !has_offset || (column->is_given && !ahead);
}

static bool convert_value(const struct json_column *column, const struct json_value *value,
                          void *data, int64_t i)
{
    switch (column->type) {
    case DK_BOOL:
        ((uint8_t *)data)[i] = value->kind == JSON_TRUE;
        return value->kind == JSON_TRUE || value->kind == JSON_FALSE;
    case DK_INT64:
        return json_read_int(value, &((int64_t *)data)[i]);
    case DK_UINT64:
        return json_read_uint(value, &((uint64_t *)data)[i]);
    case DK_FLOAT64:
        return json_read_float(value, &((double *)data)[i]);
    default:
        return json_read_time(value, column->unit_ns, &((int64_t *)data)[i]) &&
               fits_column(column, value, ((int64_t *)data)[i]);
    }
}

bool json_fits(const struct json_column *column, const struct json_value *value)
{
    union {
        int64_t integer;
        double real;
    } converted;
    return convert_value(column, value, &converted, 0);
}

dk_status json_convert(const struct json_column *column, const struct json_value *values,
                       size_t stride, const int32_t *rows, int64_t nrows, struct vec *out,
                       int64_t *fault)
{
    *fault = -1;
    if (csv_is_converted(column->type))
        return json_convert_logical(column, values, stride, rows, nrows, out, fault);
    if (column->type == DK_TEXT)
        return convert_texts(values, stride, rows, nrows, out, fault);
    DK_TRY(vec_reset(out, nrows));
    for (int64_t i = 0; i < nrows; i++) {
        const struct json_value *value = &values[(size_t)(rows ? rows[i] : i) * stride];
        if (value->kind == JSON_NULL) {
            memset((char *)out->data + (size_t)i * type_nbytes(out->type), 0,
                   type_nbytes(out->type));
            vec_set_null(out, i);
        } else if (!convert_value(column, value, out->data, i)) {
            *fault = i;
            return DK_OK;
        }
    }
    return DK_OK;
}
