/* Inequalities between the sides of a cross join become its keys, so that a probe row is paired
 * with few more rows than fulfil them (column/kernels/join/range_table.h). The filter stays, and
 * the remaining rows have the same order. All other rules take keys to be equal, so this one is
 * late. */
#include "column/kernels/join/range_table.h"
#include "column/nullable.h"
#include "frame/expr/operate.h"
#include "frame/ops/join/join.h"
#include "frame/optimize/cross_joins.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"

struct inequality {
    const struct col *sides[2]; /* over the inputs of the join */
    unsigned condition;         /* RANGE_ABOVE or RANGE_BELOW */
    struct inequality *next;    /* the `detail` of a join is a list of them */
};

static bool has_ranges(const struct col *col)
{
    dk_type type = type_plain(col->type);
    return col->rows && col->kind != COL_SCALAR && !type_is_foreign(col->type) &&
           (type_is_number(type) || type_is_temporal(type));
}

/* Keys have one type. A cast may round numbers, which keeps `<=` true. */
static bool unite_types(struct dag *dag, const struct col *sides[2])
{
    dk_type a = type_plain(sides[0]->type), b = type_plain(sides[1]->type);
    if (a == b)
        return true;
    if (!(type_is_number(a) && type_is_number(b)) && !times_are_alike(a, b))
        return false;
    dk_type common = type_is_number(a) ? DK_FLOAT64 : type_of_times(a, b);
    dk_status status = DK_OK;
    for (int side = 0; side < 2 && status == DK_OK; side++)
        status = column_cast(dag->dk, common, &sides[side], &(dk_error){0});
    if (status == DK_ENOMEM)
        dag->status = status;
    return status == DK_OK;
}

static void add_inequality(struct dag *dag, struct dag_node *node, const struct col *predicate)
{
    bool is_greater = is_call_of(predicate, FUNCTION_GT) || is_call_of(predicate, FUNCTION_GE);
    if (!is_greater && !is_call_of(predicate, FUNCTION_LT) && !is_call_of(predicate, FUNCTION_LE))
        return;
    for (int turned = 0; turned < 2; turned++) {
        struct inequality found = {{over_side(dag, node->rows, 0, predicate->inputs[turned]),
                                    over_side(dag, node->rows, 1, predicate->inputs[!turned])},
                                   is_greater != turned ? RANGE_ABOVE : RANGE_BELOW,
                                   node->detail};
        if (!found.sides[0] || !found.sides[1] || !has_ranges(found.sides[0]) ||
            !has_ranges(found.sides[1]) || !unite_types(dag, found.sides))
            continue;
        struct inequality *kept = dag_alloc(dag, sizeof(*kept));
        if (kept) {
            *kept = found;
            node->detail = kept;
        }
        return;
    }
}

/* Two bounds of one value are the most selective, and those of the probe side need no levels. */
static int rank_of_pair(const struct inequality *above, const struct inequality *below)
{
    if (above->condition != RANGE_ABOVE || below->condition != RANGE_BELOW)
        return 0;
    return above->sides[0] == below->sides[0] ? 3 : 1 + (above->sides[1] == below->sides[1]);
}

static const struct rowset *replace_by_range_join(struct dag *dag, struct dag_node *node)
{
    const struct inequality *all = node->detail, *chosen[2] = {all, NULL};
    int best = 0;
    for (const struct inequality *above = all; above; above = above->next) {
        for (const struct inequality *below = all; below; below = below->next) {
            if (rank_of_pair(above, below) <= best)
                continue;
            best = rank_of_pair(above, below);
            chosen[0] = above;
            chosen[1] = below;
        }
    }
    struct col_list keys[2] = {{0}};
    int64_t conditions =
        chosen[1] && chosen[0]->sides[0] != chosen[1]->sides[0] ? RANGE_INTERVALS : 0;
    for (int i = 0; i < 2 && chosen[i]; i++) {
        conditions |= chosen[i]->condition;
        dag_append(dag, &keys[0], chosen[i]->sides[0]);
        dag_append(dag, &keys[1], chosen[i]->sides[1]);
    }
    struct regroup regroup = *node->rows->regroup;
    regroup.numbers = &conditions;
    regroup.nnumbers = 1;
    return join_on_keys(dag, node, regroup, keys);
}

void rule_range_join(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        const struct rowset *rows = dag_node_at(dag, i)->rows;
        struct dag_node *join = filtered_join(dag, rows);
        struct col_list conjuncts = {0};
        if (!join || !is_cross_join(join->rows))
            continue;
        predicate_split(dag, rows->column, &conjuncts);
        for (int32_t k = 0; k < conjuncts.count; k++)
            add_inequality(dag, join, conjuncts.items[k]);
        if (join->detail)
            edit_replace(dag, join, replace_by_range_join, join->detail);
    }
}
