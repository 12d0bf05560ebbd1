/* Arrow data on the ledger of a context. */
#include "io/arrow.h"

#include "base/error.h"
#include "column/kernels/elementwise/elementwise.h"
#include "graph/context.h"

dk_status dk_table_from_arrow_exact(dk_context *dk, struct ArrowSchema *schema,
                                    struct ArrowArray *array, const char *index, dk_table **out,
                                    dk_error *err)
{
    if (!dk) {
        if (array->release)
            array->release(array);
        if (schema->release)
            schema->release(schema);
        return context_check(dk, err);
    }
    return arrow_import(dk->memory, schema, array, index, out, err);
}

/* ---- types that programs know which were written before there were small unsigned ones ---- */

static dk_type wider_type(dk_type type)
{
    switch (type) {
    case DK_UINT8:
        return DK_INT16;
    case DK_UINT16:
        return DK_INT32;
    case DK_UINT32:
        return DK_INT64;
    default:
        return type;
    }
}

/* Replaces the column, whose reference is dropped. */
static dk_status widen_column(struct column **column, dk_error *err)
{
    struct vec vec;
    struct column *wide = NULL;
    struct view *view = &(*column)->view;
    if (wider_type(view->type) == view->type)
        return DK_OK;
    vec_init(&vec, (*column)->memory, wider_type(view->type));
    dk_status status = cast_apply(view, &vec, err);
    if (status == DK_OK && vec_freeze(&vec, &wide) != DK_OK)
        status = error_nomem(err);
    vec_deinit(&vec);
    if (status == DK_OK) {
        column_unref(*column);
        *column = wide;
    }
    return status;
}

dk_status dk_table_from_arrow(dk_context *dk, struct ArrowSchema *schema, struct ArrowArray *array,
                              const char *index, dk_table **out, dk_error *err)
{
    dk_table *table;
    DK_TRY(dk_table_from_arrow_exact(dk, schema, array, index, &table, err));
    /* Nobody else has seen it yet. */
    dk_status status = table->index ? widen_column(&table->index, err) : DK_OK;
    for (int32_t i = 0; i < table->ncolumns && status == DK_OK; i++)
        status = widen_column(&table->columns[i], err);
    if (status == DK_OK)
        *out = table;
    else
        dk_table_unref(table);
    return status;
}
