/* The name of a nested type, and any bytes as a stored row. A name that is parsed prints as one
 * that gives the same type. The first byte chooses a type for the row, which every reader accepts
 * or refuses. */
#include <stdlib.h>

#include "column/nested/convert.h"
#include "column/nested/lists.h"
#include "io/arrow/nested.h"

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

static void read_row(const struct nested_type *type, struct column *row)
{
    struct ArrowArray array;
    struct vec out;
    dk_type item = nested_stored_type(type->children);
    vec_init(&out, row->memory, DK_TEXT);
    (void)!nested_to_json(type, &row->view, &out, NULL);
    (void)!list_join(&row->view, (struct word){",", 1}, &out, NULL);
    (void)!list_slices(&row->view, item, (struct list_slice){-5, 100, 2}, &out, NULL);
    (void)!list_from_fields(&row->view, item, &out, NULL);
    vec_deinit(&out);
    vec_init(&out, row->memory, item);
    (void)!list_items_at(&row->view, -1, &out, NULL);
    vec_deinit(&out);
    if (arrow_export_nested(type, row, &array) == DK_OK)
        array.release(&array);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    static const char *const names[] = {"list<int16>", "list<list<string>>", "map<string, double>",
                                        "fixed_size_list(2)<bool>",
                                        ("struct<a: decimal256(50, 3), b: list<uuid>, c: "
                                         "timestamp[s](UTC), d: time64[ns], e: date64>")};
    struct memory *memory = nbytes ? memory_new(NULL, 0) : NULL;
    struct column *row = NULL;
    struct nested_type type;
    struct arena arena;
    if (!memory)
        return 0;
    const int64_t offsets[] = {1, (int64_t)nbytes};
    const struct view view = {.type = DK_TEXT, .nrows = 1, .data = bytes, .offsets = offsets};
    arena_init(&arena, memory);
    check_name(&arena, bytes, nbytes);
    if (nested_type_parse(&arena, names[bytes[0] % 5], &type, NULL) != DK_OK ||
        column_copy(memory, &view, &row, NULL) != DK_OK)
        abort();
    read_row(&type, row);
    column_unref(row);
    arena_deinit(&arena);
    if (memory_use(memory).current != 0)
        abort();
    memory_close(memory);
    return 0;
}
