/* Where the header of a file is and what divides its fields, if the options are wrong about it. */
#ifndef IO_CSV_LAYOUT_H
#define IO_CSV_LAYOUT_H

#include "io/csv/rows.h"

/* Room for the longest of these texts, which are empty if nothing is found. */
#define CSV_LAYOUT_NBYTES 240

/* If lines that are no part of the table stand above its header: says so, and what to pass.
 * Errors: DK_ENOMEM. */
dk_status csv_layout_advise_title(const struct csv_rows *rows, char out[CSV_LAYOUT_NBYTES],
                                  dk_error *err) DK_NODISCARD;

/* Warns if a title is taken for the name of the only column, and no error will say so, as another
 * separator divides the table below it.   Errors: DK_ENOMEM. */
dk_status csv_layout_tell_title(const struct csv_rows *rows, dk_error *err) DK_NODISCARD;

/* If a later file has the columns of the first, `missing` among them, in another line or with
 * another separator: says so, and how to read it.   Errors: DK_ENOMEM. */
dk_status csv_layout_advise_later(const struct csv_rows *rows, const char *missing,
                                  char out[CSV_LAYOUT_NBYTES], dk_error *err) DK_NODISCARD;

/* If the row at `offset`, in `line`, is only too long because its quotes are written in another
 * way: says how, and what to pass.   Errors: DK_ENOMEM. */
dk_status csv_layout_advise_quotes(const struct csv_rows *rows, int64_t offset, int64_t line,
                                   char out[CSV_LAYOUT_NBYTES], dk_error *err) DK_NODISCARD;

#endif
