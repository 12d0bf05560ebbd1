/* Why a cell is no date, and which option reads it. */
#ifndef IO_CSV_DATE_ERRORS_H
#define IO_CSV_DATE_ERRORS_H

#include "io/csv/cells.h"
#include "io/csv/plan.h"

/* Stores why a cell is no date of its column, and what helps. */
dk_status csv_dates_error(dk_error *err, const struct csv_source *source,
                          const struct csv_file *file, int64_t offset,
                          const struct csv_column *column, struct csv_slice cell);

#endif
