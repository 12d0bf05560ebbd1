/* Which rowsets may get other partitions than they were built with, if their rows keep their order.
 * `required` cannot tell: it does not record that a single partition is observed as such. */
#include "frame/ops/distinct/distinct.h"
#include "frame/ops/index/set_index.h"
#include "frame/ops/join/join.h"
#include "frame/ops/join/shuffle_join.h"
#include "frame/ops/shuffle/restore_order.h"
#include "frame/ops/join/shuffled_asof.h"
#include "frame/ops/repartition/pieces.h"
#include "frame/ops/repartition/repartition.h"
#include "frame/optimize/partitioning.h"
#include "frame/optimize/required.h"

/* What the partitions of an input mean to its consumer, unless that follows them. */
enum reliance {
    RELIES_NEVER,
    RELIES_IF_FIXED, /* its own partitions follow from them */
    RELIES_ALWAYS
};

bool is_split_out(const struct rowset *rows)
{
    const struct row_operator *operator= rows->regroup ? rows->regroup->operator: NULL;
    bool cuts_one = rows->npartitions > 1 && rowset_ninputs(rows) == 1 &&
                    rowset_input(rows, 0)->npartitions == 1;
    return cuts_one && !rows->table && operator== & repartition_into_operator;
}

/* Sums are exact. These aggregates are not, so they depend on where partitions end. */
static bool has_inexact_aggregates(const struct dag_node *node)
{
    for (int32_t i = 0; i < node->aggregates.count; i++) {
        enum agg agg = (enum agg)node->aggregates.items[i]->number;
        if (agg == AGG_PROD || agg_takes_two(agg))
            return true;
    }
    return false;
}

static enum reliance reliance_of_join(const struct regroup *regroup, int32_t input)
{
    struct join join = join_of(regroup);
    if (join.has_ranges)
        return RELIES_ALWAYS;
    return input == join.probe || regroup->operator== & range_shuffle_join_operator
               ? RELIES_IF_FIXED
               : RELIES_NEVER;
}

static enum reliance reliance_of_barrier(const struct rowset *rows)
{
    enum partition_listing listing = rows->regroup->operator->listing;
    if (followed_rows(rows) || rows->regroup->operator== & shuffled_asof_operator)
        return RELIES_NEVER;
    if (return_may_spread(rows))
        return RELIES_IF_FIXED;
    if (listing && keeps_pieces_apart(rowset_input(rows, 0)))
        return listing == LISTS_EACH ? RELIES_IF_FIXED : RELIES_NEVER;
    if (set_index_estimates(rows))
        return rows->npartitions == 1 ? RELIES_IF_FIXED : RELIES_NEVER;
    return is_split_out(rows) || (pieces_of(rows) && rows->npartitions == 1) ? RELIES_NEVER
                                                                             : RELIES_ALWAYS;
}

static enum reliance reliance_of_operator(const struct rowset *rows, int32_t input)
{
    switch (operator_kind_of(rows)) {
    case OPERATOR_JOIN:
        return reliance_of_join(rows->regroup, input);
    case OPERATOR_SORT: /* whose bounds come from samples of each partition */
        return rows->npartitions > 1 ? RELIES_IF_FIXED : RELIES_NEVER;
    case OPERATOR_CONCAT:
    case OPERATOR_RESET_INDEX:
        return RELIES_IF_FIXED;
    case OPERATOR_SELECT:
    case OPERATOR_KEY_FILTER:
        return RELIES_NEVER;
    case OPERATOR_LIMIT:
        return rows->regroup->limit.npartitions == INT32_MAX ||
                       keeps_pieces_apart(rowset_input(rows, 0))
                   ? RELIES_NEVER
                   : RELIES_ALWAYS;
    default:
        return reliance_of_barrier(rows);
    }
}

static enum reliance reliance_of(const struct dag_node *node, int32_t input)
{
    switch (node->rows->kind) {
    case ROWS_FILTER:
        return RELIES_NEVER;
    case ROWS_GROUP:
    case ROWS_REDUCE:
        return has_inexact_aggregates(node) ? RELIES_ALWAYS : RELIES_NEVER;
    case ROWS_REGROUPED:
        return reliance_of_operator(node->rows, input);
    case ROWS_MAP:
        return maps_batches(node->rows) || writes_pieces(node->rows) ? RELIES_NEVER : RELIES_ALWAYS;
    default:
        return RELIES_ALWAYS;
    }
}

static struct partition_plan *plan_of(const struct dag *dag, const struct rowset *rows)
{
    return dag_node_of(dag, rows)->detail;
}

static void fix(struct dag *dag, const struct rowset *rows);

/* Those that decide where the partitions of `rows` end. */
static void fix_inputs(struct dag *dag, const struct rowset *rows)
{
    for (int32_t i = 0; i < rowset_ninputs(rows); i++)
        if (reliance_of(dag_node_of(dag, rows), i) == RELIES_IF_FIXED)
            fix(dag, rowset_input(rows, i));
}

static void fix(struct dag *dag, const struct rowset *rows)
{
    if (plan_of(dag, rows)->is_fixed)
        return;
    plan_of(dag, rows)->is_fixed = true;
    if (followed_rows(rows))
        fix(dag, followed_rows(rows));
    fix_inputs(dag, rows);
}

/* Whether the rows are distinct ones that only `split_out` consumes. All partitions of their
 * shuffle get the united dictionaries, as the one partition has them. */
