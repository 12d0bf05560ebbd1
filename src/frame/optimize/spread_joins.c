/* A probe row may have many matches, so a partition of a join may be far larger than that of its
 * probe side. The rows of a shuffled join then return to as many partitions or pieces as they need.
 * A broadcast join gets its probe side in pieces, and the other joins cut their own partitions. */
#include <math.h>

#include "frame/ops/join/join.h"
#include "frame/ops/join/shuffle_join.h"
#include "frame/ops/join/probe_pieces.h"
#include "frame/ops/shuffle/restore_order.h"
#include "frame/ops/sort/adaptive_partitions.h"
#include "frame/optimize/partitioning.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/required.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/statistics.h"

/* With fewer build rows for each probe row, sampling the result costs more than it saves. */
#define MATCHES_MIN 2

bool join_has_matches(const struct regroup *regroup)
{
    struct join join = join_of(regroup);
    return regroup->operator->kind == OPERATOR_JOIN && !join.only_tests_keys && !regroup->join
        .is_lookup && !regroup->join.is_unique[1 - join.probe];
}

bool join_multiplies_rows(struct dag *dag, const struct rowset *joined)
{
    if (!dag->target->is_cluster)
        return join_may_spread(joined);
    if (!target_makes_pieces(dag->target) || !join_has_matches(joined->regroup))
        return false;
    int32_t side = join_of(joined->regroup).probe;
    const struct rowset *probe = rowset_input(joined, side), *build = rowset_input(joined, !side);
    bool is_one_to_many = join_keys_look_unique(dag, joined->regroup, side) &&
                          !join_keys_look_unique(dag, joined->regroup, !side);
    if (is_one_to_many || join_may_spread(joined))
        return true;
    double ratio = estimate_rows(dag, build) / estimate_rows(dag, probe);
    return (isnan(ratio) ? (double)build->npartitions / probe->npartitions : ratio) > MATCHES_MIN;
}

int32_t count_kept_pieces(struct dag *dag, int32_t ntasks, int32_t npartitions)
{
    int32_t each = (ntasks + npartitions - 1) / npartitions;
    return npartitions * (needs_pieces(dag, each) ? each : 1);
}

/* ---- shuffled joins ---- */

bool returns_to_order(const struct rowset *joined)
{
    const struct dk_expression *probe = joined->regroup->inputs[join_of(joined->regroup).probe];
    const struct col *last = probe->columns[probe->ncolumns - 1];
    return last->kind == COL_CALL && last->function->gives_positions;
}

/* Enough, should each row of both sides be in the result. */
static int32_t count_most_tasks(struct dag *dag, const struct dag_node *node)
{
    const struct rowset *joined = rowset_input(node->rows, 0);
    double width = sizeof(int64_t), nrows = 0;
    for (int32_t i = 0; i < node->outputs.count; i++)
        width += estimate_width(node->outputs.items[i]);
    for (int32_t side = 0; side < 2; side++)
        nrows += estimate_rows(dag, rowset_input(joined, side));
    if (joined->regroup->join.output.ntasks)
        nrows = fmax(nrows, estimate_rows(dag, joined));
    return count_tasks(dag, width * nrows, count_planned_partitions(dag, node, 0));
}

/* A frequent key may put all rows into any one partition, and the pieces of each are counted before
 * that is known. */
static int32_t count_pieces_with_spares(struct dag *dag, int32_t ntasks, int32_t npartitions)
{
    int64_t for_any = (int64_t)ntasks * npartitions;
    int32_t most = SPARE_PIECES_MAX - SPARE_PIECES_MAX % npartitions;
    int32_t count = for_any < most ? (int32_t)for_any : most;
    return count_kept_pieces(dag, count > ntasks ? count : ntasks, npartitions);
}

/* A partition that is persisted or written keeps its rows: map_partitions() pairs it with the same
 * partition of other frames, and its file is the same under every scheduler. */
void plan_return(struct dag *dag, struct dag_node *node, struct partition_plan *plan)
{
    int64_t *numbers;
    if (plan->layout == LAYOUT_WHOLE ||
        !change_operator(dag, node, RETURN_NNUMBERS, RETURN_NNUMBERS, &numbers))
        return;
    int32_t nprobed = node->rows->npartitions, ntasks = count_most_tasks(dag, node);
    numbers[RETURN_MODE] = wants_pieces(plan) ? RETURN_IN_PIECES : RETURN_EVENLY;
    if (!wants_pieces(plan)) {
        plan->npartitions = ntasks > nprobed ? ntasks : nprobed;
        return;
    }
    const struct dag_node *joined = dag_node_of(dag, rowset_input(node->rows, 0));
    nprobed = count_planned_partitions(dag, joined, join_of(joined->rows->regroup).probe);
    numbers[RETURN_NPARTITIONS] = nprobed;
    plan->npartitions = count_pieces_with_spares(dag, ntasks, nprobed);
}

