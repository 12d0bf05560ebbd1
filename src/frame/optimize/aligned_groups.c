/* Arithmetic between columns of other rows aligns their indexes in one task. Groups are unique and
 * sorted by key, so for them that is an outer join, which a cluster spreads. */
#include "column/nullable.h"
#include "frame/ops/join/join.h"
#include "frame/ops/join/shuffle_join.h"
#include "frame/optimize/partitioning.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"

#define NKEYS 2 /* the shuffle takes one away */

/* The `detail` of each node. */
struct sorted_keys {
    bool is_known;
    int32_t ninputs; /* the partitions that its groups are made of; 0: it is no groups */
};

static int32_t count_grouped_partitions(struct dag *dag, const struct rowset *rows);

static int32_t find_grouped_partitions(struct dag *dag, const struct rowset *rows)
{
    if (rows->kind == ROWS_GROUP)
        return rows->left->npartitions;
    if (rows->kind == ROWS_FILTER || (rows->kind == ROWS_MAP && rows->is_beside))
        return count_grouped_partitions(dag, rows->left);
    if (rows->kind != ROWS_ALIGN || rows->left->index_type != rows->index_type ||
        rows->right->index_type != rows->index_type)
        return 0;
    int32_t left = count_grouped_partitions(dag, rows->left);
    int32_t right = count_grouped_partitions(dag, rows->right);
    return !left || !right ? 0 : left > right ? left : right;
}

static int32_t count_grouped_partitions(struct dag *dag, const struct rowset *rows)
{
    struct sorted_keys *keys = dag_node_of(dag, rows)->detail;
    if (!keys->is_known)
        *keys = (struct sorted_keys){true, find_grouped_partitions(dag, rows)};
    return keys->ninputs;
}

static bool is_worth_joining(struct dag *dag, const struct dag_node *node)
{
    int32_t ninputs = count_grouped_partitions(dag, node->rows);
    double width = sizeof(int64_t);
    for (int32_t i = 0; i < node->outputs.count; i++)
        width += estimate_width(node->outputs.items[i]);
    return ninputs > 1 && !node->has_categories && !type_is_foreign(node->rows->index_type) &&
           needs_pieces(dag, count_tasks(dag, width * estimate_rows(dag, node->rows), ninputs));
}

/* Fills the `places` of the outputs that are from that side. */
static const struct dk_expression *side_of_join(struct dag *dag, const struct dag_node *node,
                                                int32_t side, int32_t *places)
{
    const struct rowset *rows = rewrite_input_rows(dag, node, side);
    struct col_list columns = {0};
    for (int32_t i = 0; i < NKEYS; i++)
        dag_append(dag, &columns, dag_index(dag, rows));
    for (int32_t i = 0, count = 0; places && i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        if (output->kind != COL_ALIGNED)
            continue;
        bool is_ours = (output->a->rows != node->rows->left) == side;
        places[2 * count++ + side] = is_ours ? columns.count - NKEYS : NOT_OF_INPUT;
        if (is_ours)
            dag_append(dag, &columns, rewrite_over(dag, output->a, rows));
    }
    return dag_frame(dag, rows, columns.items, columns.count);
}

static const struct rowset *replace_by_outer_join(struct dag *dag, struct dag_node *node)
{
    int32_t nplaces = 0;
    for (int32_t i = 0; i < node->outputs.count; i++)
        nplaces += node->outputs.items[i]->kind == COL_ALIGNED ? 2 : 0;
    int32_t *places = dag_alloc(dag, (size_t)nplaces * sizeof(*places));
    const struct dk_expression *inputs[] = {side_of_join(dag, node, 0, places),
                                            side_of_join(dag, node, 1, places)};
    const struct regroup regroup = {
        .operator= & range_shuffle_join_operator,
        .inputs = inputs,
        .ninputs = 2,
        .nkeys = NKEYS,
        .places = places,
        .nplaces = nplaces,
        .join = {.how = HOW_OUTER, .labels = LABELS_KEY, .is_shuffled = true},
    };
    const struct rowset *joined = dag_operator(dag, &regroup, 1, node->rows);
    for (int32_t i = 0, count = 0; i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        if (output->kind == COL_ALIGNED)
            rewrite_output(dag, output, dag_output(dag, joined, count++, output));
    }
    return joined;
}

void rule_aligned_groups(struct dag *dag)
{
    struct sorted_keys *keys =
        dag->target->is_cluster ? dag_alloc(dag, dag->nodes.count * sizeof(*keys)) : NULL;
    for (size_t i = 0; keys && i < dag->nodes.count; i++)
        dag_node_at(dag, i)->detail = &keys[i];
    for (size_t i = 0; keys && i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (node->rows->kind == ROWS_ALIGN && is_worth_joining(dag, node))
            edit_replace(dag, node, replace_by_outer_join, node->detail);
    }
}
