/* Lists and structs as one string a row, for where a single value has to stand alone: the states of
 * aggregations, scalars, dk_table_text(), and partitions that leave the engine without their type.
 * Equal values have equal bytes.
 *
 *     field          varint(0) if it is null, else varint(1 + length) and its bytes
 *     struct         its fields
 *     list           varint(2 * count + has_bitmap), then its items as fields; or, if they are
 *                    numbers, the validity bitmap, if any, and the array of their values
 *
 * Strings may come from users or other processes, so decoding checks them. `out` is reset.
 * Errors: DK_ENOMEM; of decoding also DK_EPARSE. */
#ifndef COLUMN_NESTED_ROW_ENCODING_H
#define COLUMN_NESTED_ROW_ENCODING_H

#include "column/nested/values.h"

dk_status nested_encode_rows(const struct view *containers, struct vec *out) DK_NODISCARD;
/* `out` has its children, unless all rows are null. */
dk_status nested_decode_rows(const struct view *strings, struct vec *out,
                             dk_error *err) DK_NODISCARD;

/* Each value as a field, which is never null. */
dk_status nested_encode_fields(const struct view *values, struct vec *out) DK_NODISCARD;
/* A list for each string of such fields. `out` has its children. */
dk_status nested_decode_fields(const struct view *strings, struct vec *out,
                               dk_error *err) DK_NODISCARD;

#endif
