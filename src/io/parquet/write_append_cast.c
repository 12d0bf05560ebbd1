/* Exact conversions to the types of the file that is appended to. */
#include <float.h>
#include <math.h>

#include "base/json_line.h"
#include "base/utf8.h"
#include "column/kernels/temporal/datetime.h"
#include "column/logical/values.h"
#include "column/nested/convert.h"
#include "io/parquet/write_append.h"

#define SHOWN_MAX 40 /* bytes of a string in a message */

/* ---- types ---- */

static bool is_time_of_day(const struct nested_type *type)
{
    return nested_is_between(type, NESTED_TIME_S, NESTED_TIME_NS);
}

/* Times of day are read as durations, and UUIDs as strings. Earlier releases of the C API wrote
 * dates as timestamps. */
static bool may_fit_leaf(const struct nested_type *from, const struct nested_type *to)
{
    static const enum nested_kind families[][2] = {{NESTED_INT8, NESTED_UINT64},
                                                   {NESTED_HALF, NESTED_DOUBLE},
                                                   {NESTED_STRING, NESTED_LARGE_STRING},
                                                   {NESTED_BINARY, NESTED_FIXED_BINARY},
                                                   {NESTED_DATE32, NESTED_DATE64},
                                                   {NESTED_TIME_S, NESTED_TIME_NS},
                                                   {NESTED_TIMESTAMP_S, NESTED_TIMESTAMP_NS},
                                                   {NESTED_DURATION_S, NESTED_DURATION_NS},
                                                   {NESTED_DECIMAL32, NESTED_DECIMAL256}};
    for (size_t i = 0; i < sizeof(families) / sizeof(*families); i++)
        if (nested_is_between(from, families[i][0], families[i][1]) &&
            nested_is_between(to, families[i][0], families[i][1]))
            return !from->zone == !to->zone;
    if (nested_is_timestamp(to))
        return from->kind == NESTED_DATE32 && !to->zone;
    if (is_time_of_day(to))
        return nested_is_between(from, NESTED_DURATION_S, NESTED_DURATION_NS);
    return from->kind == to->kind || (to->kind == NESTED_UUID && nested_is_string(from));
}

bool parquet_may_fit(const struct nested_type *from, const struct nested_type *to)
{
    if (from->kind == NESTED_NULL || nested_types_equal(from, to))
        return true;
    if (nested_is_leaf(from) || nested_is_leaf(to))
        return may_fit_leaf(from, to);
    if (nested_is_list(from) || nested_is_list(to))
        return nested_is_list(from) && nested_is_list(to) &&
               parquet_may_fit(from->children, to->children);
    for (int32_t i = 0; i < to->nchildren; i++) {
        int32_t at = nested_find_field(from, to->children[i].name);
        if (at < 0 || !parquet_may_fit(&from->children[at], &to->children[i]))
            return false;
    }
    return from->nchildren == to->nchildren;
}

/* ---- values ---- */

/* Writes a value of `to`. False: it would change. */
typedef bool value_fitter(const struct nested_type *from, const struct nested_type *to,
                          struct word value, char out[32]);

/* Little-endian two's complement of any width. False: it needs more than 128 bits. */
static bool read_signed(struct word value, int128 *out)
{
    size_t nlow = value.nbytes < sizeof(*out) ? value.nbytes : sizeof(*out);
    char sign = (uint8_t)value.bytes[nlow - 1] < 0x80 ? '\0' : '\xff';
    memset(out, sign, sizeof(*out));
    memcpy(out, value.bytes, nlow);
    for (size_t i = nlow; i < value.nbytes; i++)
        if (value.bytes[i] != sign)
            return false;
    return true;
}

static void write_signed(int128 value, char out[32])
{
    memset(out, value < 0 ? 0xff : 0, 32);
    memcpy(out, &value, sizeof(value));
}

static bool fit_decimal(const struct nested_type *from, const struct nested_type *to,
                        struct word value, char out[32])
{
    int128 number = 0;
    if (!read_signed(value, &number) || !decimal_is_possible(1, from->scale) ||
        !decimal_is_possible(1, to->scale) ||
        !decimal_rescale(number, from->scale, to->scale, &number))
        return false;
    write_signed(number, out);
    return to->size > DECIMAL_DIGITS_MAX || decimal_magnitude(number) < decimal_power(to->size);
}

static bool fit_time_of_day(const struct nested_type *from, const struct nested_type *to,
                            struct word value, char out[32])
{
    int128 ns = 0;
    read_signed(value, &ns);
    ns *= nested_tick_ns(from->kind);
    write_signed(ns / nested_tick_ns(to->kind), out);
    return ns >= 0 && ns < NS_PER_DAY && ns % nested_tick_ns(to->kind) == 0;
}

