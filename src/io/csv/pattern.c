/* Separators in the syntax of PCRE2. Lines are split before their cells are decoded, so unlike
 * those of regex_syntax.h these patterns match bytes. Every byte beyond ASCII counts as a letter.
 */
#include "io/csv/pattern.h"

#include "base/error.h"
#include "base/plain.h"

#define REPEAT_MAX 63

static bool translate_escape(const char **at, struct text *out)
{
    char c = (*at)[1];
    if (c == 'w' || c == 'W')
        text_puts(out, c == 'w' ? "\\w\\x80-\\xff" : "\\x00-/:-@\\x5b-^`{-\\x7f");
    else if (c && (strchr("sSdDt", c) || !(plain_is_letter(c) || (c >= '0' && c <= '9'))))
        text_append(out, *at, 2);
    else
        return false;
    *at += 2;
    return true;
}

/* An escape, a range or a byte inside brackets. */
static bool translate_member(const char **at, struct text *out)
{
    const unsigned char *bytes = (const unsigned char *)*at;
    if (bytes[0] == '\\')
        return translate_escape(at, out);
    bool is_range = bytes[0] && bytes[1] == '-' && bytes[2] && bytes[2] != ']';
    unsigned char last = bytes[is_range ? 2 : 0];
    if (!last || last < bytes[0] || last == '\\' || last >= 0x80)
        return false;
    text_printf(out, "\\x%02x-\\x%02x", bytes[0], last);
    *at += is_range ? 3 : 1;
    return true;
}

/* Writes the inside of a set with the bytes that the atom matches. */
static bool translate_atom(const char **at, struct text *out)
{
    if (strchr("()^$*+?{", **at))
        return false;
    if (**at == '\\')
        return translate_escape(at, out);
    if (**at == '[') {
        if (*++*at == '^')
            text_putc(out, *(*at)++);
        do {
            if (!translate_member(at, out))
                return false;
        } while (**at != ']');
    } else if (**at == '.') {
        text_puts(out, "\\x00-\\xff");
    } else {
        text_printf(out, "\\x%02x", (unsigned char)**at);
    }
    ++*at;
    return true;
}

static unsigned translate_count(const char **at, struct text *out)
{
    unsigned count = 0;
    while (**at >= '0' && **at <= '9' && count <= REPEAT_MAX)
        count = 10 * count + (unsigned)(*(*at)++ - '0');
    text_printf(out, "%u", count);
    return count;
}

/* The quantifier after an atom, if there is one. */
static bool translate_repeat(const char **at, struct text *out, unsigned *least)
{
    char c = **at;
    *least = c != '*' && c != '?';
    if (c && strchr("*+?{", c))
        text_putc(out, *(*at)++);
    if (c != '{')
        return true;
    unsigned most = *least = translate_count(at, out);
    if (**at == ',') {
        text_putc(out, *(*at)++);
        most = **at == '}' ? most : translate_count(at, out);
    }
    if (**at != '}' || most < *least || most > REPEAT_MAX)
        return false;
    text_putc(out, *(*at)++);
    return true;
}

static dk_status translate(const char *pattern, struct text *out, dk_error *err)
{
    for (const char *at = pattern;; text_putc(out, *at++)) {
        bool can_be_empty = true;
        while (*at && *at != '|') {
            unsigned least = 0;
            text_putc(out, '[');
            bool is_atom = translate_atom(&at, out);
            text_putc(out, ']');
            if (!is_atom || !translate_repeat(&at, out, &least))
                return error_set(
                    err, DK_EINVAL,
                    "sep='%s' is not supported from '%s' on: separators are characters, classes "
                    "such as [;,] or \\s, each perhaps with ? * + or {n}, and alternatives with |",
                    pattern, at);
            can_be_empty &= least == 0;
        }
        if (can_be_empty)
            return error_set(err, DK_EINVAL,
                             "sep='%s' also matches an empty string; write a literal | as \\|",
                             pattern);
        if (!*at)
            return DK_OK;
    }
}

dk_status csv_pattern_check(const char *pattern, dk_error *err)
{
    struct text discarded = {.failed = true};
    return translate(pattern, &discarded, err);
}

dk_status csv_pattern_compile(struct memory *memory, const char *pattern, struct regex **out,
                              dk_error *err)
{
    struct text translated;
    struct word source = {pattern, strlen(pattern)};
    text_init(&translated, memory);
    dk_status status = translate(pattern, &translated, err);
    if (status == DK_OK)
        status = regex_compile_bytes(memory, source, &translated, out, err);
    text_deinit(&translated);
    return status;
}
