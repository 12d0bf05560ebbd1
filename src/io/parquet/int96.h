/* INT96 timestamps, as Spark, Hive and Impala write them: the nanoseconds of a day, and its Julian
 * number. They have no statistics, so only their values show whether nanoseconds hold them. */
#ifndef IO_PARQUET_INT96_H
#define IO_PARQUET_INT96_H

#include "column/logical/decimal.h"
#include "io/parquet/plan.h"

#define PARQUET_INT96_NBYTES 12

/* Since 1970. False: they do not fit. */
bool parquet_int96_ns(const char *bytes, int64_t *out);
/* Since 1970, rounded down. */
int128 parquet_int96_us(const char *bytes);
/* Writes nanoseconds since 1970. False: the day does not fit. */
bool parquet_int96_write(int128 ns, char *out);

/* Whether a sample of a flat or nested column's INT96 pages has a value outside the range of
 * nanoseconds, and none within it whose digits would be lost in microseconds.
 * Errors: DK_ENOMEM. Other faults are left to the scan. */
dk_status parquet_int96_needs_us(const struct parquet_source *source,
                                 const struct parquet_column *column, bool *out) DK_NODISCARD;

/* Replaces a nested `*field` by a copy in `arena` whose INT96 leaves are in microseconds where
 * `wanted` has this unit (NULL: everywhere). Sources share footers, so these keep their types.
 * Errors: DK_ENOMEM. */
dk_status parquet_int96_retype(struct arena *arena, const struct nested_type *wanted,
                               const struct parquet_field **field) DK_NODISCARD;

/* Makes a flat column wide if it needs microseconds.   Errors: DK_ENOMEM. */
dk_status parquet_int96_choose_type(const struct parquet_source *source,
                                    const dk_parquet_options *options,
                                    struct parquet_column *column, dk_error *err) DK_NODISCARD;

#endif
