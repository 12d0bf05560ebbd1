/* A text is cut into parts first, whatever their order; then the form says what they are. */
#include "column/kernels/temporal/date_text.h"

#include <stdio.h>
#include <string.h>

#include "column/kernels/temporal/date_format.h"
#include "column/kernels/temporal/date_scan.h"
#include "column/kernels/temporal/datetime.h"

/* One of the three parts of a date: a number, or a month's name. */
struct part {
    int value;
    int ndigits; /* 0: a name */
};

/* A text that looks like a date. */
struct pieces {
    struct part parts[3];
    char separator;  /* of numbers; 0: none, as in 20240102 */
    bool is_named;   /* one part is a name */
    uint8_t nclocks; /* numbers of the time, and 4 with a fraction */
    bool has_half;   /* AM or PM */
    bool is_ctime;   /* the year stands behind the time */
    bool is_leap;    /* the second is 60 */
    bool has_offset;
    int ahead; /* of UTC, in seconds */
    int hour;
    int64_t seconds; /* since midnight in UTC */
    int64_t ns;
};

static bool take_blanks(struct rest *rest)
{
    const char *start = rest->at;
    while (take(rest, ' ') || take_no_break_space(rest)) {
    }
    return rest->at != start;
}

static int count_digits(const struct rest *rest)
{
    const char *at = rest->at;
    while (at < rest->end && is_digit(*at))
        at++;
    return (int)(at - rest->at);
}

/* ---- cutting ---- */

static bool take_part(struct rest *rest, struct pieces *out, int i)
{
    struct part *part = &out->parts[i];
    part->ndigits = take_number(rest, 4, &part->value);
    if (part->ndigits)
        return true;
    part->value = take_month(rest);
    out->is_named = part->value > 0;
    return out->is_named;
}

/* A sign, blanks, or both in this order. Returns 0 when there is none. */
static char take_separator(struct rest *rest)
{
    char sign = peek(rest);
    bool is_sign = sign == '-' || sign == '/' || sign == '.' || sign == ',';
    rest->at += is_sign;
    if (take_blanks(rest) && !is_sign)
        return ' ';
    return is_sign ? sign : '\0';
}

/* "Sunday, " says nothing new. */
static void skip_weekday(struct rest *rest)
{
    if (take_weekday(rest))
        take_separator(rest);
}

/* YYYYMMDD. */
static bool take_basic(struct rest *rest, struct pieces *out)
{
    for (int i = 0; i < 3; i++)
        out->parts[i].ndigits = take_number(rest, i ? 2 : 4, &out->parts[i].value);
    return true;
}

/* Of a month alone, "2024-03" or "Mar 2024", the first day. */
static bool add_day(struct pieces *out)
{
    struct part *parts = out->parts;
    if (parts[0].ndigits != 4) {
        if (parts[0].ndigits || parts[1].ndigits != 4)
            return false;
        parts[2] = parts[1];
        parts[1] = (struct part){1, 1};
        return true;
    }
    parts[2] = (struct part){1, 1};
    return true;
}

/* The other dates of ISO 8601, which count weeks, or days of the year. */
static bool take_counted(struct rest *rest, struct pieces *out)
{
    static const char *const FORMS[] = {"%G-W%V-%u", "%GW%V%u", "%Y-%j"};
    static const size_t NBYTES[] = {10, 8, 8};
    int64_t ns;
    for (size_t i = 0; i < sizeof(NBYTES) / sizeof(*NBYTES); i++) {
        if ((size_t)(rest->end - rest->at) < NBYTES[i] ||
            date_format_read(FORMS[i], rest->at, NBYTES[i], &ns) != DATE_READ)
            continue;
        struct civil day = civil_from_days((ns - (ns < 0) * (NS_PER_DAY - 1)) / NS_PER_DAY);
        out->parts[0] = (struct part){day.year, 4};
        out->parts[1] = (struct part){day.month, 2};
        out->parts[2] = (struct part){day.day, 2};
        out->separator = '-';
        rest->at += NBYTES[i];
        return true;
    }
    return false;
}

static bool take_date(struct rest *rest, struct pieces *out)
{
    int ndigits = count_digits(rest);
    if (ndigits == 8 || ndigits == 14)
        return take_basic(rest, out);
    if (ndigits == 4 && take_counted(rest, out))
        return true;
    skip_weekday(rest);
    if (!take_part(rest, out, 0))
        return false;
    char first = take_separator(rest);
    if (!take_part(rest, out, 1))
        return false;
    out->separator = first;
    if (rest->at == rest->end)
        return (first || out->is_named) && add_day(out);
    char second = take_separator(rest);
    bool was_named = out->is_named;
    if (!take_part(rest, out, 2) || (was_named && !out->parts[2].ndigits))
        return false;
    out->is_named |= was_named;
    if (!out->is_named)
        return first && first == second && first != ',';
    /* Numbers side by side are apart. */
    return !out->parts[0].ndigits ? second != '\0' : true;
}

