/* Rows in the order of some keys. */
#ifndef FRAME_OPS_SORT_SORT_H
#define FRAME_OPS_SORT_SORT_H

#include "frame/ops/operator.h"

extern const struct row_operator sort_operator;

/* As its only number: it reads its input twice (shuffle/reread.h). */
#define SORT_REREADS 1

#endif
