#include "column/nested/convert.h"

#include "column/kernels/cast/half.h"
#include "column/kernels/temporal/datetime.h"
#include "column/kernels/temporal/zone.h"
#include "column/logical/values.h"
#include "column/null_rows.h"

/* ---- types ---- */

/* Of a time, timestamp or duration. */
static enum time_unit unit_of(enum nested_kind kind)
{
    return (enum time_unit)(UNIT_S - (kind - NESTED_TIME_S) % UNIT_COUNT);
}

int64_t nested_tick_ns(enum nested_kind kind)
{
    if (kind == NESTED_DATE32 || kind == NESTED_DATE64)
        return kind == NESTED_DATE32 ? NS_PER_DAY : 1000000;
    bool has_unit = kind >= NESTED_TIME_S && kind <= NESTED_DURATION_NS;
    return has_unit ? type_unit_ns(time_type(DK_DURATION, unit_of(kind), 0)) : 1;
}

/* An unknown zone is replaced by UTC, as in the readers. */
static dk_type flat_time_type(const struct nested_type *type)
{
    if (type->kind <= NESTED_DATE64)
        return DATE_TYPE;
    if (type->kind <= NESTED_TIME_NS)
        return TIME_OF_DAY_TYPE;
    int32_t zone = type->zone ? zone_called(type->zone, strlen(type->zone)) : 0;
    return time_type(nested_is_timestamp(type) ? DK_TIMESTAMP : DK_DURATION, unit_of(type->kind),
                     type->zone && !zone ? zone_called("UTC", 3) : zone);
}

dk_type nested_flat_type(const struct nested_type *type, unsigned flags)
{
    if (nested_is_between(type, NESTED_BOOL, NESTED_UINT64) || nested_is_string(type))
        return nested_stored_type(type);
    if (type->kind <= NESTED_DOUBLE)
        return nested_is_between(type, NESTED_HALF, NESTED_FLOAT) ? DK_FLOAT32 : DK_FLOAT64;
    if (type->kind <= NESTED_UUID)
        return type->kind == NESTED_UUID ? UUID_TYPE : BINARY_TYPE;
    if (type->kind <= NESTED_DURATION_NS)
        return flags & NESTED_WIDE ? type_widened(flat_time_type(type)) : flat_time_type(type);
    return type->kind <= NESTED_DECIMAL128 && decimal_is_possible(type->size, type->scale)
               ? decimal_type(type->size, type->scale, false)
               : nested_unnumbered_type(type);
}

bool nested_leaf_of(dk_type flat, struct nested_type *out)
{
    flat = type_without_arrow(flat);
    dk_type narrow = type_narrowed(flat), plain = type_plain(narrow);
    *out = (struct nested_type){.kind = NESTED_DATE32};
    if (type_is_date(narrow))
        return true;
    if (type_is_decimal(flat)) {
        *out = (struct nested_type){.kind = NESTED_DECIMAL128,
                                    .size = decimal_precision(flat),
                                    .scale = decimal_scale(flat)};
        return true;
    }
    if (type_is_temporal(plain)) {
        int finest = type_base(plain) == DK_TIMESTAMP ? NESTED_TIMESTAMP_NS : NESTED_DURATION_NS;
        out->kind = (enum nested_kind)(finest - (int)type_unit(plain));
        out->zone = type_zone(plain) ? zone_arrow_name(type_zone(plain)) : NULL;
        return true;
    }
    for (int kind = NESTED_BOOL; kind <= NESTED_TIME_US; kind++) {
        out->kind = (enum nested_kind)kind;
        bool is_narrower = kind == NESTED_HALF || kind == NESTED_TIME_S || kind == NESTED_TIME_MS;
        if (!is_narrower && nested_flat_type(out, 0) == (type_is_carried(flat) ? flat : plain))
            return true;
    }
    return false;
}

bool nested_is_stored_as(const struct nested_type *type, dk_type flat)
{
    if (type->kind == NESTED_NULL || type->kind == NESTED_HALF)
        return false;
    if (nested_is_between(type, NESTED_DATE32, NESTED_DECIMAL256))
        return type_is_nested(flat) || type->kind == NESTED_TIMESTAMP_NS ||
               type->kind == NESTED_DURATION_NS;
    return true;
}

/* ---- decimals and times ---- */

/* False: the value is damaged. */
static bool read_integer(const struct view *in, int64_t row, int128 *out)
{
    if (in->type != DK_TEXT) {
        *out = decimal_at(in, row);
        return true;
    }
    struct word bytes = word_at(in, row);
    if (bytes.nbytes == sizeof(*out))
        memcpy(out, bytes.bytes, sizeof(*out));
    return bytes.nbytes == sizeof(*out);
}

