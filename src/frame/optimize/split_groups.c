/* A group-by has one partition, and so has a sort of it, such as value_counts(). Where that is
 * written or persisted on a cluster, it is made in as many pieces as its real size needs: a write
 * gives each a file, and a persisted frame keeps them behind its one partition
 * (ops/repartition/pieces.h). */
#include "frame/ops/index/set_index.h"
#include "frame/ops/repartition/pieces.h"
#include "frame/ops/repartition/repartition.h"
#include "frame/ops/sort/sort.h"
#include "frame/optimize/partitioning.h"
#include "frame/optimize/rewrite.h"
#include "frame/write/tasks.h"

const struct rowset *rows_before_filters(const struct rowset *rows)
{
    while (rows->kind == ROWS_FILTER || operator_kind_of(rows) == OPERATOR_RESET_INDEX ||
           (rows->regroup && only_sets_index(rows->regroup)))
        rows = rowset_input(rows, 0);
    return rows;
}

bool can_be_made_in_pieces(const struct rowset *rows)
{
    bool is_sort = rows->regroup && rows->regroup->operator== & sort_operator;
    return rows->npartitions == 1 &&
           (rows->kind == ROWS_GROUP || (is_sort && rowset_input(rows, 0)->npartitions == 1));
}

bool rows_are_pieces(const struct rowset *rows)
{
    const struct regroup *regroup = rows_before_filters(rows)->regroup;
    return regroup && regroup->operator== & sort_operator && sort_has_mode(regroup, SORT_FILLS);
}

bool writes_groups(const struct dag_node *node)
{
    const struct call *call = node->rows->call;
    if (!call || call->function->call != stage_partition ||
        call->nargs != STAGE_NARGS - STAGE_PLAN ||
        string_at(call->args[STAGE_NAMES - STAGE_PLAN], 0))
        return false;
    const struct rowset *rows = rows_before_filters(call->lazy[0]->rows);
    return can_be_made_in_pieces(rows) || pieces_of(rows);
}

static const struct rowset *stage_each_piece(struct dag *dag, struct dag_node *node)
{
    const struct dk_expression *pieces = rewrite_input(dag, node, 0);
    struct rowset staged = *node->rows;
    struct call call = *staged.call;
    if (!pieces)
        return NULL;
    call.lazy = &pieces;
    staged.call = &call;
    staged.left = pieces->rows;
    staged.npartitions = pieces->rows->npartitions;
    return dag_rows(dag, &staged);
}

/* The commit takes one table of all files, and uses all of its columns. */
const struct rowset *replace_write(struct dag *dag, struct dag_node *node)
{
    int32_t ncolumns = node->rows->table->ncolumns;
    const struct rowset *staged = stage_each_piece(dag, node);
    const struct col **columns = dag_alloc(dag, (size_t)ncolumns * sizeof(*columns));
    for (int32_t i = 0; columns && i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        if (output->kind == COL_SOURCE)
            columns[output->number] = dag_output(dag, staged, output->number, output);
    }
    const struct dk_expression *files = dag_frame(dag, staged, columns, ncolumns);
    const struct regroup regroup = {
        .operator= & repartition_into_operator, .inputs = &files, .ninputs = 1};
    const struct rowset *all = dag_operator(dag, &regroup, 1, node->rows);
    rewrite_outputs(dag, node, all);
    return all;
}
