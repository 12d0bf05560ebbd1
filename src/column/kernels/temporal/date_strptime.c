/* pandas matches a format as a regular expression, which takes the first alternative with which all
 * items match and only then looks for the end of the string. Formats of ISO 8601 also get what its
 * parser of that standard accepts. */
#include "column/kernels/temporal/date_strptime.h"

#include "column/kernels/strings/unicode.h"
#include "column/kernels/strings/characters.h"
#include "column/kernels/temporal/date_scan.h"
#include "column/kernels/temporal/datetime.h"

enum field { YEAR, MONTH, DAY, HOUR, MINUTE, SECOND, DAY_OF_YEAR, NFIELDS };

struct fields {
    int values[NFIELDS];
    int half; /* hours to add to %I */
    int64_t ns;
    bool has_offset;
    bool has_odd_offset;
    int32_t ahead;
};

static const struct fields UNSAID = {.values = {[YEAR] = 1900, [MONTH] = 1, [DAY] = 1}};

/* The first six are in the order of their fields. */
static const char NUMBER_DIRECTIVES[] = "YmdHMSjIy";
static const struct number {
    enum field field;
    int least, most; /* digits */
    int low, high;
} NUMBERS[] = {
    {YEAR, 4, 4, 0, 9999},       {MONTH, 1, 2, 1, 12},  {DAY, 1, 2, 1, 31},
    {HOUR, 1, 2, 0, 23},         {MINUTE, 1, 2, 0, 59}, {SECOND, 1, 2, 0, 61},
    {DAY_OF_YEAR, 1, 3, 1, 366}, {HOUR, 1, 2, 1, 12},   {YEAR, 2, 2, 0, 99},
};

/* NULL: the directive is none. */
static const struct number *number_of(char directive)
{
    for (size_t i = 0; NUMBER_DIRECTIVES[i]; i++)
        if (NUMBER_DIRECTIVES[i] == directive)
            return &NUMBERS[i];
    return NULL;
}

/* ---- compiling ---- */

static bool has_directive(const struct strptime_format *format, char directive)
{
    for (int32_t i = 0; i < format->count; i++)
        if (format->items[i].directive == directive)
            return true;
    return false;
}

static bool add_item(struct strptime_format *format, char directive, char byte)
{
    /* Behind %z, these could be taken for its seconds. */
    if (format->count && format->items[format->count - 1].directive == 'z' && directive != ' ' &&
        (directive || is_digit(byte) || byte == ':' || byte == '.'))
        return false;
    if (format->count == STRPTIME_ITEMS_MAX)
        return false;
    format->items[format->count++] = (struct strptime_item){directive, byte};
    return true;
}

static bool add_directive(struct strptime_format *format, uint32_t code)
{
    char directive = (char)(code < 0x80 ? code : 0);
    if (directive == '%')
        return add_item(format, 0, '%');
    if (!directive ||
        !strchr(format->options.like_python ? "YmdHMSjIyfpbBaA" : "YmdHMSjIyfpbBaAz", directive))
        return false;
    return !has_directive(format, directive) && add_item(format, directive, 0);
}

static bool add_literal(struct strptime_format *format, struct word letter)
{
    uint32_t code = code_of(letter);
    if (unicode_is_space(code))
        return (format->count && format->items[format->count - 1].directive == ' ') ||
               add_item(format, ' ', ' ');
    /* Case is ignored, and some versions of Python take other apostrophes, too. */
    if (code == '\'' || code == NO_LETTER ||
        (code >= 0x80 && unicode_case(code, RULES_OF_PYTHON) != LETTER_UNCASED))
        return false;
    for (size_t i = 0; i < letter.nbytes; i++)
        if (!add_item(format, 0, letter.bytes[i]))
            return false;
    return true;
}

