/* Tables that leave the engine get the logical types of their frames. */
#include "base/text.h"
#include "column/logical/annotation.h"
#include "column/nested/annotation.h"
#include "frame/expr/logical.h"
#include "frame/expr/nested.h"
#include "frame/expr/types.h"

/* Takes `*table` on failure. */
static dk_status annotate_nested(dk_table **table, int32_t column, const char *name, size_t nbytes)
{
    dk_status status = table_annotate_nested(table, column, name, nbytes);
    if (status != DK_OK) {
        dk_table_unref(*table);
        *table = NULL;
    }
    return status;
}

dk_status logical_result(dk_frame result, dk_table *table, dk_table **out)
{
    const struct dk_expression *frame = result.expression;
    size_t nbytes = ((size_t)table->ncolumns + 1) * sizeof(dk_type);
    if (!frame->rows || frame->ncolumns != table->ncolumns) { /* of a delayed call */
        *out = dk_table_ref(table);
        return DK_OK;
    }
    dk_type *types = memory_alloc(table->memory, nbytes);
    if (!types)
        return DK_ENOMEM;
    for (int32_t i = 0; i < table->ncolumns; i++)
        types[i] = frame->columns[i]->type;
    types[table->ncolumns] = frame->rows->index_type;
    dk_status status = table_annotate(table, types, out);
    for (int32_t i = 0; i < table->ncolumns && status == DK_OK; i++) {
        const char *name = nested_name_of(result.dk, types[i]);
        status = name ? annotate_nested(out, i, name, strlen(name)) : DK_OK;
    }
    for (int32_t i = -1; i < table->ncolumns && status == DK_OK; i++) {
        status = categories_restore(result.dk, types[i < 0 ? table->ncolumns : i], i, out);
        if (status != DK_OK) {
            dk_table_unref(*out);
            *out = NULL;
        }
    }
    memory_free(table->memory, types, nbytes);
    return status;
}

#define NESTED_MARK '+' /* before the name of a nested type */

/* The index, then the columns, each followed by a semicolon. Plain types have no name here. */
const char *logical_types_text(dk_frame rows, struct arena *arena)
{
    const struct dk_expression *frame = rows.expression;
    struct text text;
    text_init(&text, arena->memory);
    for (int32_t i = -1; i < frame->ncolumns; i++) {
        dk_type type = i < 0 ? frame->rows->index_type : frame->columns[i]->type;
        if (nested_name_of(rows.dk, type))
            text_printf(&text, "%c%s", NESTED_MARK, nested_name_of(rows.dk, type));
        text_printf(&text, "%s;", type_is_logical(type) ? logical_type_name(type).text : "");
    }
    const char *kept = text.failed ? NULL : arena_strdup(arena, text.data);
    text_deinit(&text);
    return kept;
}

static dk_status apply_nested_types(const char *text, dk_table **table)
{
    for (int32_t i = -1; i < (*table)->ncolumns; i++) {
        size_t length = strcspn(text, ";");
        if (i >= 0 && *text == NESTED_MARK)
            DK_TRY(annotate_nested(table, i, text + 1, length - 1));
        text += length + (text[length] == ';');
    }
    return DK_OK;
}

dk_status logical_types_apply(const char *text, dk_table *table, dk_table **out)
{
    size_t nbytes = ((size_t)table->ncolumns + 1) * sizeof(dk_type);
    dk_type *types = memory_alloc(table->memory, nbytes);
    if (!types)
        return DK_ENOMEM;
    const char *all = text = text ? text : "";
    for (int32_t i = -1; i < table->ncolumns; i++) {
        size_t length = strcspn(text, ";");
        types[i < 0 ? table->ncolumns : i] = logical_type_named(text, length);
        text += length + (text[length] == ';');
    }
    dk_status status = table_annotate(table, types, out);
    memory_free(table->memory, types, nbytes);
    DK_TRY(status);
    DK_TRY(apply_nested_types(all, out));
    dk_table *named = *out;
    *out = NULL;
    status = table_encode_untyped(named, out);
    dk_table_unref(named);
    return status;
}
