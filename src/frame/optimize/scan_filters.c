#include "frame/optimize/scan_filters.h"

#include "frame/ops/repartition/partitions.h"
#include "frame/optimize/predicates.h"

static const struct col *over_input(struct mapping *mapping, const struct col *col)
{
    if (col->kind == COL_TAKE)
        return col->a;
    if (col->kind == COL_INDEX)
        return dag_index(mapping->dag, mapping->rows);
    return col->kind == COL_SOURCE && col->rows->regroup ? operator_input_of(col, 0) : NULL;
}

/* The filter or the choice of partitions that alone consumes the node; NULL: there is none. */
static const struct dag_node *only_consumer(const struct dag *dag, const struct dag_node *node)
{
    for (size_t i = 0; node->nconsumers == 1 && i < dag->nodes.count; i++) {
        const struct dag_node *other = dag_node_at(dag, i);
        const struct rowset *rows = other->rows;
        bool keeps_rows = rows->kind == ROWS_FILTER || chooses_partitions(rows);
        if (keeps_rows && rowset_input(rows, 0) == node->rows)
            return other;
    }
    return NULL;
}

void scan_filters(struct dag *dag, const struct dag_node *node,
                  bool (*needs_all_rows)(const struct dag_node *node), struct col_list *out)
{
    const struct dag_node *consumer = needs_all_rows(node) ? NULL : only_consumer(dag, node);
    struct mapping mapping = {.dag = dag, .rows = node->rows, .leaf = over_input};
    struct col_list later = {0};
    if (!consumer)
        return;
    if (consumer->rows->kind == ROWS_FILTER)
        predicate_split(dag, consumer->rows->column, out);
    scan_filters(dag, consumer, needs_all_rows, &later);
    for (int32_t i = 0; i < later.count; i++) {
        const struct col *conjunct = mapping_apply(&mapping, later.items[i]);
        if (conjunct)
            dag_add_once(dag, out, conjunct);
    }
}
