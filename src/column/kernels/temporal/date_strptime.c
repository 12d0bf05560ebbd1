/* pandas matches a format as a regular expression, which takes the first alternative with which all
 * items match and only then looks for the end of the string. Formats of ISO 8601 also get what its
 * parser of that standard accepts.
 *
 * The readers of files use the tolerant mode (date_format.h). It has more directives and spellings,
 * and never goes back to try another alternative. */
#include "column/kernels/temporal/date_strptime.h"

#include "base/plain.h"
#include "column/kernels/strings/unicode.h"
#include "column/kernels/strings/characters.h"
#include "column/kernels/temporal/date_format.h"
#include "column/kernels/temporal/date_scan.h"
#include "column/kernels/temporal/datetime.h"

enum field {
    YEAR,
    MONTH,
    DAY,
    HOUR,
    MINUTE,
    SECOND,
    DAY_OF_YEAR,
    HOUR_OF_HALF,
    WEEK,
    WEEKDAY,
    NFIELDS
};

struct fields {
    int values[NFIELDS]; /* Monday is 1, and Sunday 0 or 7 */
    int half;            /* hours to add to %I */
    int ahead;
    int64_t ns;
    char week_rule; /* the directive that gave the week: U, W or V */
    bool has_offset;
    bool has_odd_offset;
    bool has_other_zone;
};

static const struct fields UNSAID = {.values = {[YEAR] = 1900, [MONTH] = 1, [DAY] = 1}};

/* Of the first fields, in their order. */
static const unsigned char FIELD_DIRECTIVES[] = "YmdHMS";
/* By directive. Those that are no numbers have no digits. */
static const struct number {
    enum field field;
    int least, most; /* digits */
    int low, high;
} NUMBERS[128] = {
    ['Y'] = {YEAR, 4, 4, 0, 9999},       ['m'] = {MONTH, 1, 2, 1, 12},
    ['d'] = {DAY, 1, 2, 1, 31},          ['H'] = {HOUR, 1, 2, 0, 23},
    ['M'] = {MINUTE, 1, 2, 0, 59},       ['S'] = {SECOND, 1, 2, 0, 61},
    ['j'] = {DAY_OF_YEAR, 1, 3, 1, 366}, ['I'] = {HOUR_OF_HALF, 1, 2, 1, 12},
    ['y'] = {YEAR, 2, 2, 0, 99},         ['G'] = {YEAR, 4, 4, 0, 9999},
    ['U'] = {WEEK, 1, 2, 0, 53},         ['W'] = {WEEK, 1, 2, 0, 53},
    ['V'] = {WEEK, 1, 2, 1, 53},         ['u'] = {WEEKDAY, 1, 1, 1, 7},
    ['w'] = {WEEKDAY, 1, 1, 0, 6},
};
/* 24:00 ends a day in ISO 8601. */
static const struct number LAST_HOUR = {HOUR, 2, 2, 24, 24};

/* ---- compiling ---- */

struct compiler {
    struct strptime_format *format;
    int count;
    char last; /* directive; 0: a byte that stands for itself; ' ': whitespace */
    bool has[128];
};

static bool add_item(struct compiler *compiler, char directive, char byte)
{
    struct strptime_format *format = compiler->format;
    /* Behind %z, these could be taken for its seconds. */
    if (compiler->last == 'z' && directive != ' ' &&
        (directive || is_digit(byte) || byte == ':' || byte == '.'))
        return false;
    if (compiler->count++ == STRPTIME_ITEMS_MAX)
        return false;
    if (directive > ' ' || byte == '%')
        format->items[format->nbytes++] = '%';
    format->items[format->nbytes++] = byte;
    compiler->last = directive;
    return true;
}

static bool add_directive(struct compiler *compiler, uint32_t code)
{
    const char *known =
        compiler->format->options.like_python ? "YmdHMSjIyfpbBaA" : "YmdHMSjIyfpbBaAz";
    if (code == '%')
        return add_item(compiler, 0, '%');
    if (!code || code >= 0x80 || !strchr(known, (int)code) || compiler->has[code])
        return false;
    compiler->has[code] = true;
    return add_item(compiler, (char)code, (char)code);
}

