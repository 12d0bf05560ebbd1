/* Categories of other values than texts: their words are in the order of the values, and give them
 * back. */
#include "column_support.h"
#include "elementwise_support.h"

#include "column/kernels/cast/category.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/nullable.h"

static const dk_type types[] = {DK_BOOL,     DK_INT8,    DK_UINT64,
                                DK_INT64,    DK_FLOAT64, DK_FLOAT32,
                                DK_DURATION, DATE_TYPE,  (dk_type)(DK_TIMESTAMP | UNIT_US << 8)};
#define NTYPES (sizeof(types) / sizeof(types[0]))
#define NROWS  5

/* Values that ascend, the last of which is missing. */
static struct column *make_values(struct memory *memory, dk_type type)
{
    static const int64_t numbers[NROWS] = {0, 1, 2, 100, 0};
    struct vec vec, ints;
    struct column *column = NULL;
    vec_init(&vec, memory, type);
    vec_init(&ints, memory, DK_INT64);
    dk_status status = vec_reset(&ints, NROWS);
    if (status == DK_OK)
        memcpy(ints.data, numbers, sizeof(numbers));
    if (status == DK_OK)
        vec_set_null(&ints, NROWS - 1);
    struct view view = vec_view(&ints);
    if (status == DK_OK)
        status = cast_apply(&view, &vec, NULL);
    if (status == DK_OK)
        status = vec_freeze(&vec, &column);
    vec_deinit(&ints);
    vec_deinit(&vec);
    return status == DK_OK ? column : NULL;
}

/* To a category and back; NULL when out of memory. */
static struct column *there_and_back(const struct column *values)
{
    struct vec codes;
    struct column *category = NULL, *back = NULL;
    vec_init(&codes, values->memory, DK_CATEGORY);
    dk_status status = cast_apply(&values->view, &codes, NULL);
    if (status == DK_OK)
        status = vec_freeze(&codes, &category);
    if (status == DK_OK) {
        assert_int_equal(category_type(&category->dictionary->view), values->view.type);
        status = category_values(values->memory, &category->view, &back);
    }
    column_unref(category);
    vec_deinit(&codes);
    return status == DK_OK ? back : NULL;
}

static void test_values_come_back(void **state)
{
    (void)state;
    struct failing failing = {.left = -1};
    struct memory *memory = new_memory(&failing);
    for (size_t i = 0; i < NTYPES; i++) {
        struct column *values = make_values(memory, types[i]), *back = there_and_back(values);
        assert_int_equal(back->view.type, types[i]);
        for (int64_t row = 0; row < NROWS; row++) {
            assert_int_equal(view_is_valid(&back->view, row), row < NROWS - 1);
            if (row < NROWS - 1)
                assert_memory_equal(
                    (const char *)back->view.data + (size_t)row * type_nbytes(types[i]),
                    (const char *)values->view.data + (size_t)row * type_nbytes(types[i]),
                    type_nbytes(types[i]));
        }
        column_unref(back);
        column_unref(values);
    }
    close_memory(memory);
}

/* Without memory there is no category, and nothing is left. */
static void test_out_of_memory(void **state)
{
    (void)state;
    struct failing failing = {.left = -1};
    struct memory *memory = new_memory(&failing);
    struct column *values = make_values(memory, DK_FLOAT64), *back = NULL;
    for (int64_t n = 0; !back; n++) {
        failing.left = n;
        back = there_and_back(values);
        failing.left = -1;
    }
    column_unref(back);
    column_unref(values);
    close_memory(memory);
}

static void test_what_people_read(void **state)
{
    (void)state;
    static const char *const words[] = {"\3~right|key\3(0, 1]", "\3e:\x21\5", "plain",
                                        "\3e:", "\3z:\x21\5"};
    static const char *const shown[] = {"(0, 1]", "5", "plain", "\3e:", "\3z:\x21\5"};
    struct failing failing = {.left = -1};
    struct memory *memory = new_memory(&failing);
    struct column *column = make_text(memory, words, 5), *texts = NULL;
    assert_int_equal(category_type(&column->view), DK_TEXT); /* of several types */
    assert_false(category_has_texts(&column->view));
    assert_int_equal(category_texts(memory, &column->view, &texts), DK_OK);
    for (int64_t i = 0; i < 5; i++) {
        struct word word = word_at(&texts->view, i);
        assert_int_equal(word.nbytes, strlen(shown[i]));
        assert_memory_equal(word.bytes, shown[i], word.nbytes);
    }
    column_unref(texts);
    column_unref(column);
    close_memory(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_values_come_back),
        cmocka_unit_test(test_out_of_memory),
        cmocka_unit_test(test_what_people_read),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
