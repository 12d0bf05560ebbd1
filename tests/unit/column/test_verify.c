/* The verifier accepts sound values, and names each kind of damage from the level on that has to
 * find it. */
#include "column_support.h"

#include "column/logical/annotation.h"
#include "column/nested/values.h"
#include "column/verify.h"

#define NROWS 3

enum { INTEGERS, STRINGS, CODES, BOOLS, LISTS, STRUCTS, NCOLUMNS };

/* A value, a null and a value. */
static struct column *make_containers(struct memory *memory, enum nested_kind kind)
{
    struct nested_type item = {.kind = NESTED_STRING};
    const struct nested_type type = {.kind = kind, .nchildren = 1, .children = &item};
    struct column *column = NULL;
    struct vec vec;
    vec_init(&vec, memory, CONTAINER_TYPE);
    assert_int_equal(vec_reserve(&vec, NROWS), DK_OK);
    assert_int_equal(nested_shape(&vec, &type), DK_OK);
    while (vec.nrows < NROWS) {
        if (vec.nrows)
            assert_int_equal(vec_append_null(&vec), DK_OK);
        assert_int_equal(vec_append_text(vec_child(&vec, 0), "a", 1), DK_OK);
        vec.nrows++;
        if (kind == NESTED_LIST)
            vec.offsets[vec.nrows] = vec_child(&vec, 0)->nrows;
    }
    assert_int_equal(vec_freeze(&vec, &column), DK_OK);
    return column;
}

static dk_table *make_sound_table(struct memory *memory)
{
    static const char *const words[] = {"a", "bb", "ccc"};
    static const char *const names[] = {"integers", "strings", "codes", "bools", "lists", NULL};
    struct column *dictionary = make_text(memory, words, NROWS);
    struct column *index = column_range(memory, 0, NROWS);
    struct buffer *bools = buffer_new(memory, NROWS);
    memset(bools->data, 1, NROWS);
    struct column *columns[] = {
        column_range(memory, 0, NROWS),
        make_text(memory, words, NROWS),
        make_category(memory, dictionary, (const int32_t[]){0, -1, 2}, NROWS),
        column_new(memory, DK_BOOL, NROWS, bools, NULL, NULL, NULL),
        make_containers(memory, NESTED_LIST),
        make_containers(memory, NESTED_STRUCT)};
    dk_table *table = NULL;
    assert_int_equal(column_annotate(&columns[INTEGERS], decimal_type(9, 2, false)), DK_OK);
    assert_int_equal(table_new(memory, NROWS, NCOLUMNS, names, columns, NULL, index, false, &table),
                     DK_OK);
    for (int i = 0; i < NCOLUMNS; i++)
        column_unref(columns[i]);
    column_unref(dictionary);
    column_unref(index);
    return table;
}

static int set_up(void **state)
{
    *state = make_sound_table(memory_new(NULL, 0));
    return 0;
}

static int tear_down(void **state)
{
    struct memory *memory = ((dk_table *)*state)->memory;
    dk_table_unref(*state);
    memory_close(memory);
    return 0;
}

static void assert_found(const dk_table *table, enum verify_level first, const char *message)
{
    for (enum verify_level level = first; level <= VERIFY_ALL; level++) {
        dk_error err = {0};
        assert_int_equal(verify_table(table, level, &err), DK_ETASK);
        if (!strstr(err.message, message))
            fail_msg("'%s' lacks '%s'", err.message, message);
    }
}

/* Sets a part of `table` to `value`, and restores it. */
#define ASSERT_DAMAGE(part, value, level, message)                                                 \
    do {                                                                                           \
        __typeof__(part) sound = (part);                                                           \
        assert_int_equal(verify_table(table, VERIFY_ALL, NULL), DK_OK);                            \
        (part) = (value);                                                                          \
        assert_found(table, level, message);                                                       \
        (part) = sound;                                                                            \
    } while (0)

static struct column *child_of(const dk_table *table, int column)
{
    return table->columns[column]->children->columns[0];
}

static int64_t *offsets_of(const struct column *column)
{
    return column->offsets->data;
}

static void test_lengths(void **state)
{
    dk_table *table = *state;
    ASSERT_DAMAGE(table->columns[LISTS]->view.nrows, 0, VERIFY_LENGTHS,
                  "column 'lists': internal error in cdask: 0 rows instead of 3");
    ASSERT_DAMAGE(table->index->view.nrows, 4, VERIFY_LENGTHS, "the index");
    ASSERT_DAMAGE(child_of(table, LISTS)->view.nrows, 1, VERIFY_LENGTHS, "a child is shorter");
    ASSERT_DAMAGE(table->columns[STRUCTS]->view.first_row, 1, VERIFY_LENGTHS, "column 5");
}

