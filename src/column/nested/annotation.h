/* The nested types of the columns of tables that enter or leave the engine. The annotation
 * (column/logical/annotation.h) is NESTED_TYPE, followed by the name. */
#ifndef COLUMN_NESTED_ANNOTATION_H
#define COLUMN_NESTED_ANNOTATION_H

#include "column/column.h"
#include "column/nested/type.h"

/* NULL: the column has none. A column with a name is stored as the name says. */
const char *column_nested_name(const struct column *column);
/* Replaces `*column` as column_annotate() does, unless it has neither containers nor strings. Those
 * are taken for the row encoding (row_encoding.h).
 * Errors: DK_EPARSE (the values are of another type), those of nested_type_parse(). */
dk_status column_annotate_nested(struct column **column, const char *name,
                                 size_t nbytes) DK_NODISCARD;
/* The same for a column of `*table`, which is replaced.   (logical/annotation.c) */
dk_status table_annotate_nested(dk_table **table, int32_t column, const char *name,
                                size_t nbytes) DK_NODISCARD;
/* Replaces a nested `*column` by its JSON.   Errors: DK_EPARSE, DK_ENOMEM. */
dk_status column_print_nested(struct column **column) DK_NODISCARD;

#endif
