/* What pandas would have for a column that the column's type and rows do not show: None for its
 * missing strings, or floats for integers whose nulls were filled or dropped. A binding asks before
 * it passes the column to a user's function. */
#ifndef FRAME_EXPR_LINEAGE_H
#define FRAME_EXPR_LINEAGE_H

#include "frame/expr/expression.h"

/* In front of one of these names, it asks dk_call() for lineage_call(). `x` is a frame or series.
 *
 *   set_none(x)   `x`, whose missing strings are None. It may also be a literal.
 *   set_cast(x)   `x`, which a user has cast, so that pandas has the same types.
 *   set_passed(x) `x`, the results of a task function such as pandas' fillna().
 *   set_nulls(x)  `x`, whose integers may have new nulls, as after a lookup.
 *   with_none(x)  The columns whose missing strings are None.
 *
 * A *witness* of an integer series is the input of a step that may have removed its nulls:
 *
 *   paired_witness(x, k)  isna() of the k-th witness that has the same partitions.
 *   whole_witness(x, k)   isna() of the k-th witness of which each partition needs all rows.
 *   unwitnessed(x)        `x`, if it has probably lost nulls and a witness would cost too much.
 *
 * A frame without columns means that there is none. */
#define LINEAGE_PREFIX "lineage."

dk_frame lineage_call(const char *name, const dk_frame *inputs, size_t ninputs);

/* `column` with the mark of a set_ call, if that applies to it.   NULL: out of memory. */
const struct col *lineage_marked(dk_context *dk, const struct col *column,
                                 enum lineage_mark mark) DK_NODISCARD;

/* The `has_none` of a new column. */
bool lineage_has_none(const struct col *column);

/* The mark of the source column that holds the results of `persisted`. */
enum lineage_mark lineage_of_results(const struct col *persisted);

#endif
