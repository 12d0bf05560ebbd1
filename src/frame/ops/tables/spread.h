/* The operator of dk_pivot(): it moves each value to its row and column. */
#ifndef FRAME_OPS_TABLES_SPREAD_H
#define FRAME_OPS_TABLES_SPREAD_H

#include "frame/expr/expression.h"
#include "graph/task.h"

/* The columns of its input. The last one is optional. */
enum {
    SPREAD_POSITION, /* int64: the column of the result; missing: none */
    SPREAD_VALUE,
    SPREAD_FILL /* of the same type, and the same in all rows */
};

/* A column for each of `names`, and a row for each run of equal index values. `cells` has one
 * partition. */
dk_frame spread_cells(dk_frame cells, dk_names names);

/* frame.spread(cells, positions...) -> the columns at these positions */
dk_status spread_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                      dk_error *err) DK_NODISCARD;

#endif
