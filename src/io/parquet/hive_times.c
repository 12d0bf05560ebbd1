#include "io/parquet/hive_times.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "column/kernels/temporal/datetime.h"

/* ---- parts: each takes from `*at` on, and moves it ---- */

static bool take_string(const char **at, const char *wanted)
{
    bool is_there = strncmp(*at, wanted, strlen(wanted)) == 0;
    *at += is_there ? strlen(wanted) : 0;
    return is_there;
}

/* At most 6 digits, so that no sum of such numbers overflows. */
static bool take_number(const char **at, int *out)
{
    const char *begin = *at;
    for (*out = 0; isdigit((unsigned char)**at) && *at - begin < 6; (*at)++)
        *out = *out * 10 + (**at - '0');
    return *at > begin;
}

static bool take_signed(const char **at, int *out)
{
    bool is_negative = take_string(at, "-"), is_number = take_number(at, out);
    *out = is_negative ? -*out : *out;
    return is_number;
}

/* "10:30", "10:30:00" or "10:30:00.25" */
static bool take_clock(const char **at, int64_t *ns)
{
    int hour = 0, minute = 0, second = 0;
    if (!take_number(at, &hour) || !take_string(at, ":") || !take_number(at, &minute) ||
        (take_string(at, ":") && !take_number(at, &second)) || hour > 23 || minute > 59 ||
        second > 59)
        return false;
    *ns = (hour * 3600 + minute * 60 + second) * NS_PER_SECOND;
    if (take_string(at, ".")) {
        for (int64_t unit = NS_PER_SECOND / 10; unit && isdigit((unsigned char)**at); unit /= 10)
            *ns += unit * (*(*at)++ - '0');
    }
    return true;
}

static bool take_date(const char **at, int64_t *days)
{
    int year = 0, month = 0, day = 0;
    return take_signed(at, &year) && take_string(at, "-") && take_number(at, &month) &&
           take_string(at, "-") && take_number(at, &day) && days_from_date(year, month, day, days);
}

/* A date, and perhaps a time of day. */
static bool take_datetime(const char **at, int64_t *days, int64_t *ns)
{
    *ns = 0;
    return take_date(at, days) &&
           (!(take_string(at, " ") || take_string(at, "T")) || take_clock(at, ns));
}

static int64_t floor_divide(int64_t a, int64_t b)
{
    return a / b - (a % b < 0);
}

static int64_t floor_remainder(int64_t a, int64_t b)
{
    return a % b + (a % b < 0 ? b : 0);
}

/* `ndigits` of the fraction; -1: no seconds either. */
static void put_clock(struct text *out, int64_t ns, int ndigits)
{
    int64_t seconds = ns / NS_PER_SECOND, fraction = ns % NS_PER_SECOND;
    text_printf(out, "%02d:%02d", (int)(seconds / 3600), (int)(seconds / 60 % 60));
    if (ndigits >= 0)
        text_printf(out, ":%02d", (int)(seconds % 60));
    for (int i = ndigits; i < 9; i++)
        fraction /= 10;
    if (ndigits > 0)
        text_printf(out, ".%0*d", ndigits, (int)fraction);
}

static void put_date(struct text *out, int64_t days)
{
    struct civil date = civil_from_days(days);
    text_printf(out, "%d-%02d-%02d", date.year, date.month, date.day);
}

/* ---- times of day, durations and timestamps ---- */

void hive_format_time_of_day(struct text *out, int64_t us)
{
    put_clock(out, floor_remainder(us, NS_PER_DAY / 1000) * 1000, us % 1000000 ? 6 : 0);
}

bool hive_parse_time_of_day(const char *string, int64_t *us)
{
    int64_t ns = 0;
    bool is_read = take_clock(&string, &ns) && !*string && ns % 1000 == 0;
    *us = ns / 1000;
    return is_read;
}

bool hive_parse_timestamp(const char *string, bool has_zone, int64_t *ns)
{
    int64_t days = 0, clock = 0, offset = 0;
    if (!take_datetime(&string, &days, &clock))
        return false;
    bool is_behind = *string == '-';
    if (has_zone && !take_string(&string, "Z") &&
        !(take_string(&string, is_behind ? "-" : "+") && take_clock(&string, &offset)))
        return false;
    int64_t seconds = clock / NS_PER_SECOND + (is_behind ? offset : -offset) / NS_PER_SECOND;
    return !*string && timestamp_from_days(days, seconds, clock % NS_PER_SECOND, ns);
}

/* ---- periods ---- */

