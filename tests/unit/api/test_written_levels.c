/* Groups by a categorical and a second key are stored under their own keys, in every format. */
#include "api_support.h"

static dk_frame sums_by_region_and_month(dk_context *dk, const char *path)
{
    write_file(path, "region,month,n\nwest,1,5\nnorth,1,1\nsouth,2,4\nnorth,2,2\nwest,1,3\n");
    dk_frame df = dk_read_csv(dk, path, NULL);
    const dk_frame keys[] = {dk_astype(dk_col(df, "region"), DK_CATEGORY), dk_col(df, "month")};
    return dk_sum(dk_col(dk_groupby_keys(df, keys, 2, false), "n"));
}

static void expect_sums(dk_frame stored, const char *path)
{
    char text[128] = "";
    dk_error err = {0};
    if (dk_to_file(stored, path, &(dk_file_options){.no_index = true}, NULL, NULL, &err) != DK_OK)
        fail_msg("%s", err.message);
    FILE *file = fopen(path, "r");
    assert_non_null(file);
    assert_true(fread(text, 1, sizeof(text) - 1, file) > 0);
    fclose(file);
    unlink(path);
    assert_string_equal(text, "n,region,month\n1,north,1\n2,north,2\n4,south,2\n8,west,1\n");
}

static void test_frames_and_tables(void **state)
{
    (void)state;
    static const char *const formats[] = {"parquet", "arrow", "arrows"};
    char folder[] = "/tmp/cdask-levels-XXXXXX", input[64], path[64], output[64];
    assert_non_null(mkdtemp(folder));
    snprintf(input, sizeof(input), "%s/in.csv", folder);
    snprintf(output, sizeof(output), "%s/out.csv", folder);
    dk_context *dk = dk_open(NULL);
    dk_frame sums = sums_by_region_and_month(dk, input);
    dk_table *table = NULL;
    assert_int_equal(dk_compute(sums, NULL, &table), DK_OK);
    for (int i = 0; i < 6; i++) {
        snprintf(path, sizeof(path), "%s/%d.%s", folder, i, formats[i / 2]);
        dk_status status = i % 2
                               ? dk_table_to_file(table, path, NULL, NULL)
                               : dk_to_file(dk_repartition(sums, 3), path, NULL, NULL, NULL, NULL);
        assert_int_equal(status, DK_OK);
        expect_sums(i < 2 ? dk_read_parquet(dk, DK_NAMES(path), NULL)
                          : dk_read_arrow(dk, DK_NAMES(path), NULL),
                    output);
        unlink(path);
    }
    dk_table_unref(table);
    dk_close(dk);
    unlink(input);
    rmdir(folder);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_frames_and_tables)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
