/* Tables made of another: its rows in any order, and under other labels. */
#include "column/table.h"

static dk_status take_labels(const dk_table *table, const int64_t *rows, int64_t nrows,
                             struct column **out, dk_error *err)
{
    if (table->index)
        return column_take(table->memory, &table->index->view, rows, nrows, out, err);
    struct view numbers = {.type = DK_INT64, .nrows = nrows, .data = rows};
    return column_copy(table->memory, &numbers, out, err);
}

/* columns[ncolumns] is the index. */
static dk_status take_columns(const dk_table *table, int32_t first, const int64_t *rows,
                              int64_t nrows, bool relabel, struct column **columns, dk_error *err)
{
    int32_t ncolumns = table->ncolumns - first;
    for (int32_t i = 0; i < ncolumns; i++)
        DK_TRY(column_take(table->memory, &table->columns[first + i]->view, rows, nrows,
                           &columns[i], err));
    return relabel ? DK_OK : take_labels(table, rows, nrows, &columns[ncolumns], err);
}

dk_status table_take(const dk_table *table, int32_t first_column, const int64_t *rows,
                     int64_t nrows, bool relabel, dk_table **out, dk_error *err)
{
    int32_t ncolumns = table->ncolumns - first_column;
    size_t nbytes = ((size_t)ncolumns + 1) * sizeof(struct column *);
    struct column **columns = memory_calloc(table->memory, nbytes);
    if (!columns)
        return error_nomem(err);
    dk_status status = take_columns(table, first_column, rows, nrows, relabel, columns, err);
    if (status == DK_OK && table_new_indexed(table->memory, nrows, ncolumns,
                                             (const char *const *)table->names + first_column,
                                             columns, relabel ? INDEX_UNNAMED : table->index_fields,
                                             columns[ncolumns], table->is_series, out) != DK_OK)
        status = error_nomem(err);
    for (int32_t i = 0; i <= ncolumns; i++)
        column_unref(columns[i]);
    memory_free(table->memory, columns, nbytes);
    return status;
}

dk_status table_relabel(dk_table *table, int32_t first_column, struct index_fields index_fields,
                        struct column *index, dk_table **out)
{
    return table_new_indexed(table->memory, table->nrows, table->ncolumns - first_column,
                             (const char *const *)table->names + first_column,
                             table->columns + first_column, index_fields, index, table->is_series,
                             out);
}
