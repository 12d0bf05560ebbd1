/* Operators that make a large partition or group in pieces, and those that name partitions, which
 * may be in pieces now. */
#include <math.h>
#include <string.h>

#include "frame/ops/index/set_index.h"
#include "frame/ops/join/join.h"
#include "frame/ops/repartition/pieces.h"
#include "frame/ops/shuffle/deal.h"
#include "frame/ops/sort/adaptive_partitions.h"
#include "frame/ops/window/by_group.h"
#include "frame/optimize/partitioning.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"

/* Of a worker's memory, for a partition that could also be made in pieces. */
#define WHOLE_WORKER_PART 0.5

static const struct rowset *replace_by_plan(struct dag *dag, struct dag_node *node)
{
    return rebuild_operator(dag, node, *((const struct partition_plan *)node->detail)->regroup);
}

struct regroup *change_operator(struct dag *dag, struct dag_node *node, size_t nkept, size_t count,
                                int64_t **numbers)
{
    struct partition_plan *plan = node->detail;
    struct regroup *regroup = dag_alloc(dag, sizeof(*regroup));
    *numbers = dag_alloc(dag, count * sizeof(**numbers));
    if (!regroup || !*numbers)
        return NULL;
    *regroup = *node->rows->regroup;
    if (nkept)
        memcpy(*numbers, regroup->numbers, nkept * sizeof(**numbers));
    regroup->numbers = *numbers;
    regroup->nnumbers = count;
    plan->regroup = regroup;
    edit_replace(dag, node, replace_by_plan, plan);
    return regroup;
}

/* ---- set_index ---- */

static double sum_estimates(const struct rowset *rows)
{
    double nrows = 1;
    for (int32_t i = 0; i < rows->npartitions; i++)
        nrows += (double)set_index_estimates(rows)[i];
    return nrows;
}

/* Of a partition with a `share` of all rows. A piece is no smaller than one of the `ninputs`, each
 * of which has fitted a task. */
static int32_t count_pieces(struct dag *dag, double nbytes, double share, double ninputs)
{
    int32_t count = (int32_t)fmin(count_tasks(dag, nbytes, 1), round(share * ninputs));
    return needs_pieces(dag, count) ? count : 1;
}

/* Assembling a file copies its pieces, so a partition that fits is written whole. */
static bool may_have_pieces(struct dag *dag, const struct dag_node *node, double nbytes)
{
    const struct partition_plan *plan = node->detail;
    bool is_whole = plan->layout == LAYOUT_FILES && node->rows->npartitions > 1 &&
                    nbytes <= WHOLE_WORKER_PART * target_worker_nbytes(dag->target);
    return plan->layout != LAYOUT_WHOLE && !is_whole;
}

void plan_set_index(struct dag *dag, struct dag_node *node, struct partition_plan *plan)
{
    const struct rowset *rows = node->rows;
    const int64_t *nrows = set_index_estimates(rows);
    int64_t *firsts = dag_alloc(dag, ((size_t)rows->npartitions + 1) * sizeof(*firsts)), *numbers;
    double all_rows = sum_estimates(rows), width = used_width(dag, rows->regroup->inputs[0]);
    int32_t ninputs = count_planned_partitions(dag, node, 0);
    for (int32_t i = 0; firsts && i < rows->npartitions; i++) {
        double nbytes = width * (double)nrows[i];
        firsts[i + 1] =
            firsts[i] + (may_have_pieces(dag, node, nbytes)
                             ? count_pieces(dag, nbytes, (double)nrows[i] / all_rows, ninputs)
                             : 1);
    }
    if (!firsts)
        return;
    plan->npartitions = (int32_t)firsts[rows->npartitions];
    if (plan->npartitions == rows->npartitions) {
        bool was_one = rowset_input(rows, 0)->npartitions == 1 && rows->npartitions == 1;
        if (was_one && count_planned_partitions(dag, node, 0) > 1 &&
            change_operator(dag, node, rows->regroup->nnumbers, rows->regroup->nnumbers, &numbers))
            numbers[0] = LABEL_EXCHANGE;
        return;
    }
    struct regroup *regroup =
        change_operator(dag, node, 0, (size_t)rows->npartitions + 2, &numbers);
    if (!regroup)
        return;
    numbers[0] = LABEL_PIECES;
    memcpy(numbers + 1, firsts, ((size_t)rows->npartitions + 1) * sizeof(*firsts));
    regroup->table = rows->table;
    plan->first_pieces = firsts;
}

