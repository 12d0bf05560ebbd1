/* Types of times. DK_TIMESTAMP and DK_DURATION are the bases; above the base a type says the unit
 * that its values have outside, and the zone of timestamps. Inside all values are nanoseconds, and
 * those of timestamps with a zone are of UTC: kernels look at the base alone, and only what reads,
 * writes and names values looks at the rest. */
#ifndef COLUMN_TIME_TYPE_H
#define COLUMN_TIME_TYPE_H

#include <string.h>

#include "column/types/legacy.h"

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
