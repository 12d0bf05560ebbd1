/* The name of a nested type, any bytes as an encoded row, and a table of lists and structs that the
 * bytes damage on its way to another process. A name that is parsed prints as one that gives the
 * same type. Every kernel takes a row or a table that was accepted. */
#include <stdlib.h>

#include "column/logical/annotation.h"
#include "column/nested/convert.h"
#include "column/nested/lists.h"
#include "column/nested/row_encoding.h"
#include "column/table_codec.h"
#include "io/arrow/nested.h"
#include "nested_seed.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

static void check_name(struct arena *arena, const uint8_t *bytes, size_t nbytes)
{
    struct nested_type type, again;
    const char *name = arena_text(arena, (const char *)bytes, nbytes);
    if (!name || nested_type_parse(arena, name, &type, NULL) != DK_OK)
        return;
    name = nested_type_name(arena, &type, type.flags);
    if (!name || nested_type_parse(arena, name, &again, NULL) != DK_OK ||
        !nested_types_equal(&type, &again) || type.flags != again.flags)
        abort();
}

static void use_children(struct column *column)
{
    const struct view *view = &column->view;
    struct column *items = NULL;
    struct vec out, offsets;
    vec_init(&out, column->memory, DK_TEXT);
    (void)!nested_encode_rows(view, &out);
    (void)!list_join(view, (struct word){",", 1}, &out, NULL);
    vec_deinit(&out);
    vec_init(&out, column->memory, CONTAINER_TYPE);
    (void)!vec_take(&out, view, (const int64_t[]){view->nrows - 1, -1}, 2);
    (void)!vec_append_view(&out, view);
    (void)!list_slices(view, (struct list_slice){-5, 100, 2}, &out, NULL);
    vec_deinit(&out);
    vec_init(&out, column->memory, view_nchildren(view) ? view_child(view, 0).type : DK_INT64);
    vec_init(&offsets, column->memory, DK_INT64);
    (void)!list_items_at(view, -1, &out, NULL);
    (void)!struct_field(view, 0, &out, NULL);
    (void)!list_flatten(column, 1, out.type, &offsets, &items, NULL);
    column_unref(items);
    vec_deinit(&offsets);
    vec_deinit(&out);
    for (int32_t i = 0; i < view_nchildren(view); i++)
        if (column->children->columns[i]->view.type == CONTAINER_TYPE)
            use_children(column->children->columns[i]);
}

static void use_column(struct arena *arena, struct column *column)
{
    struct nested_type type;
    struct ArrowArray array;
    struct vec json;
    if (column->view.type == CONTAINER_TYPE)
        use_children(column);
    if (!column_nested_name(column) || arrow_nested_type_of(arena, column, &type) != DK_OK)
        return;
    vec_init(&json, column->memory, DK_TEXT);
    (void)!nested_to_json(&type, &column->view, &json, NULL);
    vec_deinit(&json);
    if (arrow_export_nested(&type, column, &array) == DK_OK)
        array.release(&array);
}

/* Every three bytes are a position and the byte that is written there. */
static void damage_table(struct arena *arena, const uint8_t *bytes, size_t nbytes)
{
    struct column *column = column_range(arena->memory, 0, 9);
    dk_table *table = NULL, *back = NULL;
    struct writer sent;
    writer_init(&sent, arena->memory);
    if (!column || make_nested(&column) != DK_OK ||
        (bytes[0] & 1 && column_annotate(&column, CONTAINER_TYPE) != DK_OK) ||
        table_new(arena->memory, 9, 1, NULL, &column, NULL, NULL, true, &table) != DK_OK ||
        table_put_whole(&sent, table) != DK_OK)
        abort();
    char *data = sent.bytes.data;
    for (size_t i = 1; i + 3 <= nbytes; i += 3)
        data[((size_t)bytes[i] << 8 | bytes[i + 1]) % sent.bytes.count] = (char)bytes[i + 2];
    struct cursor in = {data, data + sent.bytes.count, false};
    if (table_get_whole(arena->memory, &in, &back) == DK_OK && table_check(back, NULL) == DK_OK)
        for (int32_t i = 0; i < back->ncolumns; i++)
            use_column(arena, back->columns[i]);
    dk_table_unref(back);
    dk_table_unref(table);
    column_unref(column);
    writer_deinit(&sent);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    static const char *const names[] = {"list<int16>", "list<list<string>>", "map<string, double>",
                                        "fixed_size_list(2)<bool>",
                                        ("struct<a: decimal256(50, 3), b: list<uuid>, c: "
                                         "timestamp[s](UTC), d: time64[ns], e: date64>")};
    struct memory *memory = nbytes ? memory_new(NULL, 0) : NULL;
    struct column *row = NULL;
    struct arena arena;
    if (!memory)
        return 0;
    const int64_t offsets[] = {1, (int64_t)nbytes};
    const struct view view = {.type = DK_TEXT, .nrows = 1, .data = bytes, .offsets = offsets};
    arena_init(&arena, memory);
    check_name(&arena, bytes, nbytes);
    damage_table(&arena, bytes, nbytes);
    const char *name = names[bytes[0] % 5];
    if (column_copy(memory, &view, &row, NULL) != DK_OK)
        abort();
    if (column_annotate_nested(&row, name, strlen(name)) == DK_OK)
        use_column(&arena, row);
    column_unref(row);
    arena_deinit(&arena);
    if (memory_use(memory).current != 0)
        abort();
    memory_close(memory);
    return 0;
}