static bool add_literal(struct compiler *compiler, struct word letter)
{
    uint32_t code = code_of(letter);
    if (unicode_is_space(code))
        return compiler->last == ' ' || add_item(compiler, ' ', ' ');
    /* Case is ignored, and some versions of Python take other apostrophes, too. */
    if (code == '\'' || code == NO_LETTER ||
        (code >= 0x80 && unicode_case(code, RULES_OF_PYTHON) != LETTER_UNCASED))
        return false;
    for (size_t i = 0; i < letter.nbytes; i++)
        if (!add_item(compiler, 0, letter.bytes[i]))
            return false;
    return true;
}

static void find_head(struct strptime_format *format)
{
    struct strptime_head *head = &format->head;
    memset(head->places, -1, sizeof(head->places));
    while (head->items_nbytes < format->nbytes) {
        bool is_number = format->items[head->items_nbytes] == '%';
        unsigned char byte = (unsigned char)format->items[head->items_nbytes + is_number];
        if (is_number ? !memchr(FIELD_DIRECTIVES, byte, SECOND + 1) : byte >= 0x80)
            break;
        const struct number *number = &NUMBERS[byte];
        size_t nbytes = is_number ? (size_t)number->most : 1;
        if (head->nbytes + nbytes > STRPTIME_HEAD_MAX)
            break;
        if (is_number)
            head->places[number->field] = (int8_t)head->nbytes;
        memset(head->pattern + head->nbytes, is_number ? '0' : byte, nbytes);
        memset(head->slack + head->nbytes, is_number ? 0x76 : 0x7f, nbytes);
        head->nbytes += nbytes;
        head->items_nbytes += is_number ? 2 : 1;
    }
    /* More whitespace may follow a blank. */
    if (head->nbytes && head->pattern[head->nbytes - 1] == ' ')
        head->items_nbytes--, head->nbytes--;
    if (head->nbytes < 8)
        head->nbytes = 0;
}

static bool add_items(struct strptime_format *format)
{
    struct compiler compiler = {.format = format};
    for (struct word rest = format->source; rest.nbytes;) {
        struct word letter = first_letter(rest);
        bool is_added = take_letter(&rest) != '%'
                            ? add_literal(&compiler, letter)
                            : rest.nbytes && add_directive(&compiler, take_letter(&rest));
        if (!is_added)
            return false;
    }
    return compiler.count && !(compiler.has['I'] && compiler.has['H']);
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
    struct strptime_options options;
    bool is_tolerant;
    struct fields fields;
    size_t nremaining;
};

static bool match_from(struct match *match, struct word items, struct word rest);

/* Digits of other scripts match only where any digit would. */
static bool take_any_digits(const struct number *number, int ndigits, struct word *rest, int *out)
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

/* Returns the bytes that so many digits take; 0: there are fewer, or they are out of range. */
static inline size_t read_digits(const struct match *match, const struct number *number,
                                 int ndigits, struct word string, int *out)
{
    struct rest rest = {string.bytes, string.bytes + string.nbytes};
    if (take_number(&rest, ndigits, out) == ndigits)
        return *out >= number->low && *out <= number->high ? (size_t)ndigits : 0;
    struct word after = string;
    bool is_read = !match->is_tolerant && (signed char)peek(&rest) < 0 &&
                   take_any_digits(number, ndigits, &after, out);
    return is_read ? string.nbytes - after.nbytes : 0;
}

