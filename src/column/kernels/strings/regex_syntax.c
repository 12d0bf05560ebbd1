/* A recursive descent over alternatives, sequences, repetitions and groups. */
#include "column/kernels/strings/regex_parser.h"

#define DEPTH_MAX 50
/* The greatest counts in {m,n}. */
#define PCRE2_REPEAT_MAX 65535
#define RE2_REPEAT_MAX   1000
#define UNBOUNDED        (INT64_C(1) << 30)

/* How many characters something matches, or how often it is repeated. */
struct bounds {
    int64_t min, max;
};

static int64_t capped(int64_t count)
{
    return count < UNBOUNDED ? count : UNBOUNDED;
}

static ptrdiff_t position(const struct regex_parser *parser)
{
    return parser->at - parser->pattern->source.bytes;
}

dk_status regex_malformed(const struct regex_parser *parser, const char *problem)
{
    return error_set(parser->err, DK_EINVAL, "%s at position %td of the regular expression",
                     problem, position(parser));
}

dk_status regex_unsupported(const struct regex_parser *parser, const char *construct)
{
    return error_set(parser->err, DK_ENOTSUP,
                     "%s is not supported (position %td of the regular expression)", construct,
                     position(parser));
}

int32_t regex_group_named(const struct regex_traits *traits, struct word name)
{
    for (int32_t i = 1; name.nbytes && i <= traits->ngroups; i++)
        if (word_equal(traits->names[i], name))
            return i;
    return 0;
}

static dk_status translate_alternatives(struct regex_parser *parser, struct bounds *width);

/* ---- flags ---- */

static int64_t read_flags(struct regex_parser *parser)
{
    static const char letters[] = "imsx";
    static const int64_t values[] = {REGEX_IGNORECASE, REGEX_MULTILINE, REGEX_DOTALL,
                                     REGEX_VERBOSE};
    int64_t flags = 0;
    while (regex_is_one_of(regex_peek(parser, 0), letters))
        flags |= values[strchr(letters, *parser->at++) - letters];
    parser->traits->confuses_re2 |= (flags & REGEX_VERBOSE) != 0;
    return flags;
}

/* Consumes groups such as (?i), which may only stand at the start. */
static void read_global_flags(struct regex_parser *parser)
{
    for (;;) {
        const char *start = parser->at;
        int64_t flags = regex_accept(parser, "(?") ? read_flags(parser) : 0;
        if (!flags || !regex_accept(parser, ")")) {
            parser->at = start;
            return;
        }
        parser->flags |= flags;
    }
}

/* Opens a group in which PCRE2 has the parser's flags. */
static dk_status open_flag_group(struct regex_parser *parser)
{
    int64_t flags = parser->flags;
    if (flags & REGEX_ASCII && flags & REGEX_IGNORECASE)
        return regex_unsupported(parser, "ignoring case together with re.ASCII");
    text_printf(parser->out, "(?^%s%s%s:", flags & REGEX_IGNORECASE ? "i" : "",
                flags & REGEX_MULTILINE ? "m" : "", flags & REGEX_DOTALL ? "s" : "");
    return DK_OK;
}

/* After "(?": (?:...), (?i:...), (?s-i:...). */
static dk_status open_plain_group(struct regex_parser *parser)
{
    int64_t set = read_flags(parser);
    bool has_minus = regex_accept(parser, "-");
    int64_t cleared = has_minus ? read_flags(parser) : 0;
    if ((has_minus && !cleared) || set & cleared || !regex_accept(parser, ":"))
        return regex_unsupported(parser, "this kind of group");
    parser->flags = (parser->flags | set) & ~cleared;
    return open_flag_group(parser);
}

/* ---- groups ---- */

static dk_status read_name(struct regex_parser *parser, const char *terminator, struct word *name)
{
    const char *start = parser->at;
    while (regex_is_letter(regex_peek(parser, 0)) || regex_peek(parser, 0) == '_' ||
           (parser->at > start && regex_is_digit(regex_peek(parser, 0))))
        parser->at++;
    *name = (struct word){start, (size_t)(parser->at - start)};
    if (!name->nbytes || !regex_accept(parser, terminator))
        return regex_unsupported(parser, "a group name that is no ASCII identifier");
    return DK_OK;
}

/* The contents of a group and its closing parenthesis. */
static dk_status translate_body(struct regex_parser *parser, struct bounds *width)
{
    if (++parser->depth > DEPTH_MAX)
        return regex_unsupported(parser, "nesting groups so deeply");
    DK_TRY(translate_alternatives(parser, width));
    parser->depth--;
    text_putc(parser->out, ')');
    return regex_accept(parser, ")") ? DK_OK : regex_malformed(parser, "missing )");
}

