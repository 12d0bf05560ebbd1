/* Runs a regular expression over a column of strings or categories.
 * Source of the semantics: pandas Series.str.contains, count, extract, replace and findall. */
#ifndef KERNELS_STRINGS_REGEX_APPLY_H
#define KERNELS_STRINGS_REGEX_APPLY_H

#include "column/kernels/strings/regex.h"
#include "column/kernels/strings/regex_template.h"

enum regex_operation {
    REGEX_TEST,    /* a bool: whether there is a match */
    REGEX_COUNT,   /* an int64: the number of matches */
    REGEX_EXTRACT, /* a string: a group of the first match, or missing */
    REGEX_REPLACE, /* a string: with its matches replaced */
    REGEX_FINDALL  /* a list of strings: a group of each match. Not for categories */
};

struct regex_kernel {
    enum regex_operation operation;
    struct regex *regex;
    struct word required; /* a substring of every match; may be empty */
    bool if_missing;      /* the test's result for a missing string; all others are missing */
    bool never_fails;     /* a string that exceeds a limit, or is no UTF-8, gives a missing value */
    int32_t group;        /* to extract */
    struct vector pieces; /* struct regex_piece: the replacement */
    int64_t nreplaced;    /* matches of each string, at most */
};

/* Errors: those of regex_begin() and regex_next(). */
dk_status regex_apply(const struct regex_kernel *kernel, const struct view *in, struct vec *out,
                      dk_error *err) DK_NODISCARD;

#endif
