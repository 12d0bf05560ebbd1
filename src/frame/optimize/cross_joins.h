/* What the rules for a filter over a cross join have in common. */
#ifndef FRAME_OPTIMIZE_CROSS_JOINS_H
#define FRAME_OPTIMIZE_CROSS_JOINS_H

#include "frame/optimize/dag.h"

/* Whether two keys have one and the same value in all rows. */
bool is_same_constant(const struct col *a, const struct col *b);
/* Whether the rows are an inner join on a constant, which pairs all rows in order. */
bool is_cross_join(const struct rowset *rows);

/* The inner join whose rows only `filter` sees; NULL: it is no filter, or there is no join that
 * could leave out the rows that it drops. */
struct dag_node *filtered_join(struct dag *dag, const struct rowset *filter);
/* `col`, which is over a join or its filters, over one side; NULL: it cannot move there. */
const struct col *over_side(struct dag *dag, const struct rowset *join, int32_t side,
                            const struct col *col);
/* The new join of `node`, with the parameters of `regroup` and other keys over its old inputs. */
const struct rowset *join_on_keys(struct dag *dag, struct dag_node *node, struct regroup regroup,
                                  const struct col_list keys[2]) DK_NODISCARD;

#endif
