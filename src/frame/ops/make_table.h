/* Tables of columns that are made one by one, as the tasks of row operators give them. */
#ifndef FRAME_OPS_MAKE_TABLE_H
#define FRAME_OPS_MAKE_TABLE_H

#include "column/table.h"

/* Makes column `i` of a table. */
typedef dk_status column_maker(const void *self, int32_t i, struct column **out, dk_error *err);

/* `ncolumns` columns over `index`; NULL: rows are numbered. `like` says how they and the index are
 * called, as far as it has as many, and how many rows there are when there is no column.
 * Errors: DK_ENOMEM, those of `make`. */
dk_status make_table(const dk_table *like, struct column *index, int32_t ncolumns,
                     column_maker *make, const void *self, dk_table **out,
                     dk_error *err) DK_NODISCARD;

#endif
