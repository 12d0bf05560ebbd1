/* Where only the first rows are observed, a top-k takes the place of a sort, and a scan stops
 * early. */
#include "frame/ops/repartition/partitions.h"
#include "frame/ops/sort/top.h"
#include "frame/optimize/required.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"

static const struct rowset *replace_by_top_k(struct dag *dag, struct dag_node *node)
{
    const int64_t *limit = node->detail;
    const struct regroup *sort = node->rows->regroup;
    const struct dk_expression *input = rewrite_input(dag, node, 0);
    struct regroup top = {
        .operator= & top_operator,
        .inputs = &input,
        .ninputs = 1,
        .nkeys = sort->nkeys,
        .top_k = {sort->sort.ordering, *limit, DK_KEEP_FIRST, sort->sort.ignores_index},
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

/* The consumer of `rows` takes the first `limit` of them. */
static void limit_sort(struct dag *dag, const struct rowset *rows, int64_t limit)
{
    struct dag_node *node = dag_node_of(dag, rows);
    while (passes_limit(node) && operator_kind_of(node->rows) == OPERATOR_RESET_INDEX)
        node = dag_node_of(dag, rowset_input(node->rows, 0));
    if (!limit || !passes_limit(node) || operator_kind_of(node->rows) != OPERATOR_SORT)
        return;
    int64_t *detail = dag_alloc(dag, sizeof(*detail));
    if (!detail)
        return;
    *detail = limit;
    edit_replace(dag, node, replace_by_top_k, detail);
}

void rule_top_k(struct dag *dag)
{
    for (size_t i = 0; i < dag->nroots; i++)
        limit_sort(dag, dag->roots[i].frame->rows, dag->roots[i].limit);
    for (size_t i = 0; i < dag->nodes.count; i++) {
        const struct rowset *rows = dag_node_at(dag, i)->rows;
        if (operator_kind_of(rows) == OPERATOR_LIMIT)
            limit_sort(dag, rowset_input(rows, 0), rows->regroup->limit.nrows);
    }
}

/* ---- scans ---- */

/* Of a source that knows the sizes of its partitions, those that have the first rows. */
static int32_t count_needed_partitions(const struct rowset *rows,
                                       const struct limit_parameters *limit)
{
    const struct source *source = rows->kind == ROWS_SOURCE ? rows->source : NULL;
    int64_t left = limit->nrows;
    for (int32_t i = 0;
         source && source->type->rows_of && i < rows->npartitions && i < limit->npartitions; i++) {
        int64_t first_row = 0, nrows = 0;
        source->type->rows_of(source, i, &first_row, &nrows);
        if (nrows >= left)
            return i + 1;
        left -= nrows;
    }
    return limit->npartitions;
}

static const struct rowset *stop_early(struct dag *dag, struct dag_node *node)
{
    struct regroup regroup = *node->rows->regroup;
    const struct dk_expression *input = rewrite_input(dag, node, 0);
    if (!input)
        return NULL;
    regroup.inputs = &input;
    regroup.limit.npartitions = count_needed_partitions(input->rows, &regroup.limit);
    regroup.limit.stops_early = true;
    const struct rowset *rows =
        dag_operator(dag, &regroup, 1, node->rows->numbered ? NULL : node->rows);
    rewrite_outputs(dag, node, rows);
    return rows;
}

static bool sees_all_rows(const struct dag *dag, const struct rowset *rows)
{
    const struct dag_node *node = dag_node_of(dag, rows);
    return node->is_pinned || node->has_categories;
}

/* Whether a pass yields `rows` for one consumer, and nothing in it has to see all rows. */
static bool may_stop(const struct dag *dag, const struct rowset *rows)
{
    if (dag_node_of(dag, rows)->nconsumers > 1)
        return false;
    if (chooses_partitions(rows) && !may_stop(dag, rowset_input(rows, 0)))
        return false;
    while (!sees_all_rows(dag, rows) && rows->kind == ROWS_FILTER)
        rows = rows->left;
    return !sees_all_rows(dag, rows);
}

void rule_limit_pushdown(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (operator_kind_of(node->rows) == OPERATOR_LIMIT &&
            node->rows->regroup->limit.nrows <= INT32_MAX &&
            may_stop(dag, rowset_input(node->rows, 0)))
            edit_replace(dag, node, stop_early, NULL);
    }
}