static bool is_distinct_for_split_out(const struct dag *dag, const struct dag_node *node)
{
    if (!node->rows->regroup || node->rows->regroup->operator!= & distinct_operator)
        return false;
    for (size_t i = 0; i < dag->nodes.count && node->nconsumers == 1; i++) {
        const struct rowset *rows = dag_node_at(dag, i)->rows;
        if (is_split_out(rows) && rowset_input(rows, 0) == node->rows)
            return true;
    }
    return false;
}

/* Dictionaries depend on partitions, and so does an index that counts the rows of each. A reduction
 * is also used as a scalar, and stays one row. */
static bool fixes_itself(const struct dag *dag, const struct dag_node *node)
{
    return (node->has_own_dictionaries && !is_distinct_for_split_out(dag, node)) ||
           node->rows->is_reduced || (node->rows->numbered && node->required & REQUIRES_INDEX);
}

/* A column is carried partition by partition. Rows that follow the same ones stay alike. */
static void fix_carried(struct dag *dag, const struct dag_node *node)
{
    for (int32_t i = 0; i < node->carried.count; i++) {
        const struct rowset *from = node->carried.items[i]->a->rows;
        if (rows_before_filters(from) == rows_before_filters(node->rows))
            continue;
        fix(dag, from);
        fix(dag, node->rows);
    }
}

/* Whoever asks for partitions before such a step wants its work, or the rows that come of it,
 * spread evenly. */
static bool works_on_split_out(const struct rowset *rows)
{
    bool works =
        maps_batches(rows) || (rows->regroup && rows->regroup->operator->follows_partitions);
    return works && is_split_out(rows_before_filters(rows));
}

/* can_be_made_in_pieces() holds for `origin`. */
static void keep_in_pieces(struct dag *dag, const struct rowset *origin, bool is_written)
{
    if (origin->npartitions > 1 && (return_may_spread(origin) || join_may_spread(origin))) {
        const struct rowset *probe = probe_of_pieces(origin);
        if (!probe)
            fix_inputs(dag, origin);
        else if (may_be_pieces(origin_of_partitions(probe)))
            keep_in_pieces(dag, origin_of_partitions(probe), is_written);
        else
            fix(dag, probe);
    }
    if (origin->npartitions > 1 && operator_kind_of(origin) == OPERATOR_SORT &&
        rowset_input(origin, 0)->npartitions > 1)
        keep_in_pieces(dag, origin_of_partitions(rowset_input(origin, 0)), false);
    if (operator_kind_of(origin) != OPERATOR_CONCAT) {
        struct partition_plan *plan = plan_of(dag, origin);
        plan->is_kept = true;
        plan->is_written |= is_written;
        return;
    }
    for (int32_t i = 0; i < rowset_ninputs(origin); i++) {
        const struct rowset *input = rowset_input(origin, i);
        if (is_one_in_pieces(input) || is_join_in_pieces(input))
            keep_in_pieces(dag, origin_of_partitions(input), is_written);
        else
            fix(dag, input);
    }
}

/* A partition replaces files only in the Hive folders that it has rows for, so there it must end
 * where it does on threads. Those of a sort do only if find_first_pieces() can tell those of its
 * input. */
static void write_in_pieces(struct dag *dag, const struct rowset *write)
{
    const struct rowset *input = rowset_input(write, 0), *origin = origin_of_partitions(input);
    if (origin->npartitions > 1 && operator_kind_of(origin) == OPERATOR_SORT &&
        writes_hive_folders(dag, write))
        fix(dag, input);
    else
        keep_in_pieces(dag, origin, true);
}

/* A user's function gets a whole partition, and cannot spill. So the pieces of persisted groups
 * that are known to be too many for it become partitions. */
static void require_partitions(struct dag *dag, struct plan_root *root)
{
    const struct rowset *rows = root->frame->rows, *groups = origin_of_partitions(rows);
    if (dag->target->allows_pieces && groups_exceed_workers(dag, rows))
        return;
    root->may_have_pieces = dag->target->allows_pieces && can_be_made_in_pieces(groups);
    if (root->may_have_pieces)
        keep_in_pieces(dag, groups, false);
    else
        fix(dag, rows);
}

void find_fixed_partitions(struct dag *dag)
{
    for (size_t i = 0; i < dag->nroots; i++) {
        if (dag->roots[i].required & REQUIRES_PARTITIONS)
            require_partitions(dag, &dag->roots[i]);
    }
    for (size_t i = 0; i < dag->nodes.count; i++) {
        const struct dag_node *node = dag_node_at(dag, i);
        ((struct partition_plan *)node->detail)->required = node->required;
        if (fixes_itself(dag, node))
            fix(dag, node->rows);
        fix_carried(dag, node);
        if (works_on_split_out(node->rows))
            fix(dag, rows_before_filters(node->rows));
        if (writes_pieces(node->rows))
            write_in_pieces(dag, node->rows);
        for (int32_t k = 0; k < rowset_ninputs(node->rows); k++)
            if (reliance_of(node, k) == RELIES_ALWAYS)
                fix(dag, rowset_input(node->rows, k));
    }
    for (size_t i = 0; i < dag->nodes.count; i++) {
        const struct dag_node *node = dag_node_at(dag, i);
        if (!is_split_out(node->rows) || plan_of(dag, node->rows)->is_fixed)
            continue;
        const struct dag_node *input = dag_node_of(dag, rowset_input(node->rows, 0));
        if (input->nconsumers == 1 && !plan_of(dag, input->rows)->is_fixed)
            plan_of(dag, input->rows)->required = node->required;
    }
}
