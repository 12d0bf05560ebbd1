/* Fields without values. Writers guess their types: pandas has floats there. */
#ifndef IO_PARQUET_EMPTY_H
#define IO_PARQUET_EMPTY_H

#include "io/parquet/nested.h"

/* Whether a field, or a part of a nested one, has only nulls. In a flat column, NaN counts as null.
 * Unless statistics decide it, the file is read up to the first value. A file that cannot be read
 * is not empty.   Errors: DK_ENOMEM, DK_ECANCELED. */
dk_status parquet_is_empty(struct memory *memory, const struct parquet_file *file,
                           const struct parquet_field *field, bool *out) DK_NODISCARD;

/* The type of a nested field, with the null type for its empty parts.   Errors: the same. */
dk_status parquet_filled_type(struct arena *arena, const struct parquet_file *file,
                              const struct parquet_field *field,
                              struct nested_type *out) DK_NODISCARD;

/* `stored`, with the null type for the parts that cannot be cast to `wanted`. They are empty if
 * `wanted` holds the file's parquet_filled_type().   Errors: DK_ENOMEM. */
dk_status parquet_castable_type(struct arena *arena, const struct nested_type *stored,
                                const struct nested_type *wanted,
                                struct nested_type *out) DK_NODISCARD;

#endif
