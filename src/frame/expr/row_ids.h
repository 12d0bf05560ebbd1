/* Ids for row numbers that restart in each partition (numbering.h). Two values have the same id if
 * they stand for the same row. So a binding that looks ids up in place of row numbers gets the rows
 * that pandas does. */
#ifndef FRAME_EXPR_ROW_IDS_H
#define FRAME_EXPR_ROW_IDS_H

#include "frame/expr/expression.h"

/* In front of one of these names, it asks dk_call() for row_ids_call(). `x` and `y` are series or
 * scalars, such as an index. The first four give `x` for yes, and a frame for no.
 *
 *   restart(x)        Whether equal values of `x` may stand for different rows.
 *   moved(x)          Whether they are row numbers that have left their partitions.
 *   complete(x)       Whether it is an index that still has every row of its origin.
 *   alike(x, y)       Whether both have ids, and these can be compared.
 *   of(x)             The ids, beside `x`.
 *   zip(frame, rows)  The columns of `frame` beside `rows`, whose partitions are as long.
 *   shown(frame, ..., x)
 *                     `frame`, which is indexed by ids of the other inputs, with their row numbers.
 *                     These get the name of `x`. */
#define ROW_IDS_PREFIX "row_ids."

dk_frame row_ids_call(const char *name, const dk_frame *inputs, size_t ninputs);

#endif
