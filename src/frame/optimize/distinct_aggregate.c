/* Distinct values as groups, whose work all threads share. A count of them becomes two
 * aggregations: the first groups by the keys and the value, the second counts these groups. */
#include <cdask/frame.h>

#include "column/kernels/sort/row_key.h"
#include "column/nullable.h"
#include "frame/expr/build.h"
#include "frame/ops/distinct/distinct.h"
#include "frame/optimize/partitioning.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"
#include "frame/optimize/unique_keys.h"

/* The keys of the first aggregation; the last one is counted. */
struct distinct_columns {
    const struct col *items[ROW_KEY_MAX + 1];
    int32_t count;
};

static bool has_parts(const struct col *key)
{
    return key->kind == COL_CALL && key->function->joins_keys;
}

static struct distinct_columns list_columns(const struct col *aggregate)
{
    struct distinct_columns columns = {.count = 0};
    const struct col *key = aggregate->rows->column;
    for (int32_t i = 0; key && i < (has_parts(key) ? key->ninputs : 1); i++)
        columns.items[columns.count++] = has_parts(key) ? key->inputs[i] : key;
    columns.items[columns.count++] = aggregate->a;
    return columns;
}

static bool counts_many_values(struct dag *dag, const struct col *aggregate)
{
    if (aggregate->number != AGG_NUNIQUE)
        return false;
    struct distinct_columns columns = list_columns(aggregate);
    /* On a cluster, one worker would have to hold all values. */
    bool takes_any_type = dag->target->is_cluster && columns.count == 1;
    for (int32_t i = 0; i < columns.count; i++) {
        const struct col *col = columns.items[i];
        if ((!takes_any_type && type_plain(col->type) != type_without_categories(col->type)) ||
            !key_can_be_hashed(col))
            return false;
    }
    return columns.count <= ROW_KEY_MAX &&
           !(estimate_column(dag, columns.items[columns.count - 1]).ndistinct <
             DISTINCT_VALUES_MIN) &&
           !(estimate_rows(dag, aggregate->rows->left) < DISTINCT_VALUES_MIN);
}

const struct rowset *group_by_columns(struct dag *dag, const struct rowset *rows,
                                      const struct col **columns, int32_t count, bool keeps_missing)
{
    dk_frame keys[ROW_KEY_MAX] = {0};
    for (int32_t i = 0; i < count; i++)
        keys[i] = frame_series(dag->dk, rows, NULL, columns[i]);
    dk_frame grouped = group_by_keys(keys[0], keys, (size_t)count, keeps_missing);
    if (!dag_checked(dag, grouped))
        return NULL;
    const struct rowset *groups = aggregated_rows(grouped);
    const struct col *index = groups ? dag_index(dag, groups) : NULL;
    dk_frame series = index ? frame_series(dag->dk, groups, NULL, index) : frame_nomem(dag->dk);
    for (int32_t i = 0; i < count; i++) {
        if (!dag_checked(dag, series))
            return NULL;
        const struct dk_expression *level = dag_checked(dag, index_level(series, i));
        if (!level)
            return NULL;
        columns[i] = level->columns[0];
    }
    return groups;
}

/* Missing values stay where there are several columns, since a group that has only such values
 * counts 0. */
static const struct rowset *group_by_all(struct dag *dag, const struct rowset *rows,
                                         struct distinct_columns *columns)
{
    return group_by_columns(dag, rows, columns->items, columns->count, columns->count > 1);
}

static const struct col *join_key(struct dag *dag, const struct col *like,
                                  const struct distinct_columns *columns)
{
    struct col key = *like;
    key.rows = columns->items[0]->rows;
    key.inputs = columns->items;
    return has_parts(like) ? dag_col(dag, &key) : columns->items[0];
}

/* `columns` are over the new `input`. `key` tells how those of the key are joined; NULL: there is
 * none. */
static const struct col *count_combinations(struct dag *dag, const struct col *aggregate,
                                            const struct rowset *input, const struct col *key,
                                            struct distinct_columns columns)
{
    struct rowset outer = *aggregate->rows;
    outer.left = dag->status == DK_OK ? group_by_all(dag, input, &columns) : NULL;
    if (!outer.left)
        return NULL;
    if (key)
        outer.column = join_key(dag, key, &columns);
    struct col count = *aggregate;
    count.rows = dag_rows(dag, &outer);
    count.number = AGG_COUNT;
    /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): the counted column is always there. */
    count.a = columns.items[columns.count - 1];
    return dag_col(dag, &count);
}

