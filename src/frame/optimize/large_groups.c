/* A hash aggregation brings all values of a group into one task for a quantile or nunique, and no
 * statistic tells how large the largest group is. So where a worker could not hold the values of
 * all rows, these aggregates are computed in branches that spread a group over tasks:
 *
 *     quantiles of a column    a sort by key and value, then a selection by rank
 *     nunique                  groups by key and value, then a count
 *     all others               the groups as they were
 *
 * The branches are concatenated and grouped by key again. Each aggregate of a group is missing in
 * all rows but one, so its first value is the result. */
#include <cdask/joins.h>

#include <math.h>
#include <stdio.h>

#include "column/nullable.h"
#include "frame/expr/build.h"
#include "frame/expr/unheld.h"
#include "frame/ops/cast.h"
#include "frame/ops/sort/adaptive_partitions.h"
#include "frame/ops/sort/group_quantiles.h"
#include "frame/ops/sort/sort.h"
#include "frame/optimize/partitioning.h"
#include "frame/optimize/required.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"

/* Of a worker's memory, for the values of one group. Its task holds them in several forms. */
#define VALUES_WORKER_PART (1.0 / 10)

/* ---- which groups ---- */

static bool is_quantile(const struct col *aggregate)
{
    return aggregate->number == AGG_MEDIAN || aggregate->number == AGG_QUANTILE;
}

static bool needs_all_values(struct dag *dag, const struct col *aggregate)
{
    const struct col *values = aggregate->a;
    if (!is_quantile(aggregate) && aggregate->number != AGG_NUNIQUE)
        return false;
    if (type_is_foreign(values->type) || !key_can_be_hashed(values))
        return false;
    return is_quantile(aggregate) ||
           !(estimate_column(dag, values).ndistinct < DISTINCT_VALUES_MIN);
}

bool group_may_exceed_worker(struct dag *dag, const struct rowset *input, int32_t npartitions,
                             double width)
{
    double nbytes = width * bound_rows(dag, input);
    if (isnan(nbytes))
        return npartitions >= SHUFFLED_TASKS_MIN;
    return nbytes > TARGET_SMALL_NBYTES &&
           nbytes > VALUES_WORKER_PART * target_worker_nbytes(dag->target);
}

static bool may_have_large_groups(struct dag *dag, const struct dag_node *node)
{
    const struct rowset *input = node->rows->left;
    double width = 0;
    for (int32_t i = 0; i < node->aggregates.count; i++) {
        const struct col *aggregate = node->aggregates.items[i];
        if (needs_all_values(dag, aggregate))
            width += sizeof(int64_t) + fmax(estimate_width(aggregate->a), sizeof(int64_t));
    }
    bool is_one_table = input->npartitions == 1 && rowset_source(input)->kind == ROWS_SOURCE;
    if (width == 0 || is_one_table || !groups_can_be_shuffled(dag, node))
        return false;
    return group_may_exceed_worker(dag, input, input->npartitions, width);
}

/* ---- the branches ---- */

struct branches {
    const struct dag_node *node;
    const struct rowset *input;
    const struct col *key;      /* over `input`; categories as their strings */
    const struct col **results; /* for each aggregate, a column of rows that the key indexes */
};

static const struct col *aggregate_at(const struct branches *branches, int32_t i)
{
    return branches->node->aggregates.items[i];
}

static const struct rowset *sort_by_key_and_value(struct dag *dag, const struct branches *branches,
                                                  const struct col *values)
{
    const struct rowset *old = branches->node->rows->left;
    const struct col *const columns[] = {branches->key, values, branches->key, values};
    const struct dk_expression *input = dag_frame(dag, branches->input, columns, 4);
    if (!input)
        return NULL;
    const struct regroup regroup = {.operator= & sort_operator,
                                    .inputs = &input,
                                    .ninputs = 1,
                                    .nkeys = 2,
                                    .sort = {.ordering = {.nkeys = 2}},
                                    .drops_index = true};
    double width = estimate_width(branches->key) + estimate_width(values);
    return dag_operator(dag, &regroup,
                        count_tasks(dag, width * bound_rows(dag, old), old->npartitions), NULL);
}

/* Adds the quantiles of the values of aggregate `first`, which share a sort. */
static void add_quantiles(struct dag *dag, struct branches *branches, int32_t first)
{
    const struct col *old = aggregate_at(branches, first)->a;
    const struct col *values = rewrite_over(dag, old, branches->input);
    const struct rowset *sorted = sort_by_key_and_value(dag, branches, values);
    const struct col *const keys[] = {dag_output(dag, sorted, 0, branches->key),
                                      dag_output(dag, sorted, 1, values)};
    const struct dk_expression *input = dag_frame(dag, sorted, keys, 2);
    int32_t count = branches->node->aggregates.count;
    int64_t *numbers = dag_alloc(dag, (size_t)count * sizeof(*numbers));
    int32_t *places = dag_alloc(dag, (size_t)count * sizeof(*places));
    if (!sorted || !numbers || !places)
        return;
    for (int32_t i = 0; i < count; i++) {
        places[i] = NOT_OF_INPUT;
        if (is_quantile(aggregate_at(branches, i)))
            numbers[i] = quantile_number_of(aggregate_at(branches, i));
    }
    const struct regroup regroup = {.operator= & group_quantiles_operator,
                                    .inputs = &input,
                                    .ninputs = 1,
                                    .nkeys = 2,
                                    .places = places,
                                    .nplaces = count,
                                    .numbers = numbers,
                                    .nnumbers = (size_t)count,
                                    .drops_index = true};
    const struct rowset *rows =
        dag_operator(dag, &regroup, sorted->npartitions, branches->node->rows);
    for (int32_t i = first; i < count; i++) {
        const struct col *aggregate = aggregate_at(branches, i);
        if (is_quantile(aggregate) && aggregate->a == old)
            branches->results[i] = dag_output(dag, rows, i, aggregate);
    }
}

