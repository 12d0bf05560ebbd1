#include "io/arrow/export_schema.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "column/kernels/cast/category.h"
#include "column/kernels/temporal/zone.h"
#include "column/logical/annotation.h"
#include "column/nested/annotation.h"
#include "column/nullable.h"
#include "io/arrow/logical.h"
#include "io/arrow/metadata.h"
#include "io/arrow/nested.h"

static const char *format_of(dk_type type)
{
    static const char *const formats[DK_TYPE_COUNT] = {
        [DK_BOOL] = "b",   [DK_INT8] = "c",     [DK_INT16] = "s",   [DK_INT32] = "i",
        [DK_INT64] = "l",  [DK_UINT64] = "L",   [DK_FLOAT32] = "f", [DK_FLOAT64] = "g",
        [DK_TEXT] = "U",   [DK_CATEGORY] = "i", [DK_UINT8] = "C",   [DK_UINT16] = "S",
        [DK_UINT32] = "I",
    };
    static const char *const timestamps[] = {"tsn:", "tsu:", "tsm:", "tss:"};
    static const char *const durations[] = {"tDn", "tDu", "tDm", "tDs"};
    if (type == DATE_TYPE)
        return "tdD";
    if (type_is_temporal(type))
        return (type_base(type) == DK_TIMESTAMP ? timestamps : durations)[type_unit(type)];
    return formats[type_base(type)];
}

/* The schema of one column, or of the whole (then `children`). */
struct exported_schema {
    struct memory *memory;
    struct text name;
    struct text metadata;
    struct text nested_format;
    char format[48];          /* of timestamps with a zone: "tsu:Europe/Berlin" */
    struct ArrowSchema words; /* category: the dictionary's, a schema without private data */
    char words_format[48];
    size_t nchildren;
    struct ArrowSchema *children;
    struct ArrowSchema **pointers;
};

static void release_nothing(struct ArrowSchema *schema)
{
    schema->release = NULL;
}

static void release_schema(struct ArrowSchema *schema)
{
    struct exported_schema *exported = schema->private_data;
    struct memory *memory = exported->memory;
    size_t n = exported->nchildren;
    for (size_t i = 0; exported->children && i < n; i++) {
        if (exported->children[i].release)
            exported->children[i].release(&exported->children[i]);
    }
    memory_free(memory, exported->children, n * sizeof(*exported->children));
    memory_free(memory, exported->pointers, n * sizeof(*exported->pointers));
    text_deinit(&exported->name);
    text_deinit(&exported->metadata);
    text_deinit(&exported->nested_format);
    memory_free(memory, exported, sizeof(*exported));
    schema->release = NULL;
}

static dk_status begin_schema(struct memory *memory, const char *format, const char *name,
                              struct ArrowSchema *schema)
{
    struct exported_schema *exported = memory_calloc(memory, sizeof(*exported));
    if (!exported)
        return DK_ENOMEM;
    exported->memory = memory;
    text_init(&exported->name, memory);
    text_init(&exported->metadata, memory);
    text_init(&exported->nested_format, memory);
    *schema = (struct ArrowSchema){.format = format,
                                   .flags = ARROW_FLAG_NULLABLE,
                                   .release = release_schema,
                                   .private_data = exported};
    text_puts(&exported->name, name);
    schema->name = exported->name.data;
    if (!exported->name.failed)
        return DK_OK;
    release_schema(schema);
    return DK_ENOMEM;
}

/* With the zone of timestamps, for which there is `room`. */
static const char *whole_format(dk_type type, char room[48])
{
    type = type_narrowed(type);
    if (type_is_logical(type))
        return arrow_logical_format(type, room);
    if (type == DATE_TYPE || !type_zone(type))
        return format_of(type);
    snprintf(room, 48, "%s%s", format_of(type), zone_arrow_name(type_zone(type)));
    return room;
}

static dk_status add_children(struct ArrowSchema *schema, size_t count)
{
    struct exported_schema *exported = schema->private_data;
    exported->nchildren = count;
    exported->children = memory_calloc(exported->memory, count * sizeof(*exported->children));
    exported->pointers = memory_calloc(exported->memory, count * sizeof(*exported->pointers));
    if (!exported->children || !exported->pointers)
        return DK_ENOMEM;
    schema->children = exported->pointers;
    schema->n_children = (int64_t)count;
    for (size_t i = 0; i < count; i++)
        exported->pointers[i] = &exported->children[i];
    return DK_OK;
}

static void mark_as_uuid(struct ArrowSchema *schema)
{
    struct exported_schema *exported = schema->private_data;
    arrow_metadata_begin(&exported->metadata, 1);
    arrow_metadata_add(&exported->metadata, ARROW_KEY_EXTENSION, ARROW_UUID);
    schema->metadata = exported->metadata.data;
}

