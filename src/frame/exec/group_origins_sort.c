/* Rows of partial results, copied in the order of their keys where memory is short. */
#include "frame/exec/group_origins.h"

#include "column/kernels/join/align.h"

/* The keys of the rows of a part as a column; `numbers` is scratch for its view. */
static const struct view *view_keys(const struct origins *origins, size_t i, struct view *numbers)
{
    const struct origin_keys *keys = &origins->keys[i];
    const dk_table *table = origins->parts[i].table;
    if (!keys->lists)
        return &table->columns[0]->view;
    *numbers = (struct view){.type = DK_UINT64, .data = keys->numbers, .nrows = table->nrows};
    return numbers;
}

/* Writes the chosen rows in the order of their keys. */
static dk_status order_chosen(struct memory *memory, const struct view *keys,
                              const struct table_rows *part, int64_t *order, dk_error *err)
{
    struct column *chosen = NULL;
    DK_TRY(column_take(memory, keys, part->rows, part->nrows, &chosen, err));
    dk_status status = argsort(memory, &chosen->view, order);
    column_unref(chosen);
    for (int64_t k = 0; k < part->nrows && status == DK_OK; k++)
        order[k] = part->rows[order[k]];
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status sort_part(struct origins *origins, size_t i, dk_error *err)
{
    struct table_rows *part = &origins->parts[i];
    struct origin_keys *keys = &origins->keys[i];
    struct view numbers;
    const struct view *view = view_keys(origins, i, &numbers);
    size_t nbytes = (size_t)part->nrows * sizeof(int64_t);
    int64_t *order = memory_alloc_bulk(origins->memory, nbytes);
    if (!order)
        return error_nomem(err);
    dk_status status = order_chosen(origins->memory, view, part, order, err);
    if (status == DK_OK && keys->lists)
        status = column_take(origins->memory, view, order, part->nrows, &keys->own_numbers, err);
    if (status == DK_OK)
        status = table_take(part->table, 0, order, part->nrows, true, &keys->own_rows, err);
    memory_free(origins->memory, order, nbytes);
    DK_TRY(status);
    part->table = keys->own_rows;
    keys->numbers = keys->own_numbers ? keys->own_numbers->view.data : NULL;
    keys->are_sorted = true;
    return DK_OK;
}

dk_status origins_sort(struct origins *origins, int64_t number, int64_t nranges, dk_error *err)
{
    DK_TRY(origins_choose(origins, number, nranges, err));
    for (size_t i = 0; i < origins->count; i++) {
        if (!origins->keys[i].are_sorted)
            DK_TRY(sort_part(origins, i, err));
    }
    return DK_OK;
}
