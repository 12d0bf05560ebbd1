#include "column/null_rows.h"

#include "column/children.h"

dk_status vec_append_nulls(struct vec *vec, int64_t nrows)
{
    int64_t first = vec->nrows, end = first + nrows;
    size_t width = type_nbytes(vec->type);
    DK_TRY(vec_reserve(vec, end));
    if (vec->type == DK_TEXT || vec_is_list(vec)) {
        for (int64_t row = first; row < end; row++)
            vec->offsets[row + 1] = vec->offsets[first];
    } else if (vec->children) {
        for (int32_t i = 0; i < vec->children->count; i++)
            DK_TRY(vec_append_nulls(vec_child(vec, i), nrows));
    } else if (width && nrows) {
        memset((char *)vec->data + (size_t)first * width, 0, (size_t)nrows * width);
    }
    for (int64_t row = first; row < end; row++)
        vec_set_null(vec, row);
    vec->nrows = end;
    return DK_OK;
}

dk_status vec_fill_nulls(struct vec *vec, int64_t nrows)
{
    DK_TRY(vec_reset(vec, 0));
    return vec_append_nulls(vec, nrows);
}
