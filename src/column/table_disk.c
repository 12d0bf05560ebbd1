/* Moving the bytes of tables to disk, where the ledger says that memory is short. */
#include "column/children.h"
#include "column/table.h"

/* Nobody else looks at it, so its bytes can be somewhere else from now on. */
static bool is_own(const struct buffer *buffer)
{
    return buffer && !buffer->release &&
           atomic_load_explicit(&buffer->refs, memory_order_acquire) == 1;
}

/* How far the bytes have moved; the view of them moves along. */
static ptrdiff_t move_buffer(struct buffer *buffer, int64_t *nbytes)
{
    if (!is_own(buffer))
        return 0;
    char *before = buffer->data;
    void *after = memory_put_on_disk(buffer->memory, before, buffer->nbytes);
    if (!after)
        return 0;
    buffer->data = after;
    *nbytes += (int64_t)buffer->nbytes;
    return (ptrdiff_t)((uintptr_t)after - (uintptr_t)before);
}

static const void *moved(const void *at, ptrdiff_t by)
{
    return at ? (const void *)((uintptr_t)at + (uintptr_t)by) : NULL;
}

static void move_column(struct column *column, int64_t *nbytes)
{
    if (!column || atomic_load_explicit(&column->refs, memory_order_acquire) > 1)
        return;
    struct view *view = &column->view;
    view->data = moved(view->data, move_buffer(column->data, nbytes));
    if (column->offsets)
        view->offsets = moved(view->offsets, move_buffer(column->offsets, nbytes));
    view->validity = moved(view->validity, move_buffer(column->validity, nbytes));
    struct children *children = column->children;
    if (children && atomic_load_explicit(&children->refs, memory_order_acquire) == 1)
        for (int32_t i = 0; i < children->count; i++)
            move_column(children->columns[i], nbytes);
}

int64_t table_put_on_disk(dk_table *table)
{
    int64_t nbytes = 0;
    if (atomic_load_explicit(&table->refs, memory_order_acquire) > 1)
        return 0;
    for (int32_t i = 0; i < table->ncolumns; i++)
        move_column(table->columns[i], &nbytes);
    move_column(table->index, &nbytes);
    return nbytes;
}

static void fetch_view(struct memory *memory, const struct view *view)
{
    size_t nrows = (size_t)view->nrows;
    if (nrows && (view->type == DK_TEXT || view_is_list(view)))
        memory_fetch(memory, view->offsets, (nrows + 1) * sizeof(int64_t));
    else if (nrows && view->data)
        memory_fetch(memory, view->data, nrows * type_nbytes(view->type));
    for (int32_t i = 0; view_is_struct(view) && i < view_nchildren(view); i++) {
        struct view field = view_child(view, i);
        fetch_view(memory, &field);
    }
}

static void fetch_column(const struct column *column)
{
    if (column)
        fetch_view(column->memory, &column->view);
}

void table_fetch(const dk_table *table)
{
    if (!memory_has_disk(table->memory))
        return;
    for (int32_t i = 0; i < table->ncolumns; i++)
        fetch_column(table->columns[i]);
    fetch_column(table->index);
}
