/* A result of one partition, such as groups, is computed by as many tasks as estimates call for.
 * Where it is written or persisted, a sort moves it into as many pieces as its real size needs. */
#include "frame/ops/distinct/distinct.h"
#include "frame/ops/sort/sort.h"
#include "frame/optimize/partitioning.h"
#include "frame/optimize/rewrite.h"

const struct rowset *sort_by_first_column(struct dag *dag, const struct dk_expression *input,
                                          int32_t npartitions, const struct rowset *indexed,
                                          bool fills)
{
    const struct regroup regroup = {
        .operator= & sort_operator,
        .inputs = &input,
        .ninputs = 1,
        .nkeys = 1,
        .sort = {.ordering = {.nkeys = 1}},
        .numbers = &(const int64_t){SORT_FILLS},
        .nnumbers = fills,
    };
    return dag_operator(dag, &regroup, npartitions, indexed);
}

const struct col *ones_over(struct dag *dag, const struct rowset *rows)
{
    const struct dk_expression *none = dag_frame(dag, rows, NULL, 0);
    const struct col *ones =
        none ? ones_beside((dk_frame){.dk = dag->dk, .expression = none}) : NULL;
    if (none && !ones)
        dag->status = DK_ENOMEM;
    return ones;
}

/* The sort is stable, so by a constant it only moves the ends of partitions. */
const struct rowset *refill_pieces(struct dag *dag, struct dag_node *node)
{
    const struct partition_plan *plan = node->detail;
    const struct rowset *pieces = plan->make_pieces(dag, node);
    struct col_list columns = {0};
    if (!pieces)
        return NULL;
    node->rewritten = pieces; /* for the columns, which go into the sort */
    dag_append(dag, &columns, ones_over(dag, pieces));
    for (int32_t i = 0; i < node->outputs.count; i++) {
        if (node->outputs.items[i]->kind == COL_SOURCE)
            dag_append(dag, &columns, rewrite_column(dag, node->outputs.items[i]));
    }
    const struct dk_expression *input = dag_frame(dag, pieces, columns.items, columns.count);
    const struct rowset *filled =
        sort_by_first_column(dag, input, plan->npartitions, pieces, plan->npartitions > 1);
    for (int32_t i = 0, number = 0; i < node->outputs.count && dag->status == DK_OK; i++) {
        const struct col *output = node->outputs.items[i];
        rewrite_output(dag, output,
                       output->kind == COL_INDEX ? dag_index(dag, filled)
                                                 : dag_output(dag, filled, number++, output));
    }
    return filled;
}
