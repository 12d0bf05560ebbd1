/* Lists and structs as Arrow's arrays, which share their buffers where they can. A consumer may
 * move a child out, so each array keeps its own column. */
#include "column/bits.h"
#include "column/nested/annotation.h"
#include "column/nested/lists.h"
#include "io/arrow/nested.h"

#define BUFFERS_MAX 3

struct node {
    struct memory *memory;
    struct column *values; /* keeps the buffers that are shared */
    struct buffer *owned[BUFFERS_MAX];
    const void *buffers[BUFFERS_MAX];
    size_t sizes[BUFFERS_MAX];
    size_t nchildren;
    struct ArrowArray *children;
    struct ArrowArray **pointers;
};

static void release_node(struct ArrowArray *array)
{
    struct node *node = array->private_data;
    struct memory *memory = node->memory;
    for (size_t i = 0; node->children && i < node->nchildren; i++)
        if (node->children[i].release)
            node->children[i].release(&node->children[i]);
    memory_free(memory, node->children, node->nchildren * sizeof(*node->children));
    memory_free(memory, node->pointers, node->nchildren * sizeof(*node->pointers));
    for (int i = 0; i < BUFFERS_MAX; i++)
        buffer_unref(node->owned[i]);
    column_unref(node->values);
    memory_free(memory, node, sizeof(*node));
    array->release = NULL;
}

size_t arrow_nested_buffer_nbytes(const struct ArrowArray *array, int64_t i)
{
    return ((const struct node *)array->private_data)->sizes[i];
}

/* ---- buffers ---- */

/* Zeros; NULL: out of memory. */
static void *add_buffer(struct node *node, int i, size_t nbytes)
{
    node->owned[i] = buffer_new(node->memory, nbytes);
    if (!node->owned[i])
        return NULL;
    node->buffers[i] = memset(node->owned[i]->data, 0, nbytes);
    node->sizes[i] = nbytes;
    return node->owned[i]->data;
}

static void share_buffer(struct node *node, int i, const void *bytes, size_t first, size_t nbytes)
{
    static const int64_t nothing = 0;
    node->buffers[i] = nbytes ? (const char *)bytes + first : (const char *)&nothing;
    node->sizes[i] = nbytes;
}

/* They count from the first one. */
static dk_status add_offsets(struct node *node, const int64_t *offsets, int64_t nrows,
                             bool is_large)
{
    if (nrows && !is_large && offsets[nrows] - offsets[0] > INT32_MAX)
        return DK_EOVERFLOW;
    if (nrows && is_large && !offsets[0]) {
        share_buffer(node, 1, offsets, 0, ((size_t)nrows + 1) * sizeof(*offsets));
        return DK_OK;
    }
    void *to = add_buffer(node, 1, ((size_t)nrows + 1) * (is_large ? 8 : 4));
    for (int64_t i = 1; to && i <= nrows; i++) {
        if (is_large)
            ((int64_t *)to)[i] = offsets[i] - offsets[0];
        else
            ((int32_t *)to)[i] = (int32_t)(offsets[i] - offsets[0]);
    }
    return to ? DK_OK : DK_ENOMEM;
}

/* The bits behind the last row are zeros, so that files do not depend on what lies there. */
static dk_status add_validity(struct node *node, const struct view *view)
{
    size_t nbytes = (size_t)(view->nrows + 7) / 8;
    int64_t first = view->validity_offset, end = first + view->nrows;
    if (first % 8 == 0 && (end % 8 == 0 || view->validity[end / 8] >> end % 8 == 0)) {
        share_buffer(node, 0, view->validity, (size_t)first / 8, nbytes);
        return DK_OK;
    }
    uint8_t *bits = add_buffer(node, 0, nbytes);
    if (bits)
        bits_mark_valid(bits, view);
    return bits ? DK_OK : DK_ENOMEM;
}

/* ---- leaves ---- */

static dk_status export_fixed_bytes(struct node *node, const struct view *view, size_t width)
{
    char *to = add_buffer(node, 1, (size_t)view->nrows * width);
    for (int64_t row = 0; to && row < view->nrows; row++) {
        struct word value = nested_value_at(view, row);
        if (value.bytes && value.nbytes != width)
            return DK_EPARSE;
        if (value.bytes)
            memcpy(to + (size_t)row * width, value.bytes, width);
    }
    return to ? DK_OK : DK_ENOMEM;
}

static dk_status export_leaf(const struct nested_type *type, struct node *node,
                             struct ArrowArray *array)
{
    const struct view *view = &node->values->view;
    size_t nrows = (size_t)view->nrows;
    if (view->type == DK_TEXT && nested_fixed_nbytes(type))
        return export_fixed_bytes(node, view, nested_fixed_nbytes(type));
    if (view->type == DK_BOOL) {
        uint8_t *bits = add_buffer(node, 1, (nrows + 7) / 8);
        if (bits)
            bits_pack(bits, view->data, view->nrows);
        return bits ? DK_OK : DK_ENOMEM;
    }
    if (view->type != DK_TEXT) {
        share_buffer(node, 1, view->data, 0, nrows * type_nbytes(view->type));
        return DK_OK;
    }
    size_t first = nrows ? (size_t)view->offsets[0] : 0;
    array->n_buffers = 3;
    share_buffer(node, 2, view->data, first, nrows ? (size_t)view->offsets[nrows] - first : 0);
    return add_offsets(node, view->offsets, view->nrows,
                       type->kind == NESTED_LARGE_STRING || type->kind == NESTED_LARGE_BINARY);
}

