/* A quantile or a count of distinct values needs all values of its column. On a cluster these are
 * shuffled, and the other reductions of the same rows get the result as a scalar. */
#include "frame/optimize/partitioning.h"
#include "frame/optimize/rewrite.h"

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

/* The least depth above `depth` that an aggregate has; INT32_MAX: there is none. */
static int32_t next_depth(const struct dag_node *node, int32_t depth)
{
    int32_t next = INT32_MAX;
    for (int32_t i = 0; i < node->aggregates.count; i++) {
        int32_t own = node->aggregates.items[i]->depth;
        next = own > depth && own < next ? own : next;
    }
    return next;
}

/* The argument of an aggregate may use those of less depth. So these are rewritten first, and the
 * node has its new rows before it is asked for them. */
const struct rowset *separate_aggregates(struct dag *dag, struct dag_node *node,
                                         bool (*chosen)(struct dag *dag, const struct col *col),
                                         compute_apart compute)
{
    node->rewritten = reduce_others(dag, node, chosen);
    for (int32_t depth = next_depth(node, -1); depth < INT32_MAX; depth = next_depth(node, depth)) {
        for (int32_t i = 0; i < node->aggregates.count; i++) {
            const struct col *aggregate = node->aggregates.items[i];
            if (aggregate->depth != depth || !chosen(dag, aggregate))
                continue;
            const struct col *value = compute(dag, node, aggregate);
            if (!value)
                return NULL;
            node->rewritten = node->rewritten ? node->rewritten : value->rows;
            rewrite_output(dag, aggregate, as_column_of(dag, node->rewritten, value));
        }
    }
    return node->rewritten;
}
