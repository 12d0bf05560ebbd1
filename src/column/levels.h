/* The levels of an index that rows got from several keys.
 *
 * Such an index is one string column of row keys (kernels/sort/row_key.h), so it is aligned,
 * sorted, joined and sent as any other. Its fields (types/index_fields.h) describe the levels.
 * Users never see the row keys: what prints or exports the index takes them apart with this. */
#ifndef COLUMN_LEVELS_H
#define COLUMN_LEVELS_H

#include "column/kernels/sort/row_key.h"
#include "column/table.h"

/* `table` with the levels of its index as columns before (`first`) or behind its own, and rows
 * numbered from 0. Unnamed levels are called `unnamed`, in which a # is their number; NULL: they
 * have no name. It is as much of a series as `table`.
 * Errors: DK_ENOMEM, DK_EPARSE (the row keys do not have these levels). */
dk_status levels_spread(const dk_table *table, const char *unnamed, bool first, dk_table **out,
                        dk_error *err) DK_NODISCARD;
/* The opposite: the last `nlevels` columns, whose names may be NULL, become the index.
 * Errors: DK_ENOMEM. */
dk_status levels_gather(const dk_table *table, int32_t nlevels, dk_table **out) DK_NODISCARD;

#endif
