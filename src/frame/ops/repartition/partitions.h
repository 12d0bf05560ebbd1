/* The operator of dk_partitions() and dk_with_divisions(). */
#ifndef FRAME_OPS_REPARTITION_PARTITIONS_H
#define FRAME_OPS_REPARTITION_PARTITIONS_H

#include "frame/expr/expression.h"

/* Whether the partitions of `rows` are partitions of its input, as they are. */
bool chooses_partitions(const struct rowset *rows);

#endif