/* ---- containers ---- */

/* A null list of fixed size has items in Arrow. */
static dk_status fixed_list_items(const struct nested_type *type, struct column *lists,
                                  struct column **out)
{
    const struct view *view = &lists->view;
    struct vec offsets;
    for (int64_t row = 0; row < view->nrows; row++)
        if (!view_is_null(view, row) && view->offsets[row + 1] - view->offsets[row] != type->size)
            return DK_EPARSE;
    vec_init(&offsets, lists->memory, DK_INT64);
    dk_status status = list_flatten(lists, type->size, view_items(view).type, &offsets, out, NULL);
    vec_deinit(&offsets);
    return status;
}

static dk_status export_child(const struct nested_type *type, struct node *node, int32_t i)
{
    struct column *child = NULL;
    if (type->kind == NESTED_FIXED_LIST)
        DK_TRY(fixed_list_items(type, node->values, &child));
    else
        child = column_child(node->values, i);
    node->pointers[i] = &node->children[i];
    dk_status status =
        child ? arrow_export_nested(&type->children[i], child, &node->children[i]) : DK_ENOMEM;
    column_unref(child);
    return status;
}

static dk_status export_children(const struct nested_type *type, struct node *node,
                                 struct ArrowArray *array)
{
    const struct view *view = &node->values->view;
    node->nchildren = (size_t)type->nchildren;
    node->children = memory_calloc(node->memory, node->nchildren * sizeof(*node->children));
    node->pointers = memory_calloc(node->memory, node->nchildren * sizeof(*node->pointers));
    if (!node->children || !node->pointers)
        return DK_ENOMEM;
    array->n_children = type->nchildren;
    array->children = node->pointers;
    if (type->kind == NESTED_STRUCT || type->kind == NESTED_FIXED_LIST)
        array->n_buffers = 1;
    else
        DK_TRY(add_offsets(node, view->offsets, view->nrows, type->kind == NESTED_LARGE_LIST));
    for (int32_t i = 0; i < type->nchildren; i++)
        DK_TRY(export_child(type, node, i));
    return DK_OK;
}

/* Arrow's readers abort on a map with a null entry or key. */
static bool has_null_keys(const struct ArrowArray *map)
{
    const struct ArrowArray *entries = map->children[0];
    return entries->null_count || entries->children[0]->null_count;
}

static dk_status fill_node(const struct nested_type *type, struct node *node,
                           struct ArrowArray *array)
{
    const struct view *view = &node->values->view;
    if (type->kind == NESTED_NULL) {
        array->n_buffers = 0;
        array->null_count = view->nrows;
        return DK_OK;
    }
    if (array->null_count)
        DK_TRY(add_validity(node, view));
    if (nested_is_leaf(type))
        return export_leaf(type, node, array);
    DK_TRY(export_children(type, node, array));
    return type->kind == NESTED_MAP && has_null_keys(array) ? DK_EPARSE : DK_OK;
}

dk_status arrow_export_nested(const struct nested_type *type, struct column *values,
                              struct ArrowArray *out)
{
    if (values->view.type != nested_stored_type(type))
        return DK_EPARSE;
    struct node *node = memory_calloc(values->memory, sizeof(*node));
    if (!node)
        return DK_ENOMEM;
    node->memory = values->memory;
    node->values = column_ref(values);
    *out = (struct ArrowArray){.length = values->view.nrows,
                               .null_count = view_count_missing(&values->view),
                               .n_buffers = 2,
                               .buffers = node->buffers,
                               .release = release_node,
                               .private_data = node};
    dk_status status = fill_node(type, node, out);
    if (status != DK_OK)
        release_node(out);
    return status;
}

/* ---- types ---- */

static void enlarge(struct nested_type *type)
{
    if (type->kind == NESTED_STRING || type->kind == NESTED_BINARY || type->kind == NESTED_LIST)
        type->kind++;
    for (int32_t i = 0; i < type->nchildren; i++)
        enlarge(&type->children[i]);
}

bool arrow_nested_is_large(const struct view *rows)
{
    bool is_large = (rows->type == DK_TEXT || view_is_list(rows)) && rows->nrows &&
                    rows->offsets[rows->nrows] - rows->offsets[0] > INT32_MAX;
    for (int32_t i = 0; !is_large && i < view_nchildren(rows); i++) {
        struct view child = view_child(rows, i);
        is_large = arrow_nested_is_large(&child);
    }
    return is_large;
}

dk_status arrow_nested_type_of(struct arena *arena, const struct column *column,
                               struct nested_type *out)
{
    dk_status status = nested_type_parse(arena, column_nested_name(column), out, NULL);
    if (status != DK_OK)
        return status == DK_ENOMEM ? status : DK_EPARSE;
    if (arrow_nested_is_large(&column->view))
        enlarge(out);
    return DK_OK;
}

dk_status arrow_nested_export_error(dk_status status, dk_error *err)
{
    if (status == DK_EOVERFLOW)
        return error_set(err, status,
                         "lists or maps have more than 2 GiB of values, which Arrow's offsets "
                         "cannot reach: use fewer rows at a time");
    return status == DK_EPARSE ? nested_refuse_rows(err) : status ? error_nomem(err) : DK_OK;
}
