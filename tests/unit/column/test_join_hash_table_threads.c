/* Each kind of directory finds the rows that a sort finds, and damaged tables do no harm. */
#include "column/kernels/join/join_table_layout.h"
#include "kernels_support.h"
#include "support/two_threads.h"

#define NROWS 200000 /* several chunks and radix partitions */

/* Row i has the key number `numbers[i]`, which is below NROWS. */
struct keys {
    int64_t *numbers;
    struct column *columns[2];
    struct view views[2];
    int32_t count;
};

static struct column *int_column(struct memory *memory, const int64_t *values, int64_t nrows)
{
    struct column *column = NULL;
    const struct view view = {.type = DK_INT64, .nrows = nrows, .data = values};
    assert_int_equal(column_copy(memory, &view, &column, NULL), DK_OK);
    return column;
}

/* Two columns have the upper and the lower bits of each number. */
static void make_keys(struct memory *memory, struct keys *keys, int32_t count, int64_t spread)
{
    int64_t *values = malloc(NROWS * sizeof(*values));
    keys->count = count;
    for (int32_t k = 0; k < count; k++) {
        for (int64_t i = 0; i < NROWS; i++) {
            int64_t number = keys->numbers[i], part = k ? number % 512 : number / 512;
            values[i] = ((count == 1 ? number : part) - 100) * spread;
        }
        keys->columns[k] = int_column(memory, values, NROWS);
        keys->views[k] = keys->columns[k]->view;
    }
    free(values);
}

static void free_keys(struct keys *keys)
{
    for (int32_t k = 0; k < keys->count; k++)
        column_unref(keys->columns[k]);
}

/* Probe row i has number i, so its matches are the build rows with that number, in their order. */
static void check_matches(const struct join_table *table, const struct keys *build,
                          const struct keys *probe)
{
    int32_t *ids = malloc(NROWS * sizeof(*ids)), probe_rows[777], build_rows[777];
    struct join_cursor cursor = {.ids = ids, .nrows = NROWS};
    int64_t nmatches = 0, npairs = 0, last = -1;
    join_table_find(table, probe->views, ids);
    while (cursor.row < NROWS) {
        int64_t count = join_table_expand(table, &cursor, 777, probe_rows, build_rows);
        for (int64_t i = 0; i < count; i++, npairs++) {
            int64_t position = (int64_t)probe_rows[i] * (NROWS + 1) + build_rows[i] + 1;
            assert_true(position > last);
            last = position;
            assert_true(build_rows[i] == NO_MATCH ||
                        build->numbers[build_rows[i]] == probe_rows[i]);
            nmatches += build_rows[i] != NO_MATCH;
        }
    }
    assert_int_equal(nmatches, NROWS);
    assert_int_equal(npairs, join_table_count(table, ids, NROWS));
    free(ids);
}

enum layout { SORTED, SORTED_TWICE, SHUFFLED, DRAWN, HOT, LAYOUTS };

static int64_t draw_number(enum layout layout, int64_t row, uint64_t *seed)
{
    switch (layout) {
    case SORTED:
        return row;
    case SORTED_TWICE:
        return row / 2 * 2;
    case SHUFFLED:
        return row * 7919 % NROWS;
    default:
        return layout == HOT && row % 3 ? 5 : random_below(seed, NROWS);
    }
}

