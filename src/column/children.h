/* Lists and structs in Arrow's layout. Their type is CONTAINER_TYPE, and their children say the
 * rest.
 *
 *     list     validity, int64 offsets and one child with the items (Arrow's large_list)
 *     struct   validity and a child for each field
 *
 * A null list has no items, and the fields of a null struct are null. So kernels use a child
 * without looking at its parent. Children are never floats or categories (nested/type.h).
 *
 * A dk_type has no room for a tree. So a vec gets its children from the first view that is put into
 * it, and keeps them. Until then all its rows are null, and `children` is NULL. */
#ifndef COLUMN_CHILDREN_H
#define COLUMN_CHILDREN_H

#include "column/vec.h"

/* Containers inside each other; a map counts as a list of structs. */
#define NESTED_DEPTH_MAX 60

/* The slices of a column share them. */
struct children {
    atomic_int refs;
    struct memory *memory;
    bool is_list;
    int32_t count;
    struct column **columns; /* of a column; else NULL */
    struct vec *vecs;        /* of a vec; else NULL */
};

/* With `count` columns that are NULL. */
struct children *children_new(struct memory *memory, bool is_list, int32_t count) DK_NODISCARD;
struct children *children_ref(struct children *children);
void children_unref(struct children *children);

/* Takes the parts, also on failure. Each may be NULL where it does not apply. */
struct column *container_new(struct memory *memory, int64_t nrows, struct buffer *offsets,
                             struct buffer *validity, struct children *children) DK_NODISCARD;

/* ---- reading ---- */

static inline bool view_is_list(const struct view *view)
{
    return view->children && view->children->is_list;
}

static inline bool view_is_struct(const struct view *view)
{
    return view->children && !view->children->is_list;
}

static inline int32_t view_nchildren(const struct view *view)
{
    return view->children ? view->children->count : 0;
}

/* The whole child of lists, into which their offsets point. */
struct view view_items(const struct view *lists);
/* The part of a child that belongs to the window: a row for each struct, or the items of all lists.
 */
struct view view_child(const struct view *view, int32_t i);
/* The same part of a column's child, sharing its buffers. */
struct column *column_child(const struct column *column, int32_t i) DK_NODISCARD;

/* ---- writing. Errors: DK_ENOMEM, and DK_ETYPE where a vec has other children than a view ---- */

static inline bool vec_is_list(const struct vec *vec)
{
    return vec->children && vec->children->is_list;
}

static inline struct vec *vec_child(const struct vec *vec, int32_t i)
{
    return &vec->children->vecs[i];
}

/* Gives children to a vec that has none. The caller gives them types with vec_init_child(). */
dk_status vec_add_children(struct vec *vec, bool is_list, int32_t count) DK_NODISCARD;
dk_status vec_init_child(struct vec *vec, int32_t i, dk_type type) DK_NODISCARD;
/* Gives the vec children like those of `view`, unless it has them. Theirs are not looked at. */
dk_status vec_match_children(struct vec *vec, const struct view *view) DK_NODISCARD;

/* Resets a vec that has children to the number, the validity and, for lists, the lengths of `rows`,
 * which may have any type. The caller fills the children, and the offsets if `rows` has none. */
dk_status vec_begin_containers(struct vec *vec, const struct view *rows) DK_NODISCARD;

/* Fills the child of `lists`, whose offsets are set. List i gets the `items` from starts[i] on. */
dk_status vec_take_items(struct vec *lists, const struct view *items,
                         const int64_t *starts) DK_NODISCARD;

/* The parts of vec_take(), vec_append_view(), vec_append_null() and vec_freeze() for containers.
 * The callers see to validity and room. */
dk_status children_take(struct vec *vec, const struct view *view, const int64_t *rows,
                        int64_t nrows) DK_NODISCARD;
dk_status children_append(struct vec *vec, const struct view *view) DK_NODISCARD;
dk_status children_append_null(struct vec *vec) DK_NODISCARD;
dk_status children_freeze(struct children *vecs, struct children **out) DK_NODISCARD;

#endif
