/* The state that the two halves of the translator share: regex_syntax.c parses groups,
 * alternatives and repetitions, and regex_characters.c what matches a single character. */
#ifndef KERNELS_STRINGS_REGEX_PARSER_H
#define KERNELS_STRINGS_REGEX_PARSER_H

#include "column/kernels/strings/regex_syntax.h"

struct regex_parser {
    const struct regex_pattern *pattern;
    enum regex_target target;
    const char *at, *end;
    int64_t flags; /* of the current group */
    int32_t depth;
    int32_t nnegations; /* negative lookarounds around the current position */
    bool has_non_boundary;
    bool is_closed[REGEX_GROUPS_MAX + 1];
    struct text *out;
    struct regex_traits *traits;
    dk_error *err;
};

/* The byte `ahead` of the current one; -1: the pattern ends before. */
static inline int regex_peek(const struct regex_parser *parser, ptrdiff_t ahead)
{
    return parser->end - parser->at > ahead ? (unsigned char)parser->at[ahead] : -1;
}

/* Moves past `token` if it comes next. */
static inline bool regex_accept(struct regex_parser *parser, const char *token)
{
    size_t nbytes = strlen(token);
    if ((size_t)(parser->end - parser->at) < nbytes || memcmp(parser->at, token, nbytes) != 0)
        return false;
    parser->at += nbytes;
    return true;
}

static inline bool regex_is_one_of(int c, const char *set)
{
    return c > 0 && strchr(set, c);
}

static inline bool regex_is_digit(int c)
{
    return c >= '0' && c <= '9';
}

static inline bool regex_is_letter(int c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/* Whether \w, \d and \b have to know Unicode's letters and digits. */
static inline bool regex_is_unicode(const struct regex_parser *parser)
{
    return parser->target != REGEX_FOR_ASCII && !(parser->flags & REGEX_ASCII);
}

/* Python's \w. That of PCRE2 includes combining marks since version 10.43. */
#define REGEX_WORD_MEMBERS "\\p{Xan}_"
#define REGEX_WORD         "[" REGEX_WORD_MEMBERS "]"

dk_status regex_malformed(const struct regex_parser *parser, const char *problem);
dk_status regex_unsupported(const struct regex_parser *parser, const char *construct);

/* Each translates the construct at the current position: a character that means itself, the rest
 * of an escape after its backslash, and the rest of a set after its bracket. */
dk_status regex_translate_character(struct regex_parser *parser) DK_NODISCARD;
dk_status regex_translate_escape(struct regex_parser *parser) DK_NODISCARD;
dk_status regex_translate_set(struct regex_parser *parser) DK_NODISCARD;

#endif
