/* Dates in a form that strptime's directives describe, read as pandas reads them.
 *
 * Source: pandas.to_datetime(format=...). Unlike there, a number never gives back a digit that it
 * could take: "112024" is no date of "%d%m%Y". A blank also stands for no-break spaces, and 24:00
 * is the end of a day. */
#ifndef COLUMN_KERNELS_DATE_FORMAT_H
#define COLUMN_KERNELS_DATE_FORMAT_H

#include "column/kernels/temporal/date_text.h"

#include <cdask/status.h>

/* Errors: DK_EINVAL, with the directive that there is not or that needs another. */
dk_status date_format_check(const char *format, dk_error *err) DK_NODISCARD;

/* The form whose text the format is, so that date_read_numbers() can read it. All zero: there is
 * none. */
void date_format_form(const char *format, struct date_form *out);

/* The format for a pattern of spreadsheets and other languages, such as "DD.MM.YYYY hh:mm".
 * False: it has none. */
bool date_format_of_pattern(const char *pattern, char out[DATE_FORM_TEXT_MAX]);

/* What a text has told beside its time. */
struct date_told {
    bool has_offset;     /* by %z or %Z: a "Z" that stands in the format is a letter like others */
    int ahead;           /* of UTC, in seconds */
    bool has_other_zone; /* it is no date, as a name stands for %z or %Z that is not UTC's */
};

/* Whether the format has this directive, such as 'z'. */
bool date_format_has(const char *format, char directive);

/* date_read() for a format that date_format_check() has passed.   (date_strptime.c) */
enum date_result date_format_read(const char *format, const char *text, size_t nbytes,
                                  int64_t *out_ns);
/* The same, and what else the text has told. */
enum date_result date_format_read_told(const char *format, const char *text, size_t nbytes,
                                       int64_t *out_ns, struct date_told *told);

#endif
