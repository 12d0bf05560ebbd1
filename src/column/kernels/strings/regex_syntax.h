/* Translates regular expressions from the syntax of Python's `re` to PCRE2 patterns that match the
 * same strings. It parses the whole pattern and passes nothing through, so a construct that PCRE2
 * would read differently is rewritten or refused. */
#ifndef KERNELS_STRINGS_REGEX_SYNTAX_H
#define KERNELS_STRINGS_REGEX_SYNTAX_H

#include "base/text.h"
#include "column/kernels/strings/words.h"

#define REGEX_GROUPS_MAX 99

/* The values of Python's flags. */
enum regex_flag {
    REGEX_IGNORECASE = 2,
    REGEX_MULTILINE = 8,
    REGEX_DOTALL = 16,
    REGEX_UNICODE = 32,
    REGEX_VERBOSE = 64,
    REGEX_ASCII = 256
};

enum regex_anchoring { REGEX_SEARCH, REGEX_MATCH, REGEX_FULLMATCH };

struct regex_pattern {
    struct word source;
    int64_t flags;
    enum regex_anchoring anchoring;
    bool is_literal;     /* every character means itself */
    bool folds_dotted_i; /* ignoring case, i also matches U+0130 and U+0131, as in `re` */
};

enum regex_target {
    REGEX_FOR_ASCII, /* strings of ASCII characters, matched as bytes */
    REGEX_FOR_UTF8,
    REGEX_FOR_DFA /* UTF-8, for one anchored pass of pcre2_dfa_match() */
};

/* What a pattern contains. */
struct regex_traits {
    int32_t ngroups;
    struct word names[REGEX_GROUPS_MAX + 1]; /* by number; without bytes: unnamed */
    struct word required;                    /* a substring of every match; may be empty */
    bool can_be_empty;
    bool has_alternatives;  /* outside of all groups */
    bool has_non_ascii;     /* characters */
    bool has_word_classes;  /* \w, \d, \b or their opposites */
    bool has_left_context;  /* ^, \A, \b, \B */
    bool has_right_context; /* $, \Z, \b, \B */
    bool has_empty_loop;    /* repeats something that can be empty */
    bool needs_re;          /* lookarounds, backreferences, \s, \u: pandas never gives it to RE2 */
    bool confuses_re2;      /* syntax that RE2 rejects or reads differently */
};

/* Appends the PCRE2 pattern to `out`. The names in `traits` point into the source.
 * Errors: DK_EINVAL (malformed), DK_ENOTSUP, both with the position; DK_ENOMEM. */
dk_status regex_translate(const struct regex_pattern *pattern, enum regex_target target,
                          struct text *out, struct regex_traits *traits,
                          dk_error *err) DK_NODISCARD;

/* The number of the group called `name`; 0: there is none. */
int32_t regex_group_named(const struct regex_traits *traits, struct word name);

#endif
