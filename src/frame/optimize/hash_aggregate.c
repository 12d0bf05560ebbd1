/* Groups are sorted by key, as in pandas, only where that is observed. Under a top-k only the
 * candidates are; where the order is not observed none is, and the result has several partitions.
 */
#include <math.h>

#include "base/parallel.h"
#include "column/nullable.h"
#include "frame/ops/join/join.h"
#include "frame/ops/sort/top.h"
#include "frame/optimize/partitioning.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"

/* Fewer groups are sorted in no time. */
#define GROUPS_MIN       1000
#define PARTITION_GROUPS 100000
/* Threads that would idle get partitions of at least so many. */
#define THREAD_GROUPS 10000
/* However few the threads are, more partitions need less memory each. Both grow with the threads.
 */
#define PARTITIONS_UNKNOWN 8
#define PARTITIONS_MANY    32

struct strategy {
    struct aggregation aggregation;
    const struct col *ranked;
    int32_t npartitions;
};

static bool has_value_in_each_row(const struct col *col)
{
    if (col->kind != COL_CALL)
        return col->kind != COL_LITERAL && col->kind != COL_SCALAR;
    for (int32_t i = 0; i < col->ninputs; i++) {
        if (has_value_in_each_row(col->inputs[i]))
            return true;
    }
    return false;
}

static bool has_hashable_parts(const struct col *key, bool takes_categories)
{
    bool has_parts = key->kind == COL_CALL && key->function->joins_keys;
    for (int32_t i = 0; i < (has_parts ? key->ninputs : 1); i++) {
        const struct col *part = has_parts ? key->inputs[i] : key;
        if ((type_plain(part->type) == DK_CATEGORY && !takes_categories) ||
            !has_value_in_each_row(part))
            return false;
    }
    return true;
}

bool key_can_be_hashed(const struct col *key)
{
    return has_hashable_parts(key, false);
}

static bool has_one_pass(const struct dag_node *node)
{
    for (int32_t i = 0; i < node->aggregates.count; i++) {
        if (node->aggregates.items[i]->depth > node->rows->depth)
            return false;
    }
    return true;
}

/* An aggregate that depends on a scalar of its own groups cannot share their pass. Categories
 * travel as their strings. */
bool groups_can_be_shuffled(struct dag *dag, const struct dag_node *node)
{
    return has_hashable_parts(node->rows->column, true) && !aggregates_depend_on_groups(dag, node);
}

static bool groups_can_be_unordered(const struct dag_node *node)
{
    return node->rows->kind == ROWS_GROUP && !node->has_categories && has_one_pass(node) &&
           key_can_be_hashed(node->rows->column);
}

static bool is_candidate(struct dag *dag, const struct dag_node *node)
{
    return groups_can_be_unordered(node) && !(estimate_rows(dag, node->rows) < GROUPS_MIN);
}

static const struct rowset *replace_groups(struct dag *dag, struct dag_node *node)
{
    const struct strategy *strategy = node->detail;
    struct rowset groups = *node->rows;
    groups.ranked = strategy->ranked;
    groups.aggregation = strategy->aggregation;
    groups.npartitions = strategy->npartitions;
    return rewrite_groups(dag, node, groups);
}

static void choose(struct dag *dag, struct dag_node *node, struct strategy wanted)
{
    struct strategy *strategy = dag_alloc(dag, sizeof(*strategy));
    if (!strategy)
        return;
    *strategy = wanted;
    edit_replace(dag, node, replace_groups, strategy);
}

static void leave_unordered(struct dag *dag, struct dag_node *node)
{
    double ngroups = estimate_rows(dag, node->rows), count = ceil(ngroups / PARTITION_GROUPS);
    double nthreads = target_nthreads(dag->target);
    count = isnan(count) ? fmax(PARTITIONS_UNKNOWN, nthreads)
                         : fmin(count, fmax(PARTITIONS_MANY, 2 * nthreads));
    if (!dag->target->is_cluster && nthreads >= PARALLEL_THREADS_MIN)
        count = fmax(count, fmin(nthreads, floor(ngroups / THREAD_GROUPS)));
    count = fmin(count, GROUP_PARTS);
    choose(dag, node, (struct strategy){{.is_unordered = true}, NULL, (int32_t)count});
}

/* The top-k stays, and finds among the candidates what it would among all groups. */
static void push_limit(struct dag *dag, const struct regroup *top)
{
    const struct col *key = top->inputs[0]->columns[0];
    struct dag_node *node = dag_node_of(dag, top->inputs[0]->rows);
    struct aggregation limited = {.limit = top->top_k.limit,
                                  .descends = top->top_k.ordering.descends[0],
                                  .missing_first = top->top_k.ordering.missing_first,
                                  .keeps_first =
                                      top->nkeys == 1 && top->top_k.keep == DK_KEEP_FIRST};
    if (limited.limit > 0 && key->kind == COL_AGGREGATE && node->nconsumers == 1 &&
        !node->is_pinned && is_candidate(dag, node))
        choose(dag, node, (struct strategy){limited, key, 1});
}

void rule_hash_aggregate(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (node->rows->regroup && node->rows->regroup->operator== & top_operator)
            push_limit(dag, node->rows->regroup);
        else if (!(node->required & REQUIRES_ORDER) && is_candidate(dag, node))
            leave_unordered(dag, node);
    }
}

/* ---- shuffle joins of unordered groups ---- */

static int32_t most_input_partitions(const struct rowset *join)
{
    int32_t left = rowset_input(join, 0)->npartitions, right = rowset_input(join, 1)->npartitions;
    return left > right ? left : right;
}

static const struct rowset *widen_join(struct dag *dag, struct dag_node *node)
{
    struct regroup regroup = *node->rows->regroup;
    const struct dk_expression *inputs[] = {rewrite_input(dag, node, 0),
                                            rewrite_input(dag, node, 1)};
    regroup.inputs = inputs;
    const struct rowset *rows = rewrite_operator(dag, node, regroup);
    if (!rows)
        return NULL;
    struct rowset wide = *rows;
    wide.npartitions = most_input_partitions(rows);
    wide.table = NULL; /* the divisions of one partition */
    return dag_rows(dag, &wide);
}

/* The join was built for sorted groups, which are one partition. A cluster plans its own count. */
void rule_widen_joins(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count && !dag->target->is_cluster; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        const struct rowset *rows = node->rows;
        if (operator_kind_of(rows) == OPERATOR_JOIN && rows->regroup->join.is_shuffled &&
            !node->required && !node->has_categories && rows->npartitions == 1 &&
            most_input_partitions(rows) > 1)
            edit_replace(dag, node, widen_join, NULL);
    }
}