static dk_status translate_capture(struct regex_parser *parser, struct word name,
                                   struct bounds *width)
{
    struct regex_traits *traits = parser->traits;
    if (traits->ngroups == REGEX_GROUPS_MAX)
        return regex_unsupported(parser, "a hundredth group");
    if (parser->nnegations) /* `re` keeps what such a group matched before it failed */
        return regex_unsupported(parser, "a group inside a negative lookaround");
    if (regex_group_named(traits, name))
        return regex_malformed(parser, "a second group of the same name");
    int32_t number = ++traits->ngroups;
    traits->names[number] = name;
    text_putc(parser->out, '(');
    DK_TRY(translate_body(parser, width));
    parser->is_closed[number] = true;
    return DK_OK;
}

/* `kind` is "=", "!", "<=" or "<!". */
static dk_status translate_lookaround(struct regex_parser *parser, const char *kind)
{
    struct bounds width = {0, 0};
    bool is_negative = strchr(kind, '!');
    parser->traits->needs_re = true;
    text_printf(parser->out, "(?%s", kind);
    parser->nnegations += is_negative;
    DK_TRY(translate_body(parser, &width));
    parser->nnegations -= is_negative;
    if (*kind == '<' && width.min != width.max)
        return regex_unsupported(parser, "a lookbehind without a fixed width");
    return DK_OK;
}

static dk_status translate_backreference(struct regex_parser *parser, int32_t number,
                                         struct bounds *width)
{
    if (!number || !parser->is_closed[number])
        return regex_malformed(parser, "a reference to a group that is open or does not exist");
    if (parser->flags & REGEX_IGNORECASE)
        return regex_unsupported(parser, "a backreference that ignores case");
    parser->traits->needs_re = true;
    *width = (struct bounds){0, UNBOUNDED};
    text_printf(parser->out, "\\g{%d}", number);
    return DK_OK;
}

/* After the opening parenthesis. */
static dk_status translate_group(struct regex_parser *parser, struct bounds *width)
{
    struct word name = {0};
    if (regex_accept(parser, "?P=")) {
        DK_TRY(read_name(parser, ")", &name));
        return translate_backreference(parser, regex_group_named(parser->traits, name), width);
    }
    if (regex_accept(parser, "?P<"))
        DK_TRY(read_name(parser, ">", &name));
    if (name.nbytes || !regex_accept(parser, "?"))
        return translate_capture(parser, name, width);
    int64_t outer_flags = parser->flags;
    DK_TRY(open_plain_group(parser));
    DK_TRY(translate_body(parser, width));
    parser->flags = outer_flags;
    return DK_OK;
}

/* ---- assertions ---- */

static void put_boundary(struct regex_parser *parser, bool is_negated)
{
    struct regex_traits *traits = parser->traits;
    traits->has_word_classes = traits->has_left_context = traits->has_right_context = true;
    parser->has_non_boundary |= is_negated;
    if (!regex_is_unicode(parser))
        text_puts(parser->out, is_negated ? "\\B" : "\\b");
    else
        text_printf(parser->out,
                    "(?:(?<=" REGEX_WORD ")(?%c" REGEX_WORD ")|(?<!" REGEX_WORD ")(?%c" REGEX_WORD
                    "))",
                    is_negated ? '=' : '!', is_negated ? '!' : '=');
}

static bool translate_anchor(struct regex_parser *parser)
{
    static const struct {
        const char *python, *pcre2;
        bool is_left;
    } anchors[] = {
        {"^", "^", true}, {"\\A", "\\A", true}, {"$", "$", false}, {"\\Z", "\\z", false}};
    for (size_t i = 0; i < sizeof(anchors) / sizeof(*anchors); i++) {
        if (!regex_accept(parser, anchors[i].python))
            continue;
        parser->traits->has_left_context |= anchors[i].is_left;
        parser->traits->has_right_context |= !anchors[i].is_left;
        text_puts(parser->out, anchors[i].pcre2);
        return true;
    }
    if (!regex_accept(parser, "\\b") && !regex_accept(parser, "\\B"))
        return false;
    put_boundary(parser, parser->at[-1] == 'B');
    return true;
}

/* The kind of the lookaround that opens here; NULL: none does. */
static const char *accept_lookaround(struct regex_parser *parser)
{
    static const char *const openings[] = {"(?=", "(?!", "(?<=", "(?<!"};
    for (size_t i = 0; i < sizeof(openings) / sizeof(*openings); i++)
        if (regex_accept(parser, openings[i]))
            return openings[i] + 2;
    return NULL;
}

/* ---- repetitions ---- */

