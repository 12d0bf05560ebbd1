/* Builds the new DAG from the old one and the edits on its nodes. Every node is rewritten once, so
 * a shared subplan stays shared, and nodes that no edit reaches stay what they are. */
#ifndef FRAME_OPTIMIZE_REWRITE_H
#define FRAME_OPTIMIZE_REWRITE_H

#include "frame/optimize/dag.h"

/* Replaces the frames of the roots, unless the DAG fails. */
void rewrite_roots(struct dag *dag);

/* ---- for rules ---- */

/* Lets an input of an operator or of groups pass `predicate`, which is over that input. */
void edit_filter_input(struct dag *dag, struct dag_node *node, int32_t input,
                       const struct col *predicate);
void edit_replace(struct dag *dag, struct dag_node *node, dag_replace replace, void *detail);

/* ---- for their `replace` functions ---- */

const struct rowset *rewrite_rows(struct dag *dag, const struct rowset *rows) DK_NODISCARD;
const struct col *rewrite_column(struct dag *dag, const struct col *col) DK_NODISCARD;
/* `col`, which is over a filter, over its `chain_base` in the old DAG. */
const struct col *over_chain_base(struct dag *dag, const struct col *col,
                                  const struct rowset *base) DK_NODISCARD;
/* The new rows of an input, with the filters that edits have added. */
const struct rowset *rewrite_input_rows(struct dag *dag, const struct dag_node *node,
                                        int32_t input) DK_NODISCARD;
/* `col`, which is over an input, over these `rows`. */
const struct col *rewrite_over(struct dag *dag, const struct col *col,
                               const struct rowset *rows) DK_NODISCARD;
/* The aggregate `col` of the new `groups`. */
const struct col *rewrite_aggregate(struct dag *dag, const struct col *col,
                                    const struct rowset *groups) DK_NODISCARD;
/* The new groups of `node`. `wanted` is its rowset with another `aggregation`. */
const struct rowset *rewrite_groups(struct dag *dag, const struct dag_node *node,
                                    struct rowset wanted) DK_NODISCARD;
/* The new input of an operator. Columns that nobody uses keep their positions only. */
const struct dk_expression *rewrite_input(struct dag *dag, struct dag_node *node,
                                          int32_t input) DK_NODISCARD;
/* The operator of `node` with the new inputs and parameters of `regroup`. It has no index unless
 * that is required. */
const struct rowset *rewrite_operator(struct dag *dag, const struct dag_node *node,
                                      struct regroup regroup) DK_NODISCARD;
/* Stands for a column that nobody uses. It refers to no rows, and is never lowered. */
const struct col *rewrite_unused_column(struct dag *dag) DK_NODISCARD;
/* Says what takes the place of one of a node's `outputs`. */
void rewrite_output(struct dag *dag, const struct col *output, const struct col *replacement);
/* The same for all: the outputs with the same numbers, and the index, of `rows`. */
void rewrite_outputs(struct dag *dag, const struct dag_node *node, const struct rowset *rows);

#endif
