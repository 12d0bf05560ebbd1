/* Which indexes only count the rows: from 0, perhaps anew at any row. */
#ifndef FRAME_EXPR_ROW_NUMBERS_H
#define FRAME_EXPR_ROW_NUMBERS_H

#include <cdask/frame.h>

struct rowset;

/* Whether the index has no name and is expected to count the rows. Nothing is computed, but the
 * beginning of an index in files is read. The rest of it, and the index that a function returns,
 * may differ: check each table before its index is dropped. */
bool index_only_counts_rows(dk_frame frame);

/* dk_frame_index_is_positional(), as far as it is known without looking at any row. */
bool index_is_known_positional(dk_frame frame);

/* `*next` is the value that would continue the rows before; it is advanced. A table without an
 * index begins with `first_label`. */
bool table_index_counts_rows(const dk_table *table, int64_t first_label, int64_t *next);

/* Whether a ROWS_MAP maps partitions of one row each, as from_map() and from_delayed() do. */
bool map_loads_items(const struct rowset *map);
/* Whether it does, and its first result has an index that does not count the rows. */
bool example_has_other_index(const struct rowset *map);

#endif
