#include "frame/expr/beside.h"

#include "frame/expr/date32.h"

/* The rows that all those beside them were made of. */
static const struct rowset *base_of(const struct rowset *rows)
{
    while (rows->is_beside)
        rows = rows->left;
    return rows;
}

/* Only what a function gave is an input to which others can be added. Of two the later one is
 * taken: it has to wait for the other anyway. */
const struct rowset *beside_rows(const struct rowset *a, const struct rowset *b)
{
    if (a == b)
        return a;
    if (base_of(a) != base_of(b))
        return NULL;
    if (!a->is_beside)
        return b;
    return b->is_beside && b->depth > a->depth ? b : a;
}

const struct col *beside_column(struct expressions *expressions, const struct rowset *rows,
                                const struct col *column)
{
    if (!column->rows || column->rows == rows)
        return column;
    if (date32_of(column))
        return date32_widen_like(expressions, beside_column(expressions, rows, date32_of(column)),
                                 column, column->type);
    if (column->kind == COL_SCALAR) { /* which has no rows to carry */
        struct col scalar = {
            .kind = COL_SCALAR, .type = column->type, .rows = rows, .a = column->a};
        return col_intern(expressions, &scalar);
    }
    if (column->kind == COL_CARRIED && column->type == column->a->type) /* else it has a mark */
        return beside_column(expressions, rows, column->a);
    struct col wanted = {.kind = COL_CARRIED, .type = column->type, .rows = rows, .a = column};
    return col_intern(expressions, &wanted);
}

dk_frame beside_frame(dk_frame frame, const struct rowset *rows)
{
    const struct dk_expression *expression = frame.expression;
    if (expression->rows == rows)
        return frame;
    size_t nbytes = (size_t)expression->ncolumns * sizeof(struct col *);
    const struct col **columns = memory_calloc(frame.dk->memory, nbytes);
    bool has_all = columns;
    for (int32_t i = 0; has_all && i < expression->ncolumns; i++) {
        columns[i] = beside_column(frame.dk->expressions, rows, expression->columns[i]);
        has_all = columns[i];
    }
    dk_frame carried = has_all ? frame_new(frame.dk, expression->shape, rows, expression->ncolumns,
                                           expression->names, columns)
                               : frame_nomem(frame.dk);
    memory_free(frame.dk->memory, columns, nbytes);
    return carried;
}

/* The rows that the frame's are filtered from; NULL unless they have several partitions. */
static const struct rowset *unfiltered_rows(dk_frame frame)
{
    const struct rowset *rows = frame.expression ? frame.expression->rows : NULL;
    while (rows && (rows->kind == ROWS_FILTER || rows->is_beside))
        rows = rows->left;
    return rows && rows->npartitions > 1 ? rows : NULL;
}

bool dk_frame_has_row_numbers(dk_frame frame)
{
    const struct rowset *rows = unfiltered_rows(frame);
    return rows && rows->numbered;
}

bool dk_frames_have_same_rows(dk_frame a, dk_frame b)
{
    return a.expression && b.expression &&
           (!a.expression->rows || !b.expression->rows ||
            beside_rows(a.expression->rows, b.expression->rows));
}

bool dk_frames_share_partitions(dk_frame a, dk_frame b)
{
    return unfiltered_rows(a) && unfiltered_rows(a) == unfiltered_rows(b);
}
