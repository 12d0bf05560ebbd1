/* A tree of inner joins whose row order nobody observes, as a graph: the inputs, and which of their
 * columns have to be equal. Any tree over the graph gives the same rows. Null keys match each
 * other, so equality is transitive and columns fall into equivalence classes. */
#ifndef FRAME_OPTIMIZE_JOIN_GRAPH_H
#define FRAME_OPTIMIZE_JOIN_GRAPH_H

#include "frame/optimize/dag.h"

#define JOIN_INPUTS_MAX 64 /* a set of inputs is a uint64_t */

/* The same rowset may be several inputs, so an input is known by the join that it enters. */
struct join_input {
    const struct rowset *join;
    int32_t side;
};

/* A column of an input that the joins or their consumers use. */
struct join_column {
    int32_t input;
    const struct col *col;
    int32_t class; /* the lowest number among the columns that it has to equal */
    int32_t nkeys; /* of the written join with the fewest that has it as a key; 0: none has */
};

/* A predicate of a filter between the joins. */
struct join_filter {
    const struct col *predicate;
    uint64_t inputs;
};

struct join_graph {
    struct dag *dag;
    struct dag_node *top;
    struct join_input inputs[JOIN_INPUTS_MAX];
    int32_t ninputs;
    struct join_column *columns;
    int32_t ncolumns;
    struct join_filter *filters;
    int32_t nfilters;
    struct col_list predicates;
    uint64_t tag;
    bool is_refused;
};

/* A subtree in the chosen order. */
struct join_tree {
    uint64_t inputs;
    double nrows;
    double width; /* bytes a row */
    double cost;
    int32_t npartitions;
    const struct join_tree *probe; /* both NULL: one input */
    const struct join_tree *build;
};

/* The largest graph whose last join is `top`; NULL: that is no such join. */
struct join_graph *join_graph_find(struct dag *dag, struct dag_node *top) DK_NODISCARD;
/* Sets the `detail` of the joins of the graph, so that they are not taken for tops themselves. */
void join_graph_claim(struct join_graph *graph);
/* Builds the joins of `tree` in the new DAG, and maps the outputs of the top. */
const struct rowset *join_graph_build(struct join_graph *graph,
                                      const struct join_tree *tree) DK_NODISCARD;

static inline uint64_t input_bit(int32_t input)
{
    return (uint64_t)1 << input;
}

static inline const struct rowset *join_input_rows(const struct join_graph *graph, int32_t input)
{
    return rowset_input(graph->inputs[input].join, graph->inputs[input].side);
}

#endif
