/* The bits of a dk_type. Programs, pickles and files have these numbers, so they never change, and
 * no other file takes them apart.
 *
 *     bits 0-7    the base: one of the public enum
 *     bits 8-15   the unit of times, or marks for the layout and the backend
 *     bits 16-30  details: a zone, digits, a frequency, or the number of an interned type (type.h)
 */
#ifndef COLUMN_TYPES_LEGACY_H
#define COLUMN_TYPES_LEGACY_H

#include <cdask/table.h>

/* ---- physical types ---- */

enum time_unit { UNIT_NS, UNIT_US, UNIT_MS, UNIT_S, UNIT_COUNT };

static inline dk_type type_base(dk_type type)
{
    return (dk_type)((unsigned)type & 0xff);
}

/* Encodings in strings have the base as a letter, and the other bits as this number. */
static inline unsigned type_above_base(dk_type type)
{
    return (unsigned)type >> 8;
}

#define TYPE_OF_PARTS(base, above) ((dk_type)((unsigned)(base) | (unsigned)(above) << 8))

/* Layouts that the public API has no types for. Like the unit of a time each is a mark above a
 * base: the one that the API reports. Lists and structs are in children.h, the others in fixed16.h.
 */
#define CONTAINER      0x1000U
#define CONTAINER_TYPE ((dk_type)(DK_TEXT | CONTAINER))
#define INT128_TYPE    ((dk_type)(DK_TEXT | 0x0800U))
#define BYTES16_TYPE   ((dk_type)(DK_TEXT | 0x0400U))

static inline bool type_is_fixed16(dk_type type)
{
    return type == INT128_TYPE || type == BYTES16_TYPE;
}

#define ARROW_BACKED 0x2000U /* a mark beside the unit, see nullable.h */

static inline enum time_unit type_unit(dk_type type)
{
    return (enum time_unit)(((unsigned)type & ~ARROW_BACKED) >> 8 & 0xff);
}

/* The number of the zone; 0: there is none. */
static inline int32_t type_zone(dk_type type)
{
    return (int32_t)((unsigned)type >> 16);
}

/* Nanoseconds in the unit. */
static inline int64_t type_unit_ns(dk_type type)
{
    static const int64_t units[] = {1, 1000, 1000000, 1000000000};
    return units[type_unit(type) & 3];
}

static inline bool type_is_temporal(dk_type type)
{
    return type_base(type) == DK_TIMESTAMP || type_base(type) == DK_DURATION;
}

static inline dk_type time_type(dk_type base, enum time_unit unit, int32_t zone)
{
    return (dk_type)((unsigned)base | (unsigned)unit << 8 | (unsigned)zone << 16);
}

/* The same without a zone, as a constant. */
#define TIME_TYPE(base, unit) TYPE_OF_PARTS(base, unit)

/* ---- marks (nullable.h) ---- */

#define NULLABLE 0x8000U /* where types of times have their unit */

static inline dk_type type_without_arrow(dk_type type)
{
    return (dk_type)((unsigned)type & ~ARROW_BACKED);
}

/* A categorical type without the number of its categories. Other types stay as they are. */
static inline dk_type type_without_categories(dk_type type)
{
    return type_base(type) == DK_CATEGORY ? (dk_type)((unsigned)type & 0xffffU) : type;
}

static inline bool type_is_nullable(dk_type type)
{
    type = type_without_categories(type);
    return ((unsigned)type_without_arrow(type) & ~0xffU) == NULLABLE && !type_is_temporal(type) &&
           type_base(type) < DK_TYPE_COUNT;
}

#define STRING_CATEGORY_TYPE ((dk_type)(DK_CATEGORY | NULLABLE))

#define CARRIED 0x4000U

/* What stands above CARRIED tells decimals their digits and periods their length. */
static inline unsigned type_details(dk_type type)
{
    return (unsigned)type >> 16;
}

