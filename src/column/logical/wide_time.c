#include "column/logical/wide_time.h"

#include <inttypes.h>
#include <stdio.h>

#include "column/kernels/cast/number_text.h"
#include "column/kernels/temporal/date_text.h"
#include "column/kernels/temporal/datetime.h"
#include "column/kernels/temporal/zone.h"

#define CYCLE_YEARS 400
#define CYCLE_DAYS  146097 /* a multiple of 7 */
#define FIRST_YEAR  1678   /* of those that nanoseconds hold completely */
#define LAST_YEAR   2261
/* The 28 years from these on, in which no century ends, have every calendar. */
#define PAST_YEARS   1720
#define FUTURE_YEARS 2120

static int32_t first_day(int32_t year)
{
    return (int32_t)days_from_civil(year, 1, 1);
}

/* The neighbours count, too, because a time zone may move a timestamp into them. */
static bool have_same_calendar(int32_t a, int32_t b)
{
    int32_t distance = first_day(a) - first_day(b);
    return distance % 7 == 0 && first_day(a - 1) - first_day(b - 1) == distance &&
           first_day(a + 1) - first_day(b + 1) == distance;
}

/* The year that stands for `year`, and the days from it to `year`. */
static int32_t fold_year(int64_t year, int128 *days)
{
    *days = 0;
    if (year >= FIRST_YEAR && year <= LAST_YEAR)
        return (int32_t)year;
    int64_t cycles = (int64_t)wide_floor_divide(year - 2000, CYCLE_YEARS);
    int32_t near = (int32_t)(year - cycles * CYCLE_YEARS);
    int32_t folded = year < FIRST_YEAR ? PAST_YEARS : FUTURE_YEARS;
    while (!have_same_calendar(near, folded))
        folded++;
    *days = (int128)cycles * CYCLE_DAYS + first_day(near) - first_day(folded);
    return folded;
}

struct folded_time wide_time_fold(dk_type type, int64_t count)
{
    int64_t tick = type_tick_ns(type), ns = 0;
    const int64_t near = INT64_MAX - 2 * NS_PER_DAY;
    if (!__builtin_mul_overflow(count, tick, &ns) && ns > -near && ns < near)
        return (struct folded_time){ns, 0};
    int128 days = wide_floor_divide(count, NS_PER_DAY / tick), shift = 0;
    int64_t cycles = (int64_t)wide_floor_divide(days, CYCLE_DAYS);
    int64_t year =
        civil_from_days((int64_t)(days - (int128)cycles * CYCLE_DAYS)).year + cycles * CYCLE_YEARS;
    int32_t folded = fold_year(year, &shift);
    return (struct folded_time){(int64_t)((int128)count * tick - shift * NS_PER_DAY),
                                year - folded};
}

/* ---- parsing ---- */

/* The year that a string of ISO 8601 begins with; -1: there is none. */
static int leading_year(struct word text)
{
    int year = 0;
    if (text.nbytes < 4 || (text.nbytes > 4 && text.bytes[4] != '-' && text.bytes[4] != '/'))
        return -1;
    for (size_t i = 0; i < 4; i++) {
        if (text.bytes[i] < '0' || text.bytes[i] > '9')
            return -1;
        year = year * 10 + (text.bytes[i] - '0');
    }
    return year;
}

int128 wide_time_fold_year(char digits[4])
{
    char folded[16];
    int128 days = 0;
    int year = leading_year((struct word){digits, 4});
    if (year < 0)
        return 0;
    (void)snprintf(folded, sizeof(folded), "%04d", (int)fold_year(year, &days));
    memcpy(digits, folded, 4);
    return days;
}

static dk_status localize(int32_t number, int64_t *ns, dk_error *err)
{
    struct zone zone;
    int64_t local = *ns;
    DK_TRY(zone_read(&zone, number, err));
    return zone_to_utc(&zone, &(struct view){.type = DK_TIMESTAMP, .nrows = 1, .data = &local}, ns,
                       err);
}

dk_status wide_time_parse(struct word text, int32_t zone, int128 *ns, dk_error *err)
{
    char copy[WIDE_TIME_TEXT_MAX];
    size_t nbytes = text.nbytes < sizeof(copy) ? text.nbytes : 0;
    int ahead = 0;
    int128 days = 0;
    int64_t folded = 0;
    if (nbytes)
        memcpy(copy, text.bytes, nbytes);
    if (nbytes && leading_year(text) >= 0)
        days = wide_time_fold_year(copy);
    if (!nbytes || date_read_alone(copy, nbytes, &folded) != DATE_READ)
        return error_set(err, DK_EPARSE, "cannot read '%.*s' as a timestamp (YYYY-MM-DD HH:MM:SS)",
                         (int)nbytes, nbytes ? text.bytes : "");
    if (zone && !date_find_offset(copy, nbytes, &ahead))
        DK_TRY(localize(zone, &folded, err));
    *ns = folded + days * NS_PER_DAY;
    return DK_OK;
}

/* ---- printing ---- */

static size_t format_duration(dk_type type, int64_t count, char out[WIDE_TIME_TEXT_MAX])
{
    int64_t tick = type_tick_ns(type), fraction = count % (NS_PER_SECOND / tick) * tick;
    return number_format_ticks(count, tick, fraction % 1000 ? 9 : fraction ? 6 : 0, out);
}

size_t wide_time_format(dk_type type, int64_t count, char out[WIDE_TIME_TEXT_MAX])
{
    char near[40];
    dk_type narrow = type_narrowed(type);
    if (type_base(narrow) == DK_DURATION)
        return format_duration(type, count, out);
    struct folded_time time = wide_time_fold(type, count);
    timestamp_format(time.ns, type_is_date(narrow), time.ns % NS_PER_SECOND ? 6 : 0, near);
    int64_t year = leading_year((struct word){near, 4}) + time.years;
    return (size_t)snprintf(out, WIDE_TIME_TEXT_MAX, "%04" PRId64 "%.28s%s", year, near + 4,
                            type_zone(type_plain(narrow)) ? "+00:00" : "");
}
