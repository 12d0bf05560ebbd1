/* Source: pandas.read_json, which leaves the spellings to pandas.to_datetime and dateutil. */
#include "io/json/dates.h"

#include "column/kernels/temporal/date_scan.h"
#include "column/kernels/temporal/date_text.h"
#include "column/kernels/temporal/datetime.h"
#include "column/kernels/strings/words.h"
#include "platform/libc.h"

/* Longer strings are no dates, nor are those with more words. */
#define DATE_NBYTES_MAX 80
#define DATE_WORDS_MAX  10

/* ---- spellings ---- */

static bool are_digits(const char *bytes, size_t nbytes)
{
    for (size_t i = 0; i < nbytes; i++)
        if (!is_digit(bytes[i]))
            return false;
    return nbytes > 0;
}

static bool is_zone(struct word word)
{
    struct rest rest = {word.bytes, word.bytes + word.nbytes};
    int ahead;
    return take_zone(&rest, &ahead) && rest.at == rest.end;
}

/* "28th," as "28", and "GMT+0100" as "+0100". */
static struct word plain_word(struct word word)
{
    static const char *const ORDINALS[] = {"st", "nd", "rd", "th"};
    size_t nbytes = word.nbytes - (word.bytes[word.nbytes - 1] == ',');
    for (size_t i = 0; nbytes > 2 && i < sizeof(ORDINALS) / sizeof(*ORDINALS); i++)
        if (are_digits(word.bytes, nbytes - 2) &&
            plain_same_n(word.bytes + nbytes - 2, 2, ORDINALS[i]))
            return (struct word){word.bytes, nbytes - 2};
    if (word.nbytes > 3 && is_zone((struct word){word.bytes, 3}) && plain_is_letter(*word.bytes) &&
        is_zone((struct word){word.bytes + 3, word.nbytes - 3}))
        return (struct word){word.bytes + 3, word.nbytes - 3};
    return word;
}

/* Returns how many words tell something; 0: they are too many. */
static size_t split_words(struct word text, struct word words[DATE_WORDS_MAX])
{
    size_t count = 0;
    for (const char *at = text.bytes, *end = at + text.nbytes; at < end;) {
        const char *blank = memchr(at, ' ', (size_t)(end - at));
        struct word word = {at, (size_t)((blank ? blank : end) - at)};
        at = blank ? blank + 1 : end;
        if (!word.nbytes || plain_same_n(word.bytes, word.nbytes, "at") ||
            plain_same_n(word.bytes, word.nbytes, "of"))
            continue;
        if (count == DATE_WORDS_MAX)
            return 0;
        words[count++] = plain_word(word);
    }
    return count;
}

/* Whether it is a month in digits, as in 12/2023. */
static bool is_month_and_year(struct word word)
{
    if (word.nbytes != 6 && word.nbytes != 7)
        return false;
    const char *sign = word.bytes + word.nbytes - 5;
    return (*sign == '/' || *sign == '-') && are_digits(word.bytes, word.nbytes - 5) &&
           are_digits(sign + 1, 4);
}

/* Whether they are a date such as "12 28, 2023" or "2023. 12. 28.". */
static bool are_spaced_numbers(const struct word words[3])
{
    for (size_t i = 0; i < 3; i++) {
        char last = words[i].bytes[words[i].nbytes - 1];
        if (!are_digits(words[i].bytes, words[i].nbytes - (last == ',' || last == '.')))
            return false;
    }
    return words[1].nbytes < 4 && (words[0].nbytes > 3 || words[2].nbytes > 3);
}

/* Whether `name` only comments on `offset`, a later word of a date: "-0800 (PST)" of e-mail. */
static bool is_name_of_offset(struct word offset, struct word name)
{
    if (name.nbytes < 5 || name.nbytes > 7 || *name.bytes != '(' ||
        name.bytes[name.nbytes - 1] != ')')
        return false;
    for (size_t i = 1; i < name.nbytes - 1; i++)
        if (name.bytes[i] < 'A' || name.bytes[i] > 'Z')
            return false;
    struct rest rest = {offset.bytes, offset.bytes + offset.nbytes};
    int ahead;
    if (plain_is_letter(*offset.bytes) || !take_zone(&rest, &ahead) || rest.at != rest.end)
        return false;
    /* pandas reads other offsets than are written in "GMT+0100 (CET)" and "+0100 (GMT)". */
    bool follows_utc = offset.bytes[-1] != ' ';
    return !ahead || !(follows_utc || is_zone((struct word){name.bytes + 1, name.nbytes - 2}));
}

