#include "column/verify.h"

#include "column/children.h"
#include "column/logical/annotation.h"
#include "column/nested/type.h"

#define UNKNOWN_NBYTES INT64_MAX

enum verify_level verify_level_of_build(void)
{
#ifdef CDASK_VERIFY
    return VERIFY_ALL;
#else
    return VERIFY_LENGTHS;
#endif
}

/* A view, and the bytes that can be read at each of its pointers. */
struct bounded_view {
    struct view view;
    int64_t data_nbytes;
    int64_t offsets_nbytes;
    int64_t validity_nbytes;
};

static dk_status verify_layout(const struct bounded_view *rows, enum verify_level level,
                               dk_error *err);

static dk_status require(bool holds, const char *damage, dk_error *err)
{
    if (holds)
        return DK_OK;
    error_set(err, DK_ETASK, "internal error in cdask: %s", damage);
    return DK_ETASK;
}

static bool has_offsets(const struct view *view)
{
    return view->type == DK_TEXT || view_is_list(view);
}

/* ---- buffers ---- */

static int64_t count_bytes_from(const void *pointer, const struct buffer *buffer)
{
    uintptr_t start = buffer ? (uintptr_t)pointer - (uintptr_t)buffer->data : 0;
    return buffer && start <= buffer->nbytes ? (int64_t)(buffer->nbytes - start) : 0;
}

static struct bounded_view bound_column(const struct column *column)
{
    const struct view *view = &column->view;
    return (struct bounded_view){
        *view, count_bytes_from(view->data, column->data),
        has_offsets(view) ? count_bytes_from(view->offsets, column->offsets) : 0,
        count_bytes_from(view->validity, column->validity)};
}

static struct bounded_view bound_vec(const struct vec *vec)
{
    return (struct bounded_view){vec_view(vec), (int64_t)vec->data_capacity,
                                 (vec->capacity + 1) * (int64_t)sizeof(int64_t),
                                 (vec->capacity + 7) / 8};
}

static struct bounded_view bound_child(const struct children *children, int32_t i)
{
    return children->vecs ? bound_vec(&children->vecs[i]) : bound_column(children->columns[i]);
}

static dk_status verify_buffers(const struct bounded_view *rows, dk_error *err)
{
    const struct view *view = &rows->view;
    int64_t nrows = view->nrows, width = (int64_t)type_nbytes(view->type);
    if (!nrows)
        return DK_OK;
    DK_TRY(require(!width || (view->data && nrows <= rows->data_nbytes / width),
                   "the buffer of values is too short", err));
    DK_TRY(require(!has_offsets(view) ||
                       (view->offsets && nrows < rows->offsets_nbytes / (int64_t)sizeof(int64_t)),
                   "the buffer of offsets is too short", err));
    return require(!view->validity ||
                       (view->validity_offset >= 0 &&
                        (view->validity_offset + nrows - 1) / 8 < rows->validity_nbytes),
                   "the validity bitmap is too short", err);
}

/* ---- values ---- */

static bool bools_are_bools(const struct view *view)
{
    const uint8_t *values = view->data;
    uint8_t all = 0;
    for (int64_t i = 0; i < view->nrows; i++)
        all |= values[i];
    return all <= 1;
}

static bool offsets_ascend(const struct view *view)
{
    const int64_t *offsets = view->offsets;
    bool ascend = offsets[0] >= 0;
    for (int64_t i = 0; i < view->nrows; i++)
        ascend &= offsets[i] <= offsets[i + 1];
    return ascend;
}

static bool codes_are_in_dictionary(const struct view *view)
{
    const int32_t *codes = view->data;
    int64_t nentries = view->dictionary ? view->dictionary->view.nrows : 0;
    for (int64_t i = 0; i < view->nrows; i++)
        if (!view_is_null(view, i) && (codes[i] < 0 || codes[i] >= nentries))
            return false;
    return true;
}

static bool null_lists_are_empty(const struct view *lists)
{
    for (int64_t i = 0; lists->validity && i < lists->nrows; i++)
        if (view_is_null(lists, i) && lists->offsets[i] != lists->offsets[i + 1])
            return false;
    return true;
}

static dk_status verify_values(const struct bounded_view *rows, dk_error *err)
{
    const struct view *view = &rows->view;
    if (has_offsets(view) && !view->offsets) /* a vec that has never had rows */
        return DK_OK;
    if (has_offsets(view))
        DK_TRY(require(offsets_ascend(view), "offsets are negative or descend", err));
    if (view->type == DK_TEXT)
        return require(view->offsets[view->nrows] <= rows->data_nbytes,
                       "strings end beyond their buffer", err);
    if (view->type == DK_BOOL)
        return require(bools_are_bools(view), "a bool is neither 0 nor 1", err);
    if (view->type == DK_CATEGORY)
        return require(codes_are_in_dictionary(view), "a code is not in the dictionary", err);
    if (view_is_list(view))
        return require(null_lists_are_empty(view), "a null list has items", err);
    return require(view->type != CONTAINER_TYPE || view->children ||
                       view_count_missing(view) == view->nrows,
                   "a list or struct is not null, but has no children", err);
}

