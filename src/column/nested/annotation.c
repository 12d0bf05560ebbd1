#include "column/nested/annotation.h"

#include <cdask/nested.h>

#include "column/logical/annotation.h"
#include "column/nested/convert.h"

const char *column_nested_name(const struct column *column)
{
    return column_logical_type(column) == NESTED_TYPE
               ? (const char *)column->annotation->data + sizeof(dk_type)
               : NULL;
}

dk_status column_annotate_nested(struct column **column, const char *name, size_t nbytes)
{
    static const dk_type type = NESTED_TYPE;
    struct column *given = *column;
    if (given->view.type != DK_TEXT)
        return DK_OK;
    struct buffer *annotation = buffer_new(given->memory, sizeof(type) + nbytes + 1);
    struct column *annotated = annotation ? column_slice(given, 0, given->view.nrows) : NULL;
    if (!annotated) {
        buffer_unref(annotation);
        return DK_ENOMEM;
    }
    char *bytes = annotation->data;
    memcpy(bytes, &type, sizeof(type));
    memcpy(bytes + sizeof(type), name, nbytes);
    bytes[sizeof(type) + nbytes] = '\0';
    buffer_unref(annotated->annotation);
    annotated->annotation = annotation;
    column_unref(given);
    *column = annotated;
    return DK_OK;
}

static dk_status print_rows(struct arena *arena, const struct column *column, struct vec *strings,
                            struct column **out)
{
    struct nested_type type;
    DK_TRY(nested_type_parse(arena, column_nested_name(column), &type, NULL));
    DK_TRY(nested_to_json(&type, &column->view, strings, NULL));
    return vec_freeze(strings, out);
}

dk_status column_print_nested(struct column **column)
{
    struct column *printed = NULL;
    struct arena arena;
    struct vec strings;
    arena_init(&arena, (*column)->memory);
    vec_init(&strings, arena.memory, DK_TEXT);
    dk_status status = print_rows(&arena, *column, &strings, &printed);
    column_unref(status == DK_OK ? *column : printed);
    *column = status == DK_OK ? printed : *column;
    vec_deinit(&strings);
    arena_deinit(&arena);
    return status;
}

const char *dk_table_nested_type(const dk_table *table, int32_t column)
{
    return table && column >= 0 && column < table->ncolumns
               ? column_nested_name(table->columns[column])
               : NULL;
}