static void skip_verbose(struct regex_parser *parser)
{
    while (parser->flags & REGEX_VERBOSE &&
           regex_is_one_of(regex_peek(parser, 0), " \t\n\r\v\f#")) {
        if (*parser->at++ != '#')
            continue;
        /* In `re` a backslash escapes the newline of a comment, too. */
        while (parser->at < parser->end && *parser->at != '\n')
            parser->at += *parser->at == '\\' && regex_peek(parser, 1) >= 0 ? 2 : 1;
    }
}

/* -1: there are no digits. */
static int64_t read_count(struct regex_parser *parser)
{
    int64_t count = -1;
    parser->traits->confuses_re2 |=
        regex_peek(parser, 0) == '0' && regex_is_digit(regex_peek(parser, 1));
    while (regex_is_digit(regex_peek(parser, 0))) {
        count = (count < 0 ? 0 : count * 10) + (*parser->at++ - '0');
        count = count > PCRE2_REPEAT_MAX ? PCRE2_REPEAT_MAX + 1 : count;
    }
    parser->traits->confuses_re2 |= count > RE2_REPEAT_MAX;
    return count;
}

/* A brace that opens no {m,n} is a literal. */
static bool accept_braces(struct regex_parser *parser, struct bounds *count)
{
    const char *start = parser->at;
    if (!regex_accept(parser, "{"))
        return false;
    int64_t min = read_count(parser);
    bool has_comma = regex_accept(parser, ",");
    int64_t max = has_comma ? read_count(parser) : min;
    if ((min < 0 && !has_comma) || !regex_accept(parser, "}")) {
        parser->at = start;
        return false;
    }
    parser->traits->confuses_re2 |= min < 0;
    *count = (struct bounds){min < 0 ? 0 : min, max < 0 ? UNBOUNDED : max};
    return true;
}

static bool accept_quantifier(struct regex_parser *parser, struct bounds *count)
{
    int c = regex_peek(parser, 0);
    if (!regex_is_one_of(c, "*+?"))
        return accept_braces(parser, count);
    parser->at++;
    *count = (struct bounds){c == '+', c == '?' ? 1 : UNBOUNDED};
    return true;
}

/* Applies the quantifier that follows, if any, to an atom of `width`. */
static dk_status translate_quantifier(struct regex_parser *parser, struct bounds *width)
{
    struct bounds count = {1, 1};
    skip_verbose(parser);
    if (!accept_quantifier(parser, &count))
        return DK_OK;
    bool is_bounded = count.max != UNBOUNDED, is_empty_loop = !width->min && count.max > 1;
    if (count.min > count.max)
        return regex_malformed(parser, "a minimum count above the maximum");
    if (!count.max || (is_bounded ? count.max : count.min) > PCRE2_REPEAT_MAX)
        return regex_unsupported(parser, "a count of 0 or above 65535");
    if (is_empty_loop && (is_bounded || count.min > 1)) /* engines stop at different rounds */
        return regex_unsupported(parser, "a counted repetition of something that can be empty");
    if (regex_peek(parser, 0) == '+')
        return regex_unsupported(parser, "a possessive quantifier");
    parser->traits->has_empty_loop |= is_empty_loop;
    text_printf(parser->out, "{%d,", (int)count.min);
    if (is_bounded)
        text_printf(parser->out, "%d", (int)count.max);
    text_puts(parser->out, regex_accept(parser, "?") ? "}?" : "}");
    *width = (struct bounds){capped(width->min * count.min), capped(width->max * count.max)};
    return DK_OK;
}

/* ---- sequences and alternatives ---- */

/* After a backslash. Three digits would be an octal escape. */
static bool accept_group_number(struct regex_parser *parser, int32_t *number)
{
    int first = regex_peek(parser, 0), second = regex_peek(parser, 1);
    if (!regex_is_digit(first) || first == '0' ||
        (regex_is_digit(second) && regex_is_digit(regex_peek(parser, 2))))
        return false;
    *number = regex_is_digit(second) ? (first - '0') * 10 + second - '0' : first - '0';
    parser->at += regex_is_digit(second) ? 2 : 1;
    return true;
}

static dk_status translate_atom(struct regex_parser *parser, struct bounds *width)
{
    struct bounds count;
    int32_t number = 0;
    *width = (struct bounds){1, 1};
    if (accept_quantifier(parser, &count))
        return regex_malformed(parser, "nothing to repeat");
    if (regex_accept(parser, "("))
        return translate_group(parser, width);
    if (regex_accept(parser, "["))
        return regex_translate_set(parser);
    if (regex_accept(parser, "\\"))
        return accept_group_number(parser, &number) ? translate_backreference(parser, number, width)
                                                    : regex_translate_escape(parser);
    if (!regex_accept(parser, "."))
        return regex_translate_character(parser);
    text_putc(parser->out, '.');
    return DK_OK;
}

