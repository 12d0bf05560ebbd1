/* A quantile or a count of distinct values needs all values of its column. On a cluster these are
 * shuffled, and the other reductions of the same rows get the result as a scalar. */
#include "frame/optimize/partitioning.h"
#include "frame/optimize/rewrite.h"

bool can_separate_aggregates(const struct dag_node *node)
{
    for (int32_t i = 1; i < node->aggregates.count; i++) {
        if (node->aggregates.items[i]->depth != node->aggregates.items[0]->depth)
            return false;
    }
    return true;
}

static const struct col *as_column_of(struct dag *dag, const struct rowset *rows,
                                      const struct col *value)
{
    if (!rows || !value || value->rows == rows)
        return value;
    struct col wanted = {.kind = COL_SCALAR, .type = value->type, .rows = rows, .a = value};
    wanted.a = dag_col(dag, &wanted);
    wanted.kind = COL_SPREAD;
    return dag_col(dag, &wanted);
}

/* The rows for the aggregates that stay; NULL: none does. */
static const struct rowset *reduce_others(struct dag *dag, const struct dag_node *node,
                                          bool (*chosen)(struct dag *, const struct col *))
{
    struct rowset others = *node->rows;
    for (int32_t i = 0; i < node->aggregates.count; i++) {
        if (!chosen(dag, node->aggregates.items[i])) {
            others.left = rewrite_input_rows(dag, node, 0);
            return dag_rows(dag, &others);
        }
    }
    return NULL;
}

const struct rowset *separate_aggregates(struct dag *dag, struct dag_node *node,
                                         bool (*chosen)(struct dag *dag, const struct col *col),
                                         compute_apart compute)
{
    const struct rowset *rows = reduce_others(dag, node, chosen);
    for (int32_t i = 0; i < node->aggregates.count; i++) {
        const struct col *aggregate = node->aggregates.items[i];
        if (!chosen(dag, aggregate))
            continue;
        const struct col *value = compute(dag, node, aggregate);
        if (!value)
            return NULL;
        rows = rows ? rows : value->rows;
        rewrite_output(dag, aggregate, as_column_of(dag, rows, value));
    }
    return rows;
}
