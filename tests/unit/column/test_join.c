/* Joins find the same rows as a loop inside a loop. */
#include "column/kernels/join/join.h"
#include "column/kernels/sort/ordering.h"
#include "kernels_support.h"

#define ROWS_MAX  60
#define PAIRS_MAX (ROWS_MAX * ROWS_MAX + 2 * ROWS_MAX)

static const struct join_build_options defaults;

struct side {
    int64_t nrows;
    int64_t numbers[ROWS_MAX];
    bool missing[ROWS_MAX];
    struct column *keys;
};

struct pairs {
    int64_t count;
    int64_t ours[PAIRS_MAX];
    int64_t theirs[PAIRS_MAX];
};

static void add_pair(struct pairs *pairs, int64_t ours, int64_t theirs)
{
    pairs->ours[pairs->count] = ours;
    pairs->theirs[pairs->count++] = theirs;
}

static void draw_side(struct memory *memory, dk_type type, int64_t range, struct side *side,
                      uint64_t *seed)
{
    bool can_miss = random_below(seed, 2);
    side->nrows = random_below(seed, 8) ? random_below(seed, ROWS_MAX) : random_below(seed, 2);
    for (int64_t i = 0; i < side->nrows; i++) {
        side->numbers[i] = type == DK_BOOL ? random_below(seed, 2) : random_below(seed, range);
        side->missing[i] = can_miss && random_below(seed, 6) == 0;
    }
    side->keys = make_column(memory, type, side->numbers, side->missing, side->nrows);
}

static bool meet(const struct side *ours, int64_t i, const struct side *theirs, int64_t j)
{
    return ours->missing[i] == theirs->missing[j] &&
           (ours->missing[i] || ours->numbers[i] == theirs->numbers[j]);
}

static void join_simply(const struct side *ours, const struct side *theirs, enum join_kind kind,
                        struct pairs *out)
{
    out->count = 0;
    for (int64_t i = 0; i < ours->nrows; i++) {
        bool met = false;
        for (int64_t j = 0; j < theirs->nrows; j++) {
            bool is_first = !met;
            if (!meet(ours, i, theirs, j))
                continue;
            met = true;
            if (kind == JOIN_INNER || kind == JOIN_KEEP || (kind == JOIN_SEMI && is_first))
                add_pair(out, i, j);
        }
        if (!met && (kind == JOIN_KEEP || kind == JOIN_ANTI))
            add_pair(out, i, -1);
    }
}

static void check_pairs(const struct joined *found, const struct pairs *wanted)
{
    assert_int_equal(found->nrows, wanted->count);
    for (int64_t i = 0; i < wanted->count; i++) {
        assert_int_equal(found->ours ? found->ours[i] : i, wanted->ours[i]);
        assert_int_equal(found->theirs[i], wanted->theirs[i]);
    }
}

static void check_probe(const struct side *ours, const struct side *theirs, struct pairs *pairs)
{
    struct join_table index;
    assert_int_equal(
        join_table_build(theirs->keys->memory, &theirs->keys, 1, &defaults, &index, NULL), DK_OK);
    assert_true(join_table_is_sound(&index));
    for (int kind = 0; kind < JOIN_OUTER; kind++) {
        struct joined joined;
        assert_int_equal(join_probe(&index, &ours->keys->view, (enum join_kind)kind, &joined, NULL),
                         DK_OK);
        join_simply(ours, theirs, (enum join_kind)kind, pairs);
        check_pairs(&joined, pairs);
        joined_deinit(&joined);
    }
    join_table_deinit(&index);
}

