/* Dates as people write them: what each text means, which form a column has, and what is refused.
 */
#include "support/failing.h"

#include <string.h>

#include "column/kernels/temporal/date_numbers.h"
#include "column/kernels/temporal/datetime.h"

static struct date_guess guess(const char *const *texts, size_t count)
{
    struct date_guess found = {0};
    for (size_t i = 0; i < count; i++)
        date_guess_add(&found, texts[i], strlen(texts[i]));
    return found;
}

/* The text read in the form that it shows itself, as pandas prints it; "" when it is no date. */
static const char *read_text(const char *text)
{
    static char out[40];
    int64_t ns;
    struct date_guess found = guess(&text, 1);
    enum date_result result = date_read(&found.form, text, strlen(text), &ns);
    assert_int_equal(found.is_known, result != DATE_NONE);
    out[0] = '\0';
    if (result == DATE_READ)
        (void)timestamp_format(ns, false, ns % NS_PER_SECOND ? 9 : 0, out);
    return out;
}

/* Proves that texts mean what pandas 3.1.1 reads in them; where two orders are possible, the month
 * comes first. */
static void test_texts(void **state)
{
    static const char *const EXAMPLES[][2] = {
        {"31.01.2024", "2024-01-31 00:00:00"},
        {"31.01.2024 21:30", "2024-01-31 21:30:00"},
        {"31.01.2024, 21:30", "2024-01-31 21:30:00"},
        {"1/31/2024 9:30 PM", "2024-01-31 21:30:00"},
        {"1/31/2024 12:05:07 a.m.", "2024-01-31 00:05:07"},
        {"1/31/2024 12:05 PM", "2024-01-31 12:05:00"},
        {"31/01/24", "2024-01-31 00:00:00"},
        {"12/31/99", "1999-12-31 00:00:00"},
        {"05/03/2024", "2024-05-03 00:00:00"},
        {"5.3.24", "2024-05-03 00:00:00"},
        {"3 Mar 2024", "2024-03-03 00:00:00"},
        {"March 3, 2024", "2024-03-03 00:00:00"},
        {"03-Mar-24", "2024-03-03 00:00:00"},
        {"03MAR2024", "2024-03-03 00:00:00"},
        {"Sun, 03 Mar 2024 10:00:00 GMT", "2024-03-03 10:00:00"},
        {"Mar 2024", "2024-03-01 00:00:00"},
        {"2024-Mar-03", "2024-03-03 00:00:00"},
        {"2024-1-2 9:5", "2024-01-02 09:05:00"},
        {"2024/01/02", "2024-01-02 00:00:00"},
        {"20240102T093000", "2024-01-02 09:30:00"},
        {"20240102T0930", "2024-01-02 09:30:00"},
        {"20240102093000", "2024-01-02 09:30:00"},
        {"2024-01-02T093000,5", "2024-01-02 09:30:00.500000000"},
        {"2024-01-02T09", "2024-01-02 09:00:00"},
        {"2024-01-02 09:30:00+01", "2024-01-02 08:30:00"},
        {"2024-01-02 09:30:00 -0130", "2024-01-02 11:00:00"},
        {"2024-01-02 09:30:00.25+01:30", "2024-01-02 08:00:00.250000000"},
        {"2024-01-02 09:30 UTC", "2024-01-02 09:30:00"},
        {"Wed Jan  3 10:00:00 2024", "2024-01-03 10:00:00"},
        {"1/31/2024 9:30\xe2\x80\xafPM", "2024-01-31 21:30:00"},
        {"2024-01-31 24:00", "2024-02-01 00:00:00"}, /* which pandas refuses */
    };
    (void)state;
    for (size_t i = 0; i < sizeof(EXAMPLES) / sizeof(*EXAMPLES); i++)
        assert_string_equal(read_text(EXAMPLES[i][0]), EXAMPLES[i][1]);
}

