/* Ticks at round times: full minutes, days, Mondays, firsts of a month. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "column/kernels/temporal/datetime.h"
#include "plot/steps.h"
#include "plot/ticks.h"

#define MINUTE     (60 * NS_PER_SECOND)
#define HOUR       (60 * MINUTE)
#define WEEK       (7 * NS_PER_DAY)
#define MONTH_DAYS 30.44
#define MONDAY     (4 * NS_PER_DAY) /* the first one since 1970 */

/* The distance of ticks: a fixed time, or months. */
struct step {
    int64_t ns;      /* 0: months */
    int32_t nmonths; /* 12 and more are years */
};

static const int64_t fixed_steps[] = {
    NS_PER_SECOND,
    2 * NS_PER_SECOND,
    5 * NS_PER_SECOND,
    10 * NS_PER_SECOND,
    15 * NS_PER_SECOND,
    30 * NS_PER_SECOND,
    MINUTE,
    2 * MINUTE,
    5 * MINUTE,
    10 * MINUTE,
    15 * MINUTE,
    30 * MINUTE,
    HOUR,
    2 * HOUR,
    3 * HOUR,
    6 * HOUR,
    12 * HOUR,
    NS_PER_DAY,
    2 * NS_PER_DAY,
    4 * NS_PER_DAY,
    WEEK,
    2 * WEEK,
};

static struct step choose_step(double span_ns, int most)
{
    double least = span_ns / most;
    if (least <= 0.5e9)
        return (struct step){.ns = (int64_t)fmax(1, round_step(span_ns, most))};
    for (size_t i = 0; i < sizeof(fixed_steps) / sizeof(fixed_steps[0]); i++)
        if ((double)fixed_steps[i] >= least)
            return (struct step){.ns = fixed_steps[i]};
    double nmonths = least / (MONTH_DAYS * (double)NS_PER_DAY);
    for (int32_t n = 1; n <= 6; n += n < 3 ? 1 : 3)
        if (n >= nmonths)
            return (struct step){.nmonths = n};
    double nyears = span_ns / (MONTH_DAYS * 12 * (double)NS_PER_DAY);
    return (struct step){.nmonths = 12 * (int32_t)fmax(1, round_step(nyears, most))};
}

/* ---- what is written ---- */

static const char *const months[] = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                     "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};

/* Seconds with the digits that tell multiples of `step_ns` apart. */
static void write_seconds(int64_t in_minute_ns, int64_t step_ns, char out[TICK_LABEL_MAX])
{
    int ndigits = 9;
    int64_t unit = 1;
    for (; step_ns % (unit * 10) == 0; unit *= 10)
        ndigits--;
    snprintf(out, TICK_LABEL_MAX, "%lld.%0*lld s", (long long)(in_minute_ns / NS_PER_SECOND),
             ndigits, (long long)(in_minute_ns % NS_PER_SECOND / unit));
}

/* Writes the smallest part of a date that ticks differ in as the label, the others as its context.
 */
static void write_date(int64_t ns, struct step step, struct tick *tick)
{
    int64_t in_day = ns % NS_PER_DAY;
    in_day += in_day < 0 ? NS_PER_DAY : 0;
    int64_t days = ns / NS_PER_DAY - (ns % NS_PER_DAY < 0);
    struct civil date = civil_from_days(days);
    int hour = (int)(in_day / HOUR), minute = (int)(in_day / MINUTE % 60);
    char *label = tick->label, *context = tick->context;
    size_t most = sizeof(tick->context);
    if (step.nmonths >= 12) {
        snprintf(label, TICK_LABEL_MAX, "%d", date.year);
    } else if (step.nmonths) {
        snprintf(label, TICK_LABEL_MAX, "%s", months[date.month - 1]);
        snprintf(context, most, "%d", date.year);
    } else if (step.ns >= NS_PER_DAY) {
        snprintf(label, TICK_LABEL_MAX, "%d %s", date.day, months[date.month - 1]);
        snprintf(context, most, "%d", date.year);
    } else if (step.ns >= NS_PER_SECOND) {
        snprintf(label, TICK_LABEL_MAX, "%02d:%02d", hour, minute);
        if (step.ns < MINUTE)
            snprintf(label + 5, TICK_LABEL_MAX - 5, ":%02d", (int)(in_day / NS_PER_SECOND % 60));
        snprintf(context, most, "%d %s %d", date.day, months[date.month - 1], date.year);
    } else {
        write_seconds(in_day % MINUTE, step.ns, label);
        snprintf(context, most, "%d %s %d %02d:%02d", date.day, months[date.month - 1], date.year,
                 hour, minute);
    }
}

static bool add_date(const struct axis *axis, int64_t ns, struct step step, struct ticks *out)
{
    double place = span_ns(axis->origin_ns, ns);
    if (place > axis->hi || out->count == TICKS_MOST)
        return false;
    if (place < axis->lo)
        return true;
    struct tick *tick = &out->list[out->count++];
    *tick = (struct tick){.place = place};
    write_date(ns, step, tick);
    return true;
}

/* ---- where ticks stand ---- */

/* The date at a place, or the first or last one that there is. */
static int64_t date_at(const struct axis *axis, double place)
{
    if (place < 0)
        return axis->origin_ns < INT64_MIN + 1 - (int64_t)place ? INT64_MIN + 1
                                                                : axis->origin_ns + (int64_t)place;
    uint64_t room = (uint64_t)INT64_MAX - (uint64_t)axis->origin_ns;
    return place >= (double)room ? INT64_MAX
                                 : (int64_t)((uint64_t)axis->origin_ns + (uint64_t)place);
}

static void add_fixed(const struct axis *axis, struct step step, struct ticks *out)
{
    int64_t ns = date_at(axis, axis->lo);
    int64_t behind = (ns % step.ns - (step.ns % WEEK == 0 ? MONDAY : 0)) % step.ns;
    behind += behind < 0 ? step.ns : 0;
    if (behind && __builtin_add_overflow(ns, step.ns - behind, &ns))
        return;
    while (add_date(axis, ns, step, out))
        if (__builtin_add_overflow(ns, step.ns, &ns))
            return;
}

static void add_months(const struct axis *axis, struct step step, struct ticks *out)
{
    int64_t first = date_at(axis, axis->lo);
    struct civil date = civil_from_days(first / NS_PER_DAY - (first % NS_PER_DAY < 0));
    int32_t month = date.year * 12 + date.month - 1;
    for (month -= month % step.nmonths;; month += step.nmonths) {
        int64_t ns = 0;
        int64_t days = days_from_civil(month / 12, month % 12 + 1, 1);
        bool is_date = timestamp_from_days(days, 0, 0, &ns);
        if ((!is_date && days > 0) || (is_date && !add_date(axis, ns, step, out)))
            return;
    }
}

void ticks_of_dates(const struct axis *axis, int most, struct ticks *out)
{
    struct step step = choose_step(axis->hi - axis->lo, most);
    if (step.ns)
        add_fixed(axis, step, out);
    else
        add_months(axis, step, out);
}
