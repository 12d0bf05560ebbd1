/* Times in folder names, as str() of pandas writes them. Internal to hive_values.c. The parsers
 * take terminated strings, and return false for those that are no such value. */
#ifndef IO_PARQUET_HIVE_TIMES_H
#define IO_PARQUET_HIVE_TIMES_H

#include "base/text.h"

/* "10:30:00" or "10:30:00.000250", as microseconds since midnight. */
void hive_format_time_of_day(struct text *out, int64_t us);
bool hive_parse_time_of_day(const char *string, int64_t *us);

/* "2024-01-31 10:30:00+01:00", with a UTC offset if and only if `has_zone`. */
bool hive_parse_timestamp(const char *string, bool has_zone, int64_t *ns);

/* Periods are pandas' ordinals. `frequency` is their period_listed_position(). */
void hive_format_period(struct text *out, unsigned frequency, int64_t ordinal);
bool hive_parse_period(const char *string, unsigned frequency, int64_t *ordinal);

#endif
