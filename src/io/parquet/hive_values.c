/* The values and types of keys as strings, in both directions.
 * Source: str() of Python and pandas; python/cdask/_carried.py for what stands for carried types.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/plain.h"
#include "column/kernels/cast/cast.h"
#include "column/kernels/cast/category.h"
#include "column/kernels/temporal/datetime.h"
#include "column/nullable.h"
#include "io/parquet/hive.h"
#include "io/parquet/hive_times.h"

#define STRING_MAX 96 /* more than any value needs that is no string itself */

/* ---- decimals: 32 hexadecimal digits of the unscaled integer, with the sign bit flipped ---- */

__extension__ typedef unsigned __int128 uint128;

#define DECIMAL_DIGITS_MAX 38
#define DECIMAL_SIGN       ((uint128)1 << 127)
#define DECIMAL_IS_ARROW   (1U << 12)

static bool is_decimal(dk_type type)
{
    return type_is_carried(type) && type_base(type) == DK_TEXT && type != OBJECT_TYPE;
}

static int precision_of(dk_type type)
{
    return (int)(type_details(type) & 63);
}

static int scale_of(dk_type type)
{
    return (int)(type_details(type) >> 6 & 63);
}

static void format_decimal(struct text *out, int scale, struct word hex)
{
    char digits[STRING_MAX];
    int ndigits = 0;
    uint128 value = 0;
    for (size_t i = 0; i < hex.nbytes; i++)
        value = value << 4 | ((hex.bytes[i] & 15U) + (hex.bytes[i] > '9' ? 9U : 0U));
    bool is_negative = value < DECIMAL_SIGN;
    value = is_negative ? DECIMAL_SIGN - value : value - DECIMAL_SIGN;
    for (; value || ndigits <= scale; value /= 10)
        digits[ndigits++] = (char)('0' + (int)(value % 10));
    text_puts(out, is_negative ? "-" : "");
    while (ndigits--) {
        text_putc(out, digits[ndigits]);
        text_puts(out, ndigits && ndigits == scale ? "." : "");
    }
}

static dk_status parse_decimal(const char *string, dk_type type, struct vec *out)
{
    const char *whole = string + (*string == '-');
    int nwhole = (int)strspn(whole, "0123456789"), scale = scale_of(type), ndigits = 0;
    const char *fraction = whole + nwhole + (whole[nwhole] == '.');
    int nfraction = (int)strspn(fraction, "0123456789");
    uint128 value = 0;
    if (!nwhole || fraction[nfraction] ||
        (nfraction > scale && fraction[(size_t)scale + strspn(fraction + scale, "0")]))
        return DK_EPARSE;
    for (int i = -nwhole; i < scale; i++) {
        int digit = i < 0 ? whole[nwhole + i] - '0' : i < nfraction ? fraction[i] - '0' : 0;
        value = value * 10 + (unsigned)digit;
        ndigits += value != 0;
        if (ndigits > precision_of(type))
            return DK_EPARSE;
    }
    char hex[33];
    value = *string == '-' ? DECIMAL_SIGN - value : DECIMAL_SIGN + value;
    (void)snprintf(hex, sizeof(hex), "%016llx%016llx", (unsigned long long)(value >> 64),
                   (unsigned long long)value);
    return vec_append_text(out, hex, 32);
}

/* ---- formatting ---- */

static dk_status format_plain(struct text *out, const struct view *value, dk_error *err)
{
    struct vec string;
    vec_init(&string, out->memory, DK_TEXT);
    dk_status status = cast_to_text(value, &string, err);
    if (status == DK_OK)
        text_append(out, string.data, string.pool_nbytes);
    vec_deinit(&string);
    return status;
}

static dk_status format_category(struct text *out, const struct view *values, int64_t row,
                                 dk_error *err)
{
    struct view word =
        view_slice(&values->dictionary->view, ((const int32_t *)values->data)[row], 1);
    struct column *value = NULL;
    if (category_read(out->memory, &word, &value) != DK_OK)
        return error_nomem(err);
    dk_type type = category_type(&word) == DATE_TYPE ? DATE_TYPE : value->view.type;
    dk_status status = hive_format_value(out, type, &value->view, 0, err);
    column_unref(value);
    return status;
}

dk_status hive_format_value(struct text *out, dk_type type, const struct view *values, int64_t row,
                            dk_error *err)
{
    struct view value = view_slice(values, row, 1);
    value.type = type == DATE_TYPE ? type : value.type;
    if (value.type == DK_CATEGORY)
        return format_category(out, values, row, err);
    double widened = type == DK_FLOAT32 ? *(const float *)value.data : 0;
    if (type == DK_FLOAT32) /* as pandas has it among the keys of groups */
        value = (struct view){.type = DK_FLOAT64, .nrows = 1, .data = &widened};
    if (is_decimal(type))
        format_decimal(out, scale_of(type), word_at(values, row));
    else if (value.type == DK_TEXT)
        text_append(out, word_at(values, row).bytes, word_at(values, row).nbytes);
    else if (type == TIME_OF_DAY_TYPE)
        hive_format_time_of_day(out, view_int(values, row));
    else if (type_is_foreign(type))
        hive_format_period(out, type_details(type), view_int(values, row));
    else
        DK_TRY(format_plain(out, &value, err));
    return out->failed ? error_nomem(err) : DK_OK;
}

