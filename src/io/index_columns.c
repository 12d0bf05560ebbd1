#include "io/index_columns.h"

#include "base/error.h"
#include "column/levels.h"
#include "io/arrow/metadata.h"

dk_status index_to_columns(dk_table *rows, enum index_position position, dk_table **out,
                           dk_error *err)
{
    if (position == INDEX_FIRST)
        return levels_spread(rows, "", true, out, err);
    if (position == INDEX_LAST && rows->index)
        return levels_spread(rows, ARROW_UNNAMED_LEVEL, false, out, err);
    return table_relabel(rows, 0, INDEX_UNNAMED, NULL, out) == DK_OK ? DK_OK : error_nomem(err);
}