/* Proves that weeks and days of the year are read, which pandas reads with a format only. */
static void test_counted(void **state)
{
    static const char *const EXAMPLES[][2] = {
        {"2024-W01-2", "2024-01-02 00:00:00"},        {"2024W012", "2024-01-02 00:00:00"},
        {"2020-W53-5T09:30Z", "2021-01-01 09:30:00"}, {"2019-W01-1", "2018-12-31 00:00:00"},
        {"2024-060", "2024-02-29 00:00:00"},          {"1969-365 10:00", "1969-12-31 10:00:00"},
        {"2024-366", "2024-12-31 00:00:00"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof(EXAMPLES) / sizeof(*EXAMPLES); i++)
        assert_string_equal(read_text(EXAMPLES[i][0]), EXAMPLES[i][1]);
}

/* Proves that what is no date is refused, and so is what pandas completes from today's date. */
static void test_refused(void **state)
{
    static const char *const EXAMPLES[] = {
        "",
        "-",
        "0000-00-00",
        "9:30",
        "1/2",
        "1704187800",
        "202401",
        "2024-W01",
        "2024-W54-1",
        "2023-W53-1",
        "2024-W01-8",
        "2023-366",
        "2024-0021",
        "31.13.2024",
        "30.02.2024",
        "32/01/2024",
        "31.01/2024",
        "2024-01-02 24:01",
        "2024-01-02 24:00:01",
        "2024-01-02 24",
        "Wed Jan 31 10:00:00 24",
        "Wed Jan Jan 10:00:00 2024",
        "2024-1-2x",
        "1/2/2024 13:00 PM",
        "3 Foo 2024",
        "Mar 3 Mar",
        "3 Mar 2024 9:60",
        "3,4,2024",
        "2024-01-02 09:30+1",
        "2024-01-02 09:30:00.",
        "12345-01-02",
    };
    (void)state;
    for (size_t i = 0; i < sizeof(EXAMPLES) / sizeof(*EXAMPLES); i++)
        assert_string_equal(read_text(EXAMPLES[i]), "");
    int64_t ns;
    assert_int_equal(date_read_alone("9999-12-31", 10, &ns), DATE_OUTSIDE);
    assert_int_equal(date_read_alone("31.01.2024", 10, &ns), DATE_NONE);
    assert_int_equal(date_read_alone("3 Mar 2024", 10, &ns), DATE_READ);
}

/* Proves that one telling row decides for the column, whichever it is, and that rows of another
 * form are refused then. */
static void test_column(void **state)
{
    static const char *const TEXTS[] = {"-", "05/03/2024", "17/03/2024", "01/02/2024 10:00"};
    (void)state;
    char text[DATE_FORM_TEXT_MAX];
    int64_t ns;
    struct date_guess found = guess(TEXTS, 2);
    assert_true(found.form.is_assumed);
    assert_int_equal(found.form.order, DATE_MONTH_FIRST);
    found = guess(TEXTS, 4);
    assert_false(found.form.is_assumed);
    date_form_text(&found.form, text);
    assert_string_equal(text, "%d/%m/%Y %H:%M");
    static const char *const OTHERS[] = {"03/17/2024", "17.03.2024",  "17/03/24",
                                         "2024-03-17", "17 Mar 2024", "17/03/2024 9:30 PM"};
    for (size_t i = 0; i < sizeof(OTHERS) / sizeof(*OTHERS); i++)
        assert_int_equal(date_read(&found.form, OTHERS[i], strlen(OTHERS[i]), &ns), DATE_NONE);
    assert_int_equal(date_read(&found.form, "05/03/2024", 10, &ns), DATE_READ);
    assert_int_equal(ns, days_from_civil(2024, 3, 5) * NS_PER_DAY);
}

/* Proves that the quick way reads nothing else than the thorough one, for texts that may be
 * damaged, and reads those that are not. */
static void test_quick_way(void **state)
{
    static const char *const TEXTS[] = {"31.01.2024 21:30:05",
                                        "1/31/2024 9:30 PM",
                                        "31/01/24",
                                        "2024/01/31 21:30",
                                        "20240131T213005",
                                        "20240131 2130",
                                        "5.3.2024",
                                        "2024-1-31 9:30:05",
                                        "12/31/1999 12:00 AM",
                                        "20240131",
                                        "31-12-68 0:00:00",
                                        "3 Mar 2024 10:00",
                                        "03-MAR-24"};
    static const char BYTES[] = "0123459 .:/-TAPMay";
    (void)state;
    uint32_t random = 1;
    struct date_numbers last = {0};
    for (int round = 0; round < 200000; round++) {
        char text[32 + DATE_NUMBERS_PADDING] = {0};
        const char *whole = TEXTS[round % (int)(sizeof(TEXTS) / sizeof(*TEXTS))];
        size_t nbytes = strlen(whole);
        int64_t quick = 0, thorough = 0;
        uint8_t nclocks;
        struct date_guess found = guess(&whole, 1);
        memcpy(text, whole, nbytes);
        for (int i = round / 1000 % 4; i > 0; i--) {
            random = random * 1664525 + 1013904223;
            text[(random >> 8) % nbytes] = BYTES[(random >> 20) % (sizeof(BYTES) - 1)];
        }
        bool is_read = date_read_numbers(&last, &found.form, text, nbytes, &nclocks, &quick);
        assert_true(is_read || round / 1000 % 4);
        if (!is_read)
            continue;
        assert_int_equal(date_read(&found.form, text, nbytes, &thorough), DATE_READ);
        assert_int_equal(quick, thorough);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_texts),     cmocka_unit_test(test_counted),
        cmocka_unit_test(test_refused),   cmocka_unit_test(test_column),
        cmocka_unit_test(test_quick_way),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
