#include "column/kernels/cast/unite.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/error.h"
#include "column/bits.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/logical/annotation.h"
#include "column/logical/values.h"

bool unite_rounds(dk_type type, const void *values, int64_t row)
{
    if (type == DK_UINT64) {
        uint64_t value = ((const uint64_t *)values)[row];
        return (double)value >= 0x1p64 || (uint64_t)(double)value != value;
    }
    int64_t value = ((const int64_t *)values)[row];
    return (double)value >= 0x1p63 || (int64_t)(double)value != value;
}

static dk_status refuse(dk_type type, const void *values, int64_t row, dk_error *err)
{
    char text[32];
    if (type == DK_UINT64)
        snprintf(text, sizeof(text), "%" PRIu64, ((const uint64_t *)values)[row]);
    else
        snprintf(text, sizeof(text), "%" PRId64, ((const int64_t *)values)[row]);
    return error_set(err, DK_EOVERFLOW,
                     "has the integer %s, which would be rounded, because this column has another "
                     "numeric type in other files: read the files of each type separately, and "
                     "convert them to one type with astype()",
                     text);
}

dk_status unite_check(dk_type from, const void *values, const uint8_t *validity, int64_t offset,
                      int64_t nrows, dk_type to, dk_error *err)
{
    if (!type_is_float(to) || (from != DK_INT64 && from != DK_UINT64))
        return DK_OK;
    for (int64_t i = 0; i < nrows; i++) {
        if (unite_rounds(from, values, i) && (!validity || bit_get(validity, offset + i)))
            return refuse(from, values, i, err);
    }
    return DK_OK;
}

dk_status unite_cast(struct memory *memory, const struct column *column, dk_type type,
                     struct column **out, dk_error *err)
{
    const struct view *view = &column->view;
    struct vec vec;
    if (column->annotation || type_is_logical(type))
        return logical_cast_column(memory, view, column_logical_type(column), type, out, err);
    DK_TRY(unite_check(view->type, view->data, view->validity, view->validity_offset, view->nrows,
                       type, err));
    vec_init(&vec, memory, type);
    dk_status status = cast_apply(view, &vec, err);
    if (status == DK_OK && vec_freeze(&vec, out) != DK_OK)
        status = error_nomem(err);
    vec_deinit(&vec);
    return status;
}
