/* String columns that stay dictionary-encoded in a pass.
 *
 * Where a source stores a batch of strings as codes of a small dictionary, the register shows a
 * category instead. Functions then run once for each entry of the dictionary, groups look each
 * entry up once, and strings are only written for the rows that a filter keeps. This is decided
 * batch by batch, and only for columns all of whose users can take both forms. */
#ifndef FRAME_EXEC_DICTIONARY_CODES_H
#define FRAME_EXEC_DICTIONARY_CODES_H

#include "frame/exec/steps.h"

/* Whether the load that fills `reg` may give codes. Needs `morsel->joined`. */
bool codes_suit(const struct morsel *morsel, int32_t reg);

/* Whether a register of strings shows codes in this morsel. */
static inline bool codes_are_in(const struct morsel *morsel, int32_t reg)
{
    return morsel_view(morsel, reg)->type == DK_CATEGORY &&
           program_type(morsel->program, reg) == DK_TEXT;
}

/* Writes the values of `rows[0 .. nrows)` of `codes`.   Errors: DK_ENOMEM. */
dk_status codes_take(const struct view *codes, const int32_t *rows, int64_t nrows,
                     struct vec *out) DK_NODISCARD;
/* Runs a call whose first input shows codes. The result and the errors are those of the strings. */
dk_status codes_call(const struct morsel *morsel, const struct step *step, struct vec *out,
                     dk_error *err) DK_NODISCARD;

#endif
