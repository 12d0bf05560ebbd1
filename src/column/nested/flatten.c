/* The items of lists as a column. Lengths vary at random, so few branches depend on them. */
#include "column/nested/lists.h"
#include "column/null_rows.h"

#define BLOCK_ROWS 256

static void find_offsets(const struct view *lists, int64_t padding, int64_t *restrict offsets)
{
    const int64_t *restrict from = lists->offsets;
    int64_t shift = -from[0];
    offsets[0] = 0;
    for (int64_t row = 0, nrows = lists->nrows; row < nrows; row++) {
        shift += padding & -(int64_t)(from[row] == from[row + 1]);
        offsets[row + 1] = from[row + 1] + shift;
    }
}

/* Where the empty lists among some rows stand in the child. Returns how many they are. */
static int find_gaps(const int64_t *restrict offsets, int64_t nrows, int64_t *restrict gaps)
{
    int count = 0;
    for (int64_t row = 0; row < nrows; row++) {
        gaps[count] = offsets[row];
        count += offsets[row] == offsets[row + 1];
    }
    return count;
}

/* Appends the items from `first` to `end`, and `nnulls` nulls. There is room for them. */
static dk_status append_run(const struct view *items, int64_t first, int64_t end, int64_t nnulls,
                            struct vec *out)
{
    size_t width = type_nbytes(items->type);
    if (width && !items->validity) { /* runs are short */
        char *to = (char *)out->data + (size_t)out->nrows * width;
        size_t nbytes = (size_t)(end - first) * width;
        memcpy(to, (const char *)items->data + (size_t)first * width, nbytes);
        memset(to + nbytes, 0, (size_t)nnulls * width);
        for (out->nrows += end - first; nnulls; nnulls--)
            vec_set_null(out, out->nrows++);
        return DK_OK;
    }
    struct view run = view_slice(items, first, end - first);
    DK_TRY(nested_append_child(out, &run));
    for (; nnulls; nnulls--)
        DK_TRY(vec_append_null(out));
    return DK_OK;
}

static dk_status copy_padded(const struct view *lists, const struct view *items, int64_t padding,
                             struct vec *out)
{
    int64_t gaps[BLOCK_ROWS], first = lists->offsets[0];
    for (int64_t row = 0; padding && row < lists->nrows; row += BLOCK_ROWS) {
        int64_t left = lists->nrows - row;
        int count = find_gaps(lists->offsets + row, left < BLOCK_ROWS ? left : BLOCK_ROWS, gaps);
        for (int i = 0; i < count; first = gaps[i++])
            DK_TRY(append_run(items, first, gaps[i], padding, out));
    }
    return append_run(items, first, lists->offsets[lists->nrows], 0, out);
}

static dk_status flatten_into(struct column *column, const struct view *items, int64_t padding,
                              int64_t *offsets, struct vec *copy, struct column **out)
{
    const struct view *lists = &column->view;
    find_offsets(lists, padding, offsets);
    int64_t count = offsets[lists->nrows];
    if (count == view_child(lists, 0).nrows && !(type_is_float(items->type) && items->validity)) {
        *out = column_child(column, 0);
        if (*out)
            (*out)->view.type = items->type;
        return *out ? DK_OK : DK_ENOMEM;
    }
    DK_TRY(vec_reserve(copy, count));
    DK_TRY(copy_padded(lists, items, padding, copy));
    return vec_freeze(copy, out);
}

static dk_status flatten_nulls(int64_t nrows, int64_t padding, int64_t *offsets, struct vec *copy,
                               struct column **out)
{
    for (int64_t row = 0; row <= nrows; row++)
        offsets[row] = row * padding;
    DK_TRY(vec_fill_nulls(copy, offsets[nrows]));
    return vec_freeze(copy, out);
}

dk_status list_flatten(struct column *lists, int64_t padding, dk_type type, struct vec *offsets,
                       struct column **out, dk_error *err)
{
    const struct view *view = &lists->view;
    struct view items = view_is_list(view) ? view_items(view) : (struct view){.type = type};
    struct vec copy;
    if (view_is_struct(view) || !nested_retype(&items, type))
        return nested_refuse_rows(err);
    vec_init(&copy, lists->memory, type);
    dk_status status = vec_reset(offsets, view->nrows + 1);
    if (status == DK_OK)
        status = view->children ? flatten_into(lists, &items, padding, offsets->data, &copy, out)
                                : flatten_nulls(view->nrows, padding, offsets->data, &copy, out);
    vec_deinit(&copy);
    return status == DK_OK ? DK_OK : error_nomem(err);
}
