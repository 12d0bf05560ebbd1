/* A column as the index. */
#ifndef FRAME_OPS_INDEX_SET_INDEX_H
#define FRAME_OPS_INDEX_SET_INDEX_H

#include "frame/ops/operator.h"

/* The first number of the operator. */
enum label_mode {
    LABEL_ONLY,     /* each partition is labelled as it is */
    LABEL_IN_PLACE, /* partitions follow one another: each is sorted by itself, if need be */
    LABEL_EXCHANGE, /* rows change their partition */
    /* The same with large partitions in pieces (label_pieces.h). The operator's `table` has the
     * divisions, and its other numbers the first piece of each partition, and their count. */
    LABEL_PIECES
};

/* Whether the operator is a set_index(), and one that moves no row. */
bool sets_index(const struct regroup *regroup);
bool only_sets_index(const struct regroup *regroup);
/* Whether the operator of `rows` is a set_index() without divisions, whose partitions end where a
 * sample of its input says. */
bool samples_bounds(const struct rowset *rows);
/* About how many rows each partition has, if `rows` are those of a set_index() that does not depend
 * on the partitions of its input and has seen their keys; else NULL. */
const int64_t *set_index_estimates(const struct rowset *rows);

#endif
