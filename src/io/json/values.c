/* Values as those of a column. */
#include <math.h>
#include <string.h>

#include "base/plain.h"
#include "base/utf8.h"
#include "column/logical/types.h"
#include "io/csv/cells.h"
#include "io/csv/float.h"
#include "io/json/bytes.h"
#include "io/json/logical.h"

/* Numbers are at most that long where they are looked at closely. */
#define NUMBER_NBYTES_MAX  800
#define ISO_SECONDS_NBYTES 19

/* ---- numbers ---- */

/* Texts are numbers with blanks around them, too. */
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

static bool read_any_int(const struct json_value *value, int64_t *out)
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

/* An unquoted integer of up to 16 digits, eight at a time. */
static inline bool read_short_int(const struct json_value *value, int64_t *out)
{
    if (value->kind != JSON_NUMBER)
        return false;
    bool is_negative = *value->text == '-';
    const char *digits = value->text + is_negative;
    size_t count = value->nbytes - is_negative, nhigh = count > 8 ? count - 8 : 0;
    if (count - 1 >= 16)
        return false;
    uint64_t high = nhigh ? csv_digit_values(digits, nhigh) : 0;
    uint64_t low = csv_digit_values(digits + nhigh, count - nhigh);
    uint64_t size = csv_eight_digits(high) * csv_int_powers[8] + csv_eight_digits(low);
    *out = (int64_t)(is_negative ? 0 - size : size);
    return csv_are_digits(high) && csv_are_digits(low);
}

bool json_read_int(const struct json_value *value, int64_t *out)
{
    return read_short_int(value, out) || read_any_int(value, out);
}

/* Infinity as Python writes it, and in quotes the words that its float() takes, as for pandas. */
static bool read_not_finite(const char *begin, const char *end, bool is_quoted, double *out)
{
    const char *word = begin + (*begin == '-' || *begin == '+');
    size_t nbytes = (size_t)(end - word);
    *out = *begin == '-' ? -(double)INFINITY : (double)INFINITY;
    if (!is_quoted)
        return nbytes == 8 && memcmp(word, "Infinity", 8) == 0;
    if (plain_same_n(word, nbytes, "inf") || plain_same_n(word, nbytes, "infinity"))
        return true;
    *out = (double)NAN;
    return plain_same_n(word, nbytes, "nan");
}

