#include "frame/optimize/cost.h"

#include <math.h>

#include "frame/ops/join/join.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/statistics.h"

/* The part of the estimated rows of `rows` that runtime filters leave. */
static double part_left(struct dag *dag, const struct rowset *rows)
{
    return rows_after_runtime_filters(dag, rows) / estimate_rows(dag, rows);
}

/* The estimate of a join already has the effect of the filters that it makes itself. */
static double find_rows_left(struct dag *dag, const struct rowset *rows)
{
    double nrows = estimate_rows(dag, rows);
    if (rows->kind == ROWS_FILTER && is_call_of(rows->column, FUNCTION_RUNTIME_FILTER))
        nrows *= estimate_selectivity(dag, rows->column);
    if (rows->kind == ROWS_FILTER || rows->kind == ROWS_GROUP)
        return nrows * part_left(dag, rows->left);
    if (operator_kind_of(rows) != OPERATOR_JOIN)
        return nrows;
    const struct rowset *probe = rowset_input(rows, join_of(rows->regroup).probe);
    return fmin(nrows, fmax(nrows, estimate_rows(dag, probe)) * part_left(dag, probe));
}

double rows_after_runtime_filters(struct dag *dag, const struct rowset *rows)
{
    const double *known = node_map_get(&dag->map, rows, TAG_ROWS_LEFT);
    double *found = known ? NULL : dag_alloc(dag, sizeof(*found));
    if (!found)
        return known ? *known : NAN;
    *found = find_rows_left(dag, rows);
    dag_remember(dag, rows, TAG_ROWS_LEFT, found);
    return *found;
}

static double cost_of_node(struct dag *dag, const struct rowset *rows)
{
    double cost = 0;
    for (int32_t i = 0; i < rowset_ninputs(rows); i++) {
        const struct rowset *input = rowset_input(rows, i), *source = rowset_source(input);
        double each = rows->kind == ROWS_GROUP ? AGGREGATE_COST : OUTPUT_COST;
        if (rows->kind == ROWS_FILTER || operator_kind_of(rows) == OPERATOR_KEY_FILTER)
            continue;
        if (operator_kind_of(rows) == OPERATOR_JOIN)
            each = join_of(rows->regroup).probe == i ? PROBE_COST : BUILD_COST;
        cost += each * rows_after_runtime_filters(dag, input);
        cost += source->source ? SCAN_COST * estimate_rows(dag, source) : 0;
    }
    return cost;
}

double cost_of_plan(struct dag *dag)
{
    double cost = 0;
    for (size_t i = 0; i < dag->nodes.count; i++)
        cost += cost_of_node(dag, dag_node_at(dag, i)->rows);
    return cost;
}

double cost_of_aggregations(struct dag *dag, const struct rowset *rows)
{
    double cost = 0;
    for (; rows->kind == ROWS_FILTER || rows->kind == ROWS_GROUP; rows = rows->left) {
        if (dag_node_of(dag, rows)->nconsumers > 1)
            break;
        cost += rows->kind == ROWS_GROUP ? AGGREGATE_COST * estimate_rows(dag, rows->left) : 0;
    }
    return isnan(cost) ? 0 : cost;
}
