/* The task function of dk_explode(). */
#ifndef FRAME_OPS_EXPLODE_H
#define FRAME_OPS_EXPLODE_H

#include "graph/task.h"

/* frame.explode(table, drops_empty, nkeys, types..., outputs...) -> a row for each item
 * The first `nkeys` columns of the table have lists, whose items are stored as `types`. An output
 * is the number of a column of the table. */
dk_status explode_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err) DK_NODISCARD;

#endif
