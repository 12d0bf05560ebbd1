/* Proves that groups of rows are passed over only where their bounds can be believed. */
#include "io/parquet/bounds.h"
#include "io/parquet/statistics_trust.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

/* Whether a chunk with these bounds may have values below 10. */
static bool may_be_small(uint32_t least, uint32_t greatest, bool has_old_bounds)
{
    const int64_t ten = 10;
    const struct view literal = {.type = DK_INT64, .nrows = 1, .data = &ten};
    const struct parquet_element element = {.physical = PARQUET_INT32,
                                            .meaning = MEANS_INTEGER,
                                            .order = ORDER_OF_TYPE,
                                            .width = 32,
                                            .is_unsigned = true};
    struct parquet_chunk chunk = {.physical = PARQUET_INT32,
                                  .nvalues = 2,
                                  .statistics = {.min = {(const char *)&least, sizeof(least)},
                                                 .max = {(const char *)&greatest, sizeof(greatest)},
                                                 .in_current_fields = !has_old_bounds,
                                                 .in_deprecated_fields = has_old_bounds}};
    const struct source_condition condition = {0, SOURCE_LESS, &literal};
    parquet_trust_chunk(0, &element, 2, &chunk);
    return parquet_may_fulfil(&element, DK_UINT32, chunk.statistics.min, chunk.statistics.max,
                              &condition);
}

static void test_bounds(void **state)
{
    (void)state;
    assert_true(may_be_small(3, 20, false));
    assert_false(may_be_small(11, 20, false));
}

/* Old writers took large numbers for negative ones: their least value is not the least. */
static void test_old_bounds(void **state)
{
    (void)state;
    assert_true(may_be_small(0x80000005, 1, true));
    assert_true(may_be_small(11, 20, true));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_bounds),
        cmocka_unit_test(test_old_bounds),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
