/* The interned types of a context (column/types/type.h).
 *
 * Each is a node. Categories may be large, so their types live as long as the expressions that have
 * them, and their numbers are used again. All others stay until the context is closed. */
#ifndef FRAME_EXPR_TYPES_H
#define FRAME_EXPR_TYPES_H

#include "column/types/common_type.h"
#include "frame/expr/expression.h"

/* The types that have one number; NULL: it is free. */
struct type_slot {
    struct type_node *lasting;
    struct type_node *categorical;
};

/* The type of a type_family() with these parameters, which may be any bytes. For categories the
 * caller is building.   Errors: DK_EPARSE, DK_ENOTSUP (too many types), DK_ENOMEM. */
dk_status type_intern(dk_context *dk, dk_type family, struct word parameters, dk_type *out,
                      dk_error *err) DK_NODISCARD;
/* Of any handle. What it points to lives as long as the type. */
struct logical_type type_lookup(dk_context *dk, dk_type type);
/* common_type_of() two handles. */
dk_type type_common(dk_context *dk, dk_type a, dk_type b, enum combination how);

/* For a node that has `type`: its contents for the token, and its node among the `parts`. */
struct token type_token(struct expressions *expressions, dk_type type);
void type_visit(struct nodes *nodes, dk_type type, node_visit visit);

/* A type for other processes: a released number, the name of a nested type, or a list of the family
 * and the parameters.   Errors: DK_ENOMEM. */
dk_status type_to_value(dk_context *dk, dk_type type, dk_value *out) DK_NODISCARD;
/* Whether any value has one of these forms. */
bool type_value_is_valid(dk_value value);
/* The type of such a value.   Errors: those of type_intern(). */
dk_status type_from_value(dk_context *dk, dk_value value, dk_type *out, dk_error *err) DK_NODISCARD;

/* ---- categories (categories.c) ---- */

/* A categorical column as another categorical type.   Errors: DK_ETYPE, DK_ENOMEM. */
dk_status categories_cast(dk_context *dk, const struct col *column, dk_type type,
                          const struct col **out, dk_error *err) DK_NODISCARD;
/* Replaces `*table` by one with the categories of `type` in `column` (-1: the index), if that has
 * none: an operator that gets no rows makes its columns of nothing.   Errors: DK_ENOMEM. */
dk_status categories_restore(dk_context *dk, dk_type type, int32_t column,
                             dk_table **table) DK_NODISCARD;

#endif