/* Integers, and dates and timestamps as counts of their unit. */
static bool fit_count(const struct nested_type *from, const struct nested_type *to,
                      struct word value, char out[32])
{
    dk_type stored = nested_stored_type(to);
    int128 count = 0, limit = (int128)1 << (8 * type_nbytes(stored) - !type_is_unsigned(stored));
    if (type_is_unsigned(nested_stored_type(from)))
        memcpy(&count, value.bytes, value.nbytes);
    else
        read_signed(value, &count);
    int128 ns = count * nested_tick_ns(from->kind);
    count = ns / nested_tick_ns(to->kind);
    write_signed(count, out);
    return count * nested_tick_ns(to->kind) == ns && count < limit &&
           count >= (type_is_unsigned(stored) ? 0 : -limit);
}

/* The bits of a value that a float16 holds. Others give those of another value. */
static uint16_t half_bits(double real)
{
    unsigned sign = signbit(real) ? 0x8000U : 0;
    double size = fabs(real);
    if (!(size <= 65504))
        return (uint16_t)(sign | (isnan(real) ? 0x7e00U : 0x7c00U));
    int exponent = size < 0x1p-14 ? -14 : ilogb(size);
    return (uint16_t)(sign + ((unsigned)(exponent + 14) << 10) +
                      (unsigned)ldexp(size, 10 - exponent));
}

static bool fit_float(const struct nested_type *from, const struct nested_type *to,
                      struct word value, char out[32])
{
    double real = nested_float_value(from->kind, value.bytes);
    float single = isfinite(real) && fabs(real) > FLT_MAX ? 0 : (float)real;
    uint16_t half = half_bits(real);
    if (to->kind == NESTED_DOUBLE)
        memcpy(out, &real, sizeof(real));
    else if (to->kind == NESTED_FLOAT)
        memcpy(out, &single, sizeof(single));
    else
        memcpy(out, &half, sizeof(half));
    return isnan(real) || nested_float_value(to->kind, out) == real;
}

static size_t width_of(const struct nested_type *leaf)
{
    size_t nbytes = nested_fixed_nbytes(leaf);
    return nbytes ? nbytes : type_nbytes(nested_stored_type(leaf));
}

static dk_status refuse_value(const struct nested_type *from, const struct nested_type *to,
                              struct word value, struct memory *memory, dk_error *err)
{
    struct arena arena;
    struct text shown;
    arena_init(&arena, memory);
    text_init(&shown, memory);
    nested_put_json_leaf(&shown, from, value);
    const char *name = nested_type_name(&arena, to, 0);
    dk_status status = name && !shown.failed
                           ? error_set(err, DK_ETYPE, "%s does not fit into %s", shown.data, name)
                           : error_nomem(err);
    text_deinit(&shown);
    arena_deinit(&arena);
    return status;
}

static dk_status fit_values(value_fitter *fit, const struct nested_type *from,
                            const struct nested_type *to, const struct view *in, struct vec *out,
                            dk_error *err)
{
    char bytes[32];
    if (vec_reset(out, 0) != DK_OK || vec_reserve(out, in->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t row = 0; row < in->nrows; row++) {
        struct word value = nested_value_at(in, row);
        if (value.bytes && value.nbytes != width_of(from))
            return nested_refuse_rows(err);
        if (value.bytes && !fit(from, to, value, bytes))
            return refuse_value(from, to, value, out->memory, err);
        DK_TRY(nested_append_value(out, value.bytes ? (struct word){bytes, width_of(to)} : value,
                                   err));
    }
    return DK_OK;
}

static dk_status fit_leaves(const struct nested_type *from, const struct nested_type *to,
                            const struct view *in, struct vec *out, dk_error *err)
{
    if (nested_is_decimal(to))
        return fit_values(fit_decimal, from, to, in, out, err);
    if (nested_is_between(to, NESTED_INT8, NESTED_UINT64) || nested_is_timestamp(to))
        return fit_values(fit_count, from, to, in, out, err);
    if (is_time_of_day(to))
        return fit_values(fit_time_of_day, from, to, in, out, err);
    if (nested_is_between(to, NESTED_HALF, NESTED_DOUBLE))
        return fit_values(fit_float, from, to, in, out, err);
    dk_status status = to->kind == NESTED_UUID ? logical_cast(in, DK_TEXT, out, UUID_TYPE, err)
                                               : nested_cast(from, to, in, out, err);
    if (status == DK_OK || status == DK_ENOMEM)
        return status;
    if (err)
        err->status = DK_ETYPE;
    return DK_ETYPE;
}

dk_status parquet_fit(const struct nested_type *from, const struct nested_type *to,
                      const struct view *in, struct vec *out, dk_error *err)
{
    return nested_cast_with(fit_leaves, from, to, in, out, err);
}

dk_status parquet_check_json(const struct parquet_element *element, const struct view *strings,
                             dk_error *err)
{
    bool is_checked = element->is_json && strings->type == DK_TEXT;
    for (int64_t row = 0; is_checked && row < strings->nrows; row++) {
        struct word word = nested_value_at(strings, row);
        if (word.bytes && !json_is_valid(word.bytes, word.nbytes))
            return error_set(err, DK_ETYPE, "'%.*s' is not JSON",
                             (int)text_cut_nbytes(word.bytes, word.nbytes, SHOWN_MAX), word.bytes);
    }
    return DK_OK;
}