bool json_read_float(const struct json_value *value, double *out)
{
    const char *begin = NULL, *end = NULL;
    *out = value->kind == JSON_TRUE;
    if (value->kind == JSON_TRUE || value->kind == JSON_FALSE)
        return true;
    if (!find_number(value, &begin, &end))
        return begin != end && read_not_finite(begin, end, value->kind == JSON_TEXT, out);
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

static bool read_epoch(const struct json_value *value, int64_t unit_ns, struct json_date *out)
{
    int64_t whole = 0;
    double number;
    *out = (struct json_date){.ns = 0};
    if (!unit_ns || (value->kind != JSON_NUMBER && value->kind != JSON_TEXT))
        return false;
    if (json_read_int(value, &whole))
        out->ns = (int128)whole * unit_ns;
    else if (json_read_float(value, &number) && scale_fraction(number, unit_ns, &whole))
        out->ns = whole;
    else
        return false;
    return true;
}

/* A string such as 20240131 is both. It is a number in a column that has been found to have such.
 */
bool json_read_time(const struct json_column *column, const struct json_value *value,
                    struct json_date *out)
{
    if (!column->is_given && read_epoch(value, column->unit_ns, out))
        return true;
    if (json_date_read(value, column->orders.day_first, out))
        return json_date_has_order(out, column->orders);
    return read_epoch(value, column->unit_ns, out);
}

/* ---- columns ---- */

/* Copies a value, and up to 16 bytes more. Returns whether the value is ASCII. */
static inline bool copy_ascii(const struct json_value *value, char *to)
{
    const char *from = value->text;
    json_bytes all = {0};
    size_t left = value->nbytes;
    for (; left > sizeof(all); left -= sizeof(all), from += sizeof(all), to += sizeof(all)) {
        all |= json_load(from);
        memcpy(to, from, sizeof(all));
    }
    memcpy(to, from, sizeof(all));
    return !(json_bits(all) | (json_bits(json_load(from)) & ((1U << left) - 1)));
}

/* Appends to the reserved bytes. What is no text stands as it is written: 1.50, true, {"a": 1}. */
static inline bool put_text(const struct json_value *value, struct text *scratch, struct vec *out)
{
    char *to = (char *)out->data + out->pool_nbytes;
    if (!copy_ascii(value, to) && !text_is_utf8(value->text, value->nbytes))
        return false;
    if (!value->has_escapes) {
        out->pool_nbytes += value->nbytes;
        return true;
    }
    scratch->length = 0;
    if (!json_unescape(value, scratch) || scratch->failed)
        return false;
    memcpy(to, scratch->data, scratch->length);
    out->pool_nbytes += scratch->length;
    return true;
}

/* No value grows when its escapes are replaced. */
static dk_status reserve_texts(const struct json_value *values, size_t stride, const int32_t *rows,
                               int64_t nrows, struct vec *out)
{
    size_t nbytes = sizeof(json_bytes);
    for (int64_t i = 0; i < nrows; i++) {
        const struct json_value *value = &values[(size_t)(rows ? rows[i] : i) * stride];
        nbytes += value->kind == JSON_NULL ? 0 : value->nbytes;
    }
    DK_TRY(vec_reset(out, nrows));
    return vec_reserve_text(out, nbytes);
}

static dk_status convert_texts(const struct json_value *values, size_t stride, const int32_t *rows,
                               int64_t nrows, struct vec *out, int64_t *fault)
{
    struct text scratch;
    DK_TRY(reserve_texts(values, stride, rows, nrows, out));
    text_init(&scratch, out->memory);
    for (int64_t i = 0; i < nrows; i++) {
        const struct json_value *value = &values[(size_t)(rows ? rows[i] : i) * stride];
        if (value->kind == JSON_NULL)
            vec_set_null(out, i);
        else if (!put_text(value, &scratch, out) && *fault < 0)
            *fault = i;
        out->offsets[++out->nrows] = (int64_t)out->pool_nbytes;
    }
    dk_status status = scratch.failed ? DK_ENOMEM : DK_OK;
    text_deinit(&scratch);
    return status;
}

/* Whether a timestamp keeps its meaning in the column. A sample that had this value would not have
 * given the column its type if the UTC offset is another one, or if the number is too small. A zone
 * that the caller has given takes any offset. */
static bool fits_column(const struct json_column *column, const struct json_value *value,
                        const struct json_date *date)
{
    int64_t ns = (int64_t)date->ns;
    int64_t units;
    if (json_date_is_far(date) || ns % type_unit_ns(column->type))
        return false;
    if (value->kind != JSON_TEXT || (column->unit_ns && json_read_int(value, &units)))
        return column->is_given || ns > JSON_LEAST_TIME * column->unit_ns;
    if (type_zone(column->type))
        return date->has_offset && (column->is_given || date->ahead == column->ahead);
    return !date->has_offset || (column->is_given && !date->ahead);
}

static bool convert_time(const struct json_column *column, const struct json_value *value,
                         int64_t *ns)
{
    struct json_date date;
    if (!json_read_time(column, value, &date) || !fits_column(column, value, &date))
        return false;
    *ns = (int64_t)date.ns;
    return true;
}

/* Constant divisors become multiplications. */
static inline bool is_whole_unit(int64_t ns, dk_type type)
{
    int64_t unit_ns = type_unit_ns(type);
    return unit_ns == 1 || (ns % 1000 == 0 && (unit_ns == 1000 || ns % unit_ns == 0));
}

/* ISO 8601 with seconds, and with "Z" for a column in UTC. False: it may still fit otherwise. */
static inline bool convert_iso_time(const struct json_column *column,
                                    const struct json_value *value,
                                    struct timestamp_cache *last_day, int64_t *ns)
{
    if (value->kind != JSON_TEXT || value->nbytes < ISO_SECONDS_NBYTES || column->ahead)
        return false;
    bool is_utc = value->text[value->nbytes - 1] == 'Z';
    size_t nbytes = value->nbytes - is_utc;
    char sign = value->text[nbytes - strlen("+00:00")];
    return is_utc == (type_zone(column->type) != 0) && sign != '+' && sign != '-' &&
           plain_is_digit(value->text[nbytes - 1]) &&
           timestamp_parse_cached(last_day, value->text, nbytes, ns) &&
           is_whole_unit(*ns, column->type);
}

/* False: it may still fit otherwise. */
static inline bool convert_short_epoch(const struct json_column *column,
                                       const struct json_value *value, int64_t *ns)
{
    int64_t units;
    return column->unit_ns && read_short_int(value, &units) && units > JSON_LEAST_TIME &&
           !__builtin_mul_overflow(units, column->unit_ns, ns) && is_whole_unit(*ns, column->type);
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
        return convert_time(column, value, &((int64_t *)data)[i]);
    }
}

/* The usual values, inline. False: convert_value() decides. */
static inline bool convert_usual(const struct json_column *column, const struct json_value *value,
                                 struct timestamp_cache *last_day, void *data, int64_t i)
{
    if (column->type == DK_INT64)
        return read_short_int(value, &((int64_t *)data)[i]);
    if (column->type == DK_FLOAT64)
        return value->kind == JSON_NUMBER &&
               csv_float_fast(value->text, value->text + value->nbytes, '.', &((double *)data)[i]);
    if (type_base(column->type) != DK_TIMESTAMP)
        return false;
    return value->kind == JSON_NUMBER
               ? convert_short_epoch(column, value, &((int64_t *)data)[i])
               : convert_iso_time(column, value, last_day, &((int64_t *)data)[i]);
}

bool json_fits(const struct json_column *column, const struct json_value *value,
               struct timestamp_cache *last_day)
{
    union {
        int64_t integer;
        double real;
    } converted;
    return convert_usual(column, value, last_day, &converted, 0) ||
           convert_value(column, value, &converted, 0) || json_is_missing(column, value);
}

dk_status json_convert(const struct json_column *column, const struct json_value *values,
                       size_t stride, const int32_t *rows, int64_t nrows, struct vec *out,
                       int64_t *fault)
{
    struct timestamp_cache last_day = {0};
    *fault = -1;
    if (csv_is_converted(column->type))
        return json_convert_logical(column, values, stride, rows, nrows, out, fault);
    if (column->type == DK_TEXT)
        return convert_texts(values, stride, rows, nrows, out, fault);
    DK_TRY(vec_reset(out, nrows));
    for (int64_t i = 0; i < nrows; i++) {
        const struct json_value *value = &values[(size_t)(rows ? rows[i] : i) * stride];
        if (convert_usual(column, value, &last_day, out->data, i))
            continue;
        if (json_is_missing(column, value)) {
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