static void swap_last_words(struct word *words, size_t count)
{
    struct word last = words[count - 1];
    words[count - 1] = words[count - 2];
    words[count - 2] = last;
}

/* Writes further spellings as date_text.h reads them, in no more bytes: "December 28th, 2023 at
 * 8:19 PM", "12/2023", "20:19 28/12/2023", and "Thu Dec 28 20:19:24 +0000 2023" of Twitter and
 * date(1). */
static struct word respell(struct word text, char out[DATE_NBYTES_MAX + 1])
{
    struct word words[DATE_WORDS_MAX];
    size_t count = split_words(text, words), nbytes = 0;
    char separator = ' ';
    if (count == 1 && is_month_and_year(words[0])) {
        words[count++] = (struct word){words[0].bytes, words[0].nbytes - 5};
        words[0] = (struct word){words[0].bytes + words[0].nbytes - 4, 4};
        separator = '-';
    } else if (count == 3 && are_spaced_numbers(words)) {
        for (size_t i = 0; i < count; i++)
            words[i].nbytes -= !is_digit(words[i].bytes[words[i].nbytes - 1]);
        separator = '/';
    } else if (count > 2 && is_name_of_offset(words[count - 2], words[count - 1])) {
        count--;
    } else if ((count > 2 && is_zone(words[count - 2])) ||
               (count == 2 && memchr(words[0].bytes, ':', words[0].nbytes))) {
        swap_last_words(words, count);
    }
    for (size_t i = 0; i < count; i++) {
        memcpy(out + nbytes, words[i].bytes, words[i].nbytes);
        nbytes += words[i].nbytes;
        out[nbytes++] = separator;
    }
    return (struct word){out, nbytes - (count > 0)};
}

/* ---- one value ---- */

/* The bit of what follows the first number. */
static uint8_t separator_of(struct word text)
{
    struct rest rest = {text.bytes, text.bytes + text.nbytes};
    while (rest.at < rest.end && !is_digit(*rest.at))
        rest.at++;
    while (is_digit(peek(&rest)))
        rest.at++;
    return peek(&rest) == '/' ? 1 : peek(&rest) == '.' ? 2 : peek(&rest) == '-' ? 4 : 8;
}

static bool read_text(struct word text, uint8_t day_first, struct json_date *out)
{
    struct date_reading reading;
    uint8_t separator = separator_of(text);
    if (!date_read_own_form(text.bytes, text.nbytes, day_first & separator, &reading))
        return false;
    const struct date_form *form = &reading.form;
    *out = (struct json_date){.ns = (int128)reading.seconds * NS_PER_SECOND + reading.ns,
                              .has_offset = reading.has_offset,
                              .ahead = reading.ahead};
    if (!form->is_named && (form->is_assumed || form->order == DATE_DAY_FIRST))
        out->orders.day_first = separator;
    if (!form->is_named && (form->is_assumed || form->order == DATE_MONTH_FIRST))
        out->orders.month_first = separator;
    return true;
}

bool json_date_read(const struct json_value *value, uint8_t day_first, struct json_date *out)
{
    char unescaped[2 * DATE_NBYTES_MAX], respelled[DATE_NBYTES_MAX + 1];
    struct word text = {value->text, value->nbytes};
    int64_t ns;
    if (value->kind != JSON_TEXT || value->nbytes > DATE_NBYTES_MAX)
        return false;
    if (value->has_escapes) { /* many writers escape slashes; the string only gets shorter */
        struct text room = {.data = unescaped, .capacity = sizeof(unescaped)};
        if (!json_unescape(value, &room))
            return false;
        text = (struct word){unescaped, room.length};
    }
    if (!timestamp_parse(text.bytes, text.nbytes, &ns))
        return read_text(text, day_first, out) ||
               read_text(respell(text, respelled), day_first, out);
    *out = (struct json_date){.ns = ns};
    out->has_offset = date_find_offset(text.bytes, text.nbytes, &out->ahead);
    return true;
}

bool json_date_has_order(const struct json_date *date, struct json_orders orders)
{
    struct json_orders own = date->orders;
    if (own.day_first && own.month_first)
        return own.day_first & (orders.day_first | orders.month_first);
    return !(own.day_first & orders.month_first) && !(own.month_first & orders.day_first);
}

bool json_date_is_blank(const struct json_value *value)
{
    return value->kind == JSON_TEXT &&
           (!value->nbytes || timestamp_is_missing_word(value->text, value->nbytes));
}

