/* Rows at the end of a file that are no data, such as totals. */
#ifndef IO_CSV_FOOTER_H
#define IO_CSV_FOOTER_H

#include "io/csv/cells.h"
#include "io/csv/rows.h"

struct csv_footer {
    int nlines;       /* to the end of the file; 0: the row does not look like a footer */
    bool is_labelled; /* the cell leads other values, so it hardly stands for a missing one */
};

/* Looks at row `row` of the batch, whose `cell` in `field` does not fit its column.
 * Errors: DK_ENOMEM. */
dk_status csv_footer_find(const struct csv_rows *rows, const struct csv_batch *batch, size_t row,
                          int32_t field, struct csv_slice cell,
                          struct csv_footer *out) DK_NODISCARD;

/* Adds to the message about that cell how to leave the footer out, if there is one. */
void csv_footer_advise(const struct csv_footer *footer, const char *column, struct csv_slice cell,
                       dk_error *err);

#endif
