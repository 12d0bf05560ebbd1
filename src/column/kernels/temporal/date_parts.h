/* Weeks of ISO 8601, the fields of durations, and timestamps from numbers.
 * Source of the semantics: pandas Series.dt and to_datetime(unit=...). */
#ifndef COLUMN_KERNELS_DATE_PARTS_H
#define COLUMN_KERNELS_DATE_PARTS_H

#include "column/kernels/temporal/datetime.h"

/* The days since 1970, rounded down. */
static inline int64_t days_of(int64_t ns)
{
    return ns / NS_PER_DAY - (ns % NS_PER_DAY < 0);
}

/* From 0 for Monday. 1970-01-01 was a Thursday. */
static inline int32_t weekday_of(int64_t days)
{
    int64_t rest = (days + 3) % 7;
    return (int32_t)(rest < 0 ? rest + 7 : rest);
}

enum iso_field { ISO_YEAR, ISO_WEEK, ISO_DAY };

int32_t iso_field_of(enum iso_field field, int64_t days);
/* `out` is an int32. */
dk_status iso_field_apply(enum iso_field field, const struct view *in, struct vec *out,
                          dk_error *err) DK_NODISCARD;

enum duration_field {
    DURATION_DAYS,
    DURATION_SECONDS,
    DURATION_MICROSECONDS,
    DURATION_NANOSECONDS
};

/* Only the days are negative. They are an int64, and the others int32. */
dk_status duration_field_apply(enum duration_field field, const struct view *in, struct vec *out,
                               dk_error *err) DK_NODISCARD;

/* The error for a value that nanoseconds do not hold: pandas' (DK_EINVAL) if they are the unit of
 * `type`. In other units it is the library's own limit (DK_EOVERFLOW). */
dk_status timestamp_refuse_outside(const char *value, size_t nbytes, dk_type type, dk_error *err);

/* The timestamps that int64 or float64 count in units of `unit_ns` from 1970.
 * Errors: that one, DK_ENOMEM. */
dk_status epoch_apply(const struct view *in, int64_t unit_ns, struct vec *out,
                      dk_error *err) DK_NODISCARD;

#endif
