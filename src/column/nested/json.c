/* Nested values as JSON, which is also how they are printed and written to CSV. */
#include <math.h>

#include "base/json_string.h"
#include "column/kernels/cast/half.h"
#include "column/kernels/cast/number_text.h"
#include "column/logical/values.h"
#include "column/logical/wide_time.h"
#include "column/nested/convert.h"

static void put_uuid(struct text *out, struct word value)
{
    text_putc(out, '"');
    for (size_t i = 0; i < value.nbytes; i++)
        text_printf(out, "%s%02x", i >= 4 && i <= 10 && i % 2 == 0 ? "-" : "",
                    (uint8_t)value.bytes[i]);
    text_putc(out, '"');
}

double nested_float_value(enum nested_kind kind, const char *bytes)
{
    float narrow = kind == NESTED_HALF ? half_read(bytes) : 0;
    if (kind == NESTED_FLOAT)
        memcpy(&narrow, bytes, sizeof(narrow));
    double wide = narrow;
    if (kind == NESTED_DOUBLE)
        memcpy(&wide, bytes, sizeof(wide));
    return wide;
}

static void put_float(struct text *out, enum nested_kind kind, const char *bytes)
{
    char digits[NUMBER_TEXT_MAX];
    double value = nested_float_value(kind, bytes);
    if (!isfinite(value))
        text_puts(out, "null");
    else
        text_append(out, digits,
                    kind == NESTED_DOUBLE ? number_format_float64(value, digits)
                                          : number_format_float32((float)value, digits));
}

/* Divides little-endian bytes by ten, and returns the remainder. */
static unsigned divide_by_ten(uint8_t *bytes, size_t nbytes, bool *is_zero)
{
    unsigned rest = 0;
    *is_zero = true;
    for (size_t i = nbytes; i--;) {
        rest = rest << 8 | bytes[i];
        bytes[i] = (uint8_t)(rest / 10);
        *is_zero &= !bytes[i];
        rest %= 10;
    }
    return rest;
}

/* Two's complement of up to 256 bits, with any scale. */
static void put_decimal(struct text *out, struct word value, int32_t scale)
{
    uint8_t magnitude[32];
    char digits[160];
    int32_t count = 0;
    bool is_negative = (uint8_t)value.bytes[value.nbytes - 1] >= 0x80, is_zero = false;
    for (size_t i = 0, carry = is_negative; i < value.nbytes; i++, carry >>= 8) {
        carry += (uint8_t)(is_negative ? ~value.bytes[i] : value.bytes[i]);
        magnitude[i] = (uint8_t)carry;
    }
    while (!is_zero || count <= scale)
        digits[count++] = (char)('0' + divide_by_ten(magnitude, value.nbytes, &is_zero));
    text_puts(out, is_negative ? "-" : "");
    while (count--) {
        text_putc(out, digits[count]);
        text_puts(out, count && count == scale ? "." : "");
    }
    if (scale < 0)
        text_printf(out, "e%d", -scale);
}

static void put_time(struct text *out, const struct nested_type *type, int64_t count)
{
    dk_type flat = nested_flat_type(type, NESTED_WIDE);
    int128 ns = (int128)count * nested_tick_ns(type->kind);
    int128 stored = wide_floor_divide(ns, flat == TIME_OF_DAY_TYPE ? 1000 : type_tick_ns(flat));
    text_printf(out, "\"%s%s\"", logical_value_text(flat, stored).text, type->zone ? "Z" : "");
}

void nested_put_json_leaf(struct text *out, const struct nested_type *type, struct word value)
{
    int64_t aligned = 0;
    struct view one = {.type = nested_stored_type(type), .nrows = 1, .data = &aligned};
    if (type_base(one.type) != DK_TEXT)
        memcpy(&aligned, value.bytes, value.nbytes);
    if (type->kind == NESTED_BOOL)
        text_puts(out, aligned ? "true" : "false");
    else if (type->kind <= NESTED_UINT64)
        text_puts(out, logical_value_text(DK_INT64, decimal_at(&one, 0)).text);
    else if (type->kind <= NESTED_DOUBLE)
        put_float(out, type->kind, value.bytes);
    else if (type->kind <= NESTED_FIXED_BINARY)
        json_put_string(out, value.bytes, value.nbytes,
                        nested_is_string(type) ? JSON_MINIMAL : JSON_BINARY);
    else if (type->kind == NESTED_UUID)
        put_uuid(out, value);
    else if (nested_is_decimal(type))
        put_decimal(out, value, type->scale);
    else
        put_time(out, type, view_int(&one, 0));
}

static void put_name(struct text *out, const char *name, const struct nested_json_style *style)
{
    if (style)
        style->put_name(style->self, name);
    else
        json_put_string(out, name, strlen(name), JSON_MINIMAL);
    text_putc(out, ':');
}

static bool put_struct(struct text *out, const struct nested_type *type, const struct view *structs,
                       int64_t row, bool as_pair, const struct nested_json_style *style)
{
    text_putc(out, as_pair ? '[' : '{');
    for (int32_t i = 0; i < type->nchildren; i++) {
        const struct nested_type *field = &type->children[i];
        struct view values = view_child(structs, i);
        text_puts(out, i ? "," : "");
        if (!as_pair)
            put_name(out, field->name, style);
        if (!nested_put_json(out, field, &values, row, style))
            return false;
    }
    text_putc(out, as_pair ? ']' : '}');
    return true;
}

static bool put_list(struct text *out, const struct nested_type *type, const struct view *lists,
                     int64_t row, const struct nested_json_style *style)
{
    struct view items = view_items(lists);
    text_putc(out, '[');
    for (int64_t i = lists->offsets[row]; i < lists->offsets[row + 1]; i++) {
        text_puts(out, i > lists->offsets[row] ? "," : "");
        if (type->kind == NESTED_MAP ? !put_struct(out, type->children, &items, i, true, style)
                                     : !nested_put_json(out, type->children, &items, i, style))
            return false;
    }
    text_putc(out, ']');
    return true;
}

bool nested_put_json(struct text *out, const struct nested_type *type, const struct view *values,
                     int64_t row, const struct nested_json_style *style)
{
    if (view_is_null(values, row) || type->kind == NESTED_NULL) {
        text_puts(out, "null");
        return true;
    }
    if (!nested_is_leaf(type))
        return nested_is_list(type) ? put_list(out, type, values, row, style)
                                    : put_struct(out, type, values, row, false, style);
    struct word value = nested_value_at(values, row);
    if (nested_fixed_nbytes(type) && value.nbytes != nested_fixed_nbytes(type))
        return false;
    if (!style || !style->put_leaf(style->self, type, value))
        nested_put_json_leaf(out, type, value);
    return true;
}

dk_status nested_to_json(const struct nested_type *type, const struct view *in, struct vec *out,
                         dk_error *err)
{
    struct text text;
    if (!nested_fits(in, type) && view_count_missing(in) < in->nrows)
        return nested_refuse_rows(err);
    text_init(&text, out->memory);
    dk_status status = vec_reset(out, 0) == DK_OK ? DK_OK : error_nomem(err);
    for (int64_t row = 0; row < in->nrows && status == DK_OK; row++) {
        text.length = 0;
        if (!nested_put_json(&text, type, in, row, NULL))
            status = nested_refuse_rows(err);
        else if (text.failed)
            status = error_nomem(err);
        else
            status = nested_append_value(
                out,
                view_is_null(in, row) ? (struct word){0} : (struct word){text.data, text.length},
                err);
    }
    text_deinit(&text);
    return status;
}
