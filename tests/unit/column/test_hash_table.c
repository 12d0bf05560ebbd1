#include "column/kernels/hash/hash_table.h"
#include "kernels_support.h"

#define NKEYS   3
#define NVALUES 41 /* of a column; the last one stands for a missing value */

struct keys {
    int64_t nrows;
    int64_t *combined; /* one number for all keys of a row; -1: it is in no group */
    struct column *columns[NKEYS];
    struct view views[NKEYS];
};

static struct keys make_keys(struct memory *memory, const dk_type *types, int64_t nrows,
                             bool has_missing, bool keeps_missing)
{
    struct keys keys = {.nrows = nrows, .combined = calloc((size_t)nrows + 1, sizeof(int64_t))};
    int64_t *numbers = calloc((size_t)nrows + 1, sizeof(*numbers));
    bool *missing = calloc((size_t)nrows + 1, sizeof(*missing));
    uint64_t seed = (uint64_t)nrows + 1;
    for (int k = 0; k < NKEYS; k++) {
        for (int64_t i = 0; i < nrows; i++) {
            int64_t number = random_below(&seed, NVALUES - !has_missing);
            missing[i] = number == NVALUES - 1;
            numbers[i] = missing[i] ? random_below(&seed, NVALUES) : number;
            bool is_dropped = keys.combined[i] < 0 || (missing[i] && !keeps_missing);
            keys.combined[i] = is_dropped ? -1 : keys.combined[i] * NVALUES + number;
        }
        keys.columns[k] = make_column(memory, types[k], numbers, missing, nrows);
        keys.views[k] = keys.columns[k]->view;
    }
    free(numbers);
    free(missing);
    return keys;
}

static void check_groups(struct memory *memory, const struct keys *keys, bool keeps_missing)
{
    size_t room = (size_t)keys->nrows + 1;
    struct hashed_groups found = {calloc(room, sizeof(uint32_t)), calloc(room, sizeof(int64_t)), 0};
    uint32_t *seen = calloc((size_t)NVALUES * NVALUES * NVALUES, sizeof(*seen)), count = 0;
    uint32_t *parts = calloc(room, sizeof(*parts));
    assert_int_equal(hash_table_group(memory, keys->views, NKEYS, keeps_missing, &found), DK_OK);
    hash_partitions(keys->views, NKEYS, 128, parts);
    for (int64_t i = 0; i < keys->nrows; i++) {
        if (keys->combined[i] < 0) {
            assert_int_equal(found.numbers[i], UINT32_MAX);
            continue;
        }
        if (!seen[keys->combined[i]]) {
            assert_int_equal(found.firsts[count], i);
            seen[keys->combined[i]] = ++count;
        }
        assert_int_equal(found.numbers[i], seen[keys->combined[i]] - 1);
        assert_int_equal(parts[i], parts[found.firsts[found.numbers[i]]]);
    }
    assert_int_equal(found.count, count);
    free(parts);
    free(seen);
    free(found.numbers);
    free(found.firsts);
}

static void check_types(const dk_type *types, int64_t nrows, bool has_missing, bool keeps_missing)
{
    struct memory *memory = memory_new(NULL, 0);
    struct keys keys = make_keys(memory, types, nrows, has_missing, keeps_missing);
    check_groups(memory, &keys, keeps_missing);
    for (int k = 0; k < NKEYS; k++)
        column_unref(keys.columns[k]);
    free(keys.combined);
    memory_close(memory);
}

static const dk_type some_types[][NKEYS] = {{DK_INT64, DK_TEXT, DK_INT8},
                                            {DK_FLOAT64, DK_UINT16, DK_INT32},
                                            {DK_TEXT, DK_FLOAT32, DK_TIMESTAMP}};

/* Proves that groups are numbered by their first rows, whatever lies under a null. */
static void numbers_groups_in_order(void **state)
{
    static const int64_t sizes[] = {0, 1, 1024, 9000};
    (void)state;
    for (size_t t = 0; t < 3; t++) {
        for (size_t i = 0; i < 4; i++) {
            check_types(some_types[t], sizes[i], false, false);
            check_types(some_types[t], sizes[i], true, false);
            check_types(some_types[t], sizes[i], true, true);
        }
    }
}

/* Proves that different keys with one salt stay apart: so many rows leave it only 11 bits. */
static void tells_equal_salts_apart(void **state)
{
    (void)state;
    check_types(some_types[0], 1 << 20, false, false);
    check_types(some_types[1], 1 << 20, true, true);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(numbers_groups_in_order),
        cmocka_unit_test(tells_equal_salts_apart),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
