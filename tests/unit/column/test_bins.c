/* The range of bins is complete, and calendar frequencies are read as pandas reads them. */
#include "kernels_support.h"

#include "column_support.h"

#include "column/kernels/temporal/bins.h"
#include "column/kernels/temporal/datetime.h"

static void check_range(struct memory *memory, struct bins bins, dk_type type, const int64_t *keys,
                        int64_t nkeys, const char *labels, const char *taken)
{
    struct column *column = make_column(memory, type, keys, NULL, nkeys);
    struct column *made = NULL, *out = NULL;
    int64_t *rows = NULL;
    bins.type = DK_TIMESTAMP;
    char text[400] = "", one[40];
    assert_int_equal(bins_complete(memory, &bins, &column->view, NULL, &made, &rows, NULL), DK_OK);
    for (int64_t i = 0; i < made->view.nrows; i++) {
        timestamp_format(((const int64_t *)made->view.data)[i], true, 0, one);
        strcat(strcat(text, i ? " " : ""), one);
    }
    assert_string_equal(text, labels);
    assert_int_equal(bins_take(memory, column, rows, made->view.nrows, true, &out, NULL), DK_OK);
    text[0] = 0;
    for (int64_t i = 0; i < out->view.nrows; i++) {
        snprintf(one, sizeof one, "%s%d", i ? " " : "", rows[i] < 0 ? 0 : (int)rows[i] + 1);
        strcat(text, one);
    }
    assert_string_equal(text, taken);
    memory_free(memory, rows, (size_t)made->view.nrows * sizeof *rows);
    column_unref(out);
    column_unref(made);
    column_unref(column);
}

static void test_ranges(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    const int64_t days[] = {0, 2 * NS_PER_DAY, 3 * NS_PER_DAY};
    const int64_t months[] = {2020 * 12 + 1, 2020 * 12 + 3};
    check_range(memory, (struct bins){.step = NS_PER_DAY}, DK_TIMESTAMP, days, 3,
                "1970-01-01 1970-01-02 1970-01-03 1970-01-04", "1 0 2 3");
    check_range(memory,
                (struct bins){.step = 1, .label = 1, .unit = BINS_MONTHS, .is_day_before = 1},
                DK_INT32, months, 2, "2020-01-31 2020-02-29 2020-03-31", "1 0 2");
    const int64_t business_days[] = {-1, 1};
    check_range(memory, (struct bins){.step = 1, .label = 1, .unit = BINS_BUSINESS_DAYS}, DK_INT64,
                business_days, 2, "1970-01-05 1970-01-06 1970-01-07", "1 0 2");
    const int64_t friday[] = {-6, -5}; /* and the Monday behind it */
    check_range(memory, (struct bins){.step = 1, .unit = BINS_BUSINESS_DAYS}, DK_INT64, friday, 2,
                "1969-12-26 1969-12-29", "1 2");
    check_range(memory, (struct bins){.step = 1}, DK_TIMESTAMP, days, 0, "", "");
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

/* A rule that was too short, or a date that was mistyped, is no crash. */
static void test_too_many(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    const int64_t keys[] = {0, INT64_MAX - 1};
    struct column *column = make_column(memory, DK_TIMESTAMP, keys, NULL, 2), *labels = NULL;
    struct bins bins = {.step = 1};
    int64_t *rows = NULL;
    assert_int_equal(bins_complete(memory, &bins, &column->view, NULL, &labels, &rows, NULL),
                     DK_EOVERFLOW);
    column_unref(column);
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

static void test_frequencies(void **state)
{
    (void)state;
    struct calendar_freq freq;
    dk_error err = {0};
    assert_int_equal(freq_parse_calendar("2W-MON", &freq, &err), DK_OK);
    assert_true(freq.count == 2 && freq.days == 7 && freq.anchor == 0 && freq.is_end);
    assert_int_equal(freq_parse_calendar("QS-FEB", &freq, &err), DK_OK);
    assert_true(freq.count == 1 && freq.months == 3 && freq.anchor == 2 && !freq.is_end);
    assert_int_equal(freq_parse_calendar("A", &freq, &err), DK_OK);
    assert_true(freq.months == 12 && freq.anchor == 12 && freq.is_end);
    assert_int_equal(freq_parse_calendar("90min", &freq, &err), DK_OK);
    assert_int_equal(freq.ns, 90 * 60 * NS_PER_SECOND);
    assert_int_equal(freq_parse_calendar("B", &freq, &err), DK_OK);
    assert_true(freq.count == 1 && freq.is_business_day);
    assert_int_equal(freq_parse_calendar("2B", &freq, &err), DK_ENOTSUP);
    assert_int_equal(freq_parse_calendar("BME", &freq, &err), DK_ENOTSUP);
    assert_string_equal(err.message, "the frequency BME (BusinessMonthEnd) is not supported here");
    assert_int_equal(freq_parse_calendar("fortnight", &freq, &err), DK_EINVAL);
    assert_string_equal(err.message, "Invalid frequency: fortnight, write for example "
                                     "15min, 6h, 1D, W, MS or QS");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_ranges),
        cmocka_unit_test(test_too_many),
        cmocka_unit_test(test_frequencies),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
