/* Replaces values by others, all pairs at once.
 * Source of the semantics: pandas Series.replace. */
#ifndef KERNELS_REPLACE_VALUES_H
#define KERNELS_REPLACE_VALUES_H

#include "column/vec.h"

/* The pairs, sorted for a binary search. Immutable, and shared by threads. */
struct replacements;

/* `list` has an old value and its new one in turns, of type DK_TEXT, DK_FLOAT64 or DK_INT64. Either
 * may be missing. Of pairs with equal old values the last counts. Borrows the values of `list`.
 * NULL: out of memory. */
struct replacements *replacements_new(struct memory *memory, const struct view *list) DK_NODISCARD;
void replacements_free(struct replacements *replacements);

/* `in` and `out` have the type of the list, or are narrower integers that hold the new values.
 * Errors: DK_ENOMEM. */
dk_status replacements_apply(const struct replacements *replacements, const struct view *in,
                             struct vec *out, dk_error *err) DK_NODISCARD;

#endif