static void test_buffers(void **state)
{
    dk_table *table = *state;
    struct column **columns = table->columns;
    ASSERT_DAMAGE(columns[INTEGERS]->data->nbytes, 23, VERIFY_BOUNDS, "values is too short");
    ASSERT_DAMAGE(columns[STRINGS]->offsets->nbytes, 24, VERIFY_BOUNDS, "offsets is too short");
    ASSERT_DAMAGE(columns[STRINGS]->data->nbytes, 5, VERIFY_BOUNDS, "beyond their buffer");
    ASSERT_DAMAGE(columns[LISTS]->view.validity_offset, 6, VERIFY_BOUNDS, "bitmap is too short");
}

static void test_offsets(void **state)
{
    dk_table *table = *state;
    ASSERT_DAMAGE(offsets_of(table->columns[STRINGS])[0], -1, VERIFY_BOUNDS, "negative");
    ASSERT_DAMAGE(offsets_of(table->columns[LISTS])[0], 2, VERIFY_BOUNDS, "descend");
    ASSERT_DAMAGE(offsets_of(child_of(table, LISTS))[1], 3, VERIFY_BOUNDS, "descend");
    ASSERT_DAMAGE(offsets_of(table->columns[CODES]->dictionary)[1], 4, VERIFY_BOUNDS, "descend");
}

static void test_values(void **state)
{
    dk_table *table = *state;
    int32_t *codes = table->columns[CODES]->data->data;
    uint8_t *bools = table->columns[BOOLS]->data->data;
    ASSERT_DAMAGE(codes[2], 3, VERIFY_BOUNDS, "not in the dictionary");
    ASSERT_DAMAGE(codes[0], -1, VERIFY_BOUNDS, "not in the dictionary");
    ASSERT_DAMAGE(bools[2], 2, VERIFY_BOUNDS, "neither 0 nor 1");
}

static void test_nulls(void **state)
{
    dk_table *table = *state;
    struct column **columns = table->columns;
    ASSERT_DAMAGE(offsets_of(columns[LISTS])[2], 2, VERIFY_BOUNDS, "a null list has items");
    ASSERT_DAMAGE(columns[STRUCTS]->view.children, NULL, VERIFY_BOUNDS, "has no children");
    ASSERT_DAMAGE(columns[CODES]->view.dictionary, child_of(table, STRUCTS), VERIFY_BOUNDS,
                  "a dictionary has a null");
    ASSERT_DAMAGE(child_of(table, STRUCTS)->view.validity, NULL, VERIFY_ALL, "a null struct");
    ASSERT_DAMAGE(columns[CODES]->view.type, DK_FLOAT32, VERIFY_ALL, "floats have a validity");
}

static void test_types(void **state)
{
    dk_table *table = *state;
    ASSERT_DAMAGE(table->columns[INTEGERS]->view.type, DK_INT32, VERIFY_ALL,
                  "int32 instead of int64");
    ASSERT_DAMAGE(table->columns[STRUCTS]->view.type, DK_INT8, VERIFY_ALL, "have children");
    ASSERT_DAMAGE(child_of(table, LISTS)->view.type, DK_FLOAT32, VERIFY_ALL, "stored as floats");
}

static void test_slices_are_sound(void **state)
{
    for (int64_t start = 0; start <= NROWS; start++) {
        dk_table *slice = NULL;
        assert_int_equal(table_slice(*state, start, NROWS - start, &slice), DK_OK);
        assert_int_equal(verify_table(slice, VERIFY_ALL, NULL), DK_OK);
        dk_table_unref(slice);
    }
}

static void test_vecs_and_views(void **state)
{
    struct vec vec;
    vec_init(&vec, ((dk_table *)*state)->memory, DK_INT32);
    assert_int_equal(vec_reset(&vec, 2), DK_OK);
    const struct view view = vec_view(&vec);
    struct expected_rows expected = {VERIFY_ALL, DK_INT32, 2};
    assert_int_equal(verify_vec(&vec, expected, NULL), DK_OK);
    assert_int_equal(verify_view(&view, expected, NULL), DK_OK);
    expected.nrows = vec.nrows = vec.capacity + 1;
    assert_int_equal(verify_vec(&vec, expected, NULL), DK_ETASK);
    assert_int_equal(verify_view(&view, expected, NULL), DK_ETASK);
    vec_deinit(&vec);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_lengths),
        cmocka_unit_test(test_buffers),
        cmocka_unit_test(test_offsets),
        cmocka_unit_test(test_values),
        cmocka_unit_test(test_nulls),
        cmocka_unit_test(test_types),
        cmocka_unit_test(test_slices_are_sound),
        cmocka_unit_test(test_vecs_and_views),
    };
    return cmocka_run_group_tests(tests, set_up, tear_down);
}
