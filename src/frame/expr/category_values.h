/* The type of the values of a categorical column whose type does not list its categories. */
#ifndef FRAME_EXPR_CATEGORY_VALUES_H
#define FRAME_EXPR_CATEGORY_VALUES_H

#include "frame/expr/expression.h"

/* Finds it in the file, the table or the conversion that the categories come from. DK_CATEGORY:
 * only a computation shows them. A column that is not categorical gives its own
 * type.   (categories.c)   Errors: DK_ENOMEM. */
dk_status category_value_type(dk_context *dk, const struct col *column, dk_type *out) DK_NODISCARD;
/* The same as a partition's dictionary has it: a conversion keeps only the plain type. */
dk_status category_stored_type(dk_context *dk, const struct col *column, dk_type *out) DK_NODISCARD;

#endif
