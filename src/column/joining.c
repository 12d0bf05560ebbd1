#include "column/joining.h"

#include <assert.h>
#include <string.h>

#include "column/bits.h"
#include "column/children.h"
#include "column/dictionary.h"

static dk_status reserve(struct vec *vec, const struct view *views, size_t nviews);

static dk_status reserve_children(struct vec *vec, const struct view *views, size_t nviews)
{
    for (size_t k = 0; k < nviews; k++)
        DK_TRY(vec_match_children(vec, &views[k]));
    struct view *parts = memory_alloc(vec->memory, nviews * sizeof(*parts));
    dk_status status = parts ? DK_OK : DK_ENOMEM;
    for (int32_t i = 0; vec->children && i < vec->children->count && status == DK_OK; i++) {
        size_t nparts = 0;
        for (size_t k = 0; k < nviews; k++)
            if (views[k].children)
                parts[nparts++] = view_child(&views[k], i);
        status = reserve(vec_child(vec, i), parts, nparts);
    }
    memory_free(vec->memory, parts, nviews * sizeof(*parts));
    return status;
}

/* Room for all the rows at once, so that no part is moved again. */
static dk_status reserve(struct vec *vec, const struct view *views, size_t nviews)
{
    int64_t nrows = 0;
    size_t text_nbytes = 0;
    for (const struct view *view = views; view < views + nviews; view++) {
        nrows += view->nrows;
        if (view->type == DK_TEXT)
            text_nbytes += (size_t)(view->offsets[view->nrows] - view->offsets[0]);
    }
    if (vec->type == CONTAINER_TYPE)
        DK_TRY(reserve_children(vec, views, nviews));
    DK_TRY(vec_reserve(vec, nrows));
    return text_nbytes ? vec_reserve_text(vec, text_nbytes) : DK_OK;
}

static dk_status reserve_pieces(struct vec *vec, struct column *const *pieces, size_t npieces)
{
    struct view *views = memory_alloc(vec->memory, npieces * sizeof(*views));
    if (!views)
        return DK_ENOMEM;
    for (size_t k = 0; k < npieces; k++)
        views[k] = pieces[k]->view;
    dk_status status = reserve(vec, views, npieces);
    memory_free(vec->memory, views, npieces * sizeof(*views));
    return status;
}

/* Whether the rows of `next` lie behind those of `first`, `nrows` further on in the same buffers.
 */
static bool goes_on(const struct column *first, int64_t nrows, const struct column *next)
{
    const struct view *a = &first->view, *b = &next->view;
    if (first->data != next->data || first->offsets != next->offsets ||
        first->validity != next->validity || first->dictionary != next->dictionary ||
        first->children != next->children || (a->validity != NULL) != (b->validity != NULL))
        return false;
    if (a->validity &&
        (b->validity - a->validity) * 8 + b->validity_offset != a->validity_offset + nrows)
        return false;
    if (a->type == DK_TEXT || view_is_list(a))
        return b->data == a->data && b->offsets == a->offsets + nrows;
    if (a->type == CONTAINER_TYPE)
        return b->first_row == a->first_row + nrows;
    return (const char *)b->data == (const char *)a->data + (size_t)nrows * type_nbytes(a->type);
}

/* Of buffers up to this size it does not matter how little of them is used. */
#define SMALL_NBYTES ((size_t)64 << 10)

/* Whether so many rows of a slice are most of what it keeps alive. */
static bool are_most_rows(const struct column *slice, int64_t nrows)
{
    if (view_is_struct(&slice->view))
        return slice->children->count && are_most_rows(slice->children->columns[0], nrows);
    const struct buffer *counted = slice->offsets ? slice->offsets : slice->data;
    size_t nbytes = slice->offsets ? sizeof(int64_t) : type_nbytes(slice->view.type);
    size_t small = slice->children ? 0 : SMALL_NBYTES; /* a few lists may have many items */
    return counted && (counted->nbytes <= small || (size_t)nrows * nbytes >= counted->nbytes / 2);
}

/* Slices of one column that are put together again need no copy, unless that would keep much more
 * of it alive. NULL when they are none, or out of memory. */