/* Digits behind a point; more than nine are cut. */
static bool take_fraction(struct rest *rest, int64_t *ns)
{
    int64_t unit = NS_PER_SECOND / 10;
    const char *start = rest->at;
    for (; is_digit(peek(rest)); rest->at++, unit /= 10)
        *ns += (*rest->at - '0') * unit;
    return rest->at > start;
}

/* H:MM[:SS[.fraction]], HH[MM[SS[.fraction]]]. */
static bool take_clock(struct rest *rest, struct pieces *out)
{
    int minute = 0, second = 0;
    bool is_basic = count_digits(rest) > 2;
    int ndigits = take_number(rest, 2, &out->hour);
    bool has_minute = is_basic || take(rest, ':');
    if (!ndigits || (has_minute && !take_number(rest, 2, &minute)))
        return false;
    bool has_second = has_minute && (is_basic ? is_digit(peek(rest)) : take(rest, ':'));
    if (has_second && !take_number(rest, 2, &second))
        return false;
    bool has_fraction = has_second && (take(rest, '.') || take(rest, ','));
    if (has_fraction && !take_fraction(rest, &out->ns))
        return false;
    out->nclocks = (uint8_t)(1 + has_minute + has_second + has_fraction);
    out->seconds = out->hour * 3600 + minute * 60 + second;
    bool ends_day = out->hour == 24 && has_minute && !minute && !second && !out->ns; /* ISO 8601 */
    out->is_leap = second == 60;
    return (out->hour < 24 || ends_day) && minute < 60 && second <= 60;
}

/* AM or PM, in any case and perhaps with points. */
static bool take_half(struct rest *rest, struct pieces *out)
{
    struct rest before = *rest;
    take_blanks(rest);
    bool is_afternoon = take(rest, 'p');
    if (!is_afternoon && !take(rest, 'a')) {
        *rest = before;
        return true;
    }
    bool has_point = take(rest, '.');
    if (!take(rest, 'm') || (has_point && !take(rest, '.')) || out->hour < 1 || out->hour > 12)
        return false;
    out->has_half = true;
    out->seconds += 3600 * ((is_afternoon ? 12 : 0) - (out->hour == 12 ? 12 : 0));
    return true;
}

static bool take_offset(struct rest *rest, struct pieces *out)
{
    out->has_offset = take_zone(rest, &out->ahead);
    out->seconds -= out->ahead;
    return out->has_offset;
}

/* What stands behind the date: T, blanks or a comma, the time, and perhaps a zone. */
static bool take_time(struct rest *rest, struct pieces *out)
{
    bool is_apart = take(rest, 't');
    if (!is_apart) {
        take(rest, ',');
        is_apart = take_blanks(rest);
    }
    if ((!is_apart && out->separator) || !take_clock(rest, out) || !take_half(rest, out))
        return false;
    take_blanks(rest);
    return rest->at == rest->end || take_offset(rest, out);
}

/* "Wed Jan 31 10:00:00 2024", as ctime() writes, and perhaps a zone behind it, as git does. */
static bool cut_ctime(const char *text, size_t nbytes, struct pieces *out)
{
    struct rest rest = {text, text + nbytes};
    struct part *parts = out->parts;
    *out = (struct pieces){.separator = ' ', .is_ctime = true};
    skip_weekday(&rest);
    if (!take_part(&rest, out, 0) || parts[0].ndigits || !take_blanks(&rest) ||
        !take_part(&rest, out, 1) || !take_blanks(&rest) || !take_clock(&rest, out) ||
        out->nclocks < 2 || !take_blanks(&rest) || !take_part(&rest, out, 2) ||
        parts[2].ndigits != 4)
        return false;
    if (take_blanks(&rest) && !take_offset(&rest, out))
        return false;
    return rest.at == rest.end;
}

static bool cut(const char *text, size_t nbytes, struct pieces *out)
{
    struct rest rest = {text, text + nbytes};
    *out = (struct pieces){.nclocks = 0};
    if (take_date(&rest, out) && (rest.at == rest.end || take_time(&rest, out)) &&
        rest.at == rest.end)
        return true;
    return cut_ctime(text, nbytes, out);
}

/* ---- forms ---- */

static bool begins_with_year(const struct pieces *pieces)
{
    return pieces->parts[0].ndigits == 4;
}

