/* Expressions of lists, structs and maps (column/nested/type.h), lowered to calls of plain ones. */
#ifndef FRAME_EXPR_NESTED_H
#define FRAME_EXPR_NESTED_H

#include "column/nested/type.h"
#include "frame/expr/logical.h"

/* ---- the context's types (nested_types.c) ---- */

/* The type of this name, numbered if it is new. `*out` is not changed on failure.
 * Errors: those of nested_type_parse(), DK_ENOTSUP (too many types). */
dk_status nested_intern(dk_context *dk, const char *name, dk_type *out, dk_error *err) DK_NODISCARD;
dk_status nested_intern_tree(dk_context *dk, const struct nested_type *tree, unsigned flags,
                             dk_type *out, dk_error *err) DK_NODISCARD;
/* Both live as long as the context. NULL: it is no nested type of the context. */
const struct nested_type *nested_tree_of(dk_context *dk, dk_type type);
const char *nested_name_of(dk_context *dk, dk_type type);

/* ---- calls ---- */

/* Builds the call if it is one that nested types have; else `*out` is NULL.
 * Errors: those of column_call(). */
dk_status nested_lower(const struct logical_call *call, const struct col **out) DK_NODISCARD;

/* The plain type in which kernels give the values of `child`, of a type with these flags. */
dk_type nested_child_storage(const struct nested_type *child, unsigned flags);
/* A column of such values as one of the child's type.   Errors: DK_ENOTSUP, DK_ENOMEM. */
dk_status nested_child_column(dk_context *dk, const struct nested_type *child, unsigned flags,
                              const struct col *stored, const struct col **out,
                              dk_error *err) DK_NODISCARD;

/* The list of the values of `column` in each of the groups `rows`.   Errors: DK_ETYPE, DK_ENOMEM.
 */
dk_status nested_collect(dk_context *dk, const struct rowset *rows, const struct col *column,
                         const struct col **out, dk_error *err) DK_NODISCARD;

/* Strings in the row encoding as containers of `type`.   Errors: DK_ETYPE, DK_ENOMEM. */
dk_status nested_decoded(dk_context *dk, const struct col *strings, dk_type type,
                         const struct col **out, dk_error *err) DK_NODISCARD;

#endif