static dk_status translate_item(struct regex_parser *parser, struct bounds *width)
{
    *width = (struct bounds){0, 0};
    if (translate_anchor(parser))
        return DK_OK;
    const char *lookaround = accept_lookaround(parser);
    if (lookaround)
        return translate_lookaround(parser, lookaround);
    /* The DFA keeps a state for every count of a repeated character, but only one for a group. */
    bool is_wrapped = parser->target == REGEX_FOR_DFA;
    text_puts(parser->out, is_wrapped ? "(?:" : "");
    DK_TRY(translate_atom(parser, width));
    text_puts(parser->out, is_wrapped ? ")" : "");
    return translate_quantifier(parser, width);
}

/* `run` has the plain characters before `item`, which has just been translated. An item of one byte
 * has no quantifier. */
static void note_required(struct regex_parser *parser, const char *item, struct word *run)
{
    bool is_plain = parser->at == item + 1 && !regex_is_one_of(*item, ".^$") && !parser->depth &&
                    !(parser->flags & (REGEX_IGNORECASE | REGEX_VERBOSE));
    *run = is_plain ? (struct word){item - run->nbytes, run->nbytes + 1} : (struct word){NULL, 0};
    if (run->nbytes > parser->traits->required.nbytes)
        parser->traits->required = *run;
}

static dk_status translate_sequence(struct regex_parser *parser, struct bounds *width)
{
    struct word run = {NULL, 0};
    *width = (struct bounds){0, 0};
    for (;;) {
        struct bounds item;
        skip_verbose(parser);
        if (parser->at == parser->end || regex_is_one_of(regex_peek(parser, 0), "|)"))
            return DK_OK;
        const char *start = parser->at;
        DK_TRY(translate_item(parser, &item));
        note_required(parser, start, &run);
        *width = (struct bounds){capped(width->min + item.min), capped(width->max + item.max)};
    }
}

static dk_status translate_alternatives(struct regex_parser *parser, struct bounds *width)
{
    DK_TRY(translate_sequence(parser, width));
    while (regex_accept(parser, "|")) {
        struct bounds other;
        parser->traits->has_alternatives |= !parser->depth;
        text_putc(parser->out, '|');
        DK_TRY(translate_sequence(parser, &other));
        width->min = other.min < width->min ? other.min : width->min;
        width->max = other.max > width->max ? other.max : width->max;
    }
    return DK_OK;
}

static dk_status translate_literal(struct regex_parser *parser, struct bounds *width)
{
    for (*width = (struct bounds){0, UNBOUNDED}; parser->at < parser->end; width->min = 1)
        DK_TRY(regex_translate_character(parser));
    return DK_OK;
}

static dk_status translate_whole(struct regex_parser *parser)
{
    const struct regex_pattern *pattern = parser->pattern;
    struct bounds width = {0, 0};
    if (!pattern->is_literal)
        read_global_flags(parser);
    if (pattern->anchoring != REGEX_SEARCH)
        text_puts(parser->out, "\\A");
    else if (parser->target == REGEX_FOR_DFA)
        text_puts(parser->out, "\\G(?s:.)*");
    DK_TRY(open_flag_group(parser));
    DK_TRY(pattern->is_literal ? translate_literal(parser, &width)
                               : translate_alternatives(parser, &width));
    if (parser->at < parser->end)
        return regex_malformed(parser, "unbalanced parenthesis");
    text_puts(parser->out, pattern->anchoring == REGEX_FULLMATCH ? ")\\z" : ")");
    parser->traits->can_be_empty = !width.min;
    if (parser->traits->has_alternatives)
        parser->traits->required.nbytes = 0;
    if (parser->has_non_boundary && !width.min) /* Python 3.14 changed it for empty strings */
        return regex_unsupported(parser, "\\B in a pattern that can be empty");
    return DK_OK;
}

dk_status regex_translate(const struct regex_pattern *pattern, enum regex_target target,
                          struct text *out, struct regex_traits *traits, dk_error *err)
{
    const int64_t known = REGEX_IGNORECASE | REGEX_MULTILINE | REGEX_DOTALL | REGEX_UNICODE |
                          REGEX_VERBOSE | REGEX_ASCII;
    struct regex_parser parser = {
        .pattern = pattern,
        .target = target,
        .at = pattern->source.bytes,
        .end = pattern->source.bytes + pattern->source.nbytes,
        .flags = pattern->flags,
        .out = out,
        .traits = traits,
        .err = err,
    };
    *traits = (struct regex_traits){0};
    if (pattern->flags & ~known)
        return error_set(err, DK_ENOTSUP,
                         "of Python's flags only I, M, S, U, X and A are supported");
    DK_TRY(translate_whole(&parser));
    return text_status(out) == DK_OK ? DK_OK : error_nomem(err);
}
