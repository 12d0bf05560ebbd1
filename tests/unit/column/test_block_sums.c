/* Summing a block by group gives the bits that adding its rows one by one gives. */
#include <math.h>

#include "column/kernels/aggregate/block_sums.h"
#include "column/kernels/aggregate/group_order.h"
#include "kernels_support.h"

#define GROUPS_MAX 256

struct block {
    int64_t nrows;
    int64_t ngroups;
    uint32_t groups[GROUP_BLOCK];
    double floats[GROUP_BLOCK];
    int64_t integers[GROUP_BLOCK];
};

/* Floats lie `spread` binary orders apart, and integers have up to `bits` bits. */
static void draw(struct block *block, int spread, int bits, uint64_t *seed)
{
    int scale = (int)random_below(seed, 1900) - 1060;
    bool is_extreme = random_below(seed, 4) == 0;
    int64_t limit = INT64_C(1) << bits, sign = random_below(seed, 2) ? 1 : -1;
    block->nrows = is_extreme ? GROUP_BLOCK : 16 + random_below(seed, GROUP_BLOCK - 15);
    block->ngroups = is_extreme ? 1 : 1 + random_below(seed, block->nrows / 16);
    for (int64_t i = 0; i < block->nrows; i++) {
        int64_t mantissa = (int64_t)(random_u64(seed) >> 11) - (is_extreme ? 0 : INT64_C(1) << 52);
        bool is_missing = !is_extreme && random_below(seed, 9) == 0;
        block->groups[i] = is_missing ? GROUP_NONE : (uint32_t)random_below(seed, block->ngroups);
        block->floats[i] = !is_extreme && random_below(seed, 9) == 0
                               ? (double)NAN
                               : ldexp((double)mantissa, scale - (int)random_below(seed, spread));
        block->integers[i] =
            is_extreme ? sign * (limit - 1) : (int64_t)(random_u64(seed) >> (63 - bits)) - limit;
    }
}

/* Returns whether the block was added. */
static bool check(struct memory *memory, const struct block *block, dk_type type)
{
    struct moment found[GROUPS_MAX] = {0};
    bool is_float = type == DK_FLOAT64, is_added = false;
    struct group_rows rows = {.nrows = block->nrows, .scattered = true, .groups = block->groups};
    struct view values = {.type = type, .nrows = block->nrows};
    values.data = is_float ? (const void *)block->floats : (const void *)block->integers;
    assert_int_equal(block_sums_add(memory, found, block->ngroups, &rows, &values, &is_added),
                     DK_OK);
    for (int64_t i = 0; is_added && i < block->nrows; i++) { /* takes each row out again */
        if (block->groups[i] == GROUP_NONE || (is_float && isnan(block->floats[i])))
            continue;
        struct moment *moment = &found[block->groups[i]];
        moment->count--;
        assert_int_equal(is_float ? exact_sum_add(&moment->sum, -block->floats[i], memory)
                                  : exact_sum_add_int(&moment->sum, -block->integers[i], memory),
                         DK_OK);
    }
    for (int64_t i = 0; i < block->ngroups; i++) {
        assert_int_equal(found[i].count, 0);
        assert_true(exact_sum_round(&found[i].sum) == 0);
        exact_sum_deinit(&found[i].sum, memory);
    }
    return is_added;
}

static void blocks_are_added_exactly_or_not_at_all(void **state)
{
    (void)state;
    static struct block block;
    struct memory *memory = memory_new(NULL, 0);
    uint64_t seed = 5;
    for (int i = 0; i < 300; i++) {
        int spread = 1 + i % 60, bits = 1 + i % 61;
        draw(&block, spread, bits, &seed);
        bool has_floats = check(memory, &block, DK_FLOAT64);
        bool has_integers = check(memory, &block, DK_INT64);
        assert_true(has_floats || spread > 25);
        assert_true(has_integers || bits > 37);
    }
    draw(&block, 1, 1, &seed);
    block.floats[7] = (double)INFINITY;
    assert_false(check(memory, &block, DK_FLOAT64));
    memory_close(memory);
}

static void many_dense_keys_are_numbered_as_they_come(void **state)
{
    (void)state;
    enum { NKEYS = 150001, NROWS = 2 * NKEYS };
    static int64_t keys[NROWS];
    static uint32_t groups[NROWS];
    struct memory *memory = memory_new(NULL, 0);
    for (int64_t i = 0; i < NROWS; i++)
        keys[i] = INT64_MIN + i * 7919 % NKEYS;
    int64_t ngroups = 0;
    struct view view = {.type = DK_INT64, .nrows = NROWS, .data = keys};
    assert_int_equal(group_numbers(memory, &view, groups, &ngroups), DK_OK);
    assert_int_equal(ngroups, NKEYS);
    for (int64_t i = 0; i < NROWS; i++)
        assert_int_equal(groups[i], i % NKEYS);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(blocks_are_added_exactly_or_not_at_all),
        cmocka_unit_test(many_dense_keys_are_numbered_as_they_come),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
