/* Rows in the order of some keys. */
#ifndef FRAME_OPS_SORT_SORT_H
#define FRAME_OPS_SORT_SORT_H

#include "frame/ops/operator.h"

extern const struct row_operator sort_operator;

/* Its first number, if it has one. */
enum sort_mode {
    SORT_REREADS = 1, /* it reads its input twice (shuffle/reread.h) */
    SORT_FILLS,       /* it uses as few partitions as the rows need (adaptive_partitions.h) */
    SORT_PIECES       /* its partitions end where they would without pieces (piece_sort.h) */
};

static inline bool sort_has_mode(const struct regroup *regroup, enum sort_mode mode)
{
    return regroup->nnumbers && regroup->numbers[0] == mode;
}

#endif
