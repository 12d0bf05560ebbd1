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
    int64_t numbers[TOP_NUMBERS] = {[TOP_N] = root->limit,
                                    [TOP_KEEP] = DK_KEEP_FIRST,
                                    [TOP_NKEYS] = sort->nkeys,
                                    [TOP_MISSING_FIRST] = sort->text[0] == 'f',
                                    [TOP_RENUMBERS] = operator_numbers_rows(node->rows)};
    for (int32_t i = 0; i < sort->nkeys; i++)
        numbers[TOP_DESCENDING] |= (int64_t)(sort->text[i + 1] == '-') << i;
    struct regroup top = {
        .operator= & top_operator,
        .inputs = &input,
        .ninputs = 1,
        .nkeys = sort->nkeys,
        .numbers = numbers,
        .nnumbers = TOP_NUMBERS,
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
