/* The divisions of set_index() put all rows of an index value into one partition. Where that is too
 * large for a worker, it is made in pieces, whose bounds tell equal values apart by position. */
#ifndef FRAME_OPS_INDEX_LABEL_PIECES_H
#define FRAME_OPS_INDEX_LABEL_PIECES_H

#include "column/kernels/sort/key_facts.h"
#include "frame/ops/operator.h"
#include "graph/task.h"

/* Writes about how many rows fall into each partition. The facts share their dictionaries. */
void estimate_partition_rows(const struct key_facts *facts, int32_t count,
                             const dk_table *divisions, int64_t *out);

/* Adds the tasks that choose the bounds of the pieces. `first_pieces` has the first piece of each
 * partition, and then their number. */
dk_status piece_bounds_add(struct regroup_job *job, dk_table *divisions,
                           const int64_t *first_pieces, dk_task_id *out) DK_NODISCARD;

/* frame.piece_bounds(divisions, first piece of each partition..., pieces, facts...) -> as
 * frame.bounds() */
dk_status choose_piece_bounds(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                              dk_error *err) DK_NODISCARD;

#endif