/* ---- joins by divisions ---- */

bool has_large_partition(struct dag *dag, const struct rowset *rows)
{
    rows = rows_before_filters(rows);
    const int64_t *nrows = set_index_estimates(rows);
    if (!nrows)
        return pieces_of(rows) && rowset_input(rows, 0)->kind == ROWS_SOURCE;
    const struct dk_expression *input = rows->regroup->inputs[0];
    bool may_be_cut = input->rows->npartitions == 1 && !is_surely_whole(input->rows);
    double most = 0, ninputs = may_be_cut ? INT32_MAX : input->rows->npartitions;
    for (int32_t i = 0; i < rows->npartitions; i++)
        most = fmax(most, (double)nrows[i]);
    return count_pieces(dag, most * used_width(dag, input), most / sum_estimates(rows), ninputs) >
           1;
}

static const struct rowset *forget_ranges(struct dag *dag, struct dag_node *node)
{
    struct regroup regroup = *node->rows->regroup;
    const struct dk_expression *inputs[] = {rewrite_input(dag, node, 0),
                                            rewrite_input(dag, node, 1)};
    regroup.inputs = inputs;
    regroup.nnumbers = 0;
    return rewrite_operator(dag, node, regroup);
}

void rule_join_pieces(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count && dag->target->is_cluster; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        const struct rowset *rows = node->rows;
        if (operator_kind_of(rows) == OPERATOR_JOIN && join_of(rows->regroup).has_ranges &&
            (has_large_partition(dag, rowset_input(rows, 0)) ||
             has_large_partition(dag, rowset_input(rows, 1))))
            edit_replace(dag, node, forget_ranges, NULL);
    }
}

/* ---- where partitions begin ---- */

static void list_pieces_of_concat(struct dag *dag, const struct rowset *rows, int64_t *out)
{
    for (int32_t i = 0; i < rowset_ninputs(rows); out += rowset_input(rows, i++)->npartitions) {
        const int64_t *firsts = list_first_pieces(dag, rowset_input(rows, i));
        for (int32_t k = 1; firsts && k <= rowset_input(rows, i)->npartitions; k++)
            out[k] = out[0] + firsts[k];
    }
}

/* Unless its plan says otherwise, an operator cuts each partition, or each piece of its source,
 * into equally many. */
const int64_t *list_first_pieces(struct dag *dag, const struct rowset *rows)
{
    struct partition_plan *plan = dag_node_of(dag, rows)->detail;
    int32_t count = rows->npartitions;
    if (plan->first_pieces)
        return plan->first_pieces;
    const struct rowset *source =
        count > 1 && count < plan->npartitions ? source_of_partitions(rows) : NULL;
    const int64_t *cut = source ? list_first_pieces(dag, source) : NULL;
    int64_t *firsts = dag_alloc(dag, ((size_t)count + 1) * sizeof(*firsts));
    if (dag->status != DK_OK)
        return NULL;
    if (operator_kind_of(rows) == OPERATOR_CONCAT)
        list_pieces_of_concat(dag, rows, firsts);
    else
        for (int64_t i = 1; i <= count; i++)
            firsts[i] = (cut ? cut[i] : i) * (plan->npartitions / (cut ? cut[count] : count));
    return dag->status == DK_OK ? plan->first_pieces = firsts : NULL;
}

