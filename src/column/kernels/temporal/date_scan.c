#include "column/kernels/temporal/date_scan.h"

#include <stddef.h>

const char MONTH_NAMES[12][DATE_NAME_MAX] = {"january",   "february", "march",    "april",
                                             "may",       "june",     "july",     "august",
                                             "september", "october",  "november", "december"};
const char WEEKDAY_NAMES[7][DATE_NAME_MAX] = {"monday", "tuesday",  "wednesday", "thursday",
                                              "friday", "saturday", "sunday"};

static int take_name(struct rest *rest, const char (*names)[DATE_NAME_MAX], int count)
{
    const char *end = rest->at;
    while (end < rest->end && plain_is_letter(*end))
        end++;
    size_t nletters = (size_t)(end - rest->at);
    if (nletters < 3 || nletters >= DATE_NAME_MAX)
        return 0;
    for (int i = 0; i < count; i++) {
        size_t same = 0;
        while (same < nletters && plain_lower(rest->at[same]) == names[i][same])
            same++;
        if (same < nletters)
            continue;
        rest->at = end;
        return i + 1;
    }
    return 0;
}

int take_month(struct rest *rest)
{
    return take_name(rest, MONTH_NAMES, 12);
}

int take_weekday(struct rest *rest)
{
    return take_name(rest, WEEKDAY_NAMES, 7);
}

static bool take_utc(struct rest *rest)
{
    struct rest after = *rest;
    bool is_utc =
        take(&after, 'z') || (take(&after, 'u') && take(&after, 't') && take(&after, 'c'));
    if (!is_utc) {
        after = *rest;
        is_utc = take(&after, 'g') && take(&after, 'm') && take(&after, 't');
    }
    if (is_utc)
        *rest = after;
    return is_utc;
}

bool take_zone(struct rest *rest, int *ahead)
{
    int hour, minute = 0;
    *ahead = 0;
    if (take_utc(rest))
        return true;
    bool is_behind = take(rest, '-');
    if ((!is_behind && !take(rest, '+')) || take_number(rest, 2, &hour) != 2 || hour > 23)
        return false;
    bool has_minute = take(rest, ':') || is_digit(peek(rest));
    if (has_minute && (take_number(rest, 2, &minute) != 2 || minute > 59))
        return false;
    *ahead = (hour * 3600 + minute * 60) * (is_behind ? -1 : 1);
    return true;
}