static void add_branch(struct dag *dag, struct branches *branches, int32_t i)
{
    const struct col *aggregate = aggregate_at(branches, i);
    struct rowset groups = *branches->node->rows;
    if (!needs_all_values(dag, aggregate)) {
        groups.left = branches->input;
        groups.column = rewrite_over(dag, groups.column, groups.left);
        branches->results[i] = rewrite_aggregate(dag, aggregate, dag_rows(dag, &groups));
    } else if (is_quantile(aggregate)) {
        add_quantiles(dag, branches, i);
    } else {
        branches->results[i] = count_distinct_by_key(
            dag, aggregate, branches->key, rewrite_over(dag, aggregate->a, branches->input));
    }
}

/* ---- their union ---- */

/* The results that have the rows of result `first`, under their `names`. */
static const struct dk_expression *frame_of_branch(struct dag *dag, const struct branches *branches,
                                                   const char *const *names, int32_t first)
{
    const struct rowset *rows = branches->results[first]->rows;
    int32_t count = branches->node->aggregates.count;
    const char **own_names = dag_alloc(dag, (size_t)count * sizeof(*own_names));
    struct col_list columns = {0};
    for (int32_t i = first; own_names && i < count; i++) {
        if (branches->results[i]->rows != rows)
            continue;
        own_names[columns.count] = names[i];
        dag_append(dag, &columns, branches->results[i]);
    }
    if (dag->status != DK_OK)
        return NULL;
    return dag_checked(
        dag, frame_new(dag->dk, SHAPE_FRAME, rows, columns.count, own_names, columns.items));
}

static bool begins_branch(const struct branches *branches, int32_t i)
{
    for (int32_t k = 0; k < i; k++)
        if (branches->results[k]->rows == branches->results[i]->rows)
            return false;
    return true;
}

static const struct dk_expression *concat_branches(struct dag *dag, const struct branches *branches,
                                                   const char *const *names)
{
    int32_t count = branches->node->aggregates.count;
    dk_frame *frames = dag_alloc(dag, (size_t)count * sizeof(*frames));
    size_t nframes = 0;
    for (int32_t i = 0; frames && i < count; i++)
        if (begins_branch(branches, i))
            frames[nframes++] =
                (dk_frame){.dk = dag->dk, .expression = frame_of_branch(dag, branches, names, i)};
    return dag->status == DK_OK ? dag_checked(dag, unheld(dk_concat(frames, nframes, NULL))) : NULL;
}

/* Concatenation matches columns by name. */
static const char *const *numbers_as_names(struct dag *dag, int32_t count)
{
    const char **names = dag_alloc(dag, (size_t)count * sizeof(*names));
    char(*digits)[12] = dag_alloc(dag, (size_t)count * sizeof(*digits));
    for (int32_t i = 0; names && digits && i < count; i++) {
        snprintf(digits[i], sizeof(*digits), "%d", (int)i);
        names[i] = digits[i];
    }
    return names;
}

static const struct rowset *unite_branches(struct dag *dag, const struct branches *branches)
{
    int32_t count = branches->node->aggregates.count;
    const char *const *names = numbers_as_names(dag, count);
    const struct dk_expression *all = concat_branches(dag, branches, names);
    if (!all)
        return NULL;
    struct rowset wanted = *branches->node->rows;
    wanted.left = all->rows;
    wanted.column = dag_index(dag, all->rows);
    const struct rowset *groups = dag_rows(dag, &wanted);
    for (int32_t i = 0; groups && i < count; i++) {
        const struct col *aggregate = aggregate_at(branches, i);
        int32_t at = column_find((dk_frame){.dk = dag->dk, .expression = all}, names[i]);
        const struct col first = {.kind = COL_AGGREGATE,
                                  .type = aggregate->type,
                                  .rows = groups,
                                  .number = AGG_FIRST,
                                  .text = ONLY_VALUE,
                                  .a = all->columns[at]};
        rewrite_output(dag, aggregate, dag_col(dag, &first));
    }
    return groups;
}

static const struct rowset *replace_by_branches(struct dag *dag, struct dag_node *node)
{
    struct branches branches = {.node = node, .input = rewrite_input_rows(dag, node, 0)};
    const struct col *key = rewrite_over(dag, node->rows->column, branches.input);
    branches.results = dag_alloc(dag, (size_t)node->aggregates.count * sizeof(struct col *));
    if (!branches.results)
        return NULL;
    dag->status = compared_column(dag->dk, key, &branches.key, NULL);
    for (int32_t i = 0; i < node->aggregates.count && dag->status == DK_OK; i++)
        if (!branches.results[i])
            add_branch(dag, &branches, i);
    return dag->status == DK_OK ? unite_branches(dag, &branches) : NULL;
}

void rule_large_groups(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count && dag->target->is_cluster; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (node->rows->kind == ROWS_GROUP && may_have_large_groups(dag, node))
            edit_replace(dag, node, replace_by_branches, NULL);
    }
}