/* ---- operators that take pieces for partitions ---- */

static const struct rowset *map_each_piece(struct dag *dag, struct dag_node *node)
{
    const struct dk_expression *pieces = rewrite_input(dag, node, 0);
    struct rowset mapped = *node->rows;
    struct call call = *mapped.call;
    if (!pieces)
        return NULL;
    call.lazy = &pieces;
    mapped.call = &call;
    mapped.left = pieces->rows;
    mapped.npartitions = pieces->rows->npartitions;
    return dag_rows(dag, &mapped);
}

void plan_batches(struct dag *dag, struct dag_node *node, struct partition_plan *plan)
{
    plan->npartitions = count_planned_partitions(dag, node, 0);
    if (plan->npartitions != node->rows->npartitions)
        edit_replace(dag, node, map_each_piece, plan);
}

/* NULL: the node's input has its own partitions. */
static const int64_t *list_pieces_of_input(struct dag *dag, const struct dag_node *node)
{
    const struct rowset *input = rowset_input(node->rows, 0);
    return count_planned_partitions(dag, node, 0) != input->npartitions
               ? list_first_pieces(dag, input)
               : NULL;
}

void plan_listed_partitions(struct dag *dag, struct dag_node *node, struct partition_plan *plan)
{
    const struct regroup *regroup = node->rows->regroup;
    size_t nhead = regroup->operator->nhead, count = regroup->nnumbers - nhead;
    const int64_t *listed = regroup->numbers + nhead, *pieces = list_pieces_of_input(dag, node);
    int64_t *firsts = pieces ? dag_alloc(dag, (count + 1) * sizeof(*firsts)) : NULL, *numbers;
    for (size_t i = 0; firsts && i < count; i++)
        firsts[i + 1] = firsts[i] + pieces[listed[i] + 1] - pieces[listed[i]];
    if (!firsts || !change_operator(dag, node, nhead, nhead + (size_t)firsts[count], &numbers))
        return;
    for (size_t i = 0, at = nhead; i < count; i++)
        for (int64_t piece = pieces[listed[i]]; piece < pieces[listed[i] + 1]; piece++)
            numbers[at++] = piece;
    if (regroup->operator->listing == LISTS_EACH) {
        plan->npartitions = (int32_t)firsts[count];
        plan->first_pieces = firsts;
    }
}

void plan_limit(struct dag *dag, struct dag_node *node)
{
    int32_t npartitions = node->rows->regroup->limit.npartitions;
    const int64_t *pieces = npartitions == INT32_MAX ? NULL : list_pieces_of_input(dag, node);
    int64_t *numbers;
    struct regroup *regroup = pieces ? change_operator(dag, node, 0, 0, &numbers) : NULL;
    if (regroup)
        regroup->limit.npartitions = npartitions < rowset_input(node->rows, 0)->npartitions
                                         ? (int32_t)pieces[npartitions]
                                         : INT32_MAX;
}

/* ---- window functions of groups ---- */

static bool splits_groups(struct dag *dag, const struct rowset *gathered)
{
    const struct dk_expression *input = gathered->regroup->inputs[0];
    int32_t count = count_planned_partitions(dag, dag_node_of(dag, gathered), 0);
    return count > 1 && group_may_exceed_worker(dag, input->rows, count,
                                                sizeof(int64_t) + used_width(dag, input));
}

void plan_group_windows(struct dag *dag, struct dag_node *node)
{
    const struct regroup *regroup = node->rows->regroup;
    const struct rowset *gathered =
        regroup->operator== & by_group_operator ? rowset_input(node->rows, 0) : node->rows;
    int64_t *numbers;
    if (gathered->regroup &&
        gathered->regroup->operator== & gather_windows_operator && splits_groups(dag, gathered) &&
        change_operator(dag, node, regroup->nnumbers, regroup->nnumbers, &numbers))
        numbers[regroup->nnumbers - 1] = true;
}
