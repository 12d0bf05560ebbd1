#include "base/json_line.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/float_parse.h"
#include "base/utf8.h"

static bool is_blank(char c)
{
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

static void pass_blanks(struct json_line *line)
{
    while (line->at < line->end && is_blank(*line->at))
        line->at++;
}

static inline bool take(struct json_line *line, char wanted)
{
    if (line->at < line->end && (unsigned char)*line->at <= ' ')
        pass_blanks(line);
    if (line->at == line->end || *line->at != wanted)
        return false;
    line->at++;
    return true;
}

static bool fail(struct json_line *line, const char *fault)
{
    line->fault = fault;
    return false;
}

/* Passes eight bytes at a time, up to a quote, a backslash, or the last few of the line. */
static const char *pass_plain(const char *at, const char *end)
{
    const uint64_t ones = UINT64_C(0x0101010101010101);
    for (; end - at > 8; at += 8) {
        uint64_t bytes;
        memcpy(&bytes, at, sizeof(bytes));
        uint64_t quotes = bytes ^ (ones * '"'), backslashes = bytes ^ (ones * '\\');
        uint64_t found = ((quotes - ones) | (backslashes - ones)) & ~bytes & (ones * 0x80);
        if (found)
            return at + __builtin_ctzll(found) / 8;
    }
    return at;
}

/* `at` is behind the quote that opens it. */
static inline bool take_text(struct json_line *line, struct json_value *out)
{
    const char *begin = line->at, *end = line->end;
    bool has_escapes = false;
    for (const char *at = begin; at < end; at++) {
        at = pass_plain(at, end);
        if (*at == '"') {
            *out = (struct json_value){begin, (uint32_t)(at - begin), JSON_TEXT, has_escapes};
            line->at = at + 1;
            return true;
        }
        if (*at == '\\') {
            has_escapes = true;
            at++;
        }
    }
    return fail(line, "a string has no closing quote");
}

/* Objects and arrays are passed over up to the bracket that closes them. */
static bool take_nested(struct json_line *line, struct json_value *out)
{
    const char *begin = line->at;
    struct json_value inside;
    int64_t depth = 0;
    while (line->at < line->end) {
        char c = *line->at++;
        if (c == '"' && !take_text(line, &inside))
            return false;
        depth += c == '{' || c == '[';
        depth -= c == '}' || c == ']';
        if (depth)
            continue;
        *out = (struct json_value){begin, (uint32_t)(line->at - begin), JSON_NESTED, false};
        return true;
    }
    return fail(line, "a bracket is not closed");
}

static bool ends_word(char c)
{
    static const bool ends[256] = {
        [' '] = true, ['\t'] = true, ['\r'] = true, ['\n'] = true, [','] = true,
        [']'] = true, ['}'] = true,  [':'] = true,  ['"'] = true};
    return ends[(unsigned char)c];
}

static bool take_word(struct json_line *line, struct json_value *out)
{
    static const struct {
        const char *word;
        enum json_kind kind;
    } words[] = {
        {"null", JSON_NULL}, {"NaN", JSON_NULL}, {"true", JSON_TRUE}, {"false", JSON_FALSE}};
    const char *begin = line->at;
    const char *at = begin;
    while (at < line->end && !ends_word(*at))
        at++;
    line->at = at;
    *out = (struct json_value){begin, (uint32_t)(line->at - begin), JSON_NUMBER, false};
    bool is_number = out->nbytes && (*begin == '-' || (*begin >= '0' && *begin <= '9'));
    is_number |= out->nbytes == 8 && memcmp(begin, "Infinity", 8) == 0;
    for (size_t i = 0; !is_number && i < sizeof(words) / sizeof(*words); i++) {
        if (strlen(words[i].word) == out->nbytes && memcmp(words[i].word, begin, out->nbytes) == 0)
            out->kind = (uint8_t)words[i].kind;
    }
    if (out->kind != JSON_NUMBER || is_number)
        return true;
    line->at = begin;
    return fail(line, "a value is expected here");
}

static bool take_value(struct json_line *line, struct json_value *out)
{
    pass_blanks(line);
    if (take(line, '"'))
        return take_text(line, out);
    if (line->at < line->end && (*line->at == '{' || *line->at == '['))
        return take_nested(line, out);
    return take_word(line, out);
}

static bool end_object(struct json_line *line)
{
    pass_blanks(line);
    return line->at == line->end ? false : fail(line, "there is more data after the object");
}

bool json_line_next(struct json_line *line, struct json_value *name, struct json_value *value)
{
    if (!line->has_begun && !take(line, '{'))
        return fail(line, "each line has to hold an object: {\"name\": value, ...}");
    if (take(line, '}'))
        return end_object(line);
    if (line->has_begun && !take(line, ','))
        return fail(line, "',' or '}' is expected here");
    line->has_begun = true;
    if (!take(line, '"'))
        return fail(line, "the name of a column is expected here, in double quotes");
    if (!take_text(line, name))
        return false;
    return take(line, ':') ? take_value(line, value) : fail(line, "':' is expected here");
}

bool json_list_next(struct json_line *list, struct json_value *value)
{
    if (!list->has_begun && !take(list, '['))
        return fail(list, "a list is expected here");
    if (take(list, ']'))
        return end_object(list);
    if (list->has_begun && !take(list, ','))
        return fail(list, "',' or ']' is expected here");
    list->has_begun = true;
    return take_value(list, value);
}

/* ---- escapes ---- */

static int digit_of(char c)
{
    const char *digits = "0123456789abcdef";
    const char *at = c ? strchr(digits, c >= 'A' && c <= 'F' ? c + 32 : c) : NULL;
    return at ? (int)(at - digits) : -1;
}

/* The four digits at `at`; -1: there are none. */
static int32_t take_code(const char *at, const char *end)
{
    int32_t code = 0;
    for (int i = 0; i < 4; i++) {
        int digit = at + i < end ? digit_of(at[i]) : -1;
        if (digit < 0)
            return -1;
        code = code * 16 + digit;
    }
    return code;
}

/* \uXXXX, or two of these for one character; `*at` is behind the u. */
static bool put_code(const char **at, const char *end, struct text *out)
{
    int32_t code = take_code(*at, end);
    if (code < 0)
        return false;
    *at += 4;
    bool is_half = code >= 0xd800 && code < 0xe000;
    if (code < 0xdc00 && is_half && end - *at >= 6 && (*at)[0] == '\\' && (*at)[1] == 'u') {
        int32_t other = take_code(*at + 2, end);
        if (other >= 0xdc00 && other < 0xe000) {
            *at += 6;
            text_put_code_point(out,
                                (uint32_t)(0x10000 + ((code - 0xd800) << 10) + (other - 0xdc00)));
            return true;
        }
    }
    text_put_code_point(out, (uint32_t)(is_half ? 0xfffd : code));
    return true;
}

bool json_unescape(const struct json_value *value, struct text *out)
{
    static const char meant[256] = {['"'] = '"',  ['\\'] = '\\', ['/'] = '/',  ['b'] = '\b',
                                    ['f'] = '\f', ['n'] = '\n',  ['r'] = '\r', ['t'] = '\t'};
    const char *at = value->text;
    const char *end = at + value->nbytes;
    while (at < end) {
        const char *plain = at;
        at = pass_plain(at, end);
        while (at < end && *at != '\\')
            at++;
        text_append(out, plain, (size_t)(at - plain));
        if (at == end)
            return true;
        if (++at == end)
            return false;
        char c = *at++;
        if (meant[(unsigned char)c])
            text_putc(out, meant[(unsigned char)c]);
        else if (c != 'u' || !put_code(&at, end, out))
            return false;
    }
    return true;
}

dk_status json_copy_string(struct arena *arena, const struct json_value *value, const char **out,
                           size_t *nbytes)
{
    struct text text;
    *out = NULL;
    text_init(&text, arena->memory);
    bool is_read = value->kind == JSON_TEXT && json_unescape(value, &text);
    if (is_read && !text.failed)
        *out = arena_text(arena, text.data ? text.data : "", text.length);
    if (nbytes)
        *nbytes = text.length;
    dk_status status = text.failed || (is_read && !*out) ? DK_ENOMEM : DK_OK;
    text_deinit(&text);
    return status;
}

/* ---- validation ---- */

#define DEPTH_MAX 1000

/* Unlike other decimals, those of JSON have no leading zero, and digits on both sides of a point.
 */
static bool is_valid_number(const char *at, const char *end)
{
    double number;
    at += *at == '-';
    if (at == end || !isdigit((unsigned char)*at))
        return end - at == 8 && memcmp(at, "Infinity", 8) == 0;
    const char *point = memchr(at, '.', (size_t)(end - at));
    if (point && (point + 1 == end || !isdigit((unsigned char)point[1])))
        return false;
    bool has_leading_zero = *at == '0' && at + 1 < end && isdigit((unsigned char)at[1]);
    return !has_leading_zero && float_parse_decimal(at, end, &number);
}

static bool take_valid_scalar(struct json_line *line, struct json_value *out)
{
    struct text discarded = {.failed = true};
    if (!take_value(line, out))
        return false;
    for (uint32_t i = 0; i < out->nbytes; i++)
        if ((unsigned char)out->text[i] < ' ')
            return false;
    if (out->kind == JSON_NUMBER)
        return is_valid_number(out->text, out->text + out->nbytes);
    return !out->has_escapes || json_unescape(out, &discarded);
}

static bool take_valid(struct json_line *line, int depth)
{
    struct json_value scalar;
    bool is_object = take(line, '{');
    char closing = is_object ? '}' : ']';
    if (!is_object && !take(line, '['))
        return take_valid_scalar(line, &scalar);
    if (take(line, closing))
        return true;
    do {
        if (is_object &&
            !(take_valid_scalar(line, &scalar) && scalar.kind == JSON_TEXT && take(line, ':')))
            return false;
        if (depth == DEPTH_MAX || !take_valid(line, depth + 1))
            return false;
    } while (take(line, ','));
    return take(line, closing);
}

bool json_is_valid(const char *bytes, size_t nbytes)
{
    struct json_line line = {.at = bytes, .end = nbytes ? bytes + nbytes : bytes};
    if (!nbytes || !take_valid(&line, 0))
        return false;
    pass_blanks(&line);
    return line.at == line.end;
}

struct json_line json_items(struct json_value value)
{
    return (struct json_line){.at = value.text,
                              .end = value.text + (value.kind == JSON_NESTED ? value.nbytes : 0)};
}

struct json_value json_member(struct json_value object, const char *name)
{
    struct json_value key, value;
    for (struct json_line members = json_items(object); json_line_next(&members, &key, &value);) {
        if (json_is_text(&key, name))
            return value;
    }
    return (struct json_value){.text = "", .kind = JSON_NULL};
}

bool json_is_text(const struct json_value *value, const char *wanted)
{
    return value->kind == JSON_TEXT && value->nbytes == strlen(wanted) &&
           memcmp(value->text, wanted, value->nbytes) == 0;
}

int64_t json_integer(struct json_value value)
{
    char digits[24] = {0};
    if (value.kind == JSON_NUMBER && value.nbytes < sizeof(digits))
        memcpy(digits, value.text, value.nbytes);
    return strtoll(digits, NULL, 10);
}