static const struct col *count_in_two_levels(struct dag *dag, struct dag_node *node,
                                             const struct col *aggregate)
{
    struct distinct_columns columns = list_columns(aggregate);
    const struct rowset *input = rewrite_input_rows(dag, node, 0);
    for (int32_t i = 0; i < columns.count; i++)
        columns.items[i] = rewrite_over(dag, columns.items[i], input);
    return count_combinations(dag, aggregate, input, node->rows->column, columns);
}

const struct col *count_distinct_by_key(struct dag *dag, const struct col *aggregate,
                                        const struct col *key, const struct col *values)
{
    /* Several keys stay packed, so that the dictionaries of categorical ones play no part. */
    static const struct col one_column = {.kind = COL_SOURCE};
    return count_combinations(dag, aggregate, key->rows, &one_column,
                              (struct distinct_columns){{key, values}, 2});
}

static const struct rowset *replace_by_two_levels(struct dag *dag, struct dag_node *node)
{
    return separate_aggregates(dag, node, counts_many_values, count_in_two_levels);
}

/* Beside other aggregates it takes a pass more, which pays only where one worker would have to
 * hold too many values. */
static bool needs_two_levels(struct dag *dag, const struct dag_node *node)
{
    const struct rowset *input = node->rows->left;
    bool has_many = false;
    for (int32_t i = 0; i < node->aggregates.count; i++)
        has_many |= counts_many_values(dag, node->aggregates.items[i]);
    if (!has_many || node->aggregates.count == 1)
        return has_many;
    return dag->target->is_cluster && node->rows->kind == ROWS_REDUCE &&
           count_tasks_for_values(dag, input, input->npartitions);
}

void rule_distinct_aggregate(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (needs_two_levels(dag, node))
            edit_replace(dag, node, replace_by_two_levels, NULL);
    }
}

/* ---- distinct rows in no order ---- */

/* The first of equal rows only differs from the others in its index, in columns that are no keys,
 * and in the sign of a zero. One key is faster as it is. */
bool is_set_of_keys(const struct dag_node *node)
{
    const struct regroup *regroup = node->rows->regroup;
    if (!regroup || regroup->operator!= & distinct_operator ||
                    regroup->distinct.keep == DK_KEEP_NONE || regroup->nkeys<2 ||
                    node->has_categories)
        return false;
    for (int32_t i = 0; i < regroup->nkeys; i++) {
        const struct col *key = regroup->inputs[0]->columns[i];
        if (type_plain(key->type) != type_without_categories(key->type) ||
            type_is_float(key->type) || !key_can_be_hashed(key))
            return false;
    }
    for (int32_t i = 0; i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        if (output->kind != COL_SOURCE || distinct_key_of(regroup, output->number) < 0)
            return false;
    }
    return true;
}

static const struct rowset *replace_by_groups(struct dag *dag, struct dag_node *node)
{
    const struct regroup *regroup = node->rows->regroup;
    struct distinct_columns keys = {.count = regroup->nkeys};
    const struct rowset *input = rewrite_input_rows(dag, node, 0);
    for (int32_t i = 0; i < keys.count; i++)
        keys.items[i] = rewrite_over(dag, regroup->inputs[0]->columns[i], input);
    /* A key that nobody else uses may have to fail. */
    bool is_needed = dag_node_of(dag, regroup->inputs[0]->rows)->is_pinned ||
                     !are_distinct_already(dag, regroup);
    if (dag->status != DK_OK)
        return NULL;
    const struct rowset *groups = is_needed ? group_by_all(dag, input, &keys) : input;
    for (int32_t i = 0; groups && i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        rewrite_output(dag, output, keys.items[distinct_key_of(regroup, output->number)]);
    }
    return groups;
}

void rule_unordered_distinct(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (!node->required && is_set_of_keys(node))
            edit_replace(dag, node, replace_by_groups, NULL);
    }
}