/* Dates as the public API shows them, and as an index or a category has them: timestamps. */
#define DATE_TYPE ((dk_type)(DK_TIMESTAMP | CARRIED))
/* Dates as columns store them: Arrow's date32. It is one of the wide times of logical/types.h. */
#define DATE32_TYPE ((dk_type)(DK_INT32 | CARRIED | 0x6000U << 16))
/* Times of day; tables have the microseconds since midnight. Periods have smaller details. */
#define TIME_OF_DAY_TYPE ((dk_type)(DK_INT64 | CARRIED | 0x4000U << 16))
/* Any objects. */
#define OBJECT_TYPE ((dk_type)(DK_TEXT | CARRIED))

static inline bool type_is_date(dk_type type)
{
    return type_without_arrow(type) == DATE_TYPE;
}

/* Times of day, wide times, binary and UUIDs. Decimals and nested types record in their details
 * whether they are Arrow-backed. */
static inline bool type_is_markable_logical(dk_type type)
{
    unsigned kind = (unsigned)type_without_arrow(type) & 0xffffU, details = type_details(type);
    if (kind == (DK_INT32 | CARRIED))
        return type_without_arrow(type) == DATE32_TYPE;
    return details >= 0x4000U &&
           (kind == (DK_INT64 | CARRIED) || (kind == (DK_TEXT | CARRIED) && details < 0x6000U));
}

static inline bool type_is_carried(dk_type type)
{
    dk_type base = type_base(type);
    return type_is_date(type) || type_is_markable_logical(type) ||
           ((unsigned)type & 0xffffU) == (CONTAINER_TYPE | CARRIED) ||
           (((unsigned)type & 0xff00U) == CARRIED &&
            (base == DK_TEXT || (base == DK_INT64 && type_details(type))));
}

/* `type` marked as Arrow-backed, if it can be. */
static inline dk_type type_with_arrow(dk_type type)
{
    bool can_be =
        type_is_nullable(type) || type_is_temporal(type) || type_is_markable_logical(type);
    return can_be ? (dk_type)((unsigned)type | ARROW_BACKED) : type;
}

static inline bool type_is_arrow(dk_type type)
{
    return type != type_without_arrow(type) && type == type_with_arrow(type_without_arrow(type));
}

/* Of a carried type whose base is DK_TEXT. The details are those of logical/types.h. */
static inline dk_type storage_above_text(dk_type type)
{
    unsigned details = type_details(type);
    if ((details & 0xe000U) == 0x2000U) /* decimals */
        return INT128_TYPE;
    return details == 0x5001U ? BYTES16_TYPE : (dk_type)((unsigned)type & (CONTAINER | 0xffU));
}

/* How the values of `type` lie in memory: the type of tables. */
static inline dk_type type_plain(dk_type type)
{
    if (type_is_nullable(type) || type_is_carried(type) ||
        type_without_categories(type) == DK_CATEGORY)
        return type_base(type) == DK_TEXT ? storage_above_text(type) : type_base(type);
    return type_is_arrow(type) ? type_without_arrow(type) : type;
}

/* `type` with <NA>; types that have missing values of their own stay as they are. */
static inline dk_type type_with_na(dk_type type)
{
    dk_type wanted = (dk_type)((unsigned)type | NULLABLE);
    return type_base(type) == DK_CATEGORY || !type_is_nullable(wanted) ? type : wanted;
}

#define DECIMAL_DIGITS_MAX    38
#define DECIMAL_DIGITS_NARROW 18 /* so many are stored as an int64, more as an int128 */

#define BINARY_TYPE ((dk_type)(DK_TEXT | CARRIED | 0x5000U << 16))
#define UUID_TYPE   ((dk_type)(DK_TEXT | CARRIED | 0x5001U << 16)) /* 16 bytes */

/* ---- decimals: the unscaled integer ---- */

#define DECIMAL_FAMILY   0x2000U
#define DECIMAL_IS_ARROW 0x1000U /* pandas has an Arrow array of them, not objects */

static inline dk_type decimal_type(int precision, int scale, bool is_arrow)
{
    unsigned base = precision <= DECIMAL_DIGITS_NARROW ? DK_INT64 : DK_TEXT;
    unsigned details = DECIMAL_FAMILY | (unsigned)precision | (unsigned)scale << 6;
    return (dk_type)(base | CARRIED | (details | (is_arrow ? DECIMAL_IS_ARROW : 0)) << 16);
}

