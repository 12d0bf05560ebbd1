/* The logical types of the columns of tables that enter or leave the engine. Inside it, only
 * expressions know them, and kernels neither read nor keep annotations. */
#ifndef COLUMN_LOGICAL_ANNOTATION_H
#define COLUMN_LOGICAL_ANNOTATION_H

#include "column/logical/types.h"
#include "column/table.h"

/* The annotated type; without one, that of the view. */
dk_type column_logical_type(const struct column *column);
/* Replaces `*column`, of which the caller has a reference, by the same values as `type`. A type
 * that is not logical, or is stored otherwise, leaves it without an annotation. Strings become the
 * values of 16 bytes that they stand for (fixed16.h).
 * Errors: DK_ENOMEM, DK_EPARSE (a string stands for none); `*column` stays then. */
dk_status column_annotate(struct column **column, dk_type type) DK_NODISCARD;

/* `table` with the types of its columns and, behind them, of its index.   Errors: DK_ENOMEM. */
dk_status table_annotate(dk_table *table, const dk_type *types, dk_table **out) DK_NODISCARD;
/* `table` with the string form (as_strings.h) of columns that have one and lack an annotation,
 * without which nobody outside the engine can use them.   Errors: DK_ENOMEM. */
dk_status table_encode_untyped(dk_table *table, dk_table **out) DK_NODISCARD;
/* `table` with strings in place of annotated columns.   Errors: DK_ENOMEM. */
dk_status table_printable(const dk_table *table, dk_table **out) DK_NODISCARD;
/* The same for one column, which is replaced as by column_annotate(). Binary values are written as
 * Python writes them: b'\xff'. */
dk_status column_printable(struct column **column) DK_NODISCARD;

#endif
