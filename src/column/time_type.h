/* Types of times. DK_TIMESTAMP and DK_DURATION are the bases; above the base a type says the unit
 * that its values have outside, and the zone of timestamps. Inside all values are nanoseconds, and
 * those of timestamps with a zone are of UTC: kernels look at the base alone, and only what reads,
 * writes and names values looks at the rest. */
#ifndef COLUMN_TIME_TYPE_H
#define COLUMN_TIME_TYPE_H

#include <cdask/table.h>

#include <string.h>

enum time_unit { UNIT_NS, UNIT_US, UNIT_MS, UNIT_S, UNIT_COUNT };

static inline dk_type type_base(dk_type type)
{
    return (dk_type)((unsigned)type & 0xff);
}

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

/* False for numbers that are no type: what comes from elsewhere may have any. */
bool type_is_valid(dk_type type);
/* The same for the types of columns, of which some have no name in the public API. */
bool type_is_storage(dk_type type);

/* The type that is called so, such as "int64" or "datetime64[us, Europe/Berlin]"; DK_TYPE_COUNT:
 * none. */
dk_type type_named(const char *name, size_t nbytes);

/* The zone's name, such as "Europe/Berlin" or "UTC+01:00". */
const char *zone_name(int32_t zone);
/* 0: there is no such zone. */
int32_t zone_find(const char *name, size_t nbytes);

/* Whether both are durations, or timestamps that are both with a zone, or both without: values that
 * can be compared. */
bool times_are_alike(dk_type a, dk_type b);
/* The type that holds the values of two that are alike: in the finer unit, and in the zone of `a`.
 */
dk_type type_of_times(dk_type a, dk_type b);

#endif
