/* Categories as the parameters of a type: a byte that says whether they are ordered and whether
 * they are only declared, then for each one its length, a colon and its string
 * (kernels/cast/category.h). Pickles have these bytes. */
#ifndef COLUMN_TYPES_CATEGORIES_H
#define COLUMN_TYPES_CATEGORIES_H

#include "base/text.h"
#include "column/types/type.h"

void categories_encode(struct text *out, const struct column *dictionary, bool is_declared);
/* Fills in what follows from `type->parameters`, which may be any bytes. The reference to the
 * categories is the caller's.   Errors: DK_EPARSE, DK_ENOMEM. */
dk_status categories_decode(struct memory *memory, struct logical_type *type) DK_NODISCARD;

/* Replaces the rows of `out` by the categorical `values`, with the codes of `categories`. No value
 * is lost: other categories are appended.   Errors: DK_ENOMEM. */
dk_status categories_recode(struct column *categories, const struct view *values,
                            struct vec *out) DK_NODISCARD;

#endif
