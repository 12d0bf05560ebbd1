/* Taking characters, numbers and names off the front of a text that may be a date. Letters match in
 * either case, names are English: nothing depends on the locale. */
#ifndef COLUMN_KERNELS_DATE_SCAN_H
#define COLUMN_KERNELS_DATE_SCAN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/plain.h"

#define DATE_NAME_MAX 10

/* In lower case, from January and from Monday. */
extern const char MONTH_NAMES[12][DATE_NAME_MAX];
extern const char WEEKDAY_NAMES[7][DATE_NAME_MAX];

/* What is left of a text. */
struct rest {
    const char *at;
    const char *end;
};

static inline bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

/* The next character; 0 at the end. */
static inline char peek(const struct rest *rest)
{
    return rest->at < rest->end ? *rest->at : '\0';
}

/* Takes the character `c`, a lower-case one for letters, if it comes next. */
static inline bool take(struct rest *rest, char c)
{
    bool is_next = rest->at < rest->end && plain_lower(*rest->at) == c;
    rest->at += is_next;
    return is_next;
}

/* Takes U+00A0 or U+202F, which stands before AM and PM since CLDR 42, if it comes next. */
static inline bool take_no_break_space(struct rest *rest)
{
    ptrdiff_t left = rest->end - rest->at;
    if (left >= 2 && memcmp(rest->at, "\xc2\xa0", 2) == 0)
        rest->at += 2;
    else if (left >= 3 && memcmp(rest->at, "\xe2\x80\xaf", 3) == 0)
        rest->at += 3;
    else
        return false;
    return true;
}

/* Takes up to `most` digits, at most 9, and gives their number; returns how many there were. */
static inline int take_number(struct rest *rest, int most, int *out)
{
    int ndigits = 0;
    *out = 0;
    for (; ndigits < most && is_digit(peek(rest)); ndigits++)
        *out = *out * 10 + (*rest->at++ - '0');
    return ndigits;
}

/* Take a name, which may be cut behind its third letter or later. Return its number, January or
 * Monday being 1, or 0 when there is none. */
int take_month(struct rest *rest);
int take_weekday(struct rest *rest);

/* Takes Z, UTC, GMT, or +HH[[:]MM], to the seconds that local time is ahead of UTC. */
bool take_zone(struct rest *rest, int *ahead);

#endif
