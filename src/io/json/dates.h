/* Dates in JSON: the strings that are dates, and the columns that pandas takes for dates.
 *
 * A string such as 03/02/2024 may mean two days. A column has one order of day and month for each
 * separator, so that no block or file is read in another. */
#ifndef IO_JSON_DATES_H
#define IO_JSON_DATES_H

#include "base/json_line.h"
#include "column/fixed16.h"

/* Numbers are taken for dates if they are later than this many units since 1970. */
#define JSON_LEAST_TIME 31536000

/* Sets of the separators between numbers of day and month, a bit for each. */
struct json_orders {
    uint8_t day_first;
    uint8_t month_first;
};

struct json_date {
    int128 ns; /* since 1970, in UTC if it has an offset */
    bool has_offset;
    int ahead; /* of UTC, in seconds */
    /* The orders in which it can be read: none if it begins with the year or names the month. */
    struct json_orders orders;
};

/* Whether the value is a string with a date. One that may mean two days has the day first if its
 * separator is in `day_first`. */
bool json_date_read(const struct json_value *value, uint8_t day_first, struct json_date *out);
/* Whether the date is certain in a column with these orders, and does not contradict them. */
bool json_date_has_order(const struct json_date *date, struct json_orders orders);
/* Whether the value is a string that stands for a missing timestamp: "", "NaT" or "nan". */
bool json_date_is_blank(const struct json_value *value);

static inline bool json_date_is_far(const struct json_date *date)
{
    return date->ns <= INT64_MIN || date->ns > INT64_MAX;
}

/* What the values of a column have shown so far; start with `{0}`. */
struct json_dates {
    size_t nvalues; /* that are not null */
    size_t nblanks;
    size_t nstrings;       /* that are not blank */
    size_t ndates;         /* of those */
    size_t niso;           /* dates that begin like 2024- and have no escapes */
    size_t nquoted;        /* strings that are numbers; 20240131 is also a date */
    size_t nquoted_epochs; /* integers after JSON_LEAST_TIME among them */
    size_t nepochs;        /* numbers after JSON_LEAST_TIME without quotes */
    bool has_nulls;        /* for the caller to set, since a line may lack the key */
    bool has_far;          /* a date is outside the range of nanoseconds */
    bool has_nanoseconds;
    bool has_offset, lacks_offset, offset_varies;
    int ahead;
    uint8_t ambiguous;        /* the separators of dates that may mean two days */
    struct json_orders shown; /* by those that mean one */
};

/* `number` is what the value is as a number; NULL: it is none. */
void json_dates_see(struct json_dates *seen, const struct json_value *value, const double *number);

/* Whether pandas makes timestamps of such values, if their offsets agree. */
bool json_dates_are_all(const struct json_dates *seen);
/* Whether the column has numbers that count units since 1970, if it has timestamps. */
bool json_dates_have_epochs(const struct json_dates *seen);
/* The month comes first unless a date shows otherwise. Where dates show both, there is no order. */
struct json_orders json_dates_orders(const struct json_dates *seen);

/* The separators whose order no date has shown. */
static inline uint8_t json_dates_assumed(const struct json_dates *seen)
{
    return seen->ambiguous & (uint8_t) ~(seen->shown.day_first | seen->shown.month_first);
}

static inline bool json_dates_have_both_orders(const struct json_dates *seen)
{
    return seen->shown.day_first & seen->shown.month_first;
}

static inline bool json_dates_are_blank(const struct json_dates *seen)
{
    return seen->nblanks && seen->nblanks == seen->nvalues;
}

static inline bool json_dates_are_standard(const struct json_dates *seen)
{
    return seen->niso == seen->nvalues || seen->nepochs == seen->nvalues;
}

/* Whether a value that fits the column may still change how it is read, and whether this one does.
 */
bool json_dates_are_open(const struct json_dates *seen);
bool json_dates_change(const struct json_dates *seen, const struct json_value *value);

#endif
