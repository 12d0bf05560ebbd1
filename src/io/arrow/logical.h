/* Logical types (column/logical/types.h) from and to the layouts of Arrow. */
#ifndef IO_ARROW_LOGICAL_H
#define IO_ARROW_LOGICAL_H

#include "io/arrow/import.h"

#define ARROW_KEY_EXTENSION "ARROW:extension:name"
#define ARROW_UUID          "arrow.uuid"

/* arrow_format_find() for decimals, binary and times of day. */
bool arrow_logical_format_find(const char *format, struct arrow_format *out);
/* The format of a logical type that is no timestamp or duration, which may be written to `room`. */
const char *arrow_logical_format(dk_type type, char room[48]);

/* Imports values of fixed width as `type`, which is the logical type of the format, or the wide one
 * of its times. The column is not annotated.   Errors: DK_EOVERFLOW, DK_ENOMEM. */
dk_status arrow_import_logical(const struct arrow_source *source, dk_type type,
                               struct column **out) DK_NODISCARD;
/* Shares an array of 16-byte values as a column of type `storage`.   Errors: DK_ENOMEM. */
dk_status arrow_import_fixed16(const struct arrow_source *source, dk_type storage,
                               struct column **out) DK_NODISCARD;

/* The bytes of one value in Arrow, if its buffers are not those of an int64 or a string; else 0. */
size_t arrow_logical_width(dk_type type);
/* Whether the function below would write the bytes that the view has. */
bool arrow_logical_is_shared(const struct view *view);
/* Writes the values in that width. Missing ones are zeros. */
void arrow_logical_write(const struct view *view, dk_type type, void *out);

#endif
