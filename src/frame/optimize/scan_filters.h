/* The predicates that all uses of a scan's rows are downstream of. */
#ifndef FRAME_OPTIMIZE_SCAN_FILTERS_H
#define FRAME_OPTIMIZE_SCAN_FILTERS_H

#include "frame/optimize/dag.h"

/* Appends conjuncts over the rows of `node` that hold in each row that has any effect on the
 * result. The search ends at a node of which `needs_all_rows` says so. */
void scan_filters(struct dag *dag, const struct dag_node *node,
                  bool (*needs_all_rows)(const struct dag_node *node), struct col_list *out);

#endif
