#include "column/kernels/sort/ordering.h"
#include "kernels_support.h"

#define ROWS_MAX 9000
#define KEYS_MAX 3

/* Random keys, as numbers and as columns made of them. */
struct keys {
    int64_t numbers[KEYS_MAX][ROWS_MAX];
    bool missing[KEYS_MAX][ROWS_MAX];
    struct column *columns[KEYS_MAX];
    struct ordering ordering;
    int64_t nrows;
};

static void draw_keys(struct keys *keys, struct memory *memory, uint64_t *seed)
{
    keys->nrows = random_below(seed, random_below(seed, 4) ? 200 : ROWS_MAX);
    keys->ordering.nkeys = (int32_t)random_below(seed, KEYS_MAX) + 1;
    keys->ordering.missing_first = random_below(seed, 2);
    for (int32_t k = 0; k < keys->ordering.nkeys; k++) {
        dk_type type = (dk_type)random_below(seed, DK_CATEGORY); /* all but categories */
        int64_t range = type == DK_BOOL ? 2 : random_below(seed, 3) ? 5 : 90;
        bool can_miss = random_below(seed, 2);
        keys->ordering.descends[k] = random_below(seed, 2);
        for (int64_t i = 0; i < keys->nrows; i++) {
            keys->numbers[k][i] = random_below(seed, range);
            keys->missing[k][i] = can_miss && random_below(seed, 5) == 0;
        }
        keys->columns[k] =
            make_column(memory, type, keys->numbers[k], keys->missing[k], keys->nrows);
    }
}

static void drop_keys(struct keys *keys)
{
    for (int32_t k = 0; k < keys->ordering.nkeys; k++)
        column_unref(keys->columns[k]);
}

/* The order as pandas has it: of the numbers, missing ones at one end however the key is sorted. */
static int compare_numbers(const struct keys *keys, int64_t i, int64_t j)
{
    for (int32_t k = 0; k < keys->ordering.nkeys; k++) {
        bool a = keys->missing[k][i], b = keys->missing[k][j];
        int64_t left = keys->numbers[k][i], right = keys->numbers[k][j];
        if (a != b)
            return a == keys->ordering.missing_first ? -1 : 1;
        if (!a && left != right)
            return (left < right) != keys->ordering.descends[k] ? -1 : 1;
    }
    return 0;
}

/* Proves that rows sort by up to three keys of any type, each ascending or descending, missing
 * values first or last, stable; and that the ends of the order are found without sorting. */
static void sorts_by_several_keys(void **state)
{
    static struct keys keys;
    static int64_t rows[ROWS_MAX];
    uint64_t seed = 11;
    (void)state;
    for (int round = 0; round < 300; round++) {
        struct memory *memory = memory_new(NULL, 0);
        draw_keys(&keys, memory, &seed);
        assert_int_equal(ordering_sort(memory, &keys.ordering, keys.columns, keys.nrows, rows),
                         DK_OK);
        for (int64_t i = 1; i < keys.nrows; i++) {
            int order = compare_numbers(&keys, rows[i - 1], rows[i]);
            assert_true(order < 0 || (order == 0 && rows[i - 1] < rows[i]));
        }
        if (keys.nrows) {
            int64_t first = -1, last = -1;
            ordering_ends(&keys.ordering, keys.columns, keys.nrows, &first, &last);
            assert_int_equal(first, rows[0]);
            assert_int_equal(last, rows[keys.nrows - 1]);
        }
        drop_keys(&keys);
        assert_int_equal(memory_use(memory).blocks, 0);
        memory_close(memory);
    }
}

/* Proves that wide keys sort, whatever their distribution: evenly spread, in clusters far from each
 * other, a single one apart from all others, and many of the same. */
static void sorts_any_distribution(void **state)
{
    static int64_t values[100000], rows[100000];
    struct memory *memory = memory_new(NULL, 0);
    uint64_t seed = 12;
    (void)state;
    for (int round = 0; round < 24; round++) {
        int64_t n = round % 2 ? 100000 : 3000;
        for (int64_t i = 0; i < n; i++) {
            uint64_t random = random_u64(&seed);
            uint64_t cluster = (random & 7) << 60 | (random >> 32 & 0xff);
            uint64_t kinds[] = {random, cluster, i == n / 2 ? random : random & 0xfff,
                                random % 3 * 1000000007};
            values[i] = (int64_t)kinds[round / 2 % 4];
        }
        struct view view = {.type = DK_INT64, .nrows = n, .data = values};
        struct column column = {.view = view};
        struct column *keys[] = {&column};
        struct ordering ordering = {.nkeys = 1, .descends = {round >= 16}};
        assert_int_equal(ordering_sort(memory, &ordering, keys, n, rows), DK_OK);
        for (int64_t i = 1; i < n; i++) {
            int64_t a = values[rows[i - 1]], b = values[rows[i]];
            assert_true(ordering.descends[0] ? a >= b : a <= b);
            assert_true(a != b || rows[i - 1] < rows[i]);
        }
    }
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(sorts_by_several_keys),
        cmocka_unit_test(sorts_any_distribution),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