static dk_status export_type(struct memory *memory, const struct nested_type *type,
                             const char *name, struct ArrowSchema *schema)
{
    DK_TRY(begin_schema(memory, NULL, name, schema));
    struct exported_schema *exported = schema->private_data;
    arrow_nested_put_format(&exported->nested_format, type);
    schema->format = exported->nested_format.data;
    if (type->kind == NESTED_UUID)
        mark_as_uuid(schema);
    DK_TRY(add_children(schema, (size_t)type->nchildren));
    for (int32_t i = 0; i < type->nchildren; i++)
        DK_TRY(export_type(memory, &type->children[i], arrow_nested_child_name(type, i),
                           &exported->children[i]));
    if (type->kind == NESTED_MAP) /* entries and keys are never null */
        schema->children[0]->flags = schema->children[0]->children[0]->flags = 0;
    return exported->nested_format.failed ? DK_ENOMEM : text_status(&exported->metadata);
}

static dk_status export_nested(const struct column *column, const char *name,
                               struct ArrowSchema *schema)
{
    struct arena arena;
    struct nested_type type;
    arena_init(&arena, column->memory);
    dk_status status = arrow_nested_type_of(&arena, column, &type);
    if (status == DK_OK)
        status = export_type(column->memory, &type, name, schema);
    arena_deinit(&arena);
    return status;
}

static dk_status export_column(struct memory *memory, const struct column *column, const char *name,
                               struct ArrowSchema *schema)
{
    if (column_nested_name(column))
        return export_nested(column, name, schema);
    DK_TRY(begin_schema(memory, NULL, name, schema));
    struct exported_schema *exported = schema->private_data;
    schema->format = whole_format(column_logical_type(column), exported->format);
    if (column_logical_type(column) == UUID_TYPE)
        mark_as_uuid(schema);
    if (column->view.type != DK_CATEGORY)
        return text_status(&exported->metadata);
    dk_type type = column->dictionary ? category_type(&column->dictionary->view) : DK_TEXT;
    exported->words = (struct ArrowSchema){.format = whole_format(type, exported->words_format),
                                           .name = "",
                                           .flags = ARROW_FLAG_NULLABLE,
                                           .release = release_nothing};
    schema->dictionary = &exported->words;
    if (column->dictionary && column->dictionary->is_ordered)
        schema->flags |= ARROW_FLAG_DICTIONARY_ORDERED;
    return DK_OK;
}

static const char *index_name(const dk_table *table)
{
    return table->index_fields.name ? table->index_fields.name : ARROW_UNNAMED_INDEX;
}

static dk_status fill_children(struct exported_schema *exported, const dk_table *table,
                               struct ArrowSchema *schema)
{
    DK_TRY(add_children(schema, (size_t)table->ncolumns + (table->index != NULL)));
    for (size_t i = 0; i < exported->nchildren; i++) {
        bool is_index = i == (size_t)table->ncolumns;
        struct column *column = is_index ? table->index : table->columns[i];
        const char *name = is_index ? index_name(table) : table->names[i] ? table->names[i] : "";
        DK_TRY(export_column(exported->memory, column, name, &exported->children[i]));
    }
    return DK_OK;
}

static dk_status fill_metadata(struct exported_schema *exported, const dk_table *table,
                               int32_t nlevels, struct ArrowSchema *schema)
{
    int32_t npairs = (table->index != NULL) + (nlevels > 0) + table->is_series;
    if (!npairs)
        return DK_OK;
    arrow_metadata_begin(&exported->metadata, npairs);
    if (table->index)
        arrow_metadata_add(&exported->metadata, ARROW_KEY_INDEX, index_name(table));
    if (nlevels) {
        char number[16];
        snprintf(number, sizeof(number), "%d", (int)nlevels);
        arrow_metadata_add(&exported->metadata, ARROW_KEY_LEVELS, number);
    }
    if (table->is_series)
        arrow_metadata_add(&exported->metadata, ARROW_KEY_SERIES, "1");
    schema->metadata = exported->metadata.data;
    return text_status(&exported->metadata);
}

dk_status arrow_export_schema(const dk_table *table, int32_t nlevels, struct ArrowSchema *schema)
{
    DK_TRY(begin_schema(table->memory, "+s", "", schema));
    schema->flags = 0;
    struct exported_schema *exported = schema->private_data;
    dk_status status = fill_children(exported, table, schema);
    if (status == DK_OK)
        status = fill_metadata(exported, table, nlevels, schema);
    if (status != DK_OK)
        release_schema(schema);
    return status;
}
