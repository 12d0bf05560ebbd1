/* The levels of an index become plain columns here, so that no format's writer sees an index. */
#ifndef IO_INDEX_COLUMNS_H
#define IO_INDEX_COLUMNS_H

#include "column/table.h"

/* Where a format has the levels among its columns. */
enum index_position {
    INDEX_OMITTED,
    INDEX_FIRST, /* as in pandas' CSV: row numbers are a level too, and unnamed levels are "" */
    INDEX_LAST,  /* as in pyarrow: row numbers are omitted, and unnamed levels are numbered */
};

/* A table without an index, whose additional columns are the levels of `rows`. A level may have the
 * name of another column (index_names.h).   Errors: DK_ENOMEM, DK_EPARSE. */
dk_status index_to_columns(dk_table *rows, enum index_position position, dk_table **out,
                           dk_error *err) DK_NODISCARD;

#endif