static void find_head(struct strptime_format *format)
{
    struct strptime_head *head = &format->head;
    memset(head->places, -1, sizeof(head->places));
    for (; head->nitems < format->count; head->nitems++) {
        struct strptime_item item = format->items[head->nitems];
        const struct number *number = number_of(item.directive);
        bool is_number = number && number - NUMBERS <= SECOND;
        size_t nbytes = is_number ? (size_t)number->most : 1;
        if ((!is_number && (signed char)item.byte <= 0) ||
            head->nbytes + nbytes > STRPTIME_HEAD_MAX)
            break;
        if (is_number)
            head->places[number->field] = (int8_t)head->nbytes;
        memset(head->pattern + head->nbytes, is_number ? '0' : item.byte, nbytes);
        memset(head->slack + head->nbytes, is_number ? 0x76 : 0x7f, nbytes);
        head->nbytes += nbytes;
    }
    /* More whitespace may follow a blank. */
    if (head->nitems && format->items[head->nitems - 1].directive == ' ')
        head->nitems--, head->nbytes--;
    if (head->nbytes < 8)
        head->nbytes = 0;
}

static bool add_items(struct strptime_format *format)
{
    for (struct word rest = format->source; rest.nbytes;) {
        struct word letter = first_letter(rest);
        bool is_added = take_letter(&rest) != '%'
                            ? add_literal(format, letter)
                            : rest.nbytes && add_directive(format, take_letter(&rest));
        if (!is_added)
            return false;
    }
    format->has_halves = has_directive(format, 'I');
    return format->count && !(format->has_halves && has_directive(format, 'H'));
}

dk_status strptime_compile(struct word format, struct strptime_options options,
                           struct strptime_format *out, dk_error *err)
{
    *out = (struct strptime_format){.source = format, .options = options};
    out->is_any_iso = !options.like_python && word_equal(format, (struct word){"ISO8601", 7});
    if (out->is_any_iso)
        return DK_OK;
    if (!memchr(format.bytes, '%', format.nbytes) || !add_items(out))
        return error_set(err, DK_ENOTSUP,
                         "the format must be short, and have each of %%Y %%y %%m %%d %%j %%b %%B "
                         "%%a %%A %%H %%I %%p %%M %%S %%f%s once at most, and no other directives",
                         options.like_python ? "" : " %z");
    find_head(out);
    return DK_OK;
}

/* ---- matching ---- */

struct match {
    const struct strptime_format *format;
    struct fields fields;
    size_t nremaining;
};

static bool match_from(struct match *match, int32_t next, struct word rest);

/* Digits of other scripts match only where any digit would. */
static bool take_digits(const struct number *number, int ndigits, struct word *rest, int *out)
{
    int value = 0, lowest = 0, highest = 0;
    for (int i = 0; i < ndigits; i++) {
        if (!rest->nbytes)
            return false;
        uint32_t code = take_letter(rest);
        int digit = code - '0' < 10 ? (int)(code - '0') : unicode_digit(code);
        if (digit < 0)
            return false;
        value = value * 10 + digit;
        lowest = lowest * 10 + (code < 0x80 ? digit : 0);
        highest = highest * 10 + (code < 0x80 ? digit : 9);
    }
    *out = value;
    return lowest >= number->low && highest <= number->high;
}

static bool match_number(struct match *match, int32_t at, struct word rest)
{
    const struct strptime_options *options = &match->format->options;
    char directive = match->format->items[at].directive;
    const struct number *number = number_of(directive);
    int ndigits = number->most, value = 0;
    if (rest.nbytes && rest.bytes[0] == ' ' &&
        (directive == 'd' || (directive == 'H' && options->pads_hour) ||
         (directive == 'I' && options->pads_hour_of_half))) {
        rest = drop_first(rest, 1);
        ndigits = 1;
    }
    for (; ndigits >= number->least; ndigits--) {
        struct word after = rest;
        if (!take_digits(number, ndigits, &after, &value))
            continue;
        value += directive != 'y' ? 0 : value < 69 ? 2000 : 1900;
        match->fields.values[number->field] = value;
        if (match_from(match, at + 1, after))
            return true;
    }
    return false;
}

static int64_t fraction_of(const char *digits, size_t ndigits)
{
    int64_t ns = 0;
    for (size_t i = 0; i < 9; i++)
        ns = ns * 10 + (i < ndigits ? digits[i] - '0' : 0);
    return ns;
}

static size_t count_digits(struct word rest, size_t most)
{
    size_t count = 0;
    while (count < rest.nbytes && count < most && is_digit(rest.bytes[count]))
        count++;
    return count;
}

