/* Top-k: the first rows in the order of some keys, without sorting all. */
#ifndef FRAME_OPS_SORT_TOP_H
#define FRAME_OPS_SORT_TOP_H

#include "frame/ops/operator.h"

extern const struct row_operator top_operator;

#endif