/* Takes the longest number with which the `items` after it match; if tolerant, the longest one. */
static inline bool match_number(struct match *match, char directive, struct word items,
                                struct word *rest)
{
    const struct number *number = &NUMBERS[(unsigned char)directive];
    int ndigits = number->most;
    if (rest->nbytes && rest->bytes[0] == ' ' &&
        (directive == 'd' || (directive == 'H' && match->options.pads_hour) ||
         (directive == 'I' && match->options.pads_hour_of_half))) {
        *rest = drop_first(*rest, 1);
        ndigits = match->is_tolerant ? 2 : 1;
    }
    if (directive == 'H' && match->is_tolerant && rest->nbytes >= 5 &&
        memcmp(rest->bytes, "24:00", 5) == 0)
        number = &LAST_HOUR;
    if (number->field == WEEK)
        match->fields.week_rule = directive;
    for (int value = 0; ndigits >= number->least; ndigits--) {
        size_t nbytes = read_digits(match, number, ndigits, *rest, &value);
        if (!nbytes)
            continue;
        match->fields.values[number->field] =
            value + (directive == 'y' ? date_century_of(value) : 0);
        if (match->is_tolerant || match_from(match, items, drop_first(*rest, nbytes))) {
            *rest = drop_first(*rest, nbytes);
            return true;
        }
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

static bool match_fraction(struct match *match, struct word items, struct word rest)
{
    for (size_t n = count_digits(rest, match->options.like_python ? 6 : 9); n; n--) {
        match->fields.ns = fraction_of(rest.bytes, n);
        bool is_match = match_from(match, items, drop_first(rest, n));
        if (is_match || match->is_tolerant)
            return is_match;
    }
    return false;
}

/* Takes one of the names, or its first three letters. Returns its number, from 1; 0: none. */
static inline int take_exact_name(struct word *rest, const char (*names)[DATE_NAME_MAX], int count,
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
static inline bool take_plain(struct word *rest, size_t least, size_t most, int high, int *out)
{
    size_t count = count_digits(*rest, most);
    *out = 0;
    for (size_t i = 0; i < count; i++)
        *out = *out * 10 + (rest->bytes[i] - '0');
    *rest = drop_first(*rest, count);
    return count >= least && *out <= high;
}

/* Z, or +HH[:]MM. ISO 8601 may leave out digits, and a format may have seconds. Inlining keeps
 * `rest` in registers. */
__attribute__((always_inline)) static inline bool take_offset(struct word *rest, bool is_iso,
                                                              struct fields *fields)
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

static size_t count_spaces(struct word string, bool is_tolerant)
{
    struct rest rest = {string.bytes, string.bytes + string.nbytes};
    while (rest.at < rest.end && (signed char)*rest.at <= ' ') {
        struct word after = {rest.at, (size_t)(rest.end - rest.at)};
        if (plain_is_space(*rest.at))
            rest.at++;
        else if (!is_tolerant && unicode_is_space(take_letter(&after)))
            rest.at = after.bytes;
        else if (!take_no_break_space(&rest))
            break;
    }
    return (size_t)(rest.at - string.bytes);
}

/* Names may be cut anywhere after three letters, and UTC has several. */
static bool take_tolerantly(char directive, struct word *string, struct fields *fields)
{
    struct rest rest = {string->bytes, string->bytes + string->nbytes};
    bool is_name = plain_is_letter(peek(&rest)), is_taken;
    if (plain_lower(directive) == 'z') {
        is_taken = fields->has_offset = take_zone(&rest, &fields->ahead);
        fields->has_other_zone = is_name && !is_taken;
    } else if (plain_lower(directive) == 'b') {
        is_taken = (fields->values[MONTH] = take_month(&rest)) > 0;
    } else {
        is_taken = (fields->values[WEEKDAY] = take_weekday(&rest)) > 0;
    }
    *string = drop_first(*string, (size_t)(rest.at - string->bytes));
    return is_taken;
}

static bool take_exactly(char directive, struct word *rest, struct fields *fields)
{
    if (directive == 'z')
        return take_offset(rest, false, fields);
    if (plain_lower(directive) == 'a')
        return take_exact_name(rest, WEEKDAY_NAMES, 7, directive == 'a') > 0;
    fields->values[MONTH] = take_exact_name(rest, MONTH_NAMES, 12, directive == 'b');
    return fields->values[MONTH] > 0;
}

static size_t count_matching(struct match *match, const char *items, struct word rest)
{
    bool is_match = match_from(match, (struct word){items, strlen(items)}, rest);
    return is_match ? rest.nbytes - match->nremaining : 0;
}

/* The bytes that a directive takes which can match in one way only; 0: it does not match. */
static size_t read_directive(struct match *match, char directive, struct word string)
{
    struct word rest = string;
    switch (directive) {
    case '%':
        return take_byte(&rest, '%');
    case 'c':
        return count_matching(match, "%a %b %d %H:%M:%S %Y", rest);
    case 'x':
        return count_matching(match, "%m/%d/%y", rest);
    case 'X':
        return count_matching(match, "%H:%M:%S", rest);
    case 'p':
        if (rest.nbytes < 2 || plain_lower(rest.bytes[1]) != 'm')
            return 0;
        match->fields.half = plain_lower(*rest.bytes) == 'p' ? 12 : 0;
        return match->fields.half || plain_lower(*rest.bytes) == 'a' ? 2 : 0;
    default:
        if (!(match->is_tolerant ? take_tolerantly(directive, &rest, &match->fields)
                                 : take_exactly(directive, &rest, &match->fields)))
            return 0;
    }
    return string.nbytes - rest.nbytes;
}

static bool match_from(struct match *match, struct word items, struct word rest)
{
    while (items.nbytes) {
        bool is_directive = take_byte(&items, '%');
        char item = *items.bytes;
        size_t nbytes;
        items = drop_first(items, 1);
        if (is_directive && NUMBERS[(unsigned char)item].most) {
            bool is_match = match_number(match, item, items, &rest);
            if (!is_match || !match->is_tolerant)
                return is_match;
            continue;
        }
        if (is_directive && item == 'f')
            return match_fraction(match, items, rest);
        if (is_directive)
            nbytes = read_directive(match, item, rest);
        else if (!plain_is_space(item))
            nbytes = rest.nbytes &&
                     (*rest.bytes == item || plain_lower(*rest.bytes) == plain_lower(item));
        else if (items.nbytes && plain_is_space(*items.bytes))
            continue;
        else
            nbytes = count_spaces(rest, match->is_tolerant);
        if (!nbytes)
            return false;
        rest = drop_first(rest, nbytes);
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
        const struct number *number = &NUMBERS[FIELD_DIRECTIVES[i]];
        are_in_range &= value >= number->low && value <= number->high;
        values[i] = value;
    }
    return are_in_range;
}

static inline bool match_format(struct match *match, const struct strptime_format *format,
                                struct word string)
{
    const struct strptime_head *head = &format->head;
    struct word items = {format->items, format->nbytes};
    if (read_head(head, string, match->fields.values)) {
        match->nremaining = string.nbytes - head->nbytes;
        if (head->items_nbytes == items.nbytes ||
            match_from(match, drop_first(items, head->items_nbytes),
                       drop_first(string, head->nbytes)))
            return true;
    }
    return match_from(match, items, string);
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

static inline bool iso_number(struct iso *iso, enum field field, size_t least,
                              struct fields *fields)
{
    const struct number *number = &NUMBERS[FIELD_DIRECTIVES[field]];
    iso_note(iso, (char)FIELD_DIRECTIVES[field]);
    return take_plain(&iso->rest, least, (size_t)number->most, field == SECOND ? 59 : number->high,
                      &fields->values[field]) &&
           fields->values[field] >= number->low;
}

static void iso_skip_blanks(struct iso *iso)
{
    for (; iso->rest.nbytes && plain_is_space(*iso->rest.bytes); iso->has_blanks = true)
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
static bool match_iso(struct match *match, const struct strptime_format *format, struct word string)
{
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

/* Week 1 has the fourth of January, or begins with the first Sunday or Monday. Week 0 has the first
 * of January, so it is week 1 in a year that begins with that day. */
static int64_t day_in_week(char rule, int year, int week, int weekday)
{
    int start = rule == 'U' ? 0 : 1;
    int64_t first = days_from_civil(year, 1, rule == 'V' ? 4 : week ? 7 : 1);
    int64_t since_start = ((first + 4 - start) % 7 + 7) % 7;
    return first - since_start + (week ? week - 1 : 0) * 7 + (weekday + 7 - start) % 7;
}

static inline bool find_day(const struct fields *fields, bool may_pass_year, int64_t *days)
{
    const int *values = fields->values;
    if (fields->week_rule) {
        *days = day_in_week(fields->week_rule, values[YEAR], values[WEEK], values[WEEKDAY]);
        return fields->week_rule != 'V' || *days < day_in_week('V', values[YEAR] + 1, 1, 1);
    }
    if (!values[DAY_OF_YEAR])
        return days_from_date(values[YEAR], values[MONTH], values[DAY], days);
    *days = days_from_civil(values[YEAR], 1, values[DAY_OF_YEAR]);
    return may_pass_year || *days < days_from_civil(values[YEAR] + 1, 1, 1);
}

/* False: it is outside the range of nanoseconds. */
static inline bool find_timestamp(const struct fields *fields, int64_t days, int64_t *out_ns)
{
    const int *values = fields->values;
    int hour = values[HOUR_OF_HALF] ? values[HOUR_OF_HALF] % 12 + fields->half : values[HOUR];
    int64_t seconds = hour * 3600 + values[MINUTE] * 60 + values[SECOND] - fields->ahead;
    return timestamp_from_days(days, seconds, fields->ns, out_ns);
}

static inline enum strptime_status assemble(const struct strptime_format *format,
                                            const struct fields *fields,
                                            struct strptime_result *out)
{
    int64_t days = 0;
    if (!find_day(fields, true, &days))
        return format->is_any_iso ? STRPTIME_NO_MATCH : STRPTIME_NO_DAY;
    if (format->options.like_python && fields->values[SECOND] > 59)
        return STRPTIME_NO_MATCH;
    if (fields->has_odd_offset)
        return STRPTIME_ODD_OFFSET;
    out->has_offset = fields->has_offset;
    out->ahead = fields->ahead;
    return find_timestamp(fields, days, &out->ns) ? STRPTIME_READ : STRPTIME_OUTSIDE;
}

enum strptime_status strptime_read(const struct strptime_format *format, struct word string,
                                   struct strptime_result *out)
{
    struct match match = {.options = format->options, .fields = UNSAID};
    bool is_match = !format->is_any_iso && match_format(&match, format, string);
    /* Only the standard has a year 0. */
    if ((!is_match || match.nremaining || !match.fields.values[YEAR]) &&
        !match_iso(&match, format, string)) {
        out->nremaining = match.nremaining;
        if (!string.nbytes || timestamp_is_missing_word(string.bytes, string.nbytes))
            return STRPTIME_MISSING;
        return is_match && match.nremaining ? STRPTIME_REMAINS : STRPTIME_NO_MATCH;
    }
    return assemble(format, &match.fields, out);
}

enum date_result date_format_read_told(const char *format, const char *text, size_t nbytes,
                                       int64_t *out_ns, struct date_told *told)
{
    struct match match = {.is_tolerant = true, .fields = UNSAID};
    const struct fields *fields = &match.fields;
    int64_t days = 0;
    bool is_match =
        match_from(&match, (struct word){format, strlen(format)}, (struct word){text, nbytes});
    *told = (struct date_told){fields->has_offset, fields->ahead, fields->has_other_zone};
    if (!is_match || match.nremaining || !find_day(fields, false, &days) ||
        (fields->values[HOUR] == 24 && (fields->values[SECOND] || fields->ns)))
        return DATE_NONE;
    return find_timestamp(fields, days, out_ns) ? DATE_READ : DATE_OUTSIDE;
}

enum date_result date_format_read(const char *format, const char *text, size_t nbytes,
                                  int64_t *out_ns)
{
    struct date_told told;
    return date_format_read_told(format, text, nbytes, out_ns, &told);
}
