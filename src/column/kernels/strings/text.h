/* Text, character by character: UTF-8, of which a character is a code point. A missing text stays
 * missing; bytes that are no UTF-8 are left as they are.
 * Source of the semantics: pandas Series.str, with texts in Arrow's memory. */
#ifndef KERNELS_TEXT_H
#define KERNELS_TEXT_H

#include "column/kernels/strings/unicode.h"
#include "column/kernels/strings/words.h"

/* ---- characters (text_case.c, text_classes.c) ---- */

enum text_case { CASE_LOWER, CASE_UPPER, CASE_CAPITALIZE, CASE_TITLE, CASE_SWAP, CASE_FOLD };

dk_status text_case_apply(enum text_case to, enum unicode_rules rules, const struct view *in,
                          struct vec *out, dk_error *err) DK_NODISCARD;

enum text_class {
    CLASS_ALNUM,
    CLASS_ALPHA,
    CLASS_ASCII,
    CLASS_DECIMAL,
    CLASS_DIGIT,
    CLASS_NUMERIC,
    CLASS_SPACE,
    CLASS_LOWER,
    CLASS_UPPER,
    CLASS_TITLE
};

/* isalnum() and so on, a bool. A missing string gives false. */
dk_status text_class_apply(enum text_class wanted, enum unicode_rules rules, const struct view *in,
                           struct vec *out, dk_error *err) DK_NODISCARD;

/* ---- parts (text_parts.c) ---- */

enum text_side { SIDE_LEFT = 1, SIDE_RIGHT = 2, SIDE_BOTH = 3 };

/* Without the characters of `unwanted` at its ends; NULL: without white space. */
dk_status text_strip_apply(enum text_side side, const struct view *in, const struct word *unwanted,
                           struct vec *out, dk_error *err) DK_NODISCARD;

/* The characters from `start` up to `stop`; negative ones count from the end. */
dk_status text_slice_apply(const struct view *in, int64_t start, int64_t stop, struct vec *out,
                           dk_error *err) DK_NODISCARD;

/* The character at a position; missing where there is none. */
dk_status text_get_apply(const struct view *in, int64_t position, struct vec *out,
                         dk_error *err) DK_NODISCARD;

/* Without `affix` at the left or the right end, if it is there. */
dk_status text_remove_apply(enum text_side side, const struct view *in, struct word affix,
                            struct vec *out, dk_error *err) DK_NODISCARD;

/* The number of characters, an int64. */
dk_status text_length_apply(const struct view *in, struct vec *out, dk_error *err) DK_NODISCARD;

enum text_place { PLACE_START, PLACE_END, PLACE_ANYWHERE };

/* Whether `pattern` is there, a bool. `missing` is what a missing text gives. */
dk_status text_find_apply(enum text_place place, const struct view *in, struct word pattern,
                          bool missing, struct vec *out, dk_error *err) DK_NODISCARD;

/* Python's find() or rfind() in the characters from `start` up to `stop`. */
struct text_search {
    struct word pattern;
    int64_t start;
    int64_t stop;
    bool from_end;
};
/* The position of the match, an int64; -1: there is none. */
dk_status text_position_apply(const struct view *in, const struct text_search *search,
                              struct vec *out, dk_error *err) DK_NODISCARD;

/* ---- splits (text_split.c) ---- */

/* The part of each text between two separators, or (NULL) between white space. Parts are counted
 * from 0, or with -1 from the end; `limit` cuts are made at most. Missing where there is none. */
struct text_cut {
    const struct word *separator;
    int64_t part;
    int64_t limit;
    bool from_end; /* as rsplit() cuts */
};
dk_status text_part_apply(const struct view *in, const struct text_cut *cut, struct vec *out,
                          dk_error *err) DK_NODISCARD;

/* The number of parts, an int64. */
dk_status text_count_parts_apply(const struct view *in, const struct text_cut *cut, struct vec *out,
                                 dk_error *err) DK_NODISCARD;

/* Part 0, 1 or 2 of Python's partition() or rpartition(). */
dk_status text_partition_apply(const struct view *in, const struct text_cut *cut, struct vec *out,
                               dk_error *err) DK_NODISCARD;

/* Appends all parts of one string, whatever `cut->part` says.   Errors: DK_ENOMEM. */
dk_status text_append_parts(struct word word, const struct text_cut *cut,
                            struct vec *out) DK_NODISCARD;

/* ---- longer strings (text_edit.c) ---- */

/* `with` in the place of each `pattern`, which is not empty. */
dk_status text_replace_apply(const struct view *in, struct word pattern, struct word with,
                             struct vec *out, dk_error *err) DK_NODISCARD;

/* `with` in the place of a slice. */
dk_status text_splice_apply(const struct view *in, int64_t start, int64_t stop, struct word with,
                            struct vec *out, dk_error *err) DK_NODISCARD;

/* The texts of each row one after another, with `separator` between them. */
dk_status text_join_apply(const struct view *const *texts, int32_t ntexts, struct word separator,
                          struct vec *out, dk_error *err) DK_NODISCARD;

/* `separator` between the characters of each string. */
dk_status text_intersperse_apply(const struct view *in, struct word separator, struct vec *out,
                                 dk_error *err) DK_NODISCARD;

/* Of a width and of a number of repeats, so that sizes cannot overflow. */
#define TEXT_GROWTH_MAX (1 << 20)

struct text_padding {
    int64_t width;
    enum text_side side;
    struct word fill; /* one character */
    bool keeps_sign;  /* a leading + or - stays in front */
};
dk_status text_pad_apply(const struct view *in, const struct text_padding *padding, struct vec *out,
                         dk_error *err) DK_NODISCARD;

dk_status text_repeat_apply(const struct view *in, int64_t repeats, struct vec *out,
                            dk_error *err) DK_NODISCARD;

#endif
