/* A table in memory as a source of rows: cut into partitions that share its columns. */
#ifndef IO_TABLE_H
#define IO_TABLE_H

#include "column/table.h"
#include "io/source.h"

/* Takes the table, also on failure. Where the rows do not divide, the first partitions have a row
 * more.   NULL: out of memory. */
struct source *table_as_source(dk_table *table, int32_t npartitions) DK_NODISCARD;
/* The table of such a source; NULL: it is another. */
const dk_table *table_of_source(const struct source *source);

#endif
