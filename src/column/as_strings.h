/* The strings that stand for containers (nested/row_encoding.h) and for values of 16 bytes
 * (fixed16.h), where only strings can be kept. */
#ifndef COLUMN_AS_STRINGS_H
#define COLUMN_AS_STRINGS_H

#include "column/vec.h"

static inline bool type_has_string_form(dk_type type)
{
    return type == CONTAINER_TYPE || type_is_fixed16(type);
}

/* Both reset `out`, which has its children if it is to get containers.
 * Errors: DK_ENOMEM; DK_EPARSE (a string stands for no value). */
dk_status values_to_strings(const struct view *values, struct vec *out) DK_NODISCARD;
dk_status values_from_strings(const struct view *strings, struct vec *out) DK_NODISCARD;

/* Replaces `*column`, of which the caller has a reference, by its values as `type`, by way of their
 * strings. Both types have the base DK_TEXT, and `type` is no container. The annotation is dropped
 * unless the type stays.   Errors: as above; `*column` is still the caller's then. */
dk_status column_store_as(struct column **column, dk_type type) DK_NODISCARD;

#endif
