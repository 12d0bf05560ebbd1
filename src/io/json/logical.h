/* Values of JSON as decimals, wide times, times of day, binary and UUIDs. */
#ifndef IO_JSON_LOGICAL_H
#define IO_JSON_LOGICAL_H

#include "io/json/plan.h"

/* Makes a column of timestamps wide if `is_wanted`. Numbers in a wide column count the coarsest
 * unit in which `greatest`, that of the sample, is before the year 10000. */
void json_widen(struct json_column *column, bool is_wanted, double greatest);

/* json_convert() for a column of a logical type. */
dk_status json_convert_logical(const struct json_column *column, const struct json_value *values,
                               size_t stride, const int32_t *rows, int64_t nrows, struct vec *out,
                               int64_t *fault) DK_NODISCARD;
/* Says what is wrong with a value at which that has stopped, without its place. */
dk_status json_logical_error(struct memory *memory, const struct json_column *column,
                             const struct json_value *value, dk_error *err) DK_NODISCARD;

#endif
