#include "column/kernels/hash/distinct.h"
#include <inttypes.h>

#include "kernels_support.h"

#define NROWS 70000

struct drawn {
    int64_t numbers[NROWS];
    bool missing[NROWS];
    int64_t counts[NROWS];
};

/* Which rows are kept, found by a table of all numbers; `sums` of the others are 0. */
static void keep_simply(const struct drawn *drawn, bool keeps_last, int64_t *sums)
{
    static int64_t kept[NROWS * 2 + 1];
    memset(kept, 0xff, sizeof(kept));
    for (int64_t i = 0; i < NROWS; i++) {
        int64_t *row = &kept[drawn->missing[i] ? NROWS * 2 : drawn->numbers[i]];
        sums[i] = drawn->counts[i];
        if (*row >= 0) {
            int64_t stays = keeps_last ? i : *row, goes = keeps_last ? *row : i;
            sums[stays] += sums[goes];
            sums[goes] = 0;
        }
        *row = *row < 0 || keeps_last ? i : *row;
    }
}

static struct column *make_keys(struct memory *memory, dk_type type, const struct drawn *drawn)
{
    struct vec vec;
    struct column *column = NULL;
    vec_init(&vec, memory, type);
    for (int64_t i = 0; i < NROWS; i++) {
        char text[40];
        double number = (double)drawn->numbers[i] / 2;
        int n = snprintf(text, sizeof(text), "a text of some length, %" PRId64, drawn->numbers[i]);
        if (drawn->missing[i])
            assert_int_equal(vec_append_null(&vec), DK_OK);
        else if (type == DK_TEXT)
            assert_int_equal(vec_append_text(&vec, text, (size_t)n), DK_OK);
        else
            assert_int_equal(
                vec_append_view(&vec,
                                &(struct view){.type = type,
                                               .nrows = 1,
                                               .data = type == DK_FLOAT64
                                                           ? (const void *)&number
                                                           : (const void *)&drawn->numbers[i]}),
                DK_OK);
    }
    assert_int_equal(vec_freeze(&vec, &column), DK_OK);
    return column;
}

/* Proves that of many rows those are kept that a table of all keys tells, whether keys hardly
 * repeat, so that rows are searched part by part, or do. */
static void keeps_one_row_of_each_key(void **state)
{
    static struct drawn drawn;
    static int64_t rows[NROWS + 1], sums[NROWS + 1], expected[NROWS];
    static const dk_type types[] = {DK_INT64, DK_FLOAT64, DK_TEXT};
    uint64_t seed = 4;
    (void)state;
    for (int round = 0; round < 12; round++) {
        struct memory *memory = memory_new(NULL, 0);
        int64_t range = round % 4 == 3 ? 50 : 2 * NROWS, nrows = 0;
        for (int64_t i = 0; i < NROWS; i++) {
            drawn.numbers[i] = random_below(&seed, range);
            drawn.missing[i] = round % 2 && random_below(&seed, 9) == 0;
            drawn.counts[i] = round % 4 > 1 ? random_below(&seed, 5) + 1 : 1;
        }
        struct column *keys = make_keys(memory, types[round % 3], &drawn);
        keep_simply(&drawn, round > 5, expected);
        assert_int_equal(distinct_rows(memory, &(struct distinct_keys){&keys->view, 1},
                                       round % 4 > 1 ? drawn.counts : NULL, round > 5, rows, sums,
                                       &nrows),
                         DK_OK);
        for (int64_t i = 0, n = 0; i < NROWS; i++) {
            if (!expected[i])
                continue;
            assert_true(n < nrows && rows[n] == i && sums[n] == expected[i]);
            n++;
        }
        column_unref(keys);
        assert_int_equal(memory_use(memory).blocks, 0);
        memory_close(memory);
    }
}

/* Proves the same of rows that differ in one of two columns: the numbers cut in two. */
static void keeps_one_row_of_each_pair(void **state)
{
    static struct drawn drawn, high, low;
    static int64_t rows[NROWS + 1], sums[NROWS + 1], expected[NROWS];
    uint64_t seed = 5;
    (void)state;
    for (int round = 0; round < 8; round++) {
        struct memory *memory = memory_new(NULL, 0);
        int64_t range = round % 2 ? 50 : NROWS / 4, nrows = 0;
        for (int64_t i = 0; i < NROWS; i++) {
            drawn.numbers[i] = random_below(&seed, range);
            drawn.missing[i] = round % 4 > 1 && random_below(&seed, 9) == 0;
            drawn.counts[i] = 1;
            high.numbers[i] = drawn.numbers[i] / 7;
            low.numbers[i] = drawn.numbers[i] % 7;
            high.missing[i] = low.missing[i] = drawn.missing[i];
        }
        struct column *columns[] = {make_keys(memory, DK_TEXT, &high),
                                    make_keys(memory, DK_INT64, &low)};
        const struct view views[] = {columns[0]->view, columns[1]->view};
        const struct distinct_keys keys = {views, 2};
        keep_simply(&drawn, round > 3, expected);
        assert_int_equal(distinct_rows(memory, &keys, NULL, round > 3, rows, sums, &nrows), DK_OK);
        for (int64_t i = 0, n = 0; i < NROWS; i++) {
            if (!expected[i])
                continue;
            assert_true(n < nrows && rows[n] == i && sums[n] == expected[i]);
            n++;
        }
        column_unref(columns[0]);
        column_unref(columns[1]);
        assert_int_equal(memory_use(memory).blocks, 0);
        memory_close(memory);
    }
}

static dk_status keep_some(struct memory *memory, void *context)
{
    static int64_t rows[NROWS + 1], sums[NROWS + 1];
    int64_t nrows;
    const struct distinct_keys keys = {&((struct column *)context)->view, 1};
    return distinct_rows(memory, &keys, NULL, false, rows, sums, &nrows);
}

/* Proves that running out of memory is reported and leaks nothing. */
static void survives_failed_allocations(void **state)
{
    static struct drawn drawn;
    struct memory *memory = memory_new(NULL, 0);
    (void)state;
    for (int64_t i = 0; i < NROWS; i++)
        drawn.numbers[i] = i;
    struct column *keys = make_keys(memory, DK_TEXT, &drawn);
    fail_every_allocation(keep_some, keys);
    column_unref(keys);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(keeps_one_row_of_each_key),
        cmocka_unit_test(keeps_one_row_of_each_pair),
        cmocka_unit_test(survives_failed_allocations),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
