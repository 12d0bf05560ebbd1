/* The categories of a level of an index. Row keys hold the values of a categorical level, and its
 * field has the categories. They are only declared (types/categories.h), since aligned or
 * concatenated rows may have others. */
#ifndef COLUMN_LEVEL_CATEGORIES_H
#define COLUMN_LEVEL_CATEGORIES_H

#include "base/arena.h"
#include "base/text.h"
#include "column/kernels/strings/words.h"

/* The encoding of `dictionary`, which may be NULL. It is NULL for unordered categories
 * that are sorted, as the values of the rows give the same order, unless `keeps_unused`. */
dk_status level_categories_encode(struct arena *arena, const struct column *dictionary,
                                  bool keeps_unused, const char **out) DK_NODISCARD;

/* Replaces `*column`, a category, by one with the `encoded` categories. Values that are not among
 * them are added. Errors: DK_ENOMEM, DK_EPARSE (malformed encoding); `*column` is unchanged. */
dk_status level_categories_apply(struct memory *memory, struct word encoded, struct column **column,
                                 dk_error *err) DK_NODISCARD;

#endif
