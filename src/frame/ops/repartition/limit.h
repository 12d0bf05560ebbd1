/* Limit: the first rows of a frame, in one partition. */
#ifndef FRAME_OPS_REPARTITION_LIMIT_H
#define FRAME_OPS_REPARTITION_LIMIT_H

#include "frame/ops/operator.h"

extern const struct row_operator limit_operator;

/* The partitions in which a head of `npartitions` looks for rows; INT32_MAX: all. */
int32_t limit_npartitions(const struct rowset *rows, int32_t npartitions);

#endif
