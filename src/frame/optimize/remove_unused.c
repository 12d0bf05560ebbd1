/* Work whose effect nobody observes: sorts, repartitioning, and making or carrying an index. */
#include "frame/ops/index/check_divisions.h"
#include "frame/ops/repartition/repartition.h"
#include "frame/optimize/partitioning.h"
#include "frame/optimize/required.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"

const struct rowset *bypass_operator(struct dag *dag, struct dag_node *node)
{
    const struct rowset *rows = rewrite_rows(dag, rowset_input(node->rows, 0));
    for (int32_t i = 0; i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        rewrite_output(dag, output,
                       output->kind == COL_INDEX
                           ? dag_index(dag, rows)
                           : rewrite_column(dag, operator_input_of(output, 0)));
    }
    return rows;
}

/* A key may be the only use of a column that a function of the user gives, or that fails. */
void rule_unused_sort(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count && !dag->has_carried; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (operator_kind_of(node->rows) == OPERATOR_SORT &&
            !(required_of_input(node->rows, node->required, 0) & REQUIRES_ORDER) &&
            !dag_node_of(dag, rowset_input(node->rows, 0))->is_pinned)
            edit_replace(dag, node, bypass_operator, NULL);
    }
}

static bool is_over_groups(const struct dag *dag, const struct dag_node *node)
{
    const struct dag_node *input = dag_node_of(dag, rowset_input(node->rows, 0));
    return rowset_source(input->rows)->kind == ROWS_GROUP ||
           (!node->required && input->nconsumers == 1 && is_set_of_keys(input));
}

/* Whoever relies on divisions observes both the index and the partitions. */
static bool is_unused_check(const struct dag_node *node)
{
    return checks_divisions(node->rows) && node->required != REQUIRES_ALL;
}

/* `split_out=` repartitions groups. Unordered groups come in as many partitions as they need. */
static bool is_unused_split_out(const struct dag *dag, const struct dag_node *node)
{
    const struct regroup *regroup = node->rows->regroup;
    return regroup &&
           regroup->operator== & repartition_into_operator && !(node->required & REQUIRES_ORDER) &&
           is_over_groups(dag, node);
}

void rule_unused_repartition(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count && !dag->has_carried; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (is_unused_check(node) || is_unused_split_out(dag, node))
            edit_replace(dag, node, bypass_operator, NULL);
    }
}

/* Copying an operator drops the indexes that it does not need (rewrite.c). */
void rule_unused_index(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        enum operator_kind kind = operator_kind_of(node->rows);
        bool is_unused = !(node->required & REQUIRES_INDEX);
        if (kind == OPERATOR_RESET_INDEX && is_unused)
            edit_replace(dag, node, bypass_operator, NULL);
        else if (kind != OPERATOR_BARRIER && (is_unused || operator_numbers_rows(node->rows)))
            dag->is_edited = node->is_copied = true;
    }
}
