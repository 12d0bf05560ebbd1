/* Values of 16 bytes keep their order as sort keys, strings and row keys, at every magnitude. */
#include "column/as_strings.h"
#include "column/fixed16.h"
#include "column/kernels/join/align.h"
#include "column/kernels/sort/row_key.h"
#include "column/kernels/sort/sort_keys.h"
#include "column/logical/annotation.h"
#include "column/table_codec.h"
#include "support/failing.h"

#define FIRST_BIT 3
#define LAST_BIT  126
#define NVALUES   (6 * (LAST_BIT - FIRST_BIT + 1))

/* In ascending order: the neighbours of each power of two, and their negatives. */
static struct view make_values(int128 values[NVALUES])
{
    int at = NVALUES / 2;
    for (int bit = FIRST_BIT; bit <= LAST_BIT; bit++)
        for (int step = -1; step <= 1; step++, at++)
            values[NVALUES - 1 - at] = -(values[at] = ((int128)1 << bit) + step);
    return (struct view){.type = INT128_TYPE, .nrows = NVALUES, .data = values};
}

static void assert_strings_ascend(const struct view *strings)
{
    for (int64_t i = 1; i < strings->nrows; i++)
        assert_true(word_compare(word_at(strings, i - 1), word_at(strings, i)) < 0);
}

static void test_sort_keys_never_decrease(void **state)
{
    int128 values[NVALUES];
    struct view view = make_values(values);
    (void)state;
    assert_true(view_ascends(&view));
    for (int64_t i = 1; i < NVALUES; i++)
        assert_true(sort_key_at(&view, i - 1) <= sort_key_at(&view, i));
    for (int64_t i = 3; i < NVALUES; i++) /* so large values are not all compared in full */
        assert_true(sort_key_at(&view, i - 3) < sort_key_at(&view, i));
}

static dk_status sort_shuffled(struct memory *memory)
{
    int128 values[NVALUES];
    int64_t places[NVALUES], order[NVALUES];
    struct view view = make_values(values);
    struct column *shuffled = NULL;
    for (int64_t i = 0; i < NVALUES; i++)
        places[i] = i * 35 % NVALUES;
    DK_TRY(column_take(memory, &view, places, NVALUES, &shuffled, NULL));
    dk_status status = argsort(memory, &shuffled->view, order);
    for (int64_t i = 0; status == DK_OK && i < NVALUES; i++)
        assert_int_equal(places[order[i]], i);
    column_unref(shuffled);
    return status;
}

static dk_status through_strings(struct memory *memory)
{
    int128 values[NVALUES];
    struct view view = make_values(values);
    struct column *column = NULL;
    DK_TRY(column_copy(memory, &view, &column, NULL));
    dk_status status = column_store_as(&column, DK_TEXT);
    if (status == DK_OK) {
        assert_strings_ascend(&column->view);
        status = column_store_as(&column, INT128_TYPE);
    }
    if (status == DK_OK)
        assert_memory_equal(column->view.data, values, sizeof(values));
    column_unref(column);
    return status;
}

static dk_status through_row_keys(struct memory *memory)
{
    static const dk_type types[] = {INT128_TYPE, BYTES16_TYPE};
    int128 values[NVALUES];
    struct view numbers = make_values(values), bytes = numbers;
    struct column *parts[2] = {NULL, NULL};
    struct vec keys;
    bytes.type = BYTES16_TYPE;
    vec_init(&keys, memory, DK_TEXT);
    dk_status status =
        row_key_pack((const struct view *[]){&numbers, &bytes}, 2, false, &keys, NULL);
    struct view strings = vec_view(&keys);
    if (status == DK_OK) {
        assert_strings_ascend(&strings);
        status = row_key_unpack(memory, &strings, types, 2, parts, NULL);
    }
    for (int i = 0; i < 2 && status == DK_OK; i++) {
        assert_memory_equal(parts[i]->view.data, values, sizeof(values));
        column_unref(parts[i]);
    }
    vec_deinit(&keys);
    return status;
}

static dk_status send_column(struct column *column, dk_table **out)
{
    dk_table *table = NULL;
    struct writer bytes;
    DK_TRY(table_new(column->memory, NVALUES, 1, NULL, &column, NULL, NULL, true, &table));
    writer_init(&bytes, column->memory);
    dk_status status = table_put_whole(&bytes, table);
    const char *data = bytes.bytes.data;
    if (status == DK_OK)
        status = table_get_whole(column->memory,
                                 &(struct cursor){data, data + bytes.bytes.count, false}, out);
    writer_deinit(&bytes);
    dk_table_unref(table);
    return status;
}

/* As dk_value_pack() wrote them when decimals were stored so. */
static dk_status packed_as_strings(struct memory *memory)
{
    int128 values[NVALUES];
    struct view view = make_values(values);
    struct column *column = NULL;
    dk_table *back = NULL;
    dk_type type = decimal_type(DECIMAL_DIGITS_MAX, 2, false);
    DK_TRY(column_copy(memory, &view, &column, NULL));
    dk_status status = column_store_as(&column, DK_TEXT);
    if (status == DK_OK && !(column->annotation = buffer_new(memory, sizeof(type))))
        status = DK_ENOMEM;
    if (status == DK_OK) {
        memcpy(column->annotation->data, &type, sizeof(type));
        status = send_column(column, &back);
    }
    if (status == DK_OK) {
        assert_int_equal(column_logical_type(back->columns[0]), type);
        assert_memory_equal(back->columns[0]->view.data, values, sizeof(values));
    }
    dk_table_unref(back);
    column_unref(column);
    return status;
}

static void test_conversions_with_each_allocation_failing(void **state)
{
    (void)state;
    fail_each_allocation(sort_shuffled);
    fail_each_allocation(through_strings);
    fail_each_allocation(through_row_keys);
    fail_each_allocation(packed_as_strings);
}

static void test_strings_of_other_lengths_are_refused(void **state)
{
    static const char zeros[32];
    int128 value = 0;
    (void)state;
    for (size_t nbytes = 0; nbytes < sizeof(zeros); nbytes++) {
        struct word string = {zeros, nbytes};
        assert_int_equal(fixed16_from_string(BYTES16_TYPE, string, &value), nbytes == 16);
        assert_int_equal(fixed16_from_string(INT128_TYPE, string, &value),
                         nbytes == 8 || nbytes == 17);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_sort_keys_never_decrease),
        cmocka_unit_test(test_conversions_with_each_allocation_failing),
        cmocka_unit_test(test_strings_of_other_lengths_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
