/* Partitions that are persisted or computed in several pieces, because they may exceed a worker.
 * The optimizer uses the pieces themselves where partitions are not observed. */
#ifndef FRAME_OPS_REPARTITION_PIECES_H
#define FRAME_OPS_REPARTITION_PIECES_H

#include "frame/ops/operator.h"

/* The partitions of `pieces` as `npartitions`. `firsts` has the first piece of each, and then their
 * number; it may be NULL for one. The caller is building.
 * Ownership: *takes* `divisions`, which may be NULL. */
dk_frame pieces_as_partitions(dk_frame pieces, const int64_t *firsts, int32_t npartitions,
                              dk_table *divisions);
/* The reverse; NULL: the rows are something else. `firsts` are the operator's numbers. */
const struct dk_expression *pieces_of(const struct rowset *rows);

#endif
