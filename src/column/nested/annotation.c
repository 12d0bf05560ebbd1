#include "column/nested/annotation.h"

#include <cdask/nested.h>

#include "column/as_strings.h"
#include "column/logical/annotation.h"
#include "column/nested/convert.h"
#include "column/nested/row_encoding.h"

const char *column_nested_name(const struct column *column)
{
    return column_logical_type(column) == NESTED_TYPE
               ? (const char *)column->annotation->data + sizeof(dk_type)
               : NULL;
}

/* Replaces the strings or containers of `*column` by containers of `type`. */
static dk_status convert_rows(struct column **column, const struct nested_type *type)
{
    struct vec containers;
    DK_TRY(column_store_as(column, DK_TEXT));
    struct column *strings = *column;
    vec_init(&containers, strings->memory, CONTAINER_TYPE);
    dk_status status = nested_shape(&containers, type);
    if (status == DK_OK)
        status = nested_decode_rows(&strings->view, &containers, NULL);
    if (status == DK_OK)
        status = vec_freeze(&containers, column);
    if (status == DK_OK)
        column_unref(strings);
    vec_deinit(&containers);
    return status;
}

/* `*column` is nobody else's. */
static dk_status store_as(struct column **column, const char *name)
{
    struct arena arena;
    struct nested_type type;
    arena_init(&arena, (*column)->memory);
    dk_status status = nested_type_parse(&arena, name, &type, NULL);
    if (status == DK_OK && !nested_fits(&(*column)->view, &type))
        status = nested_is_leaf(&type) ? DK_EPARSE : convert_rows(column, &type);
    arena_deinit(&arena);
    return status;
}

static struct buffer *make_annotation(struct memory *memory, const char *name, size_t nbytes)
{
    static const dk_type type = NESTED_TYPE;
    struct buffer *annotation = buffer_new(memory, sizeof(type) + nbytes + 1);
    if (!annotation)
        return NULL;
    char *bytes = annotation->data;
    memcpy(bytes, &type, sizeof(type));
    memcpy(bytes + sizeof(type), name, nbytes);
    bytes[sizeof(type) + nbytes] = '\0';
    return annotation;
}

dk_status column_annotate_nested(struct column **column, const char *name, size_t nbytes)
{
    struct column *given = *column;
    if (type_base(given->view.type) != DK_TEXT)
        return DK_OK;
    struct buffer *annotation = make_annotation(given->memory, name, nbytes);
    struct column *annotated = annotation ? column_slice(given, 0, given->view.nrows) : NULL;
    dk_status status = annotated
                           ? store_as(&annotated, (const char *)annotation->data + sizeof(dk_type))
                           : DK_ENOMEM;
    if (status != DK_OK) {
        column_unref(annotated);
        buffer_unref(annotation);
        return status;
    }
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
