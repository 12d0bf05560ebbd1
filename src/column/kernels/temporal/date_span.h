/* Dates that are not told in full and mean all the time that fits: "2015-05" is a month,
 * "2015-05-05 10" an hour.   Source: pandas' partial string indexing. */
#ifndef COLUMN_KERNELS_DATE_SPAN_H
#define COLUMN_KERNELS_DATE_SPAN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* From `first_ns` to `last_ns`, both included. `unit_ns` is the length of a day or less; 0: the
 * text names a month, a quarter or a year. `has_offset`: it tells how far its clocks are from UTC,
 * and these are times of UTC, not what clocks show. */
struct date_span {
    int64_t first_ns;
    int64_t last_ns;
    int64_t unit_ns;
    bool has_offset;
};

/* Reads YYYY, YYYY-MM, YYYY-MM-DD, YYYY-MM-DD HH[:MM[:SS[.fraction]]], YYYYMMDD, 2015Q2, "May
 * 2015", and dates with the month's name; behind a time also Z, UTC or +HH[[:]MM]. False for any
 * other text, and for one of another century than int64 nanoseconds hold. */
bool date_span_read(const char *text, size_t nbytes, struct date_span *out);

#endif