/* ---- broadcast joins ---- */

static const struct dk_expression *cut_probe_side(struct dag *dag, const struct dag_node *node,
                                                  const struct dk_expression *probe,
                                                  const struct dk_expression *build)
{
    const struct partition_plan *plan = node->detail;
    const struct regroup *join = node->rows->regroup;
    const struct dk_expression *inputs[] = {repeat_keys(dag, probe, 1),
                                            dag_frame(dag, build->rows, build->columns, 1)};
    const int64_t numbers[PROBE_NNUMBERS] = {
        [PROBE_NPIECES] = plan->npartitions / probe->rows->npartitions,
        [PROBE_PIECE_MATCHES] = plan->uses_all_pieces ? 0 : join->join.output.task_nrows,
    };
    int32_t *places = dag_alloc(dag, 2 * (size_t)probe->ncolumns * sizeof(*places));
    for (int32_t i = 0; places && i < 2 * probe->ncolumns; i++)
        places[i] = i % 2 ? NOT_OF_INPUT : i / 2;
    bool has_index =
        required_of_input(node->rows, node->required, join_of(join).probe) & REQUIRES_INDEX;
    const struct regroup regroup = {
        .operator= & probe_pieces_operator,
        .inputs = inputs,
        .ninputs = 2,
        .nkeys = 1,
        .places = places,
        .nplaces = 2 * probe->ncolumns,
        .numbers = numbers,
        .nnumbers = PROBE_NNUMBERS,
        .drops_index = !has_index,
    };
    const struct rowset *rows =
        dag_operator(dag, &regroup, plan->npartitions, has_index ? probe->rows : NULL);
    struct col_list columns = {0};
    for (int32_t i = 0; i < probe->ncolumns; i++)
        dag_append(dag, &columns, dag_output(dag, rows, i, probe->columns[i]));
    return dag_frame(dag, rows, columns.items, columns.count);
}

static const struct rowset *replace_by_join_of_pieces(struct dag *dag, struct dag_node *node)
{
    struct regroup regroup = *node->rows->regroup;
    int32_t probe = join_of(&regroup).probe;
    const struct dk_expression *inputs[] = {rewrite_input(dag, node, 0),
                                            rewrite_input(dag, node, 1)};
    if (!inputs[0] || !inputs[1])
        return NULL;
    inputs[probe] = cut_probe_side(dag, node, inputs[probe], inputs[!probe]);
    regroup.inputs = inputs;
    return rewrite_operator(dag, node, regroup);
}

/* ---- joins by divisions, and sorted joins ---- */

static const struct rowset *replace_by_cutting_join(struct dag *dag, struct dag_node *node)
{
    const struct partition_plan *plan = node->detail;
    struct regroup regroup = plan->regroup ? *plan->regroup : *node->rows->regroup;
    regroup.table = node->rows->table;
    regroup.join.ntasks = plan->npartitions / node->rows->npartitions;
    if (plan->uses_all_pieces)
        regroup.join.output.task_nrows = 1;
    return rebuild_operator(dag, node, regroup);
}

/* ---- all joins ---- */

/* Otherwise a shuffled join gets as many partitions as it needs. */
static bool keeps_sorted_partitions(const struct rowset *joined, const struct partition_plan *plan)
{
    return joined->regroup->operator== & range_shuffle_join_operator && wants_pieces(plan) &&
           joined->npartitions > 1;
}

/* Pieces are not cut again. So if they are those of an earlier join, none of them may stay empty.
 */
bool plan_join_pieces(struct dag *dag, struct dag_node *node, struct partition_plan *plan)
{
    const struct regroup *regroup = node->rows->regroup;
    struct join join = join_of(regroup);
    if (plan->layout == LAYOUT_WHOLE ||
        (join.is_shuffled && !keeps_sorted_partitions(node->rows, plan)))
        return false;
    int32_t each = regroup->join.output.ntasks / plan->npartitions;
    if (each >= SHUFFLED_TASKS_MIN) {
        plan->npartitions *= each;
        edit_replace(dag, node,
                     join.is_shuffled || join.has_ranges ? replace_by_cutting_join
                                                         : replace_by_join_of_pieces,
                     plan);
        return true;
    }
    for (const struct rowset *rows = node->rows; operator_kind_of(rows) == OPERATOR_JOIN;) {
        ((struct partition_plan *)dag_node_of(dag, rows)->detail)->uses_all_pieces = true;
        rows = rows_before_filters(rowset_input(rows, join_of(rows->regroup).probe));
    }
    return false;
}
