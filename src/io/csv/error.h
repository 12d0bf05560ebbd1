/* Errors that name a place in a file. Lines are counted only here. */
#ifndef IO_CSV_ERROR_H
#define IO_CSV_ERROR_H

#include "io/csv/plan.h"

/* Whether a byte counts as the end of a line: of \r\n the first does, unless \r is text. */
static inline bool csv_ends_line(char byte, char before, bool return_is_text)
{
    if (return_is_text)
        return byte == '\n';
    return byte == '\r' || (byte == '\n' && before != '\r');
}

/* The 1-based lines of bytes of the (decoded) file, whose offsets ascend. Reads the file up to
 * there, from the last block on whose line is known. */
dk_status csv_error_lines(const struct csv_source *source, const struct csv_file *file,
                          const int64_t *offsets, size_t count, int64_t *lines,
                          dk_error *err) DK_NODISCARD;
/* The same of one byte. */
dk_status csv_error_line(const struct csv_source *source, const struct csv_file *file,
                         int64_t offset, int64_t *line, dk_error *err) DK_NODISCARD;

/* Stores "FILE:LINE: text" and the line in `err` and returns `status`. */
dk_status csv_error_at(dk_error *err, dk_status status, const struct csv_source *source,
                       const struct csv_file *file, int64_t offset, const char *format, ...)
    DK_PRINTF(6, 7);

/* A cell as messages show it: a long one is cut, and ends with "...". */
#define CSV_SHOWN_NBYTES (64 + sizeof("..."))
const char *csv_error_shown(const char *text, size_t nbytes, char out[CSV_SHOWN_NBYTES]);

/* Bytes that are no text of the file's charset; `place` is "column 'a'" or the like. */
dk_status csv_error_text(dk_error *err, const struct csv_source *source,
                         const struct csv_file *file, int64_t offset,
                         const struct csv_charset *charset, const char *place);

/* A cell that is not of its column's type; `found` is the type it looks like. A cell that
 * `is_label` of a footer gets no advice on what else it may mean. */
dk_status csv_error_cell(dk_error *err, const struct csv_source *source,
                         const struct csv_file *file, int64_t offset,
                         const struct csv_column *column, const char *text, size_t nbytes,
                         dk_type found, bool is_label);

#endif
