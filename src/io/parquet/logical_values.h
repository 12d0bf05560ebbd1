/* Values of a file as those of a logical type (column/logical/types.h). */
#ifndef IO_PARQUET_LOGICAL_VALUES_H
#define IO_PARQUET_LOGICAL_VALUES_H

#include "column/logical/decimal.h"
#include "io/parquet/footer.h"

/* The decimal or binary type of a column with such values, and else that of parquet_type(). */
dk_type parquet_logical_type(const struct parquet_element *element);
/* The type of UUIDs, and of times of day that microseconds hold; else DK_TYPE_COUNT. */
dk_type parquet_time_or_uuid_type(const struct parquet_element *element);
/* The wide type of dates, timestamps and durations; DK_TYPE_COUNT: the values have none. */
dk_type parquet_wide_type(const struct parquet_element *element);

/* parquet_converts() and parquet_is_copied() for a logical type. */
bool parquet_logical_converts(const struct parquet_element *element, dk_type type);
bool parquet_logical_is_copied(const struct parquet_element *element, dk_type type);

/* One value or statistic as the stored integer of a decimal or wide time.
 * Errors: DK_EOVERFLOW, with a text that goes on from the name of the column. */
dk_status parquet_logical_value(const struct parquet_element *element, struct word bytes,
                                dk_type type, int128 *out, dk_error *err) DK_NODISCARD;
/* The same for `n` values of fixed width, as the type stores them. */
dk_status parquet_logical_values(const struct parquet_element *element, const char *from, int64_t n,
                                 dk_type type, void *values, dk_error *err) DK_NODISCARD;

#endif
