/* The parts of a pattern that match one character: literals, escapes and sets. */
#include "column/kernels/strings/regex_parser.h"

#define UNICODE_SPACES                                                                             \
    "\\x{85}\\x{a0}\\x{1680}\\x{2000}-\\x{200a}\\x{2028}\\x{2029}\\x{202f}\\x{205f}\\x{3000}"
#define UNICODE_NON_SPACES                                                                         \
    "!-\\x{84}\\x{86}-\\x{9f}\\x{a1}-\\x{167f}\\x{1681}-\\x{1fff}\\x{200b}-\\x{2027}"              \
    "\\x{202a}-\\x{202e}\\x{2030}-\\x{205e}\\x{2060}-\\x{2fff}\\x{3001}-\\x{10ffff}"

struct range {
    uint32_t first, last;
};

static bool range_has(struct range range, uint32_t code)
{
    return range.first <= code && code <= range.last;
}

/* ---- reading characters ---- */

static dk_status read_utf8(struct regex_parser *parser, uint32_t *code)
{
    const unsigned char *bytes = (const unsigned char *)parser->at;
    size_t nbytes =
        *bytes < 0x80 ? 1 : text_utf8_nbytes(parser->at, (size_t)(parser->end - parser->at));
    if (!nbytes)
        return regex_malformed(parser, "invalid UTF-8");
    *code = nbytes == 1 ? *bytes : *bytes & (0xffU >> (nbytes + 1));
    for (size_t i = 1; i < nbytes; i++)
        *code = *code << 6 | (bytes[i] & 0x3fU);
    parser->at += nbytes;
    return DK_OK;
}

static dk_status read_hex(struct regex_parser *parser, int ndigits, uint32_t *code)
{
    *code = 0;
    for (int i = 0; i < ndigits; i++, parser->at++) {
        int c = regex_peek(parser, 0);
        if (!regex_is_digit(c) && !regex_is_one_of(c, "abcdefABCDEF"))
            return regex_malformed(parser, "incomplete escape");
        *code = *code << 4 | (uint32_t)(regex_is_digit(c) ? c - '0' : (c | 0x20) - 'a' + 10);
    }
    if (*code > 0x10ffff || range_has((struct range){0xd800, 0xdfff}, *code))
        return regex_unsupported(parser, "a code point that UTF-8 cannot encode");
    return DK_OK;
}

/* After a backslash. \b comes here only inside a set, where it is a backspace. */
static dk_status read_escaped(struct regex_parser *parser, uint32_t *code)
{
    static const char letters[] = "abfnrtv", controls[] = "\a\b\f\n\r\t\v";
    int c = regex_peek(parser, 0);
    if (c < 0)
        return regex_malformed(parser, "a backslash at the end");
    parser->traits->confuses_re2 |= c == 'b' || c >= 0x80;
    parser->traits->needs_re |= c == 'u' || c == 'U';
    if (!regex_is_letter(c) && !regex_is_digit(c))
        return read_utf8(parser, code);
    if (!regex_is_one_of(c, letters) && !regex_is_one_of(c, "xuU"))
        return regex_unsupported(parser, "this escape");
    parser->at++;
    if (regex_is_one_of(c, "xuU"))
        return read_hex(parser, c == 'x' ? 2 : c == 'u' ? 4 : 8, code);
    *code = (uint32_t)controls[strchr(letters, c) - letters];
    return DK_OK;
}

/* ---- writing characters ---- */

static bool ignores_unicode_case(const struct regex_parser *parser)
{
    return parser->flags & REGEX_IGNORECASE && parser->target != REGEX_FOR_ASCII;
}

/* Engines and Unicode versions disagree on which characters these are a case of. Beyond the basic
 * plane, `re` ignores case in literals but not in sets. */
static bool has_disputed_case(struct range range)
{
    static const uint32_t disputed[] = {0x390, 0x3b0, 0x1fd3, 0x1fe3, 0xfb05, 0xfb06};
    for (size_t i = 0; i < sizeof(disputed) / sizeof(*disputed); i++)
        if (range_has(range, disputed[i]))
            return true;
    return range.last >= 0x10400 && range.first <= 0x1e943;
}

static bool needs_dotted_i(const struct regex_parser *parser, struct range range)
{
    return ignores_unicode_case(parser) && parser->pattern->folds_dotted_i &&
           (range_has(range, 'i') || range_has(range, 'I') || range_has(range, 0x130) ||
            range_has(range, 0x131));
}

/* Writes members of a set, or a single character outside of one. */
static dk_status put_range(struct regex_parser *parser, struct range range)
{
    if (ignores_unicode_case(parser) && has_disputed_case(range))
        return regex_unsupported(parser, "ignoring the case of this character");
    parser->traits->has_non_ascii |= range.last >= 0x80;
    text_printf(parser->out, "\\x{%x}", range.first);
    if (range.last != range.first)
        text_printf(parser->out, "-\\x{%x}", range.last);
    if (needs_dotted_i(parser, range))
        text_puts(parser->out, "i\\x{130}\\x{131}");
    return DK_OK;
}

static dk_status put_character(struct regex_parser *parser, uint32_t code)
{
    struct range range = {code, code};
    bool is_set = needs_dotted_i(parser, range);
    text_puts(parser->out, is_set ? "[" : "");
    DK_TRY(put_range(parser, range));
    text_puts(parser->out, is_set ? "]" : "");
    return DK_OK;
}