static bool match_fraction(struct match *match, int32_t at, struct word rest)
{
    for (size_t n = count_digits(rest, match->format->options.like_python ? 6 : 9); n; n--) {
        match->fields.ns = fraction_of(rest.bytes, n);
        if (match_from(match, at + 1, drop_first(rest, n)))
            return true;
    }
    return false;
}

/* Takes one of the names, or its first three letters. Returns its number, from 1; 0: none. */
static int take_exact_name(struct word *rest, const char (*names)[DATE_NAME_MAX], int count,
                           bool is_short)
{
    for (int i = 0; i < count; i++) {
        size_t same = 0, most = is_short ? 3 : DATE_NAME_MAX;
        while (same < most && same < rest->nbytes && names[i][same] &&
               plain_lower(rest->bytes[same]) == names[i][same])
            same++;
        if (same == most || !names[i][same]) {
            *rest = drop_first(*rest, same);
            return i + 1;
        }
    }
    return 0;
}

static bool take_byte(struct word *rest, char byte)
{
    bool is_next = rest->nbytes && rest->bytes[0] == byte;
    *rest = drop_first(*rest, is_next);
    return is_next;
}

/* Takes as many digits as there are, up to `most`. */
static bool take_plain(struct word *rest, size_t least, size_t most, int high, int *out)
{
    size_t count = count_digits(*rest, most);
    *out = 0;
    for (size_t i = 0; i < count; i++)
        *out = *out * 10 + (rest->bytes[i] - '0');
    *rest = drop_first(*rest, count);
    return count >= least && *out <= high;
}

/* Z, or +HH[:]MM. ISO 8601 may leave out digits, and a format may have seconds. */
static bool take_offset(struct word *rest, bool is_iso, struct fields *fields)
{
    int hours = 0, minutes = 0, seconds = 0;
    size_t least = is_iso ? 1 : 2;
    fields->has_offset = true;
    fields->ahead = 0;
    if (take_byte(rest, 'Z'))
        return true;
    bool is_behind = take_byte(rest, '-');
    if ((!is_behind && !take_byte(rest, '+')) || !take_plain(rest, least, 2, 23, &hours))
        return false;
    bool has_minutes = !is_iso || rest->nbytes, has_colon = take_byte(rest, ':');
    if (has_minutes && !take_plain(rest, least, 2, 59, &minutes))
        return false;
    struct word after = *rest;
    if (!is_iso && take_byte(&after, ':') == has_colon && take_plain(&after, 2, 2, 59, &seconds)) {
        fields->has_odd_offset = seconds || (after.nbytes && after.bytes[0] == '.');
        *rest = fields->has_odd_offset && take_byte(&after, '.')
                    ? drop_first(after, count_digits(after, 6))
                    : after;
    }
    fields->ahead = (hours * 3600 + minutes * 60) * (is_behind ? -1 : 1);
    return true;
}

static bool take_spaces(struct word *rest)
{
    size_t nbytes = rest->nbytes;
    while (rest->nbytes && unicode_is_space(code_of(first_letter(*rest))))
        take_letter(rest);
    return rest->nbytes < nbytes;
}

/* An item that can match in one way only. */
static bool take_item(struct strptime_item item, struct word *rest, struct fields *fields)
{
    static const char halves[][DATE_NAME_MAX] = {"am", "pm"};
    switch (item.directive) {
    case 0:
        return take_byte(rest, item.byte) ||
               (plain_is_letter(item.byte) && take_byte(rest, (char)(item.byte ^ 0x20)));
    case ' ':
        return take_spaces(rest);
    case 'b':
    case 'B':
        fields->values[MONTH] = take_exact_name(rest, MONTH_NAMES, 12, item.directive == 'b');
        return fields->values[MONTH] > 0;
    case 'p':
        fields->half = 12 * (take_exact_name(rest, halves, 2, false) - 1);
        return fields->half >= 0;
    case 'z':
        return take_offset(rest, false, fields);
    default:
        return take_exact_name(rest, WEEKDAY_NAMES, 7, item.directive == 'a') > 0;
    }
}

