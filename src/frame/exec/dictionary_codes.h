/* String columns that stay dictionary-encoded in a pass.
 *
 * Where a source stores a batch of strings as codes of a small dictionary, the register shows a
 * category instead. So does a string column of a join's build side, which is its own dictionary.
 * Functions then run once for each entry, groups look each entry up once, and strings are only
 * written for the rows that need them. This is decided batch by batch, and only for columns all of
 * whose users can take both forms. A row is null if and only if its entry is. */
#ifndef FRAME_EXEC_DICTIONARY_CODES_H
#define FRAME_EXEC_DICTIONARY_CODES_H

#include "frame/exec/steps.h"

/* Finds for each register whether it may show codes. `ones` tells those with one row for all. Needs
 * `morsel->joined`. */
void codes_find_suited(const struct morsel *morsel, const bool *ones, bool *suit);

static inline bool codes_are_wanted(const struct morsel *morsel, int32_t reg)
{
    return morsel->suits_codes[reg] && !morsel->wants_strings;
}

/* Whether a register of strings shows codes in this morsel. */
static inline bool codes_are_in(const struct morsel *morsel, int32_t reg)
{
    return morsel_view(morsel, reg)->type == DK_CATEGORY &&
           program_type(morsel->program, reg) == DK_TEXT;
}

/* Writes the values of `rows[0 .. nrows)` of `codes`.   Errors: DK_ENOMEM. */
dk_status codes_take(const struct view *codes, const int32_t *rows, int64_t nrows,
                     struct vec *out) DK_NODISCARD;
/* Makes the category `out` stand for `rows[0 .. nrows)` of `strings`.   Errors: DK_ENOMEM. */
dk_status codes_of_rows(struct column *strings, const int32_t *rows, int64_t nrows,
                        struct vec *out) DK_NODISCARD;
/* Runs a call whose first input shows codes. The result and the errors are those of the strings.
 * Sets `*out`, the register's vec, to its codes if the result stays encoded. */
dk_status codes_call(struct morsel *morsel, const struct step *step, struct vec **out,
                     dk_error *err) DK_NODISCARD;
/* Whether a call casts a categorical column to strings that may stay encoded. codes_cast() runs it,
 * and sets `*out` as codes_call() does. */
bool codes_suit_cast(const struct morsel *morsel, const struct step *step);
dk_status codes_cast(struct morsel *morsel, const struct step *step, struct vec **out,
                     dk_error *err) DK_NODISCARD;
/* Forgets what `call` has made of any other dictionary than this one, which may be NULL. */
void dictionary_call_begin(struct dictionary_call *call, struct column *dictionary);

#endif