/* The form that the pieces show. */
static struct date_form form_of(const struct pieces *pieces)
{
    const struct part *parts = pieces->parts;
    struct date_form form = {
        .has_half = pieces->has_half, .separator = pieces->separator, .nclocks = pieces->nclocks};
    if (begins_with_year(pieces))
        return form;
    form.is_named = pieces->is_named;
    form.is_ctime = pieces->is_ctime;
    form.is_short = parts[2].ndigits == 2;
    bool is_day = pieces->is_named ? parts[0].ndigits > 0 : parts[0].value > 12;
    form.order = is_day ? DATE_DAY_FIRST : DATE_MONTH_FIRST;
    form.is_assumed = !pieces->is_named && parts[0].value <= 12 && parts[1].value <= 12;
    return form;
}

/* Whether the pieces are of this form, whatever the order of day and month. */
static bool looks_like(const struct date_form *form, const struct pieces *pieces)
{
    if (pieces->nclocks && pieces->has_half != form->has_half)
        return false;
    if (form->order == DATE_YEAR_FIRST || begins_with_year(pieces))
        return form->order == DATE_YEAR_FIRST && begins_with_year(pieces);
    if (pieces->is_named != form->is_named || (pieces->parts[2].ndigits == 2) != form->is_short)
        return false;
    if (form->is_named)
        return (pieces->parts[0].ndigits > 0) == (form->order == DATE_DAY_FIRST);
    return pieces->separator == form->separator;
}

bool date_form_is_valid(const struct date_form *form)
{
    return form->order < DATE_ORDER_COUNT && form->nclocks <= 4;
}

void date_form_text(const struct date_form *form, char out[DATE_FORM_TEXT_MAX])
{
    static const char *const DATES[DATE_ORDER_COUNT][3] = {
        {"%Y", "%m", "%d"}, {"%d", "%m", "%Y"}, {"%m", "%d", "%Y"}};
    static const char *const CLOCKS[2][5] = {
        {"", " %H", " %H:%M", " %H:%M:%S", " %H:%M:%S.%f"},
        {"", " %I %p", " %I:%M %p", " %I:%M:%S %p", " %I:%M:%S.%f %p"}};
    const char *const *parts = DATES[form->order];
    if (form->is_ctime) {
        (void)snprintf(out, DATE_FORM_TEXT_MAX, "%%a %%b %%d%s %%Y", CLOCKS[0][form->nclocks]);
        return;
    }
    /* Years may also come first without separators; these are the usual ones. */
    const char *between = form->separator                  ? (char[]){form->separator, '\0'}
                          : form->order == DATE_YEAR_FIRST ? "-"
                                                           : "";
    bool is_american = form->is_named && form->order == DATE_MONTH_FIRST; /* March 3, 2024 */
    (void)snprintf(out, DATE_FORM_TEXT_MAX, "%s%s%s%s%s%s",
                   form->is_named && parts[0][1] == 'm' ? "%b" : parts[0], between,
                   form->is_named && parts[1][1] == 'm' ? "%b" : parts[1],
                   is_american ? ", " : between, form->is_short ? "%y" : parts[2],
                   CLOCKS[form->has_half][form->nclocks]);
}

/* ---- reading ---- */

/* Where year, month and day stand. */
static const uint8_t PLACES[DATE_ORDER_COUNT][3] = {{0, 1, 2}, {2, 1, 0}, {2, 0, 1}};

static bool days_of(const struct date_form *form, const struct pieces *pieces, int64_t *days)
{
    const uint8_t *places = PLACES[form->order];
    const struct part *year = &pieces->parts[places[0]];
    const struct part *month = &pieces->parts[places[1]];
    const struct part *day = &pieces->parts[places[2]];
    if ((year->ndigits != 4 && year->ndigits != 2) || month->ndigits > 2 || day->ndigits > 2 ||
        !day->ndigits)
        return false;
    int century = year->ndigits == 4 ? 0 : date_century_of(year->value);
    return days_from_date(century + year->value, month->value, day->value, days);
}

static enum date_result value_of(const struct date_form *form, const struct pieces *pieces,
                                 int64_t *out_ns)
{
    int64_t days;
    if (!days_of(form, pieces, &days))
        return DATE_NONE;
    return timestamp_from_days(days, pieces->seconds, pieces->ns, out_ns) ? DATE_READ
                                                                          : DATE_OUTSIDE;
}

enum date_result date_read(const struct date_form *form, const char *text, size_t nbytes,
                           int64_t *out_ns)
{
    struct pieces pieces;
    if (!cut(text, nbytes, &pieces) || !looks_like(form, &pieces))
        return DATE_NONE;
    return value_of(form, &pieces, out_ns);
}

