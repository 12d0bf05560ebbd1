/* A write refuses a short column before an encoder or partition_on gets its rows. */
#include "support/failing.h"

#include "column/table.h"
#include "frame/write/tasks.h"

static void test_short_column(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    struct column *column = column_range(memory, 0, 2);
    const struct write_job job = {0};
    dk_table *table = NULL, *rows = NULL;
    dk_error err = {0};
    assert_int_equal(
        table_new(memory, 3, 1, (const char *[]){"n"}, &column, NULL, NULL, false, &table), DK_OK);
    assert_int_equal(write_job_index(&job, table, &rows, &err), DK_ETASK);
    assert_non_null(strstr(err.message, "2 rows instead of 3"));
    dk_table_unref(table);
    column_unref(column);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_short_column)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
