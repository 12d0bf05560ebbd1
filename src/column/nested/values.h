/* The values of the nodes of a nested type: single leaves as bytes, and the children of containers.
 */
#ifndef COLUMN_NESTED_VALUES_H
#define COLUMN_NESTED_VALUES_H

#include "column/kernels/strings/words.h"
#include "column/nested/type.h"

/* DK_EPARSE for values that do not have their type's form. */
dk_status nested_refuse_rows(dk_error *err) DK_NODISCARD;

/* The stored bytes of a row of any plain view but categories and containers. A null has none. */
struct word nested_value_at(const struct view *view, int64_t row);
/* Errors: DK_EPARSE (the value has another width than the vec's), DK_ENOMEM. */
dk_status nested_append_value(struct vec *out, struct word value, dk_error *err) DK_NODISCARD;

/* Gives a vec the children of `type` at all depths, unless it has some.   Errors: DK_ENOMEM. */
dk_status nested_shape(struct vec *vec, const struct nested_type *type) DK_NODISCARD;
/* Whether the view is stored as `type` says, at all depths. */
bool nested_fits(const struct view *view, const struct nested_type *type);

/* Shows a child in the type of a column with the same bytes: integers as floats or times. Floats
 * keep their bitmap, which only vec_take() and the function below allow. False: it has other bytes.
 */
bool nested_retype(struct view *child, dk_type type);
/* vec_append_view() for such a view. */
dk_status nested_append_child(struct vec *out, const struct view *child) DK_NODISCARD;

#endif
