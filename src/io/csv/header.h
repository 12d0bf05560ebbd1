/* Column names, and where a file has the columns of the schema.
 * Source: pandas.read_csv (a, a.1, a.2 for names given twice; "Unnamed: 2" for none). */
#ifndef IO_CSV_HEADER_H
#define IO_CSV_HEADER_H

#include "io/csv/rows.h"

/* given[i] is the i-th name as the header has it: "a" for "a.1". */
struct csv_names {
    const char **names;
    const char **given;
    size_t count;
    struct csv_hint hint; /* of a header */
};

/* The names of a file's fields: those of the options, those of the header, or their numbers.
 * `rows`, open at the file's start, move to the first row with data and learn what to expect of it.
 * The strings live in `arena`.
 * A file without a row gives no names. */
dk_status csv_header_names(struct csv_rows *rows, struct arena *arena, struct csv_names *out,
                           dk_error *err) DK_NODISCARD;

/* The same, and fills fields[0 .. ncolumns) with the position in this file of each column of the
 * source (the path column, and one that this file lacks: -1).
 * Fields that are no column of the source, because usecols left them out or because the first file
 * has none of that name, are passed over.
 * Errors: DK_ECOLUMN (the file lacks all columns or one of usecols, or misspells one). */
dk_status csv_header_map(struct csv_rows *rows, int32_t *fields, dk_error *err) DK_NODISCARD;

/* "'a', 'b', 'c'", or with "..." for those that do not fit. */
void csv_names_list(const dk_names *names, char *out, size_t capacity);

#endif
