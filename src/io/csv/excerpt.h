/* A piece of a file's text as it is written, on which other options are tried for a message. */
#ifndef IO_CSV_EXCERPT_H
#define IO_CSV_EXCERPT_H

#include "io/csv/rows.h"

/* Whole lines, from `at` to `end`. */
struct csv_excerpt {
    struct memory *memory;
    char *bytes;
    const char *at;
    const char *end;
};

/* The text of the file of `rows` from the row on that begins at `offset`, in `line`. It is empty if
 * the file cannot be read again, or if a pattern separates its fields.   Errors: DK_ENOMEM. */
dk_status csv_excerpt_open(struct csv_excerpt *excerpt, const struct csv_rows *rows, int64_t offset,
                           int64_t line, dk_error *err) DK_NODISCARD;
void csv_excerpt_close(struct csv_excerpt *excerpt);

/* A way to read rows; 0: there is no such character. */
struct csv_reading {
    char separator;
    char quote;
    char escape;
    char comment;
    bool skips_blanks;
    bool return_is_text;
};

struct csv_reading csv_reading_of(const dk_csv_options *options);

/* What a row is like. */
struct csv_outline {
    int32_t nfields; /* 0: it is blank */
    char first;      /* byte */
    bool ends_empty;
    bool has_number; /* a field begins as numbers do */
};

/* Takes the next row off `rest`, a copy of an excerpt; false: there is none. */
bool csv_excerpt_next(struct csv_excerpt *rest, const struct csv_reading *reading,
                      struct csv_outline *out);

/* Whether a field of the next row is `name`, but for blanks at its ends. */
bool csv_excerpt_has(struct csv_excerpt rest, const struct csv_reading *reading, const char *name);

#endif