static bool match_from(struct match *match, int32_t next, struct word rest)
{
    for (; next < match->format->count; next++) {
        struct strptime_item item = match->format->items[next];
        if (item.directive == 'f')
            return match_fraction(match, next, rest);
        if (!item.byte && number_of(item.directive))
            return match_number(match, next, rest);
        if (!take_item(item, &rest, &match->fields))
            return false;
    }
    match->nremaining = rest.nbytes;
    return true;
}

/* Checks eight bytes at a time. Where they fit, each item has matched in its first way. */
static inline bool read_head(const struct strptime_head *head, struct word string, int *values)
{
    uint64_t wrong = 0;
    if (!head->nbytes || string.nbytes < head->nbytes)
        return false;
    const size_t last = head->nbytes - 8, starts[] = {0, last < 8 ? last : 8, last};
    for (size_t i = 0; i < 3; i++) {
        uint64_t off = load_eight(string.bytes + starts[i]) ^ load_eight(head->pattern + starts[i]);
        wrong |= (off + load_eight(head->slack + starts[i])) | off;
    }
    if (wrong & 0x80 * EACH_BYTE)
        return false;
    bool are_in_range = true;
    for (int i = YEAR; i <= SECOND; i++) {
        if (head->places[i] < 0)
            continue;
        const char *digits = string.bytes + head->places[i];
        int value = (digits[0] - '0') * 10 + (digits[1] - '0');
        if (i == YEAR)
            value = value * 100 + (digits[2] - '0') * 10 + (digits[3] - '0');
        are_in_range &= value >= NUMBERS[i].low && value <= NUMBERS[i].high;
        values[i] = value;
    }
    return are_in_range;
}

static inline bool match_format(struct match *match, struct word string)
{
    const struct strptime_format *format = match->format;
    const struct strptime_head *head = &format->head;
    if (read_head(head, string, match->fields.values)) {
        match->nremaining = string.nbytes - head->nbytes;
        if (head->nitems == format->count ||
            match_from(match, head->nitems, drop_first(string, head->nbytes)))
            return true;
    }
    return match_from(match, 0, string);
}

/* ---- ISO 8601 ---- */

/* A string, and the format that it has shown so far. */
struct iso {
    struct word rest;
    char shape[32];
    size_t nshape;
    bool has_blanks; /* that no format of ISO 8601 has */
};

static bool iso_take(struct iso *iso, char byte)
{
    if (!take_byte(&iso->rest, byte))
        return false;
    iso->shape[iso->nshape++] = byte;
    return true;
}

static void iso_note(struct iso *iso, char directive)
{
    iso->shape[iso->nshape++] = '%';
    iso->shape[iso->nshape++] = directive;
}

static bool iso_number(struct iso *iso, enum field field, size_t least, struct fields *fields)
{
    const struct number *number = &NUMBERS[field];
    iso_note(iso, NUMBER_DIRECTIVES[field]);
    return take_plain(&iso->rest, least, (size_t)number->most, field == SECOND ? 59 : number->high,
                      &fields->values[field]) &&
           fields->values[field] >= number->low;
}

static void iso_skip_blanks(struct iso *iso)
{
    for (; iso->rest.nbytes && (*iso->rest.bytes == ' ' || (unsigned)(*iso->rest.bytes - '\t') < 5);
         iso->has_blanks = true)
        iso->rest = drop_first(iso->rest, 1);
}

static bool iso_date(struct iso *iso, struct fields *fields)
{
    bool is_negative = take_byte(&iso->rest, '-');
    if (!iso_number(iso, YEAR, 4, fields))
        return false;
    fields->values[YEAR] *= is_negative ? -1 : 1;
    if (!iso->rest.nbytes)
        return true;
    char separator = iso->rest.bytes[0];
    bool is_separated = separator && strchr("-./\\ ", separator) && iso_take(iso, separator);
    if (!iso_number(iso, MONTH, is_separated ? 1 : 2, fields))
        return false;
    if (!iso->rest.nbytes)
        return is_separated;
    return (!is_separated || iso_take(iso, separator)) &&
           iso_number(iso, DAY, is_separated ? 1 : 2, fields);
}