static struct column *join_slices(struct column *const *columns, size_t ncolumns)
{
    struct column *first = NULL;
    int64_t nrows = 0;
    for (size_t i = 0; i < ncolumns; i++) {
        if (!columns[i]->view.nrows)
            continue;
        if (!first)
            first = columns[i];
        else if (!goes_on(first, nrows, columns[i]))
            return NULL;
        nrows += columns[i]->view.nrows;
    }
    if (!first || (first->dictionary && first->dictionary->is_unsorted) ||
        !are_most_rows(first, nrows))
        return NULL;
    for (size_t i = 0; first->dictionary && i < ncolumns; i++) {
        if (columns[i]->dictionary != first->dictionary) /* a column without rows adds its own */
            return NULL;
    }
    struct column *joined = column_slice(first, 0, first->view.nrows);
    if (joined)
        joined->view.nrows = nrows;
    return joined;
}

dk_status joining_begin(struct joining *joining, struct memory *memory,
                        struct column *const *pieces, size_t npieces)
{
    assert(npieces > 0);
    vec_init(&joining->vec, memory, pieces[0]->view.type);
    joining->shared = join_slices(pieces, npieces);
    if (joining->shared)
        return DK_OK;
    DK_TRY(reserve_pieces(&joining->vec, pieces, npieces));
    return joining->vec.type == DK_CATEGORY
               ? dictionary_unite(memory, pieces, npieces, &joining->vec.dictionary)
               : DK_OK;
}

dk_status joining_add(struct joining *joining, const struct column *piece)
{
    assert(piece->view.type == joining->vec.type);
    return joining->shared ? DK_OK : vec_append_view(&joining->vec, &piece->view);
}

bool joining_takes_any_order(const struct joining *joining)
{
    return joining->shared ||
           (joining->vec.type != DK_CATEGORY && joining->vec.type != CONTAINER_TYPE);
}

/* Pieces share bytes of the bitmap, so that is copied here. It was reserved as all valid. */
struct joining_place joining_place(struct joining *joining, const struct column *piece)
{
    struct vec *vec = &joining->vec;
    const struct view *view = &piece->view;
    struct joining_place place = {vec->nrows, vec->pool_nbytes};
    if (joining->shared || !view->nrows)
        return place;
    if (view->validity && bits_count_zeros(view->validity, view->validity_offset, view->nrows)) {
        vec->has_nulls = true;
        bits_copy(vec->validity, vec->nrows, view->validity, view->validity_offset, view->nrows);
    }
    vec->nrows += view->nrows;
    if (vec->type == DK_TEXT)
        vec->pool_nbytes += (size_t)(view->offsets[view->nrows] - view->offsets[0]);
    return place;
}

static void copy_strings(const struct vec *vec, const struct view *view, struct joining_place place,
                         int64_t first, int64_t nrows)
{
    const int64_t *from = view->offsets + first, shift = (int64_t)place.byte - view->offsets[0];
    int64_t *to = vec->offsets + place.row + first;
    if (from[nrows] > from[0])
        memcpy((char *)vec->data + (from[0] + shift), (const char *)view->data + from[0],
               (size_t)(from[nrows] - from[0]));
    for (int64_t i = 1; i <= nrows; i++)
        to[i] = from[i] + shift;
}

void joining_copy(const struct joining *joining, const struct column *piece,
                  struct joining_place place, int64_t first, int64_t nrows)
{
    const struct vec *vec = &joining->vec;
    size_t width = type_nbytes(vec->type);
    if (joining->shared || !nrows)
        return;
    if (vec->type == DK_TEXT)
        copy_strings(vec, &piece->view, place, first, nrows);
    else
        memcpy((char *)vec->data + (size_t)(place.row + first) * width,
               (const char *)piece->view.data + (size_t)first * width, (size_t)nrows * width);
}

dk_status joining_end(struct joining *joining, dk_status status, struct column **out, dk_error *err)
{
    if (status == DK_OK && joining->shared)
        *out = column_ref(joining->shared);
    else if (status == DK_OK)
        status = vec_freeze(&joining->vec, out);
    column_unref(joining->shared);
    vec_deinit(&joining->vec);
    return status == DK_OK ? DK_OK : error_set(err, status, "%s", dk_status_text(status));
}

dk_status column_concat(struct memory *memory, struct column *const *columns, size_t ncolumns,
                        struct column **out, dk_error *err)
{
    struct joining joining;
    dk_status status = joining_begin(&joining, memory, columns, ncolumns);
    for (size_t i = 0; i < ncolumns && status == DK_OK; i++)
        status = joining_add(&joining, columns[i]);
    return joining_end(&joining, status, out, err);
}