bool date_lacks_day(const struct date_form *form, const char *text, size_t nbytes)
{
    struct pieces pieces;
    int64_t ns;
    if (!cut(text, nbytes, &pieces) || !looks_like(form, &pieces) ||
        value_of(form, &pieces, &ns) != DATE_NONE)
        return false;
    /* As the last of a month that has 31 days it would be one. */
    struct part *day = &pieces.parts[PLACES[form->order][2]];
    struct part *month = &pieces.parts[PLACES[form->order][1]];
    if (month->value < 1 || month->value > 12)
        return false;
    month->value = 1;
    return day->value > 28 && value_of(form, &pieces, &ns) != DATE_NONE;
}

size_t date_offset_length(const char *text, size_t nbytes, int *ahead)
{
    size_t at = nbytes;
    bool has_time = false;
    while (at && nbytes - at < 5 &&
           ((text[at - 1] >= '0' && text[at - 1] <= '9') || text[at - 1] == ':'))
        at--;
    if (at == nbytes) /* Z, UTC, GMT */
        while (at && nbytes - at < 3 && (text[at - 1] | 0x20) >= 'a' &&
               (text[at - 1] | 0x20) <= 'z')
            at--;
    else if (at && (text[at - 1] == '+' || text[at - 1] == '-'))
        at--;
    else
        return 0;
    for (size_t i = 8; i < at; i++) /* else the sign is one of those between year, month and day */
        has_time |= text[i] == ':' || ((text[i] | 0x20) == 't' && !plain_is_letter(text[i - 1]));
    struct rest rest = {text + at, text + nbytes};
    bool is_zone = has_time && at < nbytes && take_zone(&rest, ahead) && rest.at == rest.end;
    return is_zone ? nbytes - at : 0;
}

enum date_result date_read_alone(const char *text, size_t nbytes, int64_t *out_ns)
{
    struct pieces pieces;
    if (timestamp_parse(text, nbytes, out_ns))
        return DATE_READ;
    if (!cut(text, nbytes, &pieces) || pieces.is_leap ||
        (!begins_with_year(&pieces) && !pieces.is_named))
        return DATE_NONE;
    struct date_form form = form_of(&pieces);
    return value_of(&form, &pieces, out_ns);
}

bool date_read_own_form(const char *text, size_t nbytes, bool prefers_day, struct date_reading *out)
{
    struct pieces pieces;
    int64_t days;
    if (!cut(text, nbytes, &pieces) || pieces.is_leap)
        return false;
    struct date_form form = form_of(&pieces);
    if (form.is_assumed && prefers_day)
        form.order = DATE_DAY_FIRST;
    if (!days_of(&form, &pieces, &days))
        return false;
    *out = (struct date_reading){form, days * (NS_PER_DAY / NS_PER_SECOND) + pieces.seconds,
                                 pieces.ns, pieces.has_offset, pieces.ahead};
    return true;
}

/* ---- guessing ---- */

/* The same for texts that differ in nothing but their numbers, and in AM and PM. */
static uint64_t hash_signs(const char *text, size_t nbytes)
{
    uint64_t hash = 0;
    for (size_t i = 0; i < nbytes; i++)
        if (!is_digit(text[i]))
            hash = hash * 257 + (plain_is_letter(text[i]) ? 'a' : (uint8_t)text[i]);
    return hash;
}

static bool is_loose(const struct date_form *form, const char *text, size_t nbytes)
{
    char format[DATE_FORM_TEXT_MAX];
    int64_t ns;
    if (form->order == DATE_YEAR_FIRST || form->is_named)
        return true;
    date_form_text(form, format);
    return date_format_read(format, text, nbytes, &ns) == DATE_NONE;
}

void date_guess_add(struct date_guess *guess, const char *text, size_t nbytes)
{
    struct pieces pieces;
    struct date_form *known = &guess->form;
    int64_t ns;
    if (guess->is_known && !known->is_loose)
        known->is_loose = hash_signs(text, nbytes) != guess->signs;
    if (date_guess_is_final(guess) || !cut(text, nbytes, &pieces))
        return;
    struct date_form form = form_of(&pieces);
    if (value_of(&form, &pieces, &ns) == DATE_NONE)
        return;
    if (!guess->is_known) {
        *guess = (struct date_guess){.form = form, .is_known = true};
        known->is_loose = is_loose(&form, text, nbytes);
        guess->signs = hash_signs(text, nbytes);
        guess->first = (uint8_t)pieces.parts[0].value;
        guess->last = (uint8_t)pieces.parts[2].value;
        return;
    }
    if (known->is_short && !known->is_named && looks_like(known, &pieces)) {
        guess->first_varies |= pieces.parts[0].value != guess->first;
        guess->last_varies |= pieces.parts[2].value != guess->last;
    }
    if (!known->nclocks) {
        known->nclocks = form.nclocks;
        known->has_half = form.has_half;
    }
    if (known->is_assumed && !form.is_assumed && looks_like(known, &pieces)) {
        known->order = form.order;
        known->is_assumed = false;
    }
}
