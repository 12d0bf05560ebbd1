/* Rows beside each other: those of a frame, and what functions made of them row by row. They have
 * the same partitions and labels, so columns of one can be carried to the other. */
#ifndef FRAME_EXPR_BESIDE_H
#define FRAME_EXPR_BESIDE_H

#include "frame/expr/expression.h"

/* The one of two rowsets to which columns of both can be brought; NULL: they are not beside each
 * other. */
const struct rowset *beside_rows(const struct rowset *a, const struct rowset *b);
/* `column` in `rows`, which are its own or beside them; NULL: out of memory. */
const struct col *beside_column(struct expressions *expressions, const struct rowset *rows,
                                const struct col *column) DK_NODISCARD;
/* `frame`, which is a frame or series, with all columns in `rows`. */
dk_frame beside_frame(dk_frame frame, const struct rowset *rows);

#endif
