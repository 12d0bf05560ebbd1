/* Which character separates the fields of a file whose header was not divided by the expected one.
 */
#ifndef IO_CSV_SEPARATOR_H
#define IO_CSV_SEPARATOR_H

#include "io/csv/rows.h"

/* The first ones are the likelier. */
#define CSV_USUAL_SEPARATORS ",;\t|"

/* How often it stands outside quotes. */
int32_t csv_separator_count(const char *text, size_t nbytes, char separator);

/* The separator that stands most often in the only name of a header; none: 0. */
struct csv_hint csv_hint_find(const char *name);

/* The one that stands most often in a header of several names, if it makes more of them than the
 * file's `separator` does; none: 0. */
struct csv_hint csv_hint_find_better(const struct csv_row *header, char separator);

#define CSV_ADVICE_NBYTES 80
/* "; the file is separated by ';': set sep to ';'", or nothing if there is no hint. */
const char *csv_hint_advice(struct csv_hint hint, char out[CSV_ADVICE_NBYTES]);

/* With the option sep_find: sets `sep` to what separates the header of the first file. */
dk_status csv_separator_find(struct csv_source *source, dk_error *err) DK_NODISCARD;

#endif
