#include "frame/optimize/cross_joins.h"

#include "column/nullable.h"
#include "frame/ops/join/join.h"
#include "frame/ops/join/probe_pieces.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/required.h"
#include "frame/optimize/rewrite.h"

static bool only_takes_rows(const struct rowset *rows)
{
    if (operator_kind_of(rows) == OPERATOR_JOIN)
        return rows->regroup->join.how == HOW_INNER;
    return operator_kind_of(rows) == OPERATOR_RESET_INDEX ||
           (rows->regroup && rows->regroup->operator== & probe_pieces_operator);
}

/* NULL: `col` is not known to be constant. */
static const struct col *literal_of(const struct col *col)
{
    while (col && col->rows) {
        if (col->kind == COL_SOURCE && only_takes_rows(col->rows))
            col = operator_input_of(col,
                                    !operator_input_of(col, 0) && col->rows->regroup->ninputs > 1);
        else
            col = col->kind == COL_TAKE || col->kind == COL_SPREAD ? col->a : NULL;
    }
    return col && col->kind == COL_LITERAL ? col : NULL;
}

bool is_same_constant(const struct col *a, const struct col *b)
{
    return literal_of(a) && literal_of(a) == literal_of(b);
}

bool is_cross_join(const struct rowset *rows)
{
    if (operator_kind_of(rows) != OPERATOR_JOIN)
        return false;
    struct join join = join_of(rows->regroup);
    return join.how == HOW_INNER && join.labels == LABELS_NUMBERS && !join.is_shuffled &&
           !join.validates && join.nkeys == 1 && is_same_constant(join.keys[0][0], join.keys[1][0]);
}

struct dag_node *filtered_join(struct dag *dag, const struct rowset *filter)
{
    if (filter->kind != ROWS_FILTER)
        return NULL;
    struct dag_node *node = dag_node_of(dag, filter->left);
    while (node->rows->kind == ROWS_FILTER && may_lose_rows(node))
        node = dag_node_of(dag, node->rows->left);
    if (operator_kind_of(node->rows) != OPERATOR_JOIN || !may_lose_rows(node))
        return NULL;
    struct join join = join_of(node->rows->regroup);
    return join.how == HOW_INNER && join.labels == LABELS_NUMBERS && !join.is_shuffled &&
                   join_may_lose_rows(node)
               ? node
               : NULL;
}

static const struct col *leaf_in_input(struct mapping *mapping, const struct col *col)
{
    if (col->kind == COL_TAKE)
        return mapping_apply(mapping, col->a);
    const struct col *input =
        col->kind == COL_SOURCE ? operator_input_of(col, mapping->input) : NULL;
    return input && type_plain(input->type) == type_plain(col->type) ? input : NULL;
}

const struct col *over_side(struct dag *dag, const struct rowset *join, int32_t side,
                            const struct col *col)
{
    struct mapping mapping = {
        .dag = dag, .rows = rowset_input(join, side), .leaf = leaf_in_input, .input = side};
    return mapping_apply(&mapping, col);
}

static const struct dk_expression *input_with_keys(struct dag *dag, struct dag_node *node,
                                                   int32_t side, const struct col_list *keys)
{
    const struct dk_expression *input = rewrite_input(dag, node, side);
    struct col_list parts = {0}, columns = {0};
    for (int32_t i = 0; input && i < keys->count; i++)
        dag_append(dag, &parts, rewrite_over(dag, keys->items[i], input->rows));
    if (!input || !parts.count)
        return NULL;
    dag_append(dag, &columns,
               parts.count > 1
                   ? dag_call(dag, "row_key_with_missing", DK_TEXT, parts.items, parts.count)
                   : parts.items[0]);
    for (int32_t i = 1; i < input->ncolumns; i++)
        dag_append(dag, &columns, input->columns[i]);
    return dag_frame(dag, input->rows, columns.items, columns.count);
}

const struct rowset *join_on_keys(struct dag *dag, struct dag_node *node, struct regroup regroup,
                                  const struct col_list keys[2])
{
    const struct dk_expression *inputs[] = {input_with_keys(dag, node, 0, &keys[0]),
                                            input_with_keys(dag, node, 1, &keys[1])};
    regroup.inputs = inputs;
    return rewrite_operator(dag, node, regroup);
}