/* ---- a column ---- */

static bool has_nanoseconds(const struct json_value *date)
{
    const char *end = date->text + date->nbytes, *point = memrchr(date->text, '.', date->nbytes);
    int ndigits = 0;
    while (point && ++point < end && is_digit(*point))
        ndigits++;
    return ndigits > 6;
}

static void see_date(struct json_dates *seen, const struct json_value *value,
                     const struct json_date *date)
{
    struct json_orders own = date->orders;
    seen->ndates++;
    seen->niso += !value->has_escapes && value->nbytes > 4 && are_digits(value->text, 4) &&
                  value->text[4] == '-';
    seen->has_far |= json_date_is_far(date);
    seen->has_nanoseconds |= has_nanoseconds(value);
    seen->ambiguous |= own.day_first & own.month_first;
    seen->shown.day_first |= own.day_first & (uint8_t)~own.month_first;
    seen->shown.month_first |= own.month_first & (uint8_t)~own.day_first;
    seen->lacks_offset |= !date->has_offset;
    if (!date->has_offset)
        return;
    seen->offset_varies |= seen->has_offset && date->ahead != seen->ahead;
    seen->has_offset = true;
    seen->ahead = date->ahead;
}

void json_dates_see(struct json_dates *seen, const struct json_value *value, const double *number)
{
    struct json_date date;
    bool is_epoch = number && *number > JSON_LEAST_TIME && *number < (double)INT64_MAX;
    seen->nvalues++;
    seen->nepochs += value->kind == JSON_NUMBER && is_epoch;
    if (value->kind != JSON_TEXT)
        return;
    if (json_date_is_blank(value)) {
        seen->nblanks++;
        return;
    }
    seen->nstrings++;
    seen->nquoted += number != NULL;
    seen->nquoted_epochs += is_epoch && are_digits(value->text, value->nbytes);
    /* Any number of eight digits may be a day of some far year. */
    if (json_date_read(value, 0, &date) && !(number && json_date_is_far(&date)))
        see_date(seen, value, &date);
}

/* Unlike pandas, this takes no column of dates such as 20240131213000 for microseconds of 1970. */
static bool are_quoted_epochs(const struct json_dates *seen)
{
    return seen->nquoted_epochs == seen->nstrings && seen->ndates < seen->nstrings;
}

/* pandas first tries to make integers of strings, which a missing value prevents. */
static bool are_quoted_numbers(const struct json_dates *seen)
{
    return seen->nstrings && seen->nquoted == seen->nstrings && !seen->nblanks && !seen->has_nulls;
}

bool json_dates_are_all(const struct json_dates *seen)
{
    if (!seen->nvalues || seen->nblanks + seen->nstrings + seen->nepochs < seen->nvalues)
        return false;
    if (are_quoted_numbers(seen))
        return are_quoted_epochs(seen);
    return seen->ndates == seen->nstrings &&
           !(seen->nepochs && (seen->has_offset || seen->nquoted));
}

bool json_dates_have_epochs(const struct json_dates *seen)
{
    return seen->nvalues > seen->nblanks + seen->nstrings || are_quoted_epochs(seen);
}

struct json_orders json_dates_orders(const struct json_dates *seen)
{
    struct json_orders shown = seen->shown;
    return (struct json_orders){.day_first = shown.day_first & (uint8_t)~shown.month_first,
                                .month_first = (shown.month_first | json_dates_assumed(seen)) &
                                               (uint8_t)~shown.day_first};
}

/* Whether they are integers or timestamps depends on a missing value. */
static bool depend_on_nulls(const struct json_dates *seen)
{
    return are_quoted_numbers(seen) && (are_quoted_epochs(seen) || seen->ndates == seen->nstrings);
}

bool json_dates_are_open(const struct json_dates *seen)
{
    return json_dates_assumed(seen) || json_dates_are_blank(seen) || depend_on_nulls(seen);
}

bool json_dates_change(const struct json_dates *seen, const struct json_value *value)
{
    struct json_date date;
    bool is_missing = value->kind == JSON_NULL || json_date_is_blank(value);
    if (json_dates_are_blank(seen))
        return !is_missing;
    if (depend_on_nulls(seen))
        return is_missing || (value->kind == JSON_TEXT && !are_digits(value->text, value->nbytes));
    return json_date_read(value, 0, &date) &&
           (date.orders.day_first ^ date.orders.month_first) & json_dates_assumed(seen);
}
