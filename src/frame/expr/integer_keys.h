/* Hive keys such as month=01, whose strings are all integers.
 *
 * Such a key is a category of strings, so that a postal code keeps its zeros. pandas and Dask read
 * it as integers. So it is compared with a number by its value, and with a string as it is written.
 */
#ifndef FRAME_EXPR_INTEGER_KEYS_H
#define FRAME_EXPR_INTEGER_KEYS_H

#include "frame/expr/expression.h"

/* Replaces the column by its integers, if it has the values of such a key.   Errors: DK_ENOMEM. */
dk_status integer_key_as_number(dk_context *dk, const struct col **column,
                                dk_error *err) DK_NODISCARD;

/* Converts such a key among the two inputs of a comparison or of "isin" to the type of the other
 * one. Other calls stay as they are.   Errors: DK_ENOMEM. */
dk_status integer_keys_convert(dk_context *dk, const struct column_function *function,
                               const struct col *inputs[2], dk_error *err) DK_NODISCARD;

/* Sets `integer_key` of a source's column. `persisted` is the expression whose results it holds, or
 * NULL.   Errors: DK_ENOMEM. */
dk_status integer_key_of_source(struct memory *memory, struct col *column,
                                const struct col *persisted) DK_NODISCARD;
/* The `integer_key` of any other new column. */
enum integer_key integer_key_derive(const struct col *column);

#endif
