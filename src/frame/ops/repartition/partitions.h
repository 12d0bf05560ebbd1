/* The operator of dk_partitions() and dk_with_divisions(). */
#ifndef FRAME_OPS_REPARTITION_PARTITIONS_H
#define FRAME_OPS_REPARTITION_PARTITIONS_H

#include "frame/expr/expression.h"

/* Whether the partitions of `rows` are partitions of its input, as they are. */
bool chooses_partitions(const struct rowset *rows);
/* Whether they are its first ones, in their order. */
bool chooses_first_partitions(const struct rowset *rows);

#endif
