/* The form of a column's dates: given, or found from a sample of its cells. */
#ifndef IO_CSV_DATES_H
#define IO_CSV_DATES_H

#include "io/csv/cells.h"
#include "io/csv/plan.h"

#define CSV_DATES_ISO8601 "ISO8601" /* pandas' name for the form that is read anyway */

/* The checks of the options for dates.   Errors: DK_EINVAL, DK_ENOTSUP. */
dk_status csv_dates_check(const dk_csv_options *options, dk_error *err) DK_NODISCARD;

/* The type of columns of dates whose type is not given. */
dk_type csv_dates_type(const dk_csv_options *options);

/* Makes dates of the columns that the options name by position, of those that are kept.
 * Errors: DK_ECOLUMN. */
dk_status csv_dates_choose(struct csv_source *source, dk_error *err) DK_NODISCARD;

/* Gives a column the format that the options have for its dates, if any. */
void csv_dates_give_format(const dk_csv_options *options, struct csv_column *column);

/* Whether the column has dates whose form, zone or unit must be found. */
bool csv_dates_are_open(const dk_csv_options *options, const struct csv_column *column);

/* Looks at the cells of a sample. */
dk_status csv_dates_look(const struct csv_column *column, struct csv_converter *converter,
                         const struct csv_cells *cells, struct date_guess *guess) DK_NODISCARD;

/* Fixes the form, and warns of what the user may have meant otherwise. */
void csv_dates_decide(const struct csv_source *source, struct csv_column *column,
                      const struct date_guess *guess);

/* Whether the cell tells its offset from UTC. With a format only its directives do. */
bool csv_dates_find_offset(const struct csv_column *column, struct csv_slice cell, int *ahead);

/* Whether seven or more digits follow the last point. */
bool csv_dates_has_nanoseconds(struct csv_slice cell);

/* Advice, which takes the column's name. Without the type, digits become numbers: these lose their
 * zeros, and to_datetime() takes them for nanoseconds. */
#define CSV_DATES_AS_TEXT                                                                          \
    "take the column out of parse_dates and pass dtype={'%s': 'str'} to read it as strings"

#define CSV_DATES_OPTION_NBYTES 256
/* The advice to give the column a format, and not other columns of dates, which may have others. */
const char *csv_dates_format_option(const struct csv_source *source,
                                    const struct csv_column *column, const char *format,
                                    char out[CSV_DATES_OPTION_NBYTES]);

#endif
