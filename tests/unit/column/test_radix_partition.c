/* Proves that rows are partitioned in their order, with their nulls, and that sorted keys get their
 * numbers whether or not they have slots. Both survive every failed allocation. */
#include "kernels_support.h"

#include "column/kernels/aggregate/group_index.h"
#include "column/kernels/hash/radix_partition.h"

#define NROWS  60
#define NPARTS 7
#define NKEYS  10000

static const dk_type types[] = {DK_TEXT, DK_CATEGORY, DK_INT8, DK_INT32, DK_FLOAT64};
#define NTYPES ((int32_t)(sizeof(types) / sizeof(*types)))

/* Part 0 stays empty. */
static uint32_t part_of(int64_t row)
{
    return 1 + (uint32_t)(row * row % (NPARTS - 1));
}

static dk_status partition_once(struct memory *memory, void *context)
{
    dk_table table = *(const dk_table *)context, *parted = NULL;
    uint32_t parts[NROWS];
    int64_t starts[NPARTS + 1], at = 0;
    table.memory = memory;
    for (int64_t row = 0; row < NROWS; row++)
        parts[row] = part_of(row);
    DK_TRY(radix_partition(&table, parts, NPARTS, starts, &parted));
    for (uint32_t part = 0; part < NPARTS; part++) {
        assert_int_equal(starts[part], at);
        for (int64_t row = 0; row < NROWS; row++) {
            for (int32_t i = 0; i < NTYPES && parts[row] == part; i++) {
                assert_int_equal(dk_table_is_missing(parted, i, at), row % 7 == 0);
                if (row % 7)
                    check_value(parted, i, at, row);
            }
            at += parts[row] == part;
        }
    }
    assert_int_equal(starts[NPARTS], NROWS);
    dk_table_unref(parted);
    return DK_OK;
}

static void test_partitions(void **state)
{
    struct memory *memory = memory_new(NULL, 0);
    struct column *columns[NTYPES];
    int64_t numbers[NROWS];
    bool missing[NROWS];
    dk_table *table = NULL;
    (void)state;
    for (int64_t row = 0; row < NROWS; row++) {
        numbers[row] = row;
        missing[row] = row % 7 == 0;
    }
    for (int32_t i = 0; i < NTYPES; i++)
        columns[i] = make_column(memory, types[i], numbers, missing, NROWS);
    assert_int_equal(table_new(memory, NROWS, NTYPES, NULL, columns, NULL, NULL, false, &table),
                     DK_OK);
    fail_every_allocation(partition_once, table);
    dk_table_unref(table);
    for (int32_t i = 0; i < NTYPES; i++)
        column_unref(columns[i]);
    memory_close(memory);
}

static dk_status number_key(struct group_index *index, int64_t key, int64_t expected)
{
    uint32_t number = GROUP_NONE;
    struct view keys = {.type = DK_INT64, .nrows = 1, .data = &key};
    DK_TRY(group_index_scatter(index, &keys, NULL, &number));
    assert_int_equal(number, expected);
    return DK_OK;
}

static dk_status number_keys(struct group_index *index, int64_t step)
{
    for (int64_t i = 0; i < 2 * NKEYS; i++)
        DK_TRY(number_key(index, (i / 2 - NKEYS / 2) * step, i / 2));
    assert_true(index->nunplaced > 0);
    DK_TRY(number_key(index, 1, NKEYS));
    for (int64_t i = 0; i < NKEYS; i++)
        DK_TRY(number_key(index, (i - NKEYS / 2) * step, i));
    return DK_OK;
}

static dk_status number_once(struct memory *memory, void *step)
{
    struct group_index index;
    dk_status status = group_index_init(&index, memory, DK_INT64);
    if (status == DK_OK)
        status = number_keys(&index, *(int64_t *)step);
    group_index_deinit(&index);
    return status;
}

static void test_sorted_keys(void **state)
{
    (void)state;
    fail_every_allocation(number_once, &(int64_t){2}); /* looked up directly */
    fail_every_allocation(number_once, &(int64_t){1000});
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_partitions),
        cmocka_unit_test(test_sorted_keys),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
