/* Text, character by character: UTF-8, of which a character is a code point. A missing text stays
 * missing; bytes that are no UTF-8 are left as they are.
 * Source of the semantics: pandas Series.str, with texts in Arrow's memory. */
#ifndef KERNELS_TEXT_H
#define KERNELS_TEXT_H

#include "column/kernels/strings/words.h"

enum text_case { CASE_LOWER, CASE_UPPER };

/* Letters of any script, each by itself: Unicode's simple mappings. */
dk_status text_case_apply(enum text_case to, const struct view *in, struct vec *out,
                          dk_error *err) DK_NODISCARD;

enum text_side { SIDE_LEFT = 1, SIDE_RIGHT = 2, SIDE_BOTH = 3 };

/* Without the characters of `unwanted` at its ends; NULL: without white space. */
dk_status text_strip_apply(enum text_side side, const struct view *in, const struct word *unwanted,
                           struct vec *out, dk_error *err) DK_NODISCARD;

/* The characters from `start` up to `stop`; negative ones count from the end. */
dk_status text_slice_apply(const struct view *in, int64_t start, int64_t stop, struct vec *out,
                           dk_error *err) DK_NODISCARD;

/* `with` in the place of each `pattern`, which is not empty. */
dk_status text_replace_apply(const struct view *in, struct word pattern, struct word with,
                             struct vec *out, dk_error *err) DK_NODISCARD;

/* The part of each text between two separators, or (NULL) between white space. Parts are counted
 * from 0, or with -1 from the end; `limit` cuts are made at most. Missing where there is none. */
struct text_cut {
    const struct word *separator;
    int64_t part;
    int64_t limit;
};
dk_status text_part_apply(const struct view *in, const struct text_cut *cut, struct vec *out,
                          dk_error *err) DK_NODISCARD;

/* Appends all parts of one string, whatever `cut->part` says.   Errors: DK_ENOMEM. */
dk_status text_append_parts(struct word word, const struct text_cut *cut,
                            struct vec *out) DK_NODISCARD;

/* The texts of each row one after another, with `separator` between them. */
dk_status text_join_apply(const struct view *const *texts, int32_t ntexts, struct word separator,
                          struct vec *out, dk_error *err) DK_NODISCARD;

/* The number of characters, an int64. */
dk_status text_length_apply(const struct view *in, struct vec *out, dk_error *err) DK_NODISCARD;

enum text_place { PLACE_START, PLACE_END, PLACE_ANYWHERE };

/* Whether `pattern` is there, a bool. `missing` is what a missing text gives. */
dk_status text_find_apply(enum text_place place, const struct view *in, struct word pattern,
                          bool missing, struct vec *out, dk_error *err) DK_NODISCARD;

#endif
