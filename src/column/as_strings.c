#include "column/as_strings.h"

#include "column/fixed16.h"
#include "column/nested/row_encoding.h"

dk_status values_to_strings(const struct view *values, struct vec *out)
{
    return (values->type == CONTAINER_TYPE ? nested_encode_rows : fixed16_to_strings)(values, out);
}

dk_status values_from_strings(const struct view *strings, struct vec *out)
{
    return out->type == CONTAINER_TYPE ? nested_decode_rows(strings, out, NULL)
                                       : fixed16_from_strings(strings, out);
}

static dk_status convert_column(struct column **column, dk_type type)
{
    struct column *given = *column;
    struct vec made;
    vec_init(&made, given->memory, type);
    dk_status status =
        (type == DK_TEXT ? values_to_strings : values_from_strings)(&given->view, &made);
    if (status == DK_OK)
        status = vec_freeze(&made, column);
    if (status == DK_OK)
        column_unref(given);
    vec_deinit(&made);
    return status;
}

dk_status column_store_as(struct column **column, dk_type type)
{
    if ((*column)->view.type != type && (*column)->view.type != DK_TEXT)
        DK_TRY(convert_column(column, DK_TEXT));
    return (*column)->view.type == type ? DK_OK : convert_column(column, type);
}