static bool iso_clock(struct iso *iso, struct fields *fields)
{
    bool has_both_digits = count_digits(iso->rest, 2) == 2;
    if (!iso_number(iso, HOUR, 1, fields))
        return false;
    bool is_separated = iso_take(iso, ':');
    if (!is_separated && !count_digits(iso->rest, 1))
        return has_both_digits;
    if (!iso_number(iso, MINUTE, is_separated ? 1 : 2, fields))
        return false;
    if (is_separated ? !iso_take(iso, ':') : !count_digits(iso->rest, 1))
        return true;
    if (!iso_number(iso, SECOND, is_separated ? 1 : 2, fields))
        return false;
    if (iso_take(iso, '.')) {
        size_t ndigits = count_digits(iso->rest, 18);
        iso_note(iso, 'f');
        fields->ns = fraction_of(iso->rest.bytes, ndigits);
        iso->rest = drop_first(iso->rest, ndigits);
    }
    return true;
}

static bool iso_read(struct iso *iso, struct fields *fields)
{
    iso_skip_blanks(iso);
    if (!iso_date(iso, fields))
        return false;
    if (!iso->rest.nbytes)
        return true;
    if (!(iso_take(iso, 'T') || iso_take(iso, ' ')) || !iso_clock(iso, fields))
        return false;
    iso_skip_blanks(iso);
    if (!iso->rest.nbytes)
        return true;
    iso_note(iso, 'z');
    if (!take_offset(&iso->rest, true, fields))
        return false;
    iso_skip_blanks(iso);
    return !iso->rest.nbytes;
}

/* Reads what has the format by the standard. Its times have colons, and seconds before an offset.
 */
static bool match_iso(struct match *match, struct word string)
{
    const struct strptime_format *format = match->format;
    struct iso iso = {.rest = string};
    struct fields fields = UNSAID;
    if (format->options.like_python || !iso_read(&iso, &fields))
        return false;
    bool is_standard =
        !memchr(iso.shape, 'H', iso.nshape) || memmem(iso.shape, iso.nshape, ":%S", 3);
    if (!format->is_any_iso && (iso.has_blanks || !is_standard ||
                                !word_equal(format->source, (struct word){iso.shape, iso.nshape})))
        return false;
    match->fields = fields;
    match->nremaining = 0;
    return true;
}

/* ---- one string ---- */

static inline enum strptime_status assemble(const struct match *match, struct strptime_result *out)
{
    const struct fields *fields = &match->fields;
    const int *values = fields->values;
    int hour = match->format->has_halves ? values[HOUR] % 12 + fields->half : values[HOUR];
    int64_t days = 0;
    if (values[DAY_OF_YEAR])
        days = days_from_civil(values[YEAR], 1, values[DAY_OF_YEAR]);
    else if (!days_from_date(values[YEAR], values[MONTH], values[DAY], &days))
        return match->format->is_any_iso ? STRPTIME_NO_MATCH : STRPTIME_NO_DAY;
    if (match->format->options.like_python && values[SECOND] > 59)
        return STRPTIME_NO_MATCH;
    if (fields->has_odd_offset)
        return STRPTIME_ODD_OFFSET;
    out->has_offset = fields->has_offset;
    out->ahead = fields->ahead;
    int64_t seconds = hour * 3600 + values[MINUTE] * 60 + values[SECOND] - fields->ahead;
    return timestamp_from_days(days, seconds, fields->ns, &out->ns) ? STRPTIME_READ
                                                                    : STRPTIME_OUTSIDE;
}

enum strptime_status strptime_read(const struct strptime_format *format, struct word string,
                                   struct strptime_result *out)
{
    struct match match = {format, UNSAID, 0};
    bool is_match = !format->is_any_iso && match_format(&match, string);
    /* Only the standard has a year 0. */
    if ((!is_match || match.nremaining || !match.fields.values[YEAR]) &&
        !match_iso(&match, string)) {
        out->nremaining = match.nremaining;
        if (!string.nbytes || timestamp_is_missing_word(string.bytes, string.nbytes))
            return STRPTIME_MISSING;
        return is_match && match.nremaining ? STRPTIME_REMAINS : STRPTIME_NO_MATCH;
    }
    return assemble(&match, out);
}