/* ---- classes ---- */

static bool is_class(int letter)
{
    return regex_is_one_of(letter, "dDsSwW");
}

/* Python's white space includes the separators U+001C to U+001F, unless re.ASCII is set. */
static const char *space_members(const struct regex_parser *parser, bool is_negated)
{
    if (parser->flags & REGEX_ASCII)
        return is_negated ? "\\S" : "\\s";
    if (parser->target == REGEX_FOR_ASCII)
        return is_negated ? "\\x{0}-\\x{8}\\x{e}-\\x{1b}!-\\x{7f}" : "\\t-\\r\\x{1c}-\\x{20}";
    return is_negated ? "\\x{0}-\\x{8}\\x{e}-\\x{1b}" UNICODE_NON_SPACES
                      : "\\t-\\r\\x{1c}-\\x{20}" UNICODE_SPACES;
}

/* Consumes the letter of a class and writes its members. Unicode's \W cannot be a member of a
 * PCRE2 set: then this writes nothing and returns false. */
static bool put_class(struct regex_parser *parser)
{
    char letter = *parser->at++;
    bool is_space = letter == 's' || letter == 'S';
    parser->traits->needs_re |= is_space;
    parser->traits->has_word_classes |= !is_space;
    if (is_space)
        text_puts(parser->out, space_members(parser, letter == 'S'));
    else if (!regex_is_unicode(parser))
        text_printf(parser->out, "\\%c", letter);
    else if (letter == 'W')
        return false;
    else
        text_puts(parser->out, letter == 'w'   ? REGEX_WORD_MEMBERS
                               : letter == 'd' ? "\\p{Nd}"
                                               : "\\P{Nd}");
    return true;
}

dk_status regex_translate_character(struct regex_parser *parser)
{
    uint32_t code = 0;
    DK_TRY(read_utf8(parser, &code));
    return put_character(parser, code);
}

dk_status regex_translate_escape(struct regex_parser *parser)
{
    uint32_t code = 0;
    if (is_class(regex_peek(parser, 0))) {
        text_putc(parser->out, '[');
        text_puts(parser->out, put_class(parser) ? "]" : "^" REGEX_WORD_MEMBERS "]");
        return DK_OK;
    }
    DK_TRY(read_escaped(parser, &code));
    return put_character(parser, code);
}

/* ---- sets ---- */

static bool is_at_class(const struct regex_parser *parser)
{
    return regex_peek(parser, 0) == '\\' && is_class(regex_peek(parser, 1));
}

static bool is_at_range_dash(const struct regex_parser *parser)
{
    return regex_peek(parser, 0) == '-' && regex_peek(parser, 1) != ']';
}

static dk_status read_member(struct regex_parser *parser, uint32_t *code)
{
    if (parser->at == parser->end)
        return regex_malformed(parser, "unterminated character set");
    /* RE2 knows [:alpha:]. */
    parser->traits->confuses_re2 |= regex_peek(parser, 0) == '[' && regex_peek(parser, 1) == ':';
    return regex_accept(parser, "\\") ? read_escaped(parser, code) : read_utf8(parser, code);
}

static dk_status translate_member(struct regex_parser *parser, bool *has_non_word)
{
    struct range range = {0, 0};
    if (is_at_class(parser)) {
        parser->at++;
        *has_non_word |= !put_class(parser);
        return is_at_range_dash(parser) ? regex_malformed(parser, "bad character range") : DK_OK;
    }
    DK_TRY(read_member(parser, &range.first));
    range.last = range.first;
    if (is_at_range_dash(parser)) {
        parser->at++;
        DK_TRY(read_member(parser, &range.last));
    }
    if (range.last < range.first)
        return regex_malformed(parser, "bad character range");
    return put_range(parser, range);
}

/* The two alternatives for a set with \W exclude each other, so that they add no backtracking. */
static void put_set(struct text *out, const struct text *members, bool is_negated,
                    bool has_non_word)
{
    if (!has_non_word)
        text_printf(out, "[%s%s]", is_negated ? "^" : "", members->data);
    else if (!members->length)
        text_puts(out, is_negated ? REGEX_WORD : "[^" REGEX_WORD_MEMBERS "]");
    else if (is_negated)
        text_printf(out, "(?:(?![%s])" REGEX_WORD ")", members->data);
    else
        text_printf(out, "(?:[^" REGEX_WORD_MEMBERS "]|(?=[%s])" REGEX_WORD ")", members->data);
}

dk_status regex_translate_set(struct regex_parser *parser)
{
    struct text *out = parser->out, members;
    bool is_negated = regex_accept(parser, "^"), has_non_word = false;
    dk_status status = DK_OK;
    text_init(&members, out->memory);
    parser->out = &members;
    do /* a bracket that comes first is a member */
        status = translate_member(parser, &has_non_word);
    while (status == DK_OK && !regex_accept(parser, "]"));
    parser->out = out;
    if (status == DK_OK && text_status(&members) != DK_OK)
        status = error_nomem(parser->err);
    if (status == DK_OK)
        put_set(out, &members, is_negated, has_non_word);
    text_deinit(&members);
    return status;
}
