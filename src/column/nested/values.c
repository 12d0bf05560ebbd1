#include "column/nested/values.h"

dk_status nested_refuse_rows(dk_error *err)
{
    return error_set(err, DK_EPARSE, "a list or struct is damaged, or is not of its column's type");
}

struct word nested_value_at(const struct view *view, int64_t row)
{
    if (view_is_null(view, row))
        return (struct word){0};
    if (view->type == DK_TEXT)
        return view->data ? word_at(view, row) : (struct word){"", 0};
    size_t width = type_nbytes(view->type);
    return (struct word){(const char *)view->data + (size_t)row * width, width};
}

/* Into a row that is reserved. False: the value has another width. */
static bool set_fixed(struct vec *out, int64_t row, size_t width, struct word value)
{
    char *to = (char *)out->data + (size_t)row * width;
    if (!value.bytes) {
        memset(to, 0, width);
        vec_set_null(out, row);
    } else if (value.nbytes == width) {
        memcpy(to, value.bytes, width);
    }
    return !value.bytes || value.nbytes == width;
}

dk_status nested_append_value(struct vec *out, struct word value, dk_error *err)
{
    dk_status status = !value.bytes           ? vec_append_null(out)
                       : out->type == DK_TEXT ? vec_append_text(out, value.bytes, value.nbytes)
                                              : vec_reserve(out, out->nrows + 1);
    if (status != DK_OK)
        return error_nomem(err);
    if (!value.bytes || out->type == DK_TEXT ||
        set_fixed(out, out->nrows++, type_nbytes(out->type), value))
        return DK_OK;
    return nested_refuse_rows(err);
}

/* ---- children ---- */

dk_status nested_shape(struct vec *vec, const struct nested_type *type)
{
    if (nested_is_leaf(type) || vec->children)
        return DK_OK;
    DK_TRY(vec_add_children(vec, nested_is_list(type), type->nchildren));
    for (int32_t i = 0; i < type->nchildren; i++) {
        DK_TRY(vec_init_child(vec, i, nested_stored_type(&type->children[i])));
        DK_TRY(nested_shape(vec_child(vec, i), &type->children[i]));
    }
    return DK_OK;
}

bool nested_fits(const struct view *view, const struct nested_type *type)
{
    if (nested_is_leaf(type))
        return view->type == nested_stored_type(type);
    bool fits = view->children && view_is_list(view) == nested_is_list(type) &&
                view_nchildren(view) == type->nchildren;
    for (int32_t i = 0; fits && i < type->nchildren; i++) {
        struct view child = view_child(view, i);
        fits = nested_fits(&child, &type->children[i]);
    }
    return fits;
}

bool nested_retype(struct view *child, dk_type type)
{
    bool is_number = type_is_number(type) || type_is_temporal(type);
    if (is_number && type_is_integer(child->type) && type_nbytes(type) == type_nbytes(child->type))
        child->type = type;
    return child->type == type;
}

dk_status nested_append_child(struct vec *out, const struct view *child)
{
    struct view values = *child;
    int64_t first = out->nrows;
    values.validity = type_is_float(out->type) ? NULL : child->validity;
    DK_TRY(vec_append_view(out, &values));
    for (int64_t i = 0; values.validity != child->validity && i < child->nrows; i++)
        if (view_is_null(child, i))
            vec_set_null(out, first + i);
    return DK_OK;
}
