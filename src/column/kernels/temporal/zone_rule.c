/* The rules by which clocks change every year, as POSIX writes them in TZ:
 * "EST5EDT,M3.2.0,M11.1.0".
 */
#include <string.h>

#include "column/kernels/temporal/datetime.h"
#include "column/kernels/temporal/zone.h"

#define LAST_YEAR 2262

/* The day on which clocks change, and the time, which may be on another one. */
struct change {
    char kind; /* 'M': the day of a week in a month; 'J': of the year, without the 29th of February;
                * 0: of the year, from 0 */
    int64_t month, week, day;
    int64_t seconds;
};

static bool read_whole(const char **at, int64_t *out)
{
    const char *start = *at;
    for (*out = 0; **at >= '0' && **at <= '9' && *at - start < 4; (*at)++)
        *out = 10 * *out + (**at - '0');
    return *at != start;
}

/* "CET" or "<+03>" */
static bool skip_name(const char **at)
{
    const char *start = *at;
    if (**at == '<') {
        *at = strchr(*at, '>');
        return *at && *(*at)++;
    }
    while ((**at >= 'A' && **at <= 'Z') || (**at >= 'a' && **at <= 'z'))
        (*at)++;
    return *at != start;
}

/* "-3:30" */
static bool read_clock(const char **at, int64_t *out)
{
    bool is_negative = **at == '-';
    int64_t unit = 3600, part;
    *at += **at == '-' || **at == '+';
    if (!read_whole(at, &part))
        return false;
    for (*out = part * unit; **at == ':' && unit > 1; *out += part * unit) {
        (*at)++;
        unit /= 60;
        if (!read_whole(at, &part))
            return false;
    }
    *out = is_negative ? -*out : *out;
    return true;
}

/* ",M3.5.0/2" */
static bool read_change(const char **at, struct change *out)
{
    *out = (struct change){.seconds = 2 * 3600};
    if (*(*at)++ != ',')
        return false;
    if (**at == 'M' || **at == 'J')
        out->kind = *(*at)++;
    if (out->kind == 'M' && !(read_whole(at, &out->month) && *(*at)++ == '.' &&
                              read_whole(at, &out->week) && *(*at)++ == '.'))
        return false;
    if (!read_whole(at, &out->day) || (out->kind == 'M' && (out->month < 1 || out->month > 12)))
        return false;
    if (**at != '/')
        return true;
    (*at)++;
    return read_clock(at, &out->seconds);
}

static int64_t day_of(const struct change *change, int32_t year)
{
    int64_t first = days_from_civil(year, 1, 1);
    bool is_leap = days_from_civil(year + 1, 1, 1) - first == 366;
    if (change->kind == 'J')
        return first + change->day - 1 + (is_leap && change->day >= 60);
    if (change->kind != 'M')
        return first + change->day;
    int32_t month = (int32_t)change->month;
    int64_t begin = days_from_civil(year, month, 1);
    int64_t end = days_from_civil(year + month / 12, month % 12 + 1, 1);
    int64_t weekday = ((begin + 4) % 7 + 7) % 7; /* 1970-01-01 was a Thursday, and Sunday is 0 */
    int64_t day = begin + (change->day - weekday + 7) % 7 + 7 * (change->week - 1);
    return day < end ? day : day - 7;
}

static bool add_behind(struct zone *zone, int64_t start_s, int64_t offset_s)
{
    int64_t last = zone->starts[zone->count - 1];
    bool is_behind = zone->count == 1 || start_s > last / NS_PER_SECOND;
    return !is_behind || zone_add_step(zone, start_s, offset_s);
}

bool zone_add_rule(struct zone *zone, const char *rule)
{
    int64_t usual, summer;
    struct change begin, end;
    if (!skip_name(&rule) || !read_clock(&rule, &usual))
        return false;
    usual = -usual;
    if (!*rule) /* clocks do not change any more, as the last step says already */
        return true;
    summer = -usual - 3600;
    if (!skip_name(&rule) || (*rule != ',' && !read_clock(&rule, &summer)))
        return false;
    summer = -summer;
    if (!read_change(&rule, &begin) || !read_change(&rule, &end) || *rule)
        return false;
    int32_t year = 1970;
    if (zone->count > 1 && zone->starts[zone->count - 1] > 0)
        year = civil_from_days(zone->starts[zone->count - 1] / NS_PER_DAY).year;
    for (; year <= LAST_YEAR; year++) {
        int64_t to_summer = day_of(&begin, year) * 86400 + begin.seconds - usual;
        int64_t to_usual = day_of(&end, year) * 86400 + end.seconds - summer;
        bool is_first = to_summer < to_usual;
        if (!add_behind(zone, is_first ? to_summer : to_usual, is_first ? summer : usual) ||
            !add_behind(zone, is_first ? to_usual : to_summer, is_first ? usual : summer))
            return false;
    }
    return true;
}
