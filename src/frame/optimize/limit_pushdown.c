/* Where only the first rows of a sort are observed, a top-k takes its place. */
#include "frame/ops/sort/top.h"
#include "frame/optimize/required.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"

static const struct rowset *replace_by_top_k(struct dag *dag, struct dag_node *node)
{
    const struct plan_root *root = node->detail;
    const struct regroup *sort = node->rows->regroup;
    const struct dk_expression *input = rewrite_input(dag, node, 0);
    struct regroup top = {
        .operator= & top_operator,
        .inputs = &input,
        .ninputs = 1,
        .nkeys = sort->nkeys,
        .top_k = {sort->sort.ordering, root->limit, DK_KEEP_FIRST, sort->sort.ignores_index},
        .drops_index = sort->drops_index,
    };
    const struct rowset *rows =
        dag_operator(dag, &top, 1, node->rows->numbered ? NULL : node->rows);
    rewrite_outputs(dag, node, rows);
    return rows;
}

static bool passes_limit(const struct dag_node *node)
{
    return node->nconsumers == 1 && !node->is_pinned && !(node->required & REQUIRES_PARTITIONS);
}

void rule_top_k(struct dag *dag)
{
    for (size_t i = 0; i < dag->nroots; i++) {
        struct dag_node *node = dag_node_of(dag, dag->roots[i].frame->rows);
        while (passes_limit(node) && operator_kind_of(node->rows) == OPERATOR_RESET_INDEX)
            node = dag_node_of(dag, rowset_input(node->rows, 0));
        if (dag->roots[i].limit && passes_limit(node) &&
            operator_kind_of(node->rows) == OPERATOR_SORT)
            edit_replace(dag, node, replace_by_top_k, &dag->roots[i]);
    }
}
