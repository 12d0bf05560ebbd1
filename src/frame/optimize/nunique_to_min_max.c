/* Whether a group has several distinct values shows in its least and greatest one. Where that is
 * all that a count of distinct values is asked, no set of values is built. */
#include <cdask/frame.h>

#include "column/nullable.h"
#include "frame/expr/build.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"

static bool is_replaced(const struct col *aggregate)
{
    if (aggregate->number != AGG_NUNIQUE)
        return false;
    dk_type type = aggregate->a->type;
    return type_plain(type) == type &&
           (type_is_number(type) || type_is_temporal(type) || type == DK_TEXT);
}

/* Another function of the values of `like`. */
static dk_frame aggregate_as(struct dag *dag, const struct col *like, enum agg agg, dk_type type)
{
    struct col wanted = *like;
    wanted.number = (int32_t)agg;
    wanted.type = type;
    const struct col *col = dag_col(dag, &wanted);
    return col ? frame_series(dag->dk, col->rows, NULL, col) : frame_nomem(dag->dk);
}

/* The lesser of `nunique` and 2. The bounds of a group without values are missing, so not less. */
static const struct col *count_up_to_two(struct dag *dag, const struct col *nunique)
{
    dk_type type = nunique->a->type;
    dk_frame has_one = dk_gt(aggregate_as(dag, nunique, AGG_COUNT, DK_INT64), dk_int(dag->dk, 0));
    dk_frame has_two =
        dk_lt(aggregate_as(dag, nunique, AGG_MIN, type), aggregate_as(dag, nunique, AGG_MAX, type));
    const struct dk_expression *sum =
        dag_checked(dag, dk_add(dk_astype(has_one, DK_INT64), dk_astype(has_two, DK_INT64)));
    return sum ? sum->columns[0] : NULL;
}

static const struct rowset *replace_counts(struct dag *dag, struct dag_node *node)
{
    struct rowset wanted = *node->rows;
    wanted.left = rewrite_input_rows(dag, node, 0);
    wanted.column = rewrite_over(dag, wanted.column, wanted.left);
    const struct rowset *groups = dag_rows(dag, &wanted);
    for (int32_t i = 0; i < node->aggregates.count; i++) {
        const struct col *old = node->aggregates.items[i];
        const struct col *nunique = is_replaced(old) ? rewrite_aggregate(dag, old, groups) : NULL;
        if (nunique)
            rewrite_output(dag, old, count_up_to_two(dag, nunique));
    }
    return groups;
}

void rule_nunique_to_min_max(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        bool has_count = false;
        for (int32_t k = 0; k < node->aggregates.count; k++)
            has_count |= is_replaced(node->aggregates.items[k]);
        if (has_count && node->rows->kind == ROWS_GROUP && !node->nexact_counts)
            edit_replace(dag, node, replace_counts, NULL);
    }
}
