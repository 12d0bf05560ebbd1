/* Aggregate pushdown: min, max and counts of the columns of a scan may come from the statistics of
 * its files (exec/scan_statistics.h). */
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"

static bool is_in_statistics(const struct col *aggregate)
{
    enum agg agg = (enum agg)aggregate->number;
    bool is_stored =
        aggregate->a && (aggregate->a->kind == COL_SOURCE || aggregate->a->kind == COL_INDEX);
    return agg == AGG_SIZE || (is_stored && (agg == AGG_MIN || agg == AGG_MAX || agg == AGG_COUNT));
}

static const struct rowset *use_statistics(struct dag *dag, struct dag_node *node)
{
    struct rowset copy = *node->rows;
    copy.aggregation.uses_statistics = true;
    return dag_rows(dag, &copy);
}

void rule_aggregate_pushdown(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        const struct rowset *input = node->rows->left;
        if (node->rows->kind != ROWS_REDUCE || input->kind != ROWS_SOURCE ||
            !input->source->type->bounds)
            continue;
        for (int32_t k = 0; k < node->aggregates.count; k++) {
            if (is_in_statistics(node->aggregates.items[k]))
                edit_replace(dag, node, use_statistics, NULL);
        }
    }
}