/* Years and quarters end in one of 12 months, and weeks on one of 7 days. */
enum frequency {
    FREQ_MONTH = 1,
    FREQ_DAY,
    FREQ_HOUR,
    FREQ_BUSINESS_DAY = FREQ_HOUR + 6,
    FREQ_YEAR,
    FREQ_QUARTER = FREQ_YEAR + 12,
    FREQ_WEEK = FREQ_QUARTER + 12,
    FREQ_END = FREQ_WEEK + 7
};

/* From FREQ_HOUR on. */
static const struct {
    int64_t ns;
    int ndigits;
} clock_units[] = {{3600 * NS_PER_SECOND, -1},
                   {60 * NS_PER_SECOND, -1},
                   {NS_PER_SECOND, 0},
                   {1000000, 3},
                   {1000, 6},
                   {1, 9}};

/* 1970-01-01 was a Thursday, and is in week 1 of weeks that end on Sunday. */
static int64_t first_day_of_week(unsigned frequency, int64_t ordinal)
{
    return 7 * ordinal - 10 + (frequency - FREQ_WEEK);
}

void hive_format_period(struct text *out, unsigned frequency, int64_t ordinal)
{
    if (frequency >= FREQ_WEEK) {
        put_date(out, first_day_of_week(frequency, ordinal));
        text_putc(out, '/');
        put_date(out, first_day_of_week(frequency, ordinal) + 6);
    } else if (frequency >= FREQ_QUARTER) {
        text_printf(out, "%lldQ%d", 1970LL + floor_divide(ordinal, 4),
                    (int)floor_remainder(ordinal, 4) + 1);
    } else if (frequency >= FREQ_YEAR) {
        text_printf(out, "%lld", 1970LL + ordinal);
    } else if (frequency == FREQ_BUSINESS_DAY) {
        put_date(out, floor_divide(ordinal + 3, 5) * 7 + floor_remainder(ordinal + 3, 5) - 3);
    } else if (frequency >= FREQ_HOUR) {
        int64_t unit = clock_units[frequency - FREQ_HOUR].ns;
        put_date(out, floor_divide(ordinal, NS_PER_DAY / unit));
        text_putc(out, ' ');
        put_clock(out, floor_remainder(ordinal, NS_PER_DAY / unit) * unit,
                  clock_units[frequency - FREQ_HOUR].ndigits);
    } else if (frequency == FREQ_DAY) {
        put_date(out, ordinal);
    } else {
        text_printf(out, "%lld-%02d", 1970LL + floor_divide(ordinal, 12),
                    (int)floor_remainder(ordinal, 12) + 1);
    }
}

/* A year, or one of its `count` parts. */
static bool parse_part_of_year(const char *string, const char *separator, int count,
                               int64_t *ordinal)
{
    int year = 0, part = 1;
    if (!take_signed(&string, &year) ||
        (count > 1 && !(take_string(&string, separator) && take_number(&string, &part))))
        return false;
    *ordinal = (int64_t)(year - 1970) * count + part - 1;
    return !*string && part >= 1 && part <= count;
}

static bool parse_week(const char *string, unsigned frequency, int64_t *ordinal)
{
    int64_t first = 0, last = 0;
    if (!take_date(&string, &first) || !take_string(&string, "/") || !take_date(&string, &last))
        return false;
    *ordinal = floor_divide(first - first_day_of_week(frequency, 0), 7);
    return !*string && first == first_day_of_week(frequency, *ordinal) && last == first + 6;
}

bool hive_parse_period(const char *string, unsigned frequency, int64_t *ordinal)
{
    int64_t days = 0, ns = 0;
    if (frequency >= FREQ_WEEK)
        return parse_week(string, frequency, ordinal);
    if (frequency >= FREQ_YEAR)
        return parse_part_of_year(string, "Q", frequency >= FREQ_QUARTER ? 4 : 1, ordinal);
    if (frequency <= FREQ_MONTH)
        return parse_part_of_year(string, "-", 12, ordinal);
    if (!take_datetime(&string, &days, &ns) || *string)
        return false;
    if (frequency == FREQ_BUSINESS_DAY) {
        *ordinal = floor_divide(days + 3, 7) * 5 + floor_remainder(days + 3, 7) - 3;
        return !ns && floor_remainder(days + 3, 7) < 5;
    }
    int64_t unit = frequency == FREQ_DAY ? NS_PER_DAY : clock_units[frequency - FREQ_HOUR].ns;
    return ns % unit == 0 && !__builtin_mul_overflow(days, NS_PER_DAY / unit, ordinal) &&
           !__builtin_add_overflow(*ordinal, ns / unit, ordinal);
}