static inline bool decimal_is_possible(int64_t precision, int64_t scale)
{
    return precision > 0 && precision <= DECIMAL_DIGITS_MAX && scale >= 0 &&
           scale <= DECIMAL_DIGITS_MAX;
}

static inline bool type_is_decimal(dk_type type)
{
    unsigned details = type_details(type);
    int precision = (int)(details & 63), scale = (int)(details >> 6 & 63);
    return decimal_is_possible(precision, scale) &&
           type == decimal_type(precision, scale, details & DECIMAL_IS_ARROW);
}

static inline bool type_is_arrow_decimal(dk_type type)
{
    return type_is_decimal(type) && type_details(type) & DECIMAL_IS_ARROW;
}

/* Integers count as decimals with the digits of their greatest value, as in Arrow. */
int decimal_precision(dk_type type);

static inline int decimal_scale(dk_type type)
{
    return type_is_decimal(type) ? (int)(type_details(type) >> 6 & 63) : 0;
}

/* ---- wide times: a count of their own unit, or of days, and so of its whole range ---- */

/* The only wide time that is no int64. */
static inline bool type_is_date32(dk_type type)
{
    return type_without_arrow(type) == DATE32_TYPE;
}

bool type_is_wide(dk_type type);
/* The wide type for dates, timestamps or durations. Nanoseconds have none and stay as they are. */
dk_type type_widened(dk_type type);
/* The opposite: the type that stores nanoseconds. Other types stay as they are. */
dk_type type_narrowed(dk_type type);

/* ---- interned types ---- */

#define NESTED_FAMILY 0x6000U
#define NUMBER_MASK   0x1fffU
/* Nested types without a number. The first is a single leaf, such as a decimal that no other column
 * holds, and also the annotation of any nested column. */
#define NESTED_TYPE           ((dk_type)(DK_TEXT | CARRIED | NESTED_FAMILY << 16))
#define NESTED_CONTAINER_TYPE ((dk_type)((unsigned)NESTED_TYPE | CONTAINER))
/* Periods without a number. Smaller details are the listed frequencies. */
#define PERIOD_TYPE ((dk_type)(DK_INT64 | CARRIED | 0x100U << 16))

static inline bool type_is_nested(dk_type type)
{
    return ((unsigned)type & ~(NUMBER_MASK << 16 | CONTAINER)) == (unsigned)NESTED_TYPE;
}

/* A nested type with the mark of the layout in which a column stores it. */
static inline dk_type nested_type_with_layout(dk_type type, dk_type storage)
{
    return (dk_type)((unsigned)type | (unsigned)storage);
}

/* Any objects, or those of an extension type. */
static inline bool type_is_objects(dk_type type)
{
    return ((unsigned)type & ~(NUMBER_MASK << 16)) == (unsigned)OBJECT_TYPE;
}

static inline bool type_is_period(dk_type type)
{
    return ((unsigned)type & ~(NUMBER_MASK << 16)) == (DK_INT64 | CARRIED) && type_details(type);
}

/* The number that a context has given to the type, from 1; 0: the handle says everything. */
static inline unsigned type_number(dk_type type)
{
    unsigned details = type_details(type);
    if (!details || type_base(type) == DK_CATEGORY)
        return details;
    if (type_is_period(type))
        return type > PERIOD_TYPE ? details - type_details(PERIOD_TYPE) : 0;
    return type_is_nested(type) || type_is_objects(type) ? details & NUMBER_MASK : 0;
}

/* The handle without that number, which means the same in every context. */
static inline dk_type type_family(dk_type type)
{
    return (dk_type)((unsigned)type - (type_number(type) << 16));
}

/* DK_TYPE_COUNT: the handles of the family have no room for the number. */
dk_type type_numbered(dk_type family, size_t number);

/* The position of a period's frequency in the list of those that need no context, from 1. */
static inline unsigned period_listed_position(dk_type type)
{
    return type_details(type);
}

/* pandas' name of a listed frequency; NULL: it is another type. */
const char *period_listed_name(dk_type type);
/* DK_TYPE_COUNT: the frequency is not listed. */
dk_type period_listed_type(const char *name, size_t nbytes);

#endif
