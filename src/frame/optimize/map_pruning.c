/* A function that works row by row is called only for what is used: not at all if its results are
 * not, and only for the first rows below a limit. A function of whole partitions always runs. */
#include "frame/expr/beside.h"
#include "frame/ops/repartition/limit.h"
#include "frame/optimize/required.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"

/* ---- unused results ---- */

static bool is_carried_from_input(const struct col *carried)
{
    const struct rowset *rows = carried->rows->left;
    while (rows != carried->a->rows && rows->is_beside)
        rows = rows->left;
    return rows == carried->a->rows && carried->type == carried->a->type;
}

static bool is_unused_map(const struct dag_node *node)
{
    const struct rowset *rows = node->rows;
    bool is_unused = rows->call && rows->is_beside && rows->index_type == rows->left->index_type;
    for (int32_t i = 0; is_unused && i < node->outputs.count; i++)
        is_unused = node->outputs.items[i]->kind == COL_INDEX;
    for (int32_t i = 0; is_unused && i < node->carried.count; i++)
        is_unused = is_carried_from_input(node->carried.items[i]);
    return is_unused;
}

static const struct rowset *bypass_map(struct dag *dag, struct dag_node *node)
{
    const struct rowset *input = rewrite_input_rows(dag, node, 0);
    rewrite_outputs(dag, node, input);
    for (int32_t i = 0; i < node->carried.count && dag->status == DK_OK; i++) {
        const struct col *col = rewrite_column(dag, node->carried.items[i]->a);
        const struct col *beside = col ? beside_column(dag->dk->expressions, input, col) : NULL;
        if (col && !beside)
            dag->status = DK_ENOMEM;
        rewrite_output(dag, node->carried.items[i], beside);
    }
    return input;
}

static void edit_unused_maps(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count && dag->status == DK_OK; i++)
        if (is_unused_map(dag_node_at(dag, i)))
            edit_replace(dag, dag_node_at(dag, i), bypass_map, NULL);
}

/* ---- limits ---- */

static bool is_row_wise(const struct rowset *rows)
{
    return rows->call && rows->is_beside && rows->call->takes_batches;
}

/* Whether only the functions from `top` down to `rows` use these. */
static bool serves_only(const struct dag *dag, const struct rowset *rows, const struct rowset *top)
{
    int32_t count = 1;
    for (const struct rowset *above = top; above != rows; above = above->left) {
        const struct col_list *carried = &dag_node_of(dag, above)->carried;
        for (int32_t i = 0; i < carried->count; i++)
            count += carried->items[i]->a->rows == rows;
    }
    return dag_node_of(dag, rows)->nconsumers == count;
}

static bool is_in_chain(const struct rowset *rows, const struct rowset *top)
{
    while (top != rows && is_row_wise(top))
        top = top->left;
    return top == rows;
}

/* Lists the columns that the functions from `top` down take from the rows below them, and returns
 * these rows. NULL: something else needs all rows. */
static const struct rowset *find_base(struct dag *dag, const struct rowset *top,
                                      struct col_list *columns)
{
    const struct rowset *rows = top;
    for (; is_row_wise(rows); rows = rows->left) {
        const struct col_list *carried = &dag_node_of(dag, rows)->carried;
        if (!serves_only(dag, rows, top))
            return NULL;
        for (int32_t i = 0; i < carried->count; i++) {
            const struct col *col = carried->items[i]->a;
            if (!is_in_chain(col->rows, rows))
                return NULL;
            if (!is_row_wise(col->rows))
                dag_add_once(dag, columns, col);
        }
        const struct dk_expression *input = rows->call->lazy[0];
        for (int32_t i = 0; !is_row_wise(rows->left) && i < input->ncolumns; i++)
            dag_add_once(dag, columns, input->columns[i]);
    }
    return rows != top && serves_only(dag, rows, top) ? rows : NULL;
}

/* Puts a limit below the functions that end in `top`. Nothing below it changes, so its input is
 * made of the old nodes. */
static void limit_maps(struct dag *dag, const struct rowset *top, int64_t nrows,
                       int32_t npartitions)
{
    struct col_list columns = {0};
    const struct rowset *base = dag->is_edited ? NULL : find_base(dag, top, &columns);
    if (!base || !columns.count ||
        (operator_kind_of(base) == OPERATOR_LIMIT && base->regroup->limit.nrows <= nrows))
        return;
    const struct dk_expression *input = dag_frame(dag, base, columns.items, columns.count);
    struct regroup limit = {.operator= & limit_operator, .inputs = &input, .ninputs = 1};
    limit.limit.nrows = nrows;
    limit.limit.npartitions = npartitions < base->npartitions ? npartitions : INT32_MAX;
    const struct rowset *limited = input ? dag_operator(dag, &limit, 1, base) : NULL;
    for (int32_t i = 0; limited && i < columns.count; i++)
        rewrite_output(dag, columns.items[i], dag_output(dag, limited, i, columns.items[i]));
    dag_node_of(dag, base)->rewritten = limited;
    dag->is_edited = true;
}

void rule_map_pruning(struct dag *dag)
{
    edit_unused_maps(dag);
    for (size_t i = 0; i < dag->nroots; i++) {
        const struct plan_root *root = &dag->roots[i];
        if (root->limit)
            limit_maps(dag, root->frame->rows, root->limit, root->npartitions);
    }
    for (size_t i = 0; i < dag->nodes.count; i++) {
        const struct rowset *rows = dag_node_at(dag, i)->rows;
        if (operator_kind_of(rows) == OPERATOR_LIMIT)
            limit_maps(dag, rowset_input(rows, 0), rows->regroup->limit.nrows,
                       rows->regroup->limit.npartitions);
    }
}
