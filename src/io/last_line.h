/* Rows that are appended to a text file must not continue its last line. */
#ifndef IO_LAST_LINE_H
#define IO_LAST_LINE_H

#include "base/error.h"
#include "base/memory.h"

/* Whether an uncompressed file or URL ends in a line without a line break. It is false for a file
 * that is missing, may only be written, or is being changed by another write.
 * Errors: DK_ENOMEM, and for a URL those of storage_call(). */
dk_status last_line_is_open(struct memory *memory, const char *path, bool *out,
                            dk_error *err) DK_NODISCARD;

#endif
