/* Clocks of time zones: the rules by which they change, and times that they show twice or never. */
#include "kernels_support.h"

#include "column/kernels/temporal/datetime.h"
#include "column/kernels/temporal/zone.h"

static int64_t time_of(const char *text)
{
    int64_t ns;
    assert_true(timestamp_parse(text, strlen(text), &ns));
    return ns;
}

/* A zone that has only a rule, as if it had been so since 1970. */
static void zone_of_rule(struct zone *zone, int64_t offset_s, const char *rule)
{
    *zone = (struct zone){.number = zone_called("Europe/Berlin", 13)};
    assert_true(zone_add_step(zone, INT64_MIN, offset_s));
    assert_true(zone_add_rule(zone, rule));
}

static void check_clock(const struct zone *zone, const char *utc, const char *shown)
{
    int64_t ns = time_of(utc), local = 0, back = 0;
    struct view view = {.type = DK_TIMESTAMP, .nrows = 1, .data = &ns};
    zone_to_local(zone, &view, &local);
    assert_int_equal(local, time_of(shown));
    view.data = &local;
    assert_int_equal(zone_to_utc(zone, &view, &back, NULL), DK_OK);
    assert_int_equal(back, ns);
}

/* Proves that the three ways of naming a day give the clocks that people there have. */
static void test_rules(void **state)
{
    static struct zone zone;
    (void)state;
    zone_of_rule(&zone, 3600, "CET-1CEST,M3.5.0,M10.5.0/3");
    check_clock(&zone, "2015-03-29 00:59:59", "2015-03-29 01:59:59");
    check_clock(&zone, "2015-03-29 01:00:00", "2015-03-29 03:00:00");
    check_clock(&zone, "2100-07-01 12:00:00", "2100-07-01 14:00:00");
    zone_of_rule(&zone, 0, "<-02>2<-01>,M3.5.0/-1,M10.5.0/0");
    check_clock(&zone, "2024-07-01 12:00:00", "2024-07-01 11:00:00");
    zone_of_rule(&zone, 0, "A0B,J60/0,J300/0"); /* the 1st of March, in leap years too */
    check_clock(&zone, "2024-02-29 23:59:59", "2024-02-29 23:59:59");
    check_clock(&zone, "2024-03-01 00:00:00", "2024-03-01 01:00:00");
    zone_of_rule(&zone, 0, "A0B,59/0,300/0");
    check_clock(&zone, "2024-02-29 00:00:00", "2024-02-29 01:00:00");
}

/* Proves that texts that are no rules, and bytes that are no file, are known as such. */
static void test_damaged(void **state)
{
    static const char *const rules[] = {"",
                                        "CET",
                                        "1",
                                        "CET-1CEST",
                                        "CET-1CEST,M13.5.0,M10.5.0",
                                        "CET-1CEST,M3.5.0,M10.5.0/3x",
                                        "<CET-1"};
    static struct zone zone;
    uint8_t bytes[200] = "TZif2";
    (void)state;
    for (size_t i = 0; i < sizeof(rules) / sizeof(rules[0]); i++) {
        zone = (struct zone){0};
        assert_true(zone_add_step(&zone, INT64_MIN, 3600));
        assert_false(zone_add_rule(&zone, rules[i]));
    }
    for (size_t nbytes = 0; nbytes <= sizeof(bytes); nbytes++) {
        zone = (struct zone){0};
        assert_false(zone_parse(&zone, bytes, nbytes));
    }
    memset(bytes + 20, 0xff, sizeof(bytes) - 20);
    zone = (struct zone){0};
    assert_false(zone_parse(&zone, bytes, sizeof(bytes)));
}

static void check_refused(const struct zone *zone, const char *shown, const char *why,
                          const char *first)
{
    int64_t local = time_of(shown), back;
    struct view view = {.type = DK_TIMESTAMP, .nrows = 1, .data = &local};
    dk_error err = {0};
    assert_int_equal(zone_to_utc(zone, &view, &back, &err), DK_EINVAL);
    assert_non_null(strstr(err.message, why));
    assert_int_equal(zone_first_utc(zone, local), time_of(first));
}

/* Proves that a time that clocks show twice or never is an error, and which the first one is. */
static void test_jumps(void **state)
{
    static struct zone zone;
    (void)state;
    zone_of_rule(&zone, 3600, "CET-1CEST,M3.5.0,M10.5.0/3");
    check_refused(&zone, "2015-10-25 02:30:00", "ambiguous", "2015-10-25 00:30:00");
    check_refused(&zone, "2015-03-29 02:30:00", "nonexistent", "2015-03-29 01:00:00");
    assert_int_equal(zone_first_utc(&zone, time_of("2015-06-01")), time_of("2015-05-31 22:00"));
    zone_of_rule(&zone, -5 * 3600, "EST5EDT,M3.2.0,M11.1.0");
    check_refused(&zone, "2015-03-08 02:00:00", "nonexistent", "2015-03-08 07:00:00");
}

/* Proves that offsets are zones, by Arrow's names and by pandas'. */
static void test_offsets(void **state)
{
    static struct zone zone;
    char text[ZONE_OFFSET_MAX];
    (void)state;
    assert_string_equal(zone_name(zone_called("+05:30", 6)), "UTC+05:30");
    assert_string_equal(zone_arrow_name(zone_of_offset(-19800)), "-05:30");
    assert_string_equal(zone_arrow_name(zone_called("Z", 1)), "UTC");
    assert_int_equal(zone_of_offset(0), zone_called("UTC", 3));
    assert_int_equal(zone_of_offset(17), 0);
    assert_int_equal(zone_called("Europe/Atlantis", 15), 0);
    assert_int_equal(zone_read(&zone, zone_called("-05:30", 6), NULL), DK_OK);
    assert_int_equal(zone_offset_at(&zone, 0), -19800 * NS_PER_SECOND);
    assert_int_equal(zone_print_offset(zone_offset_at(&zone, 0), text), 6);
    assert_string_equal(text, "-05:30");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_rules),
        cmocka_unit_test(test_damaged),
        cmocka_unit_test(test_jumps),
        cmocka_unit_test(test_offsets),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
