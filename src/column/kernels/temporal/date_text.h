/* Dates as people and spreadsheets write them: 31.01.2024 21:30, 1/31/2024 9:30 PM, 3 Mar 2024,
 * March 3, 2024, 2024-1-2 9:30, 20240102T093000, 2024-01-02 09:30:00+01,
 * Wed Jan 31 10:00:00 2024. 24:00 is the end of a day.
 *
 * A text alone does not always say which number is the day. The form of a column says it, and is
 * found from many texts (date_guess_add()); every text of the column is then read in this form or
 * not at all. English names of months only, in any locale. */
#ifndef COLUMN_KERNELS_DATE_TEXT_H
#define COLUMN_KERNELS_DATE_TEXT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum date_order { DATE_YEAR_FIRST, DATE_DAY_FIRST, DATE_MONTH_FIRST, DATE_ORDER_COUNT };

/* All zero: ISO 8601 and whatever else begins with the year in four digits. */
struct date_form {
    uint8_t order;  /* enum date_order */
    bool is_named;  /* the month is a name */
    bool is_short;  /* the year has two digits: 69 to 99 are of the 20th century, as for strptime */
    bool has_half;  /* times count hours from 1 to 12 and end in AM or PM */
    char separator; /* of the parts of the date: '.', '/', '-', ' '; 0: none */
    uint8_t nclocks; /* numbers in the time, for date_form_text(): 0 to 3, and 4 with a fraction */
    /* Nothing told day and month apart: the order is assumed. */
    bool is_assumed;
    /* Of dates with a zone: texts may tell any offset from UTC, not only that of the zone. */
    bool has_any_offset;
    bool is_ctime; /* for date_form_text(): the year stands behind the time */
    /* No text has shown a form, and none was given: that of ISO 8601 is only tried. */
    bool is_unknown;
    /* Its text is no format for all that were seen: only some have seconds, or they have more than
     * it says. Those that begin with the year or name the month are not examined, and count so. */
    bool is_loose;
};

/* False for bytes that are no form. */
bool date_form_is_valid(const struct date_form *form);

#define DATE_FORM_TEXT_MAX 40
/* The form in strptime's words: "%d.%m.%Y %H:%M". */
void date_form_text(const struct date_form *form, char out[DATE_FORM_TEXT_MAX]);

/* What a year of two digits lacks. */
static inline int date_century_of(int year)
{
    return year < 69 ? 2000 : 1900;
}

enum date_result {
    DATE_READ,
    DATE_NONE,   /* it is no date of this form */
    DATE_OUTSIDE /* a date that does not fit into 64 bits of nanoseconds */
};

/* Reads the text, which has no blanks around it, to nanoseconds since 1970; a time zone is taken
 * off, which gives UTC. As for pandas, a leap second is the first of the next minute. */
enum date_result date_read(const struct date_form *form, const char *text, size_t nbytes,
                           int64_t *out_ns);

/* Reads a text that is alone: one that begins with the year or names the month. Others may mean two
 * days. As for pandas, none has a leap second. */
enum date_result date_read_alone(const char *text, size_t nbytes, int64_t *out_ns);

struct date_reading {
    struct date_form form; /* that the text shows */
    int64_t seconds;       /* since 1970, of any year; in UTC if it has an offset */
    int64_t ns;            /* after them */
    bool has_offset;
    int ahead; /* of UTC, in seconds */
};

/* Reads a text of any form, without a leap second. `prefers_day` decides where the form is assumed.
 * False: it is no date. */
bool date_read_own_form(const char *text, size_t nbytes, bool prefers_day,
                        struct date_reading *out);

/* Whether the text has this form, and names a day that its month has not, such as 2024-02-30. */
bool date_lacks_day(const struct date_form *form, const char *text, size_t nbytes);

/* How many characters at the end of a text that is a date tell how far its clocks are ahead of UTC,
 * and these seconds: "...Z", "...+01:00". 0: it does not tell it. */
size_t date_offset_length(const char *text, size_t nbytes, int *ahead);

static inline bool date_find_offset(const char *text, size_t nbytes, int *ahead)
{
    return date_offset_length(text, nbytes, ahead) != 0;
}

/* What the texts of one column have shown so far; start with `{0}`. */
struct date_guess {
    struct date_form form; /* of the first text that is a date */
    bool is_known;
    uint8_t first; /* number of this text, and the last one, if its year has two digits */
    uint8_t last;
    bool first_varies; /* another text has another one */
    bool last_varies;
    uint64_t signs; /* a hash of what stands between the numbers of the first text */
    bool has_nanoseconds;
    /* Which offsets from UTC there were, in seconds; `lacks_offset`: a text had none. */
    bool has_offset;
    bool lacks_offset;
    bool offset_varies;
    int ahead;
};

/* Whether no further text can change how texts are read. */
static inline bool date_guess_is_final(const struct date_guess *guess)
{
    const struct date_form *form = &guess->form;
    return guess->is_known && !form->is_assumed && form->nclocks &&
           (!form->is_short || form->is_named);
}

/* Whether 24/01/31 and the like seem to begin with the year, which is not read so. */
static inline bool date_guess_is_year_first(const struct date_guess *guess)
{
    return guess->last_varies && !guess->first_varies;
}

/* Looks at another text of the column. While none tells day and month apart, the month is assumed
 * to stand first of two numbers. */
void date_guess_add(struct date_guess *guess, const char *text, size_t nbytes);

#endif