/* ---- parsing ---- */

static dk_status parse_bool(const char *string, struct vec *out)
{
    uint8_t value = plain_same(string, "true") || strcmp(string, "1") == 0;
    if (!value && !plain_same(string, "false") && strcmp(string, "0") != 0)
        return DK_EPARSE;
    return vec_append_view(out, &(struct view){.type = DK_BOOL, .nrows = 1, .data = &value});
}

static dk_status parse_number(const char *string, struct vec *out)
{
    int64_t offsets[2] = {0, (int64_t)strlen(string)};
    struct view in = {.type = DK_TEXT, .nrows = 1, .data = string, .offsets = offsets};
    struct vec number;
    if (strpbrk(string, "_ \t\n"))
        return DK_EPARSE;
    /* pandas has integers with missing values as floats, and names their folders so. */
    if (type_is_integer(out->type) && offsets[1] > 2 && strcmp(string + offsets[1] - 2, ".0") == 0)
        offsets[1] -= 2;
    vec_init(&number, out->memory, out->type);
    dk_status status = cast_from_words(&in, &number, NULL);
    struct view value = vec_view(&number);
    if (status == DK_OK)
        status = vec_append_view(out, &value);
    vec_deinit(&number);
    return status;
}

static bool parse_time(const char *string, dk_type type, int64_t *out)
{
    if (type == TIME_OF_DAY_TYPE)
        return hive_parse_time_of_day(string, out);
    if (type_is_foreign(type))
        return hive_parse_period(string, type_details(type), out);
    bool is_read = type_base(type) == DK_DURATION
                       ? hive_parse_duration(string, out)
                       : hive_parse_timestamp(string, type_zone(type) != 0, out);
    return is_read && *out % (type == DATE_TYPE ? NS_PER_DAY : type_unit_ns(type)) == 0;
}

static bool is_utf8(struct word string)
{
    for (size_t i = 0, n; i < string.nbytes; i += n) {
        n = text_utf8_nbytes(string.bytes + i, string.nbytes - i);
        if (!n)
            return false;
    }
    return true;
}

dk_status hive_parse_value(struct word string, dk_type type, struct vec *out)
{
    char copy[STRING_MAX] = {0};
    int64_t value = 0;
    if (out->type == DK_TEXT && !is_decimal(type))
        return is_utf8(string) ? vec_append_text(out, string.bytes, string.nbytes) : DK_EPARSE;
    if (!string.nbytes || string.nbytes >= sizeof(copy) || memchr(string.bytes, 0, string.nbytes))
        return DK_EPARSE;
    memcpy(copy, string.bytes, string.nbytes);
    if (is_decimal(type))
        return parse_decimal(copy, type, out);
    if (out->type == DK_BOOL)
        return parse_bool(copy, out);
    if (!type_is_temporal(type) && !type_is_carried(type))
        return parse_number(copy, out);
    if (!parse_time(copy, type, &value))
        return DK_EPARSE;
    return vec_append_view(out, &(struct view){.type = out->type, .nrows = 1, .data = &value});
}

/* ---- types ---- */

void hive_format_type(struct text *out, dk_type type)
{
    char frequency[HIVE_FREQUENCY_MAX];
    text_puts(out, dk_type_name(type));
    if (is_decimal(type))
        text_printf(out, "(%d, %d)%s", precision_of(type), scale_of(type),
                    type_details(type) & DECIMAL_IS_ARROW ? "[pyarrow]" : "");
    else if (type_is_foreign(type) && hive_name_frequency(type_details(type), frequency))
        text_printf(out, "[%s]", frequency);
}

/* `details` are what follows "decimal(". */
static dk_type parse_decimal_type(const char *details)
{
    char *at = NULL;
    unsigned long precision = strtoul(details, &at, 10);
    if (*at != ',' || !precision || precision > DECIMAL_DIGITS_MAX)
        return DK_TYPE_COUNT;
    unsigned long scale = strtoul(at + 1, &at, 10);
    bool is_arrow = strcmp(at, ")[pyarrow]") == 0;
    if (scale > DECIMAL_DIGITS_MAX || (!is_arrow && strcmp(at, ")") != 0))
        return DK_TYPE_COUNT;
    return (dk_type)(OBJECT_TYPE | (precision | scale << 6 | (is_arrow ? DECIMAL_IS_ARROW : 0))
                                       << 16);
}

/* `details` are what follows "period[". */
static dk_type parse_period_type(const char *details)
{
    char frequency[HIVE_FREQUENCY_MAX];
    for (unsigned i = 1; hive_name_frequency(i, frequency); i++) {
        size_t length = strlen(frequency);
        if (strncmp(details, frequency, length) == 0 && strcmp(details + length, "]") == 0)
            return (dk_type)(DK_INT64 | CARRIED | i << 16);
    }
    return DK_TYPE_COUNT;
}

dk_type hive_parse_type(const char *name)
{
    if (strncmp(name, "decimal(", 8) == 0)
        return parse_decimal_type(name + 8);
    if (strncmp(name, "period[", 7) == 0)
        return parse_period_type(name + 7);
    return strcmp(name, "time") == 0 ? TIME_OF_DAY_TYPE : dk_type_named(name);
}