/* ---- children ---- */

static bool is_null_in_null_structs(const struct view *structs, const struct view *field)
{
    for (int64_t i = 0; structs->validity && i < structs->nrows; i++)
        if (view_is_null(structs, i) && !view_is_null(field, structs->first_row + i))
            return false;
    return true;
}

static dk_status verify_child(const struct view *parent, int32_t i, enum verify_level level,
                              dk_error *err)
{
    struct bounded_view child = bound_child(parent->children, i);
    bool is_list = view_is_list(parent);
    int64_t end = is_list ? parent->offsets[parent->nrows] : parent->first_row + parent->nrows;
    DK_TRY(require(end <= child.view.nrows, "a child is shorter than its lists or structs", err));
    DK_TRY(verify_layout(&child, level, err));
    if (level < VERIFY_ALL)
        return DK_OK;
    DK_TRY(require(!type_is_float(child.view.type) && child.view.type != DK_CATEGORY,
                   "a child is stored as floats or categories", err));
    return require(is_list || is_null_in_null_structs(parent, &child.view),
                   "a null struct has a field that is not null", err);
}

/* ---- all ---- */

static dk_status verify_layout(const struct bounded_view *rows, enum verify_level level,
                               dk_error *err)
{
    const struct view *view = &rows->view;
    if (level >= VERIFY_ALL) {
        DK_TRY(require(!view->children || view->type == CONTAINER_TYPE, "flat values have children",
                       err));
        DK_TRY(require(!view->validity || !type_is_float(view->type),
                       "floats have a validity bitmap", err));
    }
    if (level >= VERIFY_BOUNDS) {
        DK_TRY(verify_buffers(rows, err));
        DK_TRY(verify_values(rows, err));
    }
    for (int32_t i = 0; i < view_nchildren(view); i++)
        DK_TRY(verify_child(view, i, level, err));
    return DK_OK;
}

static dk_status verify_rows(struct bounded_view rows, struct expected_rows expected, dk_error *err)
{
    if (rows.view.nrows != expected.nrows)
        return error_set(err, DK_ETASK, "internal error in cdask: %lld rows instead of %lld",
                         (long long)rows.view.nrows, (long long)expected.nrows);
    if (expected.level >= VERIFY_ALL && rows.view.type != expected.type)
        return error_set(err, DK_ETASK, "internal error in cdask: the type is %s instead of %s",
                         dk_type_name(rows.view.type), dk_type_name(expected.type));
    return verify_layout(&rows, expected.level, err);
}

dk_status verify_view(const struct view *view, struct expected_rows expected, dk_error *err)
{
    return verify_rows((struct bounded_view){*view, UNKNOWN_NBYTES, UNKNOWN_NBYTES, UNKNOWN_NBYTES},
                       expected, err);
}

dk_status verify_vec(const struct vec *vec, struct expected_rows expected, dk_error *err)
{
    return verify_rows(bound_vec(vec), expected, err);
}

/* The dictionaries of morsels, unlike those of columns, may hold any values and nulls. */
dk_status verify_column(const struct column *column, struct expected_rows expected, dk_error *err)
{
    const struct column *dictionary = column->view.dictionary;
    DK_TRY(verify_rows(bound_column(column), expected, err));
    if (!dictionary || expected.level < VERIFY_BOUNDS)
        return DK_OK;
    expected.type = DK_TEXT;
    expected.nrows = dictionary->view.nrows;
    DK_TRY(verify_rows(bound_column(dictionary), expected, err));
    return require(!view_count_missing(&dictionary->view), "a dictionary has a null", err);
}

static dk_type declared_storage(const struct column *column)
{
    dk_type declared = column_logical_type(column);
    return column->annotation && !type_is_nested(declared) ? type_plain(declared)
                                                           : column->view.type;
}

dk_status verify_table(const dk_table *table, enum verify_level level, dk_error *err)
{
    for (int32_t i = table->index ? -1 : 0; i < table->ncolumns; i++) {
        const struct column *column = i < 0 ? table->index : table->columns[i];
        const struct expected_rows expected = {level, declared_storage(column), table->nrows};
        if (verify_column(column, expected, err) == DK_OK)
            continue;
        if (i < 0)
            error_prefix(err, "the index");
        else if (table->names[i])
            error_prefix(err, "column '%s'", table->names[i]);
        else
            error_prefix(err, "column %d", (int)i);
        return DK_ETASK;
    }
    return DK_OK;
}
