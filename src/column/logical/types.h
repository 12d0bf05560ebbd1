/* Logical types that the library computes with: decimals, wide times, times of day, binary and
 * UUIDs.
 *
 * Each is stored as an integer, a string or 16 bytes (fixed16.h) whose order and equality are those
 * of its values. So joins, groups, sorts, shuffles, spilling and the wire need not know them. The
 * type is a carried type of nullable.h, and its details say which one. */
#ifndef COLUMN_LOGICAL_TYPES_H
#define COLUMN_LOGICAL_TYPES_H

#include "column/nullable.h"

/* The nanoseconds that one stored count of any time type stands for. */
int64_t type_tick_ns(dk_type type);

static inline bool type_is_bytes(dk_type type)
{
    return type_without_arrow(type) == BINARY_TYPE || type_without_arrow(type) == UUID_TYPE;
}

static inline bool type_is_time_of_day(dk_type type)
{
    return type_without_arrow(type) == TIME_OF_DAY_TYPE;
}

static inline bool type_is_logical(dk_type type)
{
    return type_is_decimal(type) || type_is_wide(type) || type_is_bytes(type) ||
           type_is_time_of_day(type);
}

/* Integers and bools, also nullable ones. */
bool type_is_integral(dk_type type);
/* Whether both are durations, or both timestamps with a zone or without one; either may be wide. */
bool logical_times_are_alike(dk_type a, dk_type b);

/* The type for the values of both, of which one is logical; DK_TYPE_COUNT: there is none. Casts to
 * it fail for decimals that need more than 38 digits, and for far times beside nanoseconds.
 * (types/common_type.c) */
dk_type logical_common_type(dk_type a, dk_type b);

/* The name of any type with its details, such as "decimal(15, 2)" or "datetime64[us][wide]". */
struct type_name {
    char text[96];
};
struct type_name logical_type_name(dk_type type);
/* The logical type of such a name; DK_TYPE_COUNT: there is none. */
dk_type logical_type_named(const char *name, size_t nbytes);

#endif
