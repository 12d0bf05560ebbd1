/* In every build, a column with fewer rows than its table is an error, and replaces no file. */
#include "api_support.h"

#include "column/table.h"

static dk_table *make_short_table(dk_context *dk)
{
    const dk_array array = {"x", DK_INT64, (const int64_t[]){1, 2, 3}, NULL};
    dk_table *table = NULL;
    assert_int_equal(dk_table_from_arrays(dk, &array, 1, 3, &table, NULL), DK_OK);
    table->columns[0]->view.nrows = 2;
    return table;
}

static void test_an_operator_does_not_hand_it_on(void **state)
{
    (void)state;
    dk_context *dk = dk_open(NULL);
    dk_value args[] = {dk_value_int(5), dk_value_table(make_short_table(dk))};
    dk_value result = dk_value_null();
    dk_error err = {0};
    assert_int_equal(dk_run_function(dk, "frame.number", args, 2, &result, &err), DK_ETASK);
    assert_non_null(strstr(err.message, "the result of frame.number: column 'x'"));
    dk_value_unref(args[1]);
    dk_close(dk);
}

static void test_a_write_keeps_the_old_file(void **state)
{
    (void)state;
    static const char *const formats[] = {"csv", "json", "parquet", "arrow"};
    dk_context *dk = dk_open(NULL);
    dk_table *table = make_short_table(dk);
    struct days days;
    char path[128], text[8] = "";
    days_make(&days, 1);
    days_path(&days, 0, path);
    write_file(path, "old");
    for (size_t i = 0; i < sizeof(formats) / sizeof(*formats); i++) {
        const dk_file_options options = {.format = formats[i]};
        dk_error err = {0};
        assert_int_equal(dk_table_to_file(table, path, &options, &err), DK_ETASK);
        assert_non_null(strstr(err.message, "2 rows instead of 3"));
    }
    FILE *file = fopen(path, "r");
    assert_non_null(fgets(text, sizeof(text), file));
    assert_string_equal(text, "old");
    fclose(file);
    days_remove(&days);
    dk_table_unref(table);
    dk_close(dk);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_operator_does_not_hand_it_on),
        cmocka_unit_test(test_a_write_keeps_the_old_file),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
