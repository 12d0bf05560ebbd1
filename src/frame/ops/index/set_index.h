/* A column as the index. */
#ifndef FRAME_OPS_INDEX_SET_INDEX_H
#define FRAME_OPS_INDEX_SET_INDEX_H

#include "frame/ops/operator.h"

/* Whether the operator is a set_index() that moves no row. */
bool only_sets_index(const struct regroup *regroup);

#endif
