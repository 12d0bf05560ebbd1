/* Top-k: the first rows in the order of some keys, without sorting all. */
#ifndef FRAME_OPS_SORT_TOP_H
#define FRAME_OPS_SORT_TOP_H

#include <cdask/distinct.h>

#include "frame/ops/operator.h"

/* The operator's numbers. */
enum {
    TOP_N,
    TOP_KEEP, /* which of equal rows: a dk_keep */
    TOP_NKEYS,
    TOP_DESCENDING, /* one bit a key */
    TOP_MISSING_FIRST,
    TOP_RENUMBERS, /* the index of the result counts its rows */
    TOP_NUMBERS
};

extern const struct row_operator top_operator;

#endif
