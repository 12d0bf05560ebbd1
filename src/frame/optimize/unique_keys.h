/* Which columns are certain to differ from row to row, because of the operators that made them. */
#ifndef FRAME_OPTIMIZE_UNIQUE_KEYS_H
#define FRAME_OPTIMIZE_UNIQUE_KEYS_H

#include "frame/optimize/dag.h"

/* Whether no two rows of that side of a join have equal keys. Nulls count as equal. */
bool has_unique_keys(struct dag *dag, const struct rowset *join, int32_t side);
/* The same for the input of a `drop_duplicates` that keeps the first or the last. */
bool are_distinct_already(struct dag *dag, const struct regroup *distinct);
/* Whether a left or right join gives exactly one row for each row of its probe side. */
bool keeps_each_probe_row(struct dag *dag, const struct rowset *join);

#endif
