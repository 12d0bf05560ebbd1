/* What a function gave for a partition, as the table that was promised for it. */
#ifndef FRAME_EXEC_CONFORM_H
#define FRAME_EXEC_CONFORM_H

#include <cdask/graph.h>

/* frame.conform(meta, given[, partition]) -> a table with the names and types of `meta`. Numbers
 * widen to float64 where that was promised; what has no rows may have other types; a scalar is a
 * row labelled 0. With the partition, there have to be as many rows as it has.
 * Errors: DK_ETYPE, naming the column and both types; DK_EALIGN. */
dk_status conform(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                  dk_error *err);

#endif
