/* Nothing is compared with the end of the text before it has been read: whoever runs past it, into
 * what stands behind, does not arrive there. */
#include "column/kernels/temporal/date_numbers.h"

#include "column/kernels/temporal/datetime.h"

static inline unsigned digit_at(const char *text)
{
    return (unsigned char)*text - (unsigned)'0';
}

/* One or two digits. Returns where they end; NULL: there are none. */
static inline const char *read_short(const char *at, unsigned *out)
{
    unsigned first = digit_at(at), second = digit_at(at + 1);
    if (first > 9)
        return NULL;
    *out = second > 9 ? first : first * 10 + second;
    return at + (second > 9 ? 1 : 2);
}

/* "Mar", in any case. */
static inline const char *read_month(const char *at, unsigned *out)
{
    static const char NAMES[12][4] = {"jan", "feb", "mar", "apr", "may", "jun",
                                      "jul", "aug", "sep", "oct", "nov", "dec"};
    for (unsigned i = 0; i < 12; i++) {
        if ((at[0] | 32) == NAMES[i][0] && (at[1] | 32) == NAMES[i][1] &&
            (at[2] | 32) == NAMES[i][2]) {
            *out = i + 1;
            return at + 3;
        }
    }
    return NULL;
}

/* Two digits, or a number above 99. */
static inline unsigned read_pair(const char *at)
{
    unsigned first = digit_at(at), second = digit_at(at + 1);
    return first > 9 || second > 9 ? 100 : first * 10 + second;
}

static inline const char *read_year(const char *at, bool is_short, unsigned *out)
{
    unsigned first = read_pair(at);
    if (first > 99)
        return NULL;
    if (is_short) {
        *out = first + (unsigned)date_century_of((int)first);
        return at + 2;
    }
    unsigned second = read_pair(at + 2);
    *out = first * 100 + second;
    return second > 99 ? NULL : at + 4;
}

/* H:MM[:SS][ AM] to nanoseconds. */
static inline const char *read_clock(const char *at, bool has_half, uint8_t *nclocks, int64_t *ns)
{
    unsigned hour, second = 0;
    at = read_short(at, &hour);
    if (!at || *at != ':')
        return NULL;
    unsigned minute = read_pair(at + 1);
    at += 3;
    *nclocks = 2;
    if (*at == ':') {
        second = read_pair(at + 1);
        at += 3;
        *nclocks = 3;
    }
    if (has_half) {
        bool is_afternoon = at[1] == 'P' || at[1] == 'p';
        if (*at != ' ' || (!is_afternoon && at[1] != 'A' && at[1] != 'a') ||
            (at[2] != 'M' && at[2] != 'm') || hour < 1 || hour > 12)
            return NULL;
        hour = hour % 12 + (is_afternoon ? 12 : 0);
        at += 3;
    }
    *ns = (int64_t)(hour * 3600 + minute * 60 + second) * NS_PER_SECOND;
    return hour < 24 && minute < 60 && second < 60 ? at : NULL;
}

/* The start of the day in nanoseconds; false when there is none, or not every time of it is in
 * range. */
static inline bool find_day(struct date_numbers *last, unsigned year, unsigned month, unsigned day)
{
    /* The highest bit, so that no date has the key 0 of the start. */
    uint32_t key = UINT32_C(1) << 31 | year << 16 | month << 8 | day;
    int64_t days;
    if (key == last->key)
        return true;
    if (!days_from_date((int)year, (int)month, (int)day, &days) ||
        days <= -INT64_MAX / NS_PER_DAY || days >= INT64_MAX / NS_PER_DAY)
        return false;
    *last = (struct date_numbers){key, days * NS_PER_DAY};
    return true;
}

/* YYYYMMDD[THHMM[SS]]. */
static bool read_basic(struct date_numbers *last, const char *text, size_t nbytes, uint8_t *nclocks,
                       int64_t *out_ns)
{
    unsigned year, hour = 0, minute = 0, second = 0;
    bool has_time = nbytes == 13 || nbytes == 15;
    if ((nbytes != 8 && !has_time) || !read_year(text, false, &year))
        return false;
    if (has_time) {
        hour = read_pair(text + 9);
        minute = read_pair(text + 11);
        second = nbytes == 15 ? read_pair(text + 13) : 0;
        if ((text[8] != 'T' && text[8] != ' ') || hour > 23 || minute > 59 || second > 59)
            return false;
    }
    *nclocks = has_time ? (uint8_t)(nbytes - 9) / 2 : 0;
    if (!find_day(last, year, read_pair(text + 4), read_pair(text + 6)))
        return false;
    *out_ns = last->day_ns + (int64_t)(hour * 3600 + minute * 60 + second) * NS_PER_SECOND;
    return true;
}

bool date_read_numbers(struct date_numbers *last, const struct date_form *form, const char *text,
                       size_t nbytes, uint8_t *nclocks, int64_t *out_ns)
{
    const char separator = form->separator, *at = text;
    unsigned year = 0, first, second;
    int64_t clock_ns = 0;
    if (form->is_named && (form->order != DATE_DAY_FIRST || !separator))
        return false;
    if (!separator)
        return form->order == DATE_YEAR_FIRST && !form->has_half &&
               read_basic(last, text, nbytes, nclocks, out_ns);
    if (form->order == DATE_YEAR_FIRST) {
        at = read_year(at, false, &year);
        if (!at || *at++ != separator)
            return false;
    }
    at = read_short(at, &first);
    if (!at || *at++ != separator)
        return false;
    at = form->is_named ? read_month(at, &second) : read_short(at, &second);
    if (!at)
        return false;
    if (form->order != DATE_YEAR_FIRST &&
        (*at++ != separator || !(at = read_year(at, form->is_short, &year))))
        return false;
    *nclocks = 0;
    if (at != text + nbytes &&
        (*at != ' ' || !(at = read_clock(at + 1, form->has_half, nclocks, &clock_ns)) ||
         at != text + nbytes))
        return false;
    bool is_day = form->order == DATE_DAY_FIRST;
    if (!find_day(last, year, is_day ? second : first, is_day ? first : second))
        return false;
    *out_ns = last->day_ns + clock_ns;
    return true;
}
