/* The table of a range join gives all matches of a probe row in their order, and few others. */
#include "base/hash.h"
#include "column/kernels/join/join_table_layout.h"
#include "column/kernels/join/range_table.h"
#include "kernels_support.h"

#define NROWS 300

struct intervals {
    int64_t lows[NROWS];
    int64_t highs[NROWS];
};

/* Some end before they begin, and a few are long. */
static struct intervals draw_intervals(uint64_t seed, uint64_t length)
{
    struct intervals drawn;
    for (uint64_t i = 0; i < NROWS; i++) {
        uint64_t bits = hash_u64(seed * NROWS + i);
        drawn.lows[i] = (int64_t)(bits % 2000);
        drawn.highs[i] = drawn.lows[i] - 1 + (int64_t)((bits >> 32) % (i % 50 ? length : 2000));
    }
    return drawn;
}

static struct view view_of(const int64_t *values, int64_t nrows)
{
    return (struct view){.type = DK_INT64, .nrows = nrows, .data = values};
}

static dk_status build_table(struct memory *memory, const struct intervals *build, int64_t nrows,
                             unsigned conditions, struct join_table *out)
{
    const struct view views[] = {view_of(build->lows, nrows), view_of(build->highs, nrows)};
    struct column *keys[2] = {NULL};
    int32_t first = !(conditions & RANGE_ABOVE), end = conditions & RANGE_BELOW ? 2 : 1;
    dk_status status = column_copy(memory, &views[0], &keys[0], NULL);
    if (status == DK_OK)
        status = column_copy(memory, &views[1], &keys[1], NULL);
    if (status == DK_OK)
        status = range_table_build(memory, keys + first, end - first, conditions, out, NULL);
    column_unref(keys[0]);
    column_unref(keys[1]);
    return status;
}

static void check_candidates(const struct join_table *table, const struct intervals *build,
                             const struct intervals *probe, unsigned conditions)
{
    const int64_t *lows = conditions & RANGE_INTERVALS ? probe->lows : probe->highs;
    const struct view keys[] = {view_of(probe->highs, NROWS), view_of(lows, NROWS)};
    int32_t ids[NROWS];
    assert_true(join_table_is_sound(table));
    join_table_find(table, keys, ids);
    for (int64_t i = 0; i < NROWS; i++) {
        struct match_range range = join_table_matches(table, ids[i]);
        int32_t at = range.begin, nmatches = 0;
        assert_int_equal(ids[i] == NO_MATCH, range.begin == range.end);
        for (int32_t row = 0; row < join_table_nrows(table); row++) {
            bool is_above = !(conditions & RANGE_ABOVE) || probe->highs[i] >= build->lows[row];
            bool is_below = !(conditions & RANGE_BELOW) || lows[i] <= build->highs[row];
            bool is_listed = at < range.end && join_table_row(table, at) == row;
            assert_true(is_listed || !is_above || !is_below);
            nmatches += is_above && (is_below || lows[i] == build->lows[row]);
            at += is_listed;
        }
        assert_int_equal(at, range.end);
        assert_true(conditions & RANGE_INTERVALS || 2 * (range.end - range.begin) <= 3 * nmatches);
    }
}

static void test_all_matches_are_candidates(void **state)
{
    static const unsigned kinds[] = {RANGE_ABOVE, RANGE_BELOW, RANGE_ABOVE | RANGE_BELOW,
                                     RANGE_MASK};
    static const int64_t sizes[] = {0, 1, 2, 9, NROWS};
    struct memory *memory = memory_new(NULL, 0);
    (void)state;
    for (uint64_t seed = 0; seed < 60; seed++) {
        struct intervals build = draw_intervals(seed, 2 + seed % 3 * 150);
        struct intervals probe = draw_intervals(seed + 100, 2 + seed % 7 * 30);
        struct join_table table;
        assert_int_equal(build_table(memory, &build, sizes[seed % 5], kinds[seed % 4], &table),
                         DK_OK);
        check_candidates(&table, &build, &probe, kinds[seed % 4]);
        assert_true(kinds[seed % 4] == RANGE_MASK || table.rows->view.nrows <= 7 * sizes[seed % 5]);
        join_table_deinit(&table);
    }
    memory_close(memory);
}

/* Tables come from other processes, too. */
static void test_a_damaged_table_is_refused_or_harmless(void **state)
{
    struct memory *memory = memory_new(NULL, 0);
    struct intervals build = draw_intervals(1, 40);
    const struct view keys[] = {view_of(build.highs, NROWS), view_of(build.lows, NROWS)};
    struct join_table table;
    int32_t ids[NROWS];
    (void)state;
    assert_int_equal(build_table(memory, &build, NROWS, RANGE_MASK, &table), DK_OK);
    assert_false(join_table_accepts(&table, (const dk_type[]){DK_INT64, DK_TEXT}, 2));
    uint64_t *words = (uint64_t *)(uintptr_t)table.directory->view.data;
    for (int bit = 0; bit < 64 * 16; bit++) {
        words[bit / 64] ^= (uint64_t)1 << bit % 64;
        bool is_used = join_table_is_sound(&table) &&
                       join_table_accepts(&table, (const dk_type[]){DK_INT64, DK_INT64}, 2);
        if (is_used)
            join_table_find(&table, keys, ids);
        for (int64_t i = 0; is_used && i < NROWS; i++)
            assert_true(join_table_first_row(&table, ids[i]) < join_table_nrows(&table));
        words[bit / 64] ^= (uint64_t)1 << bit % 64;
    }
    join_table_deinit(&table);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_all_matches_are_candidates),
        cmocka_unit_test(test_a_damaged_table_is_refused_or_harmless),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