static void test_probing_is_a_nested_loop(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    uint64_t seed = 7;
    struct pairs *pairs = malloc(sizeof(*pairs));
    for (int round = 0; round < 3000; round++) {
        dk_type type = (dk_type)random_below(&seed, DK_CATEGORY);
        int64_t range = random_below(&seed, 2) ? 100 : 4;
        struct side ours, theirs;
        draw_side(memory, type, range, &ours, &seed);
        draw_side(memory, type, range, &theirs, &seed);
        check_probe(&ours, &theirs, pairs);
        column_unref(ours.keys);
        column_unref(theirs.keys);
    }
    free(pairs);
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

/* ---- sorted sides ---- */

static void sort_side(struct side *side)
{
    static const struct ordering ascending = {.nkeys = 1};
    int64_t rows[ROWS_MAX];
    struct side sorted = {.nrows = side->nrows};
    assert_int_equal(ordering_sort(side->keys->memory, &ascending, &side->keys, side->nrows, rows),
                     DK_OK);
    for (int64_t i = 0; i < side->nrows; i++) {
        sorted.numbers[i] = side->numbers[rows[i]];
        sorted.missing[i] = side->missing[rows[i]];
    }
    assert_int_equal(
        column_take(side->keys->memory, &side->keys->view, rows, side->nrows, &sorted.keys, NULL),
        DK_OK);
    column_unref(side->keys);
    *side = sorted;
}

/* All rows of each number in turn, then those without one. */
static void join_outer_simply(const struct side *ours, const struct side *theirs, int64_t range,
                              struct pairs *out)
{
    out->count = 0;
    for (int64_t number = 0; number <= range; number++) {
        struct side one = {.nrows = 1, .numbers = {number}, .missing = {number == range}};
        bool found = false;
        for (int64_t i = 0; i < ours->nrows; i++) {
            bool met = false;
            if (!meet(ours, i, &one, 0))
                continue;
            found = true;
            for (int64_t j = 0; j < theirs->nrows; j++) {
                if (!meet(theirs, j, &one, 0))
                    continue;
                met = true;
                add_pair(out, i, j);
            }
            if (!met)
                add_pair(out, i, -1);
        }
        for (int64_t j = 0; !found && j < theirs->nrows; j++) {
            if (meet(theirs, j, &one, 0))
                add_pair(out, -1, j);
        }
    }
}

/* Any range of an outer join has the rows that the whole has there. */
static void check_range(struct column *ours, struct column *theirs, const struct joined *whole,
                        uint64_t *seed)
{
    struct joined part;
    int64_t first = random_below(seed, whole->nrows + 1), nleft = whole->nrows - first;
    assert_int_equal(join_sorted_range(whole->memory, ours, theirs, JOIN_OUTER, first,
                                       random_below(seed, nleft + 1), &part, NULL),
                     DK_OK);
    for (int64_t i = 0; i < part.nrows; i++)
        assert_true(part.ours[i] == whole->ours[first + i] &&
                    part.theirs[i] == whole->theirs[first + i]);
    joined_deinit(&part);
    assert_int_equal(
        join_sorted_range(whole->memory, ours, theirs, JOIN_OUTER, first, nleft + 1, &part, NULL),
        DK_EINVAL);
}

static void test_sorted_sides_give_all_rows_in_order(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    uint64_t seed = 11;
    struct pairs *pairs = malloc(sizeof(*pairs));
    for (int round = 0; round < 2000; round++) {
        dk_type type = (dk_type)random_below(&seed, DK_CATEGORY);
        int64_t range = random_below(&seed, 2) ? 100 : 4;
        struct side ours, theirs;
        struct joined joined;
        draw_side(memory, type, range, &ours, &seed);
        draw_side(memory, type, range, &theirs, &seed);
        sort_side(&ours);
        sort_side(&theirs);
        assert_int_equal(join_sorted(memory, ours.keys, theirs.keys, JOIN_OUTER, &joined, NULL),
                         DK_OK);
        join_outer_simply(&ours, &theirs, range, pairs);
        check_pairs(&joined, pairs);
        check_range(ours.keys, theirs.keys, &joined, &seed);
        joined_deinit(&joined);
        for (int kind = 0; kind < JOIN_OUTER; kind++) {
            assert_int_equal(
                join_sorted(memory, ours.keys, theirs.keys, (enum join_kind)kind, &joined, NULL),
                DK_OK);
            join_simply(&ours, &theirs, (enum join_kind)kind, pairs);
            check_pairs(&joined, pairs);
            joined_deinit(&joined);
        }
        column_unref(ours.keys);
        column_unref(theirs.keys);
    }
    free(pairs);
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

/* ---- too much ---- */

static dk_status join_all(struct memory *memory, void *context)
{
    struct column *keys = context;
    struct join_table index = {0};
    struct joined joined = {0};
    dk_status status = join_table_build(memory, &keys, 1, &defaults, &index, NULL);
    if (status == DK_OK) {
        status = join_probe(&index, &keys->view, JOIN_INNER, &joined, NULL);
        join_table_deinit(&index);
    }
    if (status == DK_OK) {
        joined_deinit(&joined);
        status = join_sorted(memory, keys, keys, JOIN_OUTER, &joined, NULL);
    }
    if (status == DK_OK)
        joined_deinit(&joined);
    return status;
}

static void test_every_allocation_may_fail(void **state)
{
    (void)state;
    int64_t numbers[] = {3, 1, 3, 2};
    bool missing[] = {false, false, false, true};
    struct memory *memory = memory_new(NULL, 0);
    struct column *keys = make_column(memory, DK_INT64, numbers, missing, 4);
    fail_every_allocation(join_all, keys);
    column_unref(keys);
    memory_close(memory);
}

/* A key that is there millions of times on both sides gives more rows than memory holds. The error
 * says how many, and nothing was written before. */
static void test_too_many_rows_are_counted_first(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, (size_t)1 << 30);
    int64_t nrows = 4000000;
    int64_t *zeros = memory_calloc(memory, (size_t)nrows * sizeof(*zeros));
    struct buffer *buffer = buffer_adopt(memory, zeros, (size_t)nrows * sizeof(*zeros));
    struct column *keys = column_new(memory, DK_INT64, nrows, buffer, NULL, NULL, NULL);
    struct join_table index;
    struct joined joined;
    dk_error err = {0};
    assert_int_equal(join_table_build(memory, &keys, 1, &defaults, &index, NULL), DK_OK);
    assert_int_equal(join_probe(&index, &keys->view, JOIN_INNER, &joined, &err), DK_ENOMEM);
    assert_non_null(strstr(err.message, "16000000000000 rows"));
    join_table_deinit(&index);
    column_unref(keys);
    memory_close(memory);
}

static void test_rows_may_take_four_times_a_large_budget(void **state)
{
    (void)state;
    const int64_t budget = INT64_C(1) << 50, most = 4 * budget / 16;
    struct memory *memory = memory_new(NULL, 0);
    assert_int_equal(memory_set_budget(memory, budget, true, "."), DK_OK);
    assert_int_equal(joined_check_nrows(memory, most - 1, NULL), DK_OK);
    assert_int_equal(joined_check_nrows(memory, most, NULL), DK_ENOMEM);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_probing_is_a_nested_loop),
        cmocka_unit_test(test_sorted_sides_give_all_rows_in_order),
        cmocka_unit_test(test_every_allocation_may_fail),
        cmocka_unit_test(test_too_many_rows_are_counted_first),
        cmocka_unit_test(test_rows_may_take_four_times_a_large_budget),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
