/* Tables that leave the engine get the logical types of their frames. */
#include "base/text.h"
#include "column/logical/annotation.h"
#include "frame/expr/logical.h"

dk_status logical_result(const struct dk_expression *frame, dk_table *table, dk_table **out)
{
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
    memory_free(table->memory, types, nbytes);
    return status;
}

/* The index, then the columns, each followed by a semicolon. Plain types have no name here. */
const char *logical_types_text(const struct dk_expression *frame, struct arena *arena)
{
    struct text text;
    text_init(&text, arena->memory);
    for (int32_t i = -1; i < frame->ncolumns; i++) {
        dk_type type = i < 0 ? frame->rows->index_type : frame->columns[i]->type;
        text_printf(&text, "%s;", type_is_logical(type) ? logical_type_name(type).text : "");
    }
    const char *kept = text.failed ? NULL : arena_strdup(arena, text.data);
    text_deinit(&text);
    return kept;
}

dk_status logical_types_apply(const char *text, dk_table *table, dk_table **out)
{
    size_t nbytes = ((size_t)table->ncolumns + 1) * sizeof(dk_type);
    dk_type *types = memory_alloc(table->memory, nbytes);
    if (!types)
        return DK_ENOMEM;
    text = text ? text : "";
    for (int32_t i = -1; i < table->ncolumns; i++) {
        size_t length = strcspn(text, ";");
        types[i < 0 ? table->ncolumns : i] = logical_type_named(text, length);
        text += length + (text[length] == ';');
    }
    dk_status status = table_annotate(table, types, out);
    memory_free(table->memory, types, nbytes);
    return status;
}
