/* Texts that name a time in part mean all of it, and others are no dates. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "column/kernels/temporal/date_span.h"
#include "column/kernels/temporal/datetime.h"

static const struct {
    const char *text, *first, *behind; /* the next moment after the last one */
} spans[] = {
    {"2015", "2015-01-01", "2016-01-01"},
    {"2015-12", "2015-12-01", "2016-01-01"},
    {"2016-02", "2016-02-01", "2016-03-01"},
    {"2016/02/29", "2016-02-29", "2016-03-01"},
    {"20150505", "2015-05-05", "2015-05-06"},
    {"2015-05-05 10", "2015-05-05 10:00:00", "2015-05-05 11:00:00"},
    {"2015-05-05T23:59", "2015-05-05 23:59:00", "2015-05-06"},
    {"2015-05-05 10:00:07", "2015-05-05 10:00:07", "2015-05-05 10:00:08"},
    {"2015-05-05 10:00:07.5", "2015-05-05 10:00:07.5", "2015-05-05 10:00:07.501"},
    {"2015Q4", "2015-10-01", "2016-01-01"},
    {"2015-Q1", "2015-01-01", "2015-04-01"},
    {"May 2015", "2015-05-01", "2015-06-01"},
    {"5 May 2015", "2015-05-05", "2015-05-06"},
    {"5 May 2015 10:30", "2015-05-05 10:30:00", "2015-05-05 10:31:00"},
    {"2015-05-05T10Z", "2015-05-05 10:00:00", "2015-05-05 11:00:00"},
    {"2015-05-05 10:30+02:00", "2015-05-05 08:30:00", "2015-05-05 08:31:00"},
    {"2015-05-05 23:30:00 -0130", "2015-05-06 01:00:00", "2015-05-06 01:00:01"},
    {"5 May 2015 10:30 UTC", "2015-05-05 10:30:00", "2015-05-05 10:31:00"},
};

static void test_spans(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof(spans) / sizeof(spans[0]); i++) {
        struct date_span span = {0};
        int64_t first, behind;
        assert_true(timestamp_parse(spans[i].first, strlen(spans[i].first), &first));
        assert_true(timestamp_parse(spans[i].behind, strlen(spans[i].behind), &behind));
        if (!date_span_read(spans[i].text, strlen(spans[i].text), &span))
            fail_msg("%s is no date", spans[i].text);
        if (span.first_ns != first || span.last_ns != behind - 1)
            fail_msg("%s begins or ends elsewhere", spans[i].text);
    }
}

static void test_no_dates(void **state)
{
    (void)state;
    static const char *const texts[] = {"",
                                        "x",
                                        "201",
                                        "2015-13",
                                        "2015-02-30",
                                        "2015Q5",
                                        "2015Q0",
                                        "1/2/2015",
                                        "2015-05-05 24",
                                        "2015-05-05 10:60",
                                        "2015-05-05x",
                                        "2015-",
                                        "2015-05-05 ",
                                        "9999",
                                        "2015-05-05 10:",
                                        "2015-05-05 10:00:07.",
                                        "2015-05-05Z",
                                        "2015-05-05 10:00+24:00"};
    struct date_span span;
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        if (date_span_read(texts[i], strlen(texts[i]), &span))
            fail_msg("'%s' is a date", texts[i]);
    }
}

/* The years at both ends are not whole. */
static void test_ends_of_time(void **state)
{
    (void)state;
    struct date_span span = {0};
    assert_true(date_span_read("1677", 4, &span));
    assert_true(span.first_ns < 0 && span.last_ns > span.first_ns);
    assert_true(date_span_read("2262", 4, &span));
    assert_int_equal(span.last_ns, INT64_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_spans),
        cmocka_unit_test(test_no_dates),
        cmocka_unit_test(test_ends_of_time),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
