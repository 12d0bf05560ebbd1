/* What strangers put into the buffers of a table. */
#include "column/table_codec.h"
#include "column/verify.h"

bool column_is_sound(const struct column *column)
{
    const struct expected_rows expected = {VERIFY_BOUNDS, column->view.type, column->view.nrows};
    return verify_column(column, expected, NULL) == DK_OK;
}

dk_status table_check(const dk_table *table, dk_error *err)
{
    if (table->index && !column_is_sound(table->index))
        return error_set(err, DK_EPARSE, "the index of a table is damaged");
    for (int32_t i = 0; i < table->ncolumns; i++) {
        if (column_is_sound(table->columns[i]))
            continue;
        return error_set(err, DK_EPARSE, "column '%s' of a table is damaged",
                         table->names[i] ? table->names[i] : "");
    }
    return DK_OK;
}
