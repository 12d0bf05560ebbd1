/* Sums of int64 wrap around, so sum(x + c) = sum(x) + c * count(x) and sum(x * c) = sum(x) * c hold
 * exactly. Any number of such sums over one column take two aggregates. */
#include <cdask/frame.h>

#include "frame/expr/build.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"

/* Fewer sums over one column are no slower as they are. */
#define SUMS_MIN 3

static bool is_constant(const struct col *col)
{
    return col->kind == COL_LITERAL && col->type == DK_INT64 && !col->literal->view.validity;
}

/* The column of which `aggregate` sums a linear function; NULL: it is something else. */
static const struct col *summed_column(const struct col *aggregate)
{
    const struct col *call = aggregate->a;
    if (aggregate->number != AGG_SUM || aggregate->type != DK_INT64 ||
        !(is_call_of(call, FUNCTION_ADD) || is_call_of(call, FUNCTION_SUB) ||
          is_call_of(call, FUNCTION_MUL)))
        return NULL;
    int32_t at = is_constant(call->inputs[0]);
    const struct col *column = call->inputs[at];
    bool is_linear = is_constant(call->inputs[1 - at]) && column->type == DK_INT64 &&
                     column->rows && column->kind != COL_SCALAR;
    return is_linear && call->type == DK_INT64 ? column : NULL;
}

static bool is_replaced(const struct dag_node *node, const struct col *aggregate)
{
    const struct col *column = summed_column(aggregate);
    int32_t count = 0;
    for (int32_t i = 0; column && count < SUMS_MIN && i < node->aggregates.count; i++)
        count += summed_column(node->aggregates.items[i]) == column;
    return count == SUMS_MIN;
}

static const struct col *aggregate_as(struct dag *dag, const struct col *sum, enum agg agg)
{
    struct col wanted = *sum;
    wanted.number = (int32_t)agg;
    wanted.a = sum->a->inputs[is_constant(sum->a->inputs[0])];
    return dag_col(dag, &wanted);
}

static const struct col *expand_sum(struct dag *dag, const struct col *sum)
{
    const struct col *call = sum->a, *inputs[] = {call->inputs[0], call->inputs[1]};
    int32_t at = is_constant(inputs[0]);
    inputs[at] = aggregate_as(dag, sum, AGG_SUM);
    if (!is_call_of(call, FUNCTION_MUL)) {
        const struct col *factors[] = {aggregate_as(dag, sum, AGG_COUNT), inputs[1 - at]};
        inputs[1 - at] = dag_call(dag, "mul", DK_INT64, factors, 2);
    }
    return dag_call(dag, call->function->name, DK_INT64, inputs, 2);
}

static const struct rowset *replace_sums(struct dag *dag, struct dag_node *node)
{
    struct rowset wanted = *node->rows;
    wanted.left = rewrite_input_rows(dag, node, 0);
    wanted.column = wanted.column ? rewrite_over(dag, wanted.column, wanted.left) : NULL;
    const struct rowset *groups = dag_rows(dag, &wanted);
    for (int32_t i = 0; i < node->aggregates.count; i++) {
        const struct col *old = node->aggregates.items[i];
        const struct col *sum = is_replaced(node, old) ? rewrite_aggregate(dag, old, groups) : NULL;
        if (sum && summed_column(sum))
            rewrite_output(dag, old, expand_sum(dag, sum));
    }
    return groups;
}

/* Aggregates that use others of the same rows take several passes. */
static bool has_linear_sums(const struct dag_node *node)
{
    bool has = false;
    for (int32_t i = 0; i < node->aggregates.count; i++) {
        if (node->aggregates.items[i]->depth != node->aggregates.items[0]->depth)
            return false;
        has = has || is_replaced(node, node->aggregates.items[i]);
    }
    return has;
}

void rule_linear_sums(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        if (has_linear_sums(dag_node_at(dag, i)))
            edit_replace(dag, dag_node_at(dag, i), replace_sums, NULL);
    }
}
