/* The form of a column's dates: given, or found from a sample of its cells. */
#ifndef IO_CSV_DATES_H
#define IO_CSV_DATES_H

#include "io/csv/cells.h"
#include "io/csv/plan.h"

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

/* Stores why a cell is no date of its column, and what helps. */
dk_status csv_dates_error(dk_error *err, const struct csv_source *source,
                          const struct csv_file *file, int64_t offset,
                          const struct csv_column *column, struct csv_slice cell);

#endif
