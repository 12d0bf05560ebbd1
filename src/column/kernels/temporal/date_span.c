#include "column/kernels/temporal/date_span.h"

#include <string.h>

#include "column/kernels/temporal/date_scan.h"
#include "column/kernels/temporal/date_text.h"
#include "column/kernels/temporal/datetime.h"

#define DAYS_MAX 106751 /* that int64 nanoseconds hold before and after 1970 */

static bool is_end(const struct rest *rest)
{
    return rest->at == rest->end;
}

/* All from day `begin` up to, and without, day `end`. What does not fit is cut off. */
static bool span_of_days(int64_t begin, int64_t end, struct date_span *out)
{
    if (begin > DAYS_MAX || end < -DAYS_MAX)
        return false;
    out->first_ns = begin < -DAYS_MAX ? INT64_MIN + 1 : begin * NS_PER_DAY;
    out->last_ns = end > DAYS_MAX ? INT64_MAX : end * NS_PER_DAY - 1;
    out->unit_ns = end - begin == 1 ? NS_PER_DAY : 0;
    return true;
}

/* `count` months from `month` on. */
static bool span_of_months(int year, int month, int count, struct date_span *out)
{
    int next = month + count;
    if (month < 1 || month > 12)
        return false;
    return span_of_days(days_from_civil(year, month, 1),
                        days_from_civil(year + (next > 12), next > 12 ? next - 12 : next, 1), out);
}

/* The digits of a second behind the point; the unit is that of the last group of three. */
static bool take_fraction(struct rest *rest, int64_t *ns, int64_t *unit_ns)
{
    int ndigits = 0;
    int64_t place = NS_PER_SECOND;
    for (; ndigits < 9 && is_digit(peek(rest)); ndigits++) {
        place /= 10;
        *ns += (*rest->at++ - '0') * place;
    }
    *unit_ns = ndigits > 6 ? 1 : ndigits > 3 ? 1000 : 1000000;
    return ndigits > 0;
}

/* HH[:MM[:SS[.fraction]]], to the end of the text. */
static bool take_time(struct rest *rest, int64_t *ns, int64_t *unit_ns)
{
    static const int most[] = {23, 59, 59};
    static const int64_t units[] = {3600 * NS_PER_SECOND, 60 * NS_PER_SECOND, NS_PER_SECOND};
    *ns = 0;
    for (int i = 0; i < 3; i++) {
        int number = 0;
        if (take_number(rest, 2, &number) == 0 || number > most[i])
            return false;
        *ns += number * units[i];
        *unit_ns = units[i];
        if (i == 2 && take(rest, '.') && !take_fraction(rest, ns, unit_ns))
            return false;
        if (is_end(rest))
            return true;
        if (!take(rest, ':'))
            return false;
    }
    return false;
}

/* A day and perhaps a time, to the end of the text. */
static bool read_day(struct rest *rest, int year, int month, int day, struct date_span *out)
{
    int64_t days, ns, unit_ns;
    if (!days_from_date(year, month, day, &days) || !span_of_days(days, days + 1, out))
        return false;
    if (is_end(rest))
        return true;
    if ((!take(rest, 't') && !take(rest, ' ')) || !take_time(rest, &ns, &unit_ns))
        return false;
    if (days <= -DAYS_MAX || days >= DAYS_MAX) /* the first and the last day are not whole */
        return false;
    *out = (struct date_span){days * NS_PER_DAY + ns, days * NS_PER_DAY + ns + unit_ns - 1, unit_ns,
                              false};
    return true;
}

/* What begins with the year in four digits, or with YYYYMMDD. */
static bool read_from_year(struct rest *rest, struct date_span *out)
{
    int year = 0, month = 0, day = 0;
    if (take_number(rest, 4, &year) != 4)
        return false;
    if (is_end(rest))
        return span_of_months(year, 1, 12, out);
    if (is_digit(peek(rest)))
        return take_number(rest, 2, &month) == 2 && take_number(rest, 2, &day) == 2 &&
               read_day(rest, year, month, day, out);
    char separator = peek(rest);
    bool is_separated = take(rest, '-') || take(rest, '/');
    if (take(rest, 'q'))
        return take_number(rest, 1, &month) == 1 && month <= 4 && is_end(rest) &&
               span_of_months(year, month * 3 - 2, 3, out);
    if (!is_separated || !take_number(rest, 2, &month))
        return false;
    if (is_end(rest))
        return span_of_months(year, month, 1, out);
    return take(rest, separator) && take_number(rest, 2, &day) &&
           read_day(rest, year, month, day, out);
}

/* "May 2015" */
static bool read_named_month(struct rest rest, struct date_span *out)
{
    int year = 0, month = take_month(&rest);
    while (take(&rest, ' ') || take(&rest, ',')) {
    }
    return month && take_number(&rest, 4, &year) == 4 && is_end(&rest) &&
           span_of_months(year, month, 1, out);
}

/* Any other date that has only one meaning: how exact it is shows in its colons. */
static bool read_named_day(const char *text, size_t nbytes, struct date_span *out)
{
    int64_t ns = 0, unit_ns = NS_PER_DAY;
    if (date_read_alone(text, nbytes, &ns) != DATE_READ)
        return false;
    const char *colon = memchr(text, ':', nbytes);
    if (colon)
        unit_ns = memchr(colon + 1, ':', (size_t)(text + nbytes - colon - 1)) ? NS_PER_SECOND
                                                                              : 60 * NS_PER_SECOND;
    *out = (struct date_span){ns, ns + unit_ns - 1, unit_ns, false};
    return ns <= INT64_MAX - unit_ns;
}

/* What clocks show. */
static bool read_local(const char *text, size_t nbytes, struct date_span *out)
{
    struct rest rest = {text, text + nbytes};
    *out = (struct date_span){0};
    if (read_from_year(&rest, out))
        return true;
    rest = (struct rest){text, text + nbytes};
    return read_named_month(rest, out) || read_named_day(text, nbytes, out);
}

bool date_span_read(const char *text, size_t nbytes, struct date_span *out)
{
    int ahead = 0;
    size_t noffset = date_offset_length(text, nbytes, &ahead);
    if (!noffset)
        return read_local(text, nbytes, out);
    nbytes -= noffset;
    while (nbytes && text[nbytes - 1] == ' ')
        nbytes--;
    int64_t ahead_ns = ahead * NS_PER_SECOND;
    if (!read_local(text, nbytes, out))
        return false;
    out->has_offset = true;
    return !__builtin_sub_overflow(out->first_ns, ahead_ns, &out->first_ns) &&
           !__builtin_sub_overflow(out->last_ns, ahead_ns, &out->last_ns);
}
