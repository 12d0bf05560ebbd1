/* Whether a column expression can have nulls, and how large its integers can be. A new node gets
 * both from its direct inputs, by what its function or operator declares. */
#ifndef FRAME_EXPR_NULLS_H
#define FRAME_EXPR_NULLS_H

#include "frame/expr/expression.h"

/* Sets `nulls` and `bound` of a source's column. `persisted` is the expression whose results it
 * holds, or NULL. */
void nulls_of_source(struct col *column, const struct col *persisted);
/* Sets them for any other column. */
void nulls_derive(struct col *column);
/* Whether the operator that gives this column makes cells for which no input has a value. */
bool nulls_are_added(const struct col *output);
/* Sets `argument_nulls`. */
void nulls_derive_arguments(struct rowset *rows);

#endif
