/* Operators that pass the partitions of their input on as tables, which ends its pipeline. */
#ifndef FRAME_OPS_MATERIALIZE_H
#define FRAME_OPS_MATERIALIZE_H

#include "frame/ops/operator.h"

/* With their index, so that several consumers share one computation. */
extern const struct row_operator materialize_operator;
/* With the rows numbered from 0 over all partitions. */
extern const struct row_operator reset_index_operator;

#endif
