/* What a table keeps alive, and what its own rows take, in bytes. */
#include "column/children.h"
#include "column/table.h"

/* Its children, or its dictionary. */
static int32_t count_inner(const struct column *column)
{
    return column->children ? column->children->count : column->dictionary != NULL;
}

static const struct column *inner_column(const struct column *column, int32_t i)
{
    return column->children ? column->children->columns[i] : column->dictionary;
}

static bool holds(const struct column *column, const struct buffer *buffer)
{
    bool is_held =
        column->data == buffer || column->offsets == buffer || column->validity == buffer;
    for (int32_t i = 0; !is_held && i < count_inner(column); i++)
        is_held = holds(inner_column(column, i), buffer);
    return is_held;
}

static bool counted_before(const dk_table *table, int32_t column, const struct buffer *buffer)
{
    for (int32_t i = 0; i < column; i++) {
        if (holds(table->columns[i], buffer))
            return true;
    }
    return false;
}

static bool has_others(const atomic_int *refs)
{
    return atomic_load_explicit(refs, memory_order_relaxed) > 1;
}

/* `column` is the one at `position`, or inside it. Only what has several references, or is inside
 * something that has, can also be in a column before. */
static int64_t count_nbytes(const dk_table *table, int32_t position, const struct column *column,
                            bool is_shared)
{
    const struct buffer *buffers[] = {column->data, column->offsets, column->validity};
    int64_t nbytes = 0;
    is_shared |= has_others(&column->refs);
    for (size_t i = 0; i < sizeof(buffers) / sizeof(*buffers); i++) {
        const struct buffer *buffer = buffers[i];
        if (buffer &&
            !((is_shared || has_others(&buffer->refs)) && counted_before(table, position, buffer)))
            nbytes += (int64_t)buffer->nbytes;
    }
    is_shared |= column->children && has_others(&column->children->refs);
    for (int32_t i = 0; i < count_inner(column); i++)
        nbytes += count_nbytes(table, position, inner_column(column, i), is_shared);
    return nbytes;
}

int64_t dk_table_nbytes(const dk_table *table)
{
    int64_t nbytes = table->index ? count_nbytes(table, table->ncolumns, table->index, false) : 0;
    for (int32_t i = 0; i < table->ncolumns; i++)
        nbytes += count_nbytes(table, i, table->columns[i], false);
    return nbytes;
}

int64_t table_rows_nbytes(const dk_table *table)
{
    int64_t nbytes = table->index ? view_nbytes(&table->index->view) : 0;
    for (int32_t i = 0; i < table->ncolumns; i++)
        nbytes += view_nbytes(&table->columns[i]->view);
    return nbytes;
}
