/* Each filter of a chain copies the remaining rows of all columns that are used after it. So the
 * filters at the end of a long chain become one, which tests the AND of their masks. */
#include "column/nullable.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"

/* So many filters stay apart, since each spares the later ones some rows. */
#define CHAIN_MAX 8

static bool has_mask_of_rows(const struct rowset *filter)
{
    const struct col *mask = filter->column;
    return mask->rows && mask->kind != COL_SCALAR && type_plain(mask->type) == DK_BOOL;
}

static bool ends_long_chain(const struct rowset *rows)
{
    for (int i = 0; i < CHAIN_MAX; i++, rows = rows->left) {
        if (rows->kind != ROWS_FILTER)
            return false;
    }
    return true;
}

/* All expressions over its input are going to see more rows. */
static bool merges_with_input(const struct dag *dag, const struct rowset *rows)
{
    if (rows->kind != ROWS_FILTER || !ends_long_chain(rows->left))
        return false;
    const struct dag_node *input = dag_node_of(dag, rows->left);
    return !input->is_pinned && !input->has_staying_calls && has_mask_of_rows(rows) &&
           has_mask_of_rows(rows->left);
}

static const struct rowset *filter_chain_base(struct dag *dag, struct dag_node *node)
{
    const struct rowset *base = rewrite_rows(dag, node->chain_base);
    const struct rowset *before = rewrite_rows(dag, node->rows->left);
    const struct col *own =
        rewrite_column(dag, over_chain_base(dag, node->rows->column, node->chain_base));
    return own ? dag_filter(dag, base, predicate_combine(dag, "and", before->column, own)) : NULL;
}

/* The rows that `filter` is going to be over. */
static const struct rowset *merge_chain(struct dag *dag, const struct rowset *filter)
{
    struct dag_node *node = dag_node_of(dag, filter);
    if (!node->chain_base && merges_with_input(dag, filter)) {
        node->chain_base = merge_chain(dag, filter->left);
        edit_replace(dag, node, filter_chain_base, NULL);
    }
    return node->chain_base ? node->chain_base : filter->left;
}

void rule_merge_filters(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++)
        (void)merge_chain(dag, dag_node_at(dag, i)->rows);
}