static void test_all_directories_find_all_matches_in_order(void **state)
{
    static const struct {
        int32_t nkeys;
        int64_t spread;
        enum directory_kind kind;
    } cases[] = {{1, 1, DIRECTORY_BITMAP},
                 {2, 3, DIRECTORY_BITMAP},
                 {1, 1000003, DIRECTORY_HASHED},
                 {2, 100003, DIRECTORY_HASHED},
                 {2, INT64_C(1) << 40, DIRECTORY_HASHED}};
    const struct parallel threads = {run_in_two_threads, NULL, 8};
    struct memory *memory = memory_new(NULL, 0);
    struct keys build = {.numbers = malloc(NROWS * sizeof(int64_t))};
    struct keys probe = {.numbers = malloc(NROWS * sizeof(int64_t))};
    uint64_t seed = 28;
    (void)state;
    for (size_t n = 0; n < LAYOUTS * sizeof(cases) / sizeof(*cases); n++) {
        struct join_table table;
        const struct join_build_options options = {.parallel = n % 2 ? &threads : NULL};
        for (int64_t i = 0; i < NROWS; i++) {
            build.numbers[i] = draw_number((enum layout)(n % LAYOUTS), i, &seed);
            probe.numbers[i] = i;
        }
        make_keys(memory, &build, cases[n / LAYOUTS].nkeys, cases[n / LAYOUTS].spread);
        make_keys(memory, &probe, cases[n / LAYOUTS].nkeys, cases[n / LAYOUTS].spread);
        assert_int_equal(
            join_table_build(memory, build.columns, build.count, &options, &table, NULL), DK_OK);
        assert_true(join_table_is_sound(&table));
        assert_int_equal(directory_of(&table)->kind, cases[n / LAYOUTS].kind);
        check_matches(&table, &build, &probe);
        join_table_deinit(&table);
        free_keys(&build);
        free_keys(&probe);
    }
    free(build.numbers);
    free(probe.numbers);
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

static void assert_each_row_finds_itself(struct memory *memory, const int64_t *values,
                                         int64_t nrows, struct join_table *table,
                                         struct column **keys)
{
    int32_t *ids = malloc((size_t)nrows * sizeof(*ids));
    *keys = int_column(memory, values, nrows);
    assert_int_equal(
        join_table_build(memory, keys, 1, &(struct join_build_options){0}, table, NULL), DK_OK);
    join_table_find(table, &(*keys)->view, ids);
    for (int64_t i = 0; i < nrows; i++)
        assert_int_equal(join_table_first_row(table, ids[i]), i);
    free(ids);
}

static void test_keys_may_span_all_of_int64(void **state)
{
    static const int64_t values[] = {INT64_MAX, 0, INT64_MIN + 2, -1, INT64_MIN + 1, INT64_MIN};
    struct memory *memory = memory_new(NULL, 0);
    (void)state;
    for (int64_t count = 0; count <= 6; count++) {
        struct join_table table;
        struct column *keys = NULL;
        assert_each_row_finds_itself(memory, values, count, &table, &keys);
        join_table_deinit(&table);
        column_unref(keys);
    }
    memory_close(memory);
}

static void probe_within_bounds(const struct join_table *table, const struct view *keys)
{
    int32_t ids[8], probe_rows[5], build_rows[5];
    struct join_cursor cursor = {.ids = ids, .nrows = keys->nrows};
    join_table_find(table, keys, ids);
    while (cursor.row < cursor.nrows) {
        int64_t count = join_table_expand(table, &cursor, 5, probe_rows, build_rows);
        for (int64_t i = 0; i < count; i++)
            assert_true(build_rows[i] >= NO_MATCH && build_rows[i] < join_table_nrows(table));
    }
}

/* The sanitizers see any read outside the table. */
static void test_a_damaged_table_is_refused_or_harmless(void **state)
{
    static const int64_t values[][8] = {{4, 1, 4, 2, 9, 1, 4, 0},
                                        {4, 1, 4, INT32_MAX, 9, 1, 4, 0},
                                        {4, 1, 4, INT64_MAX, 9, 1, 4, INT64_MIN}};
    struct memory *memory = memory_new(NULL, 0);
    const dk_type type = DK_INT64;
    uint64_t seed = 3;
    int nsound = 0;
    (void)state;
    for (int round = 0; round < 3000; round++) {
        struct join_table table;
        struct column *keys = int_column(memory, values[round % 3], 8);
        assert_int_equal(
            join_table_build(memory, &keys, 1, &(struct join_build_options){0}, &table, NULL),
            DK_OK);
        struct buffer *parts[] = {table.directory->data, table.starts->data, table.rows->data};
        struct buffer *part = parts[random_below(&seed, 3)];
        uint8_t *byte = (uint8_t *)part->data + random_below(&seed, (int64_t)part->nbytes);
        *byte = (uint8_t)random_below(&seed, round % 2 ? 256 : 10);
        if (join_table_is_sound(&table) && join_table_accepts(&table, &type, 1)) {
            probe_within_bounds(&table, &keys->view);
            nsound++;
        }
        join_table_deinit(&table);
        column_unref(keys);
    }
    assert_in_range(nsound, 1000, 2999);
    memory_close(memory);
}

static dk_status build_of(struct memory *memory, void *keys)
{
    struct join_table table;
    dk_status status =
        join_table_build(memory, keys, 1, &(struct join_build_options){0}, &table, NULL);
    if (status == DK_OK)
        join_table_deinit(&table);
    return status;
}

static void test_every_allocation_may_fail(void **state)
{
    static const int64_t values[][4] = {{3, 1, 3, 2}, {3, 1, 0, 2}, {3, INT64_MAX, 3, 2}};
    struct memory *memory = memory_new(NULL, 0);
    (void)state;
    for (size_t i = 0; i < 3; i++) {
        struct column *keys = int_column(memory, values[i], 4);
        fail_every_allocation(build_of, &keys);
        column_unref(keys);
    }
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_all_directories_find_all_matches_in_order),
        cmocka_unit_test(test_keys_may_span_all_of_int64),
        cmocka_unit_test(test_a_damaged_table_is_refused_or_harmless),
        cmocka_unit_test(test_every_allocation_may_fail),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