static bool fits_into(int128 value, dk_type type)
{
    size_t nbits = 8 * type_nbytes(type);
    if (type_base(type) == DK_TEXT)
        return decimal_magnitude(value) < decimal_power(DECIMAL_DIGITS_MAX);
    int128 limit = (int128)1 << (nbits - !type_is_unsigned(type));
    return value < limit && value >= (type_is_unsigned(type) ? 0 : -limit);
}

static dk_status append_integer(struct vec *out, int128 value, dk_error *err)
{
    size_t width = out->type == DK_TEXT ? sizeof(value) : type_nbytes(out->type);
    /* The low bytes come first. */
    return nested_append_value(out, (struct word){(const char *)&value, width}, err);
}

static dk_status refuse_value(int128 value, const char *remedy, dk_error *err)
{
    return error_set(err, DK_EOVERFLOW, "the stored value %s in a list or struct %s",
                     logical_value_text(DK_INT64, value).text, remedy);
}

/* `from` and `to` are what one count stands for on each side. */
static dk_status rescale(const struct view *in, int128 from, int128 to, const char *remedy,
                         struct vec *out, dk_error *err)
{
    if (vec_reset(out, 0) != DK_OK || vec_reserve(out, in->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t row = 0; row < in->nrows; row++) {
        int128 value = 0;
        uint128 magnitude = 0;
        if (view_is_null(in, row)) {
            DK_TRY(nested_append_value(out, (struct word){0}, err));
            continue;
        }
        if (!read_integer(in, row, &value))
            return nested_refuse_rows(err);
        if (__builtin_mul_overflow(decimal_magnitude(value), (uint128)from, &magnitude) ||
            magnitude >> 127 || (to > 1 && magnitude % (uint128)to))
            return refuse_value(value, remedy, err);
        int128 scaled = decimal_with_sign(to > 1 ? magnitude / (uint128)to : magnitude, value < 0);
        if (!fits_into(scaled, out->type))
            return refuse_value(value, remedy, err);
        DK_TRY(append_integer(out, scaled, err));
    }
    return DK_OK;
}

static int64_t tick_of_flat(dk_type flat)
{
    return type_is_time_of_day(flat) ? 1000 : type_tick_ns(flat);
}

/* ---- floats ---- */

/* False: an integer would be rounded. */
static bool read_real(enum nested_kind kind, const struct view *in, int64_t row, double *out)
{
    const char *bytes = nested_value_at(in, row).bytes;
    float narrow = 0;
    if (kind <= NESTED_UINT64) {
        int128 value = decimal_at(in, row);
        *out = (double)value;
        return (int128)*out == value;
    }
    if (kind == NESTED_FLOAT)
        memcpy(&narrow, bytes, sizeof(narrow));
    *out = kind == NESTED_HALF ? half_read(bytes) : narrow;
    return true;
}

static dk_status widen_to_floats(enum nested_kind kind, const struct view *in, struct vec *out,
                                 dk_error *err)
{
    size_t width = type_nbytes(out->type);
    if (vec_reset(out, 0) != DK_OK)
        return error_nomem(err);
    for (int64_t row = 0; row < in->nrows; row++) {
        double wide = 0;
        bool is_null = view_is_null(in, row);
        if (!is_null && !read_real(kind, in, row, &wide))
            return refuse_value(decimal_at(in, row),
                                "would be rounded, because other files have floats there: read "
                                "the files of each type separately",
                                err);
        float narrow = (float)wide;
        const char *bytes = width == sizeof(wide) ? (const char *)&wide : (const char *)&narrow;
        DK_TRY(nested_append_value(out, (struct word){is_null ? NULL : bytes, width}, err));
    }
    return DK_OK;
}

/* ---- columns ---- */

dk_status nested_to_flat(enum nested_kind kind, dk_type flat, const struct view *in,
                         struct vec *out, dk_error *err)
{
    if (kind == NESTED_NULL)
        return vec_fill_nulls(out, in->nrows) == DK_OK ? DK_OK : error_nomem(err);
    if (kind == NESTED_HALF)
        return widen_to_floats(kind, in, out, err);
    const char *remedy = type_is_temporal(type_plain(flat)) && !type_is_wide(flat)
                             ? "is not a timestamp from 1677 to 2262 in its unit: set wide_times"
                             : "has more digits than a column of its type holds";
    return rescale(in, nested_tick_ns(kind), tick_of_flat(flat), remedy, out, err);
}

dk_status nested_from_flat(enum nested_kind kind, dk_type flat, const struct view *in,
                           struct vec *out, dk_error *err)
{
    return rescale(in, tick_of_flat(flat), nested_tick_ns(kind), "does not fit into Arrow's type",
                   out, err);
}

/* ---- casts ---- */

static dk_status copy_values(const struct view *in, struct vec *out, dk_error *err)
{
    struct view same = *in;
    same.type = out->type;
    return vec_reset(out, 0) == DK_OK && vec_append_view(out, &same) == DK_OK ? DK_OK
                                                                              : error_nomem(err);
}

/* Between strings and UUIDs. */
static dk_status copy_bytes(const struct view *in, struct vec *out, dk_error *err)
{
    if (vec_reset(out, 0) != DK_OK)
        return error_nomem(err);
    for (int64_t row = 0; row < in->nrows; row++)
        DK_TRY(nested_append_value(out, nested_value_at(in, row), err));
    return DK_OK;
}

/* Guards the conversions above against a pair of types that nobody has united. */
static bool can_cast_leaf(const struct nested_type *from, const struct nested_type *to)
{
    if (nested_is_between(to, NESTED_STRING, NESTED_UUID))
        return type_base(nested_stored_type(from)) == DK_TEXT;
    if (nested_is_between(to, NESTED_FLOAT, NESTED_DOUBLE))
        return from->kind < to->kind;
    return !nested_is_decimal(to) ||
           (to->scale >= from->scale && to->scale - from->scale <= DECIMAL_DIGITS_MAX);
}

static dk_status cast_leaf(const struct nested_type *from, const struct nested_type *to,
                           const struct view *in, struct vec *out, dk_error *err)
{
    if (!can_cast_leaf(from, to))
        return nested_refuse_rows(err);
    if (nested_is_between(to, NESTED_STRING, NESTED_UUID))
        return in->type == out->type ? copy_values(in, out, err) : copy_bytes(in, out, err);
    if (nested_is_between(to, NESTED_FLOAT, NESTED_DOUBLE))
        return widen_to_floats(from->kind, in, out, err);
    int128 unit = nested_is_decimal(to) ? (int128)decimal_power(to->scale - from->scale)
                                        : nested_tick_ns(from->kind);
    return rescale(in, unit, nested_tick_ns(to->kind),
                   "does not fit into the type that the column has in other files", out, err);
}

static dk_status cast_fields(nested_leaf_cast *of_leaves, const struct nested_type *from,
                             const struct nested_type *to, const struct view *in, struct vec *out,
                             dk_error *err)
{
    static const struct nested_type absent = {.kind = NESTED_NULL};
    for (int32_t i = 0; i < to->nchildren; i++) {
        const char *name = to->children[i].name;
        bool is_in_place = i < from->nchildren && strcmp(from->children[i].name, name) == 0;
        int32_t at = is_in_place ? i : nested_find_field(from, name);
        struct view field = at < 0 ? *in : view_child(in, at);
        DK_TRY(nested_cast_with(of_leaves, at < 0 ? &absent : &from->children[at], &to->children[i],
                                &field, vec_child(out, i), err));
    }
    return DK_OK;
}

dk_status nested_cast_with(nested_leaf_cast *of_leaves, const struct nested_type *from,
                           const struct nested_type *to, const struct view *in, struct vec *out,
                           dk_error *err)
{
    if (nested_shape(out, to) != DK_OK)
        return error_nomem(err);
    if (from->kind == NESTED_NULL)
        return vec_fill_nulls(out, in->nrows) == DK_OK ? DK_OK : error_nomem(err);
    if (nested_types_equal(from, to))
        return copy_values(in, out, err);
    if (nested_is_leaf(from) && nested_is_leaf(to))
        return of_leaves(from, to, in, out, err);
    if (nested_is_list(from) ? !nested_is_list(to) : from->kind != to->kind)
        return nested_refuse_rows(err);
    if (vec_begin_containers(out, in) != DK_OK)
        return error_nomem(err);
    if (!nested_is_list(to))
        return cast_fields(of_leaves, from, to, in, out, err);
    struct view items = view_child(in, 0);
    return nested_cast_with(of_leaves, from->children, to->children, &items, vec_child(out, 0),
                            err);
}

dk_status nested_cast(const struct nested_type *from, const struct nested_type *to,
                      const struct view *in, struct vec *out, dk_error *err)
{
    return nested_cast_with(cast_leaf, from, to, in, out, err);
}

dk_status nested_check_cast(struct arena *arena, const struct nested_type *from,
                            const struct nested_type *to, dk_error *err)
{
    struct nested_type both = {0};
    dk_status status = nested_unite(arena, to, from, &both);
    if (status == DK_OK && nested_types_equal(&both, to))
        return DK_OK;
    const char *own = nested_type_name(arena, from, 0), *other = nested_type_name(arena, to, 0);
    if (status == DK_ENOMEM || !own || !other)
        return error_nomem(err);
    return error_set(err, DK_ETYPE,
                     "has %.150s, and %.150s in other files: read the files of each type "
                     "separately",
                     own, other);
}
