#include "column/children.h"

#include "column/bits.h"

/* ---- ownership ---- */

static size_t block_nbytes(int32_t count, bool has_vecs)
{
    return sizeof(struct children) +
           (size_t)count * (has_vecs ? sizeof(struct vec) : sizeof(struct column *));
}

/* The array lies behind the header. */
static struct children *allocate(struct memory *memory, bool is_list, int32_t count, bool has_vecs)
{
    struct children *children = memory_calloc(memory, block_nbytes(count, has_vecs));
    if (!children)
        return NULL;
    void *array = children + 1;
    atomic_init(&children->refs, 1);
    children->memory = memory;
    children->is_list = is_list;
    children->count = count;
    children->columns = has_vecs ? NULL : array;
    children->vecs = has_vecs ? array : NULL;
    for (int32_t i = 0; has_vecs && i < count; i++)
        vec_init(&children->vecs[i], memory, DK_BOOL);
    return children;
}

struct children *children_new(struct memory *memory, bool is_list, int32_t count)
{
    return allocate(memory, is_list, count, false);
}

struct children *children_ref(struct children *children)
{
    if (children)
        atomic_fetch_add_explicit(&children->refs, 1, memory_order_relaxed);
    return children;
}

void children_unref(struct children *children)
{
    if (!children || atomic_fetch_sub_explicit(&children->refs, 1, memory_order_acq_rel) > 1)
        return;
    for (int32_t i = 0; i < children->count; i++) {
        if (children->vecs)
            vec_deinit(&children->vecs[i]);
        else
            column_unref(children->columns[i]);
    }
    memory_free(children->memory, children, block_nbytes(children->count, children->vecs != NULL));
}

struct column *container_new(struct memory *memory, int64_t nrows, struct buffer *offsets,
                             struct buffer *validity, struct children *children)
{
    struct column *column =
        column_new(memory, CONTAINER_TYPE, nrows, NULL, offsets, validity, NULL);
    if (!column) {
        children_unref(children);
        return NULL;
    }
    column->view.children = column->children = children;
    return column;
}

/* ---- reading ---- */

static struct view whole_child(const struct children *children, int32_t i)
{
    return children->vecs ? vec_view(&children->vecs[i]) : children->columns[i]->view;
}

static int64_t first_child_row(const struct view *view)
{
    return view_is_list(view) ? view->offsets[0] : view->first_row;
}

static int64_t count_child_rows(const struct view *view)
{
    return view_is_list(view) ? view->offsets[view->nrows] - view->offsets[0] : view->nrows;
}

struct view view_items(const struct view *lists)
{
    return whole_child(lists->children, 0);
}

struct view view_child(const struct view *view, int32_t i)
{
    struct view whole = whole_child(view->children, i);
    return view_slice(&whole, first_child_row(view), count_child_rows(view));
}

struct column *column_child(const struct column *column, int32_t i)
{
    const struct view *view = &column->view;
    return column_slice(column->children->columns[i], first_child_row(view),
                        count_child_rows(view));
}

/* ---- the children of vecs ---- */

dk_status vec_add_children(struct vec *vec, bool is_list, int32_t count)
{
    DK_TRY(vec_reserve(vec, 1));
    struct children *children = allocate(vec->memory, is_list, count, true);
    if (children && is_list) /* the rows so far are null */
        vec->offsets = memory_calloc(vec->memory, (size_t)(vec->capacity + 1) * sizeof(int64_t));
    if (!children || (is_list && !vec->offsets)) {
        children_unref(children);
        return DK_ENOMEM;
    }
    vec->children = children;
    return DK_OK;
}

/* It has buffers from now on, so that its view can be sliced. */
dk_status vec_init_child(struct vec *vec, int32_t i, dk_type type)
{
    struct vec *child = vec_child(vec, i);
    vec_init(child, vec->memory, type);
    DK_TRY(vec_reserve(child, 1));
    if (type == DK_TEXT)
        DK_TRY(vec_reserve_text(child, 1));
    while (!vec_is_list(vec) && child->nrows < vec->nrows)
        DK_TRY(vec_append_null(child));
    return DK_OK;
}

static bool are_alike(const struct children *own, const struct children *other)
{
    bool are = own->is_list == other->is_list && own->count == other->count;
    for (int32_t i = 0; are && i < own->count; i++)
        are = own->vecs[i].type == whole_child(other, i).type;
    return are;
}

dk_status vec_match_children(struct vec *vec, const struct view *view)
{
    const struct children *like = view->children;
    if (!like || vec->children)
        return !like || are_alike(vec->children, like) ? DK_OK : DK_ETYPE;
    DK_TRY(vec_add_children(vec, like->is_list, like->count));
    for (int32_t i = 0; i < like->count; i++)
        DK_TRY(vec_init_child(vec, i, whole_child(like, i).type));
    return DK_OK;
}

/* ---- writing ---- */

static void append_offsets(struct vec *vec, const struct view *lists)
{
    const int64_t *restrict from = lists->offsets;
    int64_t *restrict to = vec->offsets + vec->nrows;
    int64_t shift = to[0] - from[0];
    for (int64_t i = 1, nrows = lists->nrows; i <= nrows; i++)
        to[i] = from[i] + shift;
}

dk_status vec_begin_containers(struct vec *vec, const struct view *rows)
{
    DK_TRY(vec_reset(vec, rows->nrows));
    if (vec_is_list(vec) && rows->offsets)
        append_offsets(vec, rows);
    vec->nrows = rows->nrows;
    if (rows->validity && bits_count_zeros(rows->validity, rows->validity_offset, rows->nrows)) {
        vec_set_null(vec, 0); /* prepares the bitmap */
        bits_copy(vec->validity, 0, rows->validity, rows->validity_offset, rows->nrows);
    }
    return DK_OK;
}

dk_status children_append(struct vec *vec, const struct view *view)
{
    DK_TRY(vec_match_children(vec, view));
    if (view_is_list(view))
        append_offsets(vec, view);
    for (int32_t i = 0; i < view_nchildren(view); i++) {
        struct view child = view_child(view, i);
        DK_TRY(vec_append_view(vec_child(vec, i), &child));
    }
    return DK_OK;
}

dk_status children_append_null(struct vec *vec)
{
    if (vec_is_list(vec)) {
        vec->offsets[vec->nrows + 1] = vec->offsets[vec->nrows];
        return DK_OK;
    }
    for (int32_t i = 0; vec->children && i < vec->children->count; i++)
        DK_TRY(vec_append_null(vec_child(vec, i)));
    return DK_OK;
}

dk_status children_freeze(struct children *vecs, struct children **out)
{
    struct children *frozen = children_new(vecs->memory, vecs->is_list, vecs->count);
    dk_status status = frozen ? DK_OK : DK_ENOMEM;
    for (int32_t i = 0; i < vecs->count && status == DK_OK; i++)
        status = vec_freeze(&vecs->vecs[i], &frozen->columns[i]);
    if (status == DK_OK)
        *out = frozen;
    else
        children_unref(frozen);
    return status;
}
