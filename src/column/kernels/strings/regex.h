/* Compiled regular expressions, on PCRE2. All memory comes from the ledger, except the pages that
 * the JIT compiler maps for machine code. */
#ifndef KERNELS_STRINGS_REGEX_H
#define KERNELS_STRINGS_REGEX_H

#include "column/kernels/strings/regex_syntax.h"

/* Immutable, and shared by threads. */
struct regex;

struct regex_options {
    bool uses_jit;
    /* If backtracking takes long, a DFA decides in linear time whether there is a match. Not for
     * patterns with backreferences. */
    bool has_dfa;
};

/* Borrows the source of the pattern until regex_free().
 * Errors: those of regex_translate(), DK_ENOTSUP (it is too large). */
dk_status regex_compile(struct memory *memory, const struct regex_pattern *pattern,
                        struct regex_options options, struct regex **out,
                        dk_error *err) DK_NODISCARD;
/* The same for a pattern that is translated to PCRE2's syntax already, and matches bytes of any
 * encoding. Pass `is_ascii` to regex_begin() for all strings. */
dk_status regex_compile_bytes(struct memory *memory, struct word source,
                              const struct text *translated, struct regex **out,
                              dk_error *err) DK_NODISCARD;
void regex_free(struct regex *regex);

/* The scratch memory of one thread, and the string that it searches. */
struct regex_matcher;

/* `needs_groups`: the caller reads where matches are. NULL: out of memory. */
struct regex_matcher *regex_matcher_new(const struct regex *regex, bool needs_groups) DK_NODISCARD;
void regex_matcher_free(struct regex_matcher *matcher);

/* Starts on a string. `is_ascii`: the caller knows that it is.
 * Errors: DK_EINVAL (it is no UTF-8). */
dk_status regex_begin(struct regex_matcher *matcher, struct word string, bool is_ascii,
                      dk_error *err) DK_NODISCARD;
/* Finds the first match, then each next one as Python's finditer() does.
 * Errors: DK_EINVAL (the backtracking limit is exceeded), DK_ENOMEM. */
dk_status regex_next(struct regex_matcher *matcher, bool *is_found, dk_error *err) DK_NODISCARD;
/* A group of the last match; 0 is all of it. `bytes` is NULL if the group took no part. */
struct word regex_group(const struct regex_matcher *matcher, int32_t number);

#endif
