/* Which hash joins probe as a step of the pass over their probe side, so that neither that side nor
 * the result is materialized. The others join whole partitions. */
#include <math.h>

#include "frame/ops/join/join.h"
#include "frame/ops/materialize.h"
#include "frame/optimize/required.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"

/* Rows with several consumers are kept if they are few, or a small part of those that were read.
 * Else each consumer computes them again. */
#define KEPT_ROWS_ALWAYS 1e6
#define KEPT_PART_MAX    (1.0 / 16)

/* The `detail` of each node. */
struct usage {
    int32_t nkey_filters; /* among its consumers; they share the pass of the join's input */
    bool has_passes;      /* one consumer goes over it in several passes */
    bool is_kept;         /* of a join: its result */
};

static struct usage *usage_of(const struct dag *dag, const struct rowset *rows)
{
    return dag_node_of(dag, rows)->detail;
}

/* Text formats are parsed in full, whichever columns and rows are wanted. */
static bool is_slow_to_read(const struct rowset *scan)
{
    return scan->source && source_is_read(scan->source) && !scan->source->type->skip;
}

/* Where the pipeline of `rows` would begin if all its joins were part of it. */
static const struct rowset *pipeline_source(const struct rowset *rows)
{
    rows = rowset_source(rows);
    while (operator_kind_of(rows) == OPERATOR_JOIN)
        rows = rowset_source(rowset_input(rows, join_of(rows->regroup).probe));
    return rows;
}

static bool is_worth_keeping(struct dag *dag, const struct rowset *rows)
{
    const struct rowset *source = pipeline_source(rows);
    double nrows = estimate_rows(dag, rows);
    return is_slow_to_read(source) ||
           !(nrows > KEPT_ROWS_ALWAYS && nrows > KEPT_PART_MAX * estimate_rows(dag, source));
}

static bool is_shared(const struct dag *dag, const struct rowset *rows)
{
    const struct usage *usage = usage_of(dag, rows);
    return usage->has_passes || dag_node_of(dag, rows)->nconsumers - usage->nkey_filters > 1;
}

/* A probe waits for the build side, so it cannot share a pass with what that is made from. */
static bool should_keep_probe_side(struct dag *dag, const struct rowset *probe)
{
    const struct rowset *scan = rowset_source(probe);
    if (usage_of(dag, probe)->nkey_filters)
        return true;
    if (!scan->source || !source_is_read(scan->source))
        return false;
    if (!is_slow_to_read(scan))
        return probe != scan && is_shared(dag, probe) && is_worth_keeping(dag, probe);
    while (probe != scan && !is_shared(dag, probe))
        probe = probe->left;
    return is_shared(dag, probe);
}

/* A probe side that turns out small first thins out a large build side, unless most of that
 * matches (ops/join/join.c). */
static bool may_thin_build_side(struct dag *dag, const struct regroup *regroup, int32_t side)
{
    const struct dk_expression *probe = regroup->inputs[side], *build = regroup->inputs[1 - side];
    return probe->rows->npartitions <= FEW_PARTITIONS &&
           !(estimate_rows(dag, build->rows) <= FEW_TIMES * estimate_rows(dag, probe->rows)) &&
           !(estimate_matching(dag, probe->columns[0], build->columns[0]) > 0.5);
}

static bool uses_build_columns(const struct dag_node *node, int32_t probe)
{
    for (int32_t i = 0; i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        if (output->kind == COL_SOURCE && !operator_input_of(output, probe))
            return true;
    }
    return false;
}

static bool has_observed_index(const struct dag_node *node)
{
    return !node->rows->numbered && node->required & REQUIRES_INDEX;
}

static bool has_new_dictionary(const struct dag_node *node)
{
    return node->has_categories && node->is_pinned;
}

/* New dictionaries depend on whole partitions, and carried columns are matched with them. */
static bool has_steps_for(const struct dag *dag, const struct dag_node *node,
                          const struct join *join)
{
    bool has_index = !has_observed_index(node) || join->labels == LABELS_NUMBERS ||
                     join->labels == (join->probe ? LABELS_RIGHT : LABELS_LEFT);
    return has_index && !join->is_shuffled && !join->has_ranges && !join->validates &&
           !has_new_dictionary(node) && !(dag->has_carried && node->is_pinned) &&
           !(join->only_tests_keys && uses_build_columns(node, join->probe));
}

/* ---- the new join ---- */

/* The operator `how` over all outputs of `joined`, which takes the place of `node`. */
static const struct rowset *materialize(struct dag *dag, const struct dag_node *node,
                                        const struct rowset *joined, const struct row_operator *how)
{
    int32_t count = node->rows->regroup->nplaces / 2;
    const struct col **columns = dag_alloc(dag, (size_t)count * sizeof(*columns));
    if (!columns || !joined)
        return NULL;
    for (int32_t i = 0; i < count; i++)
        columns[i] = i ? columns[0] : rewrite_unused_column(dag);
    for (int32_t i = 0; i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        if (output->kind == COL_SOURCE)
            columns[output->number] = dag_output(dag, joined, output->number, output);
    }
    const struct dk_expression *input = dag_frame(dag, joined, columns, count);
    struct regroup regroup = {.operator= how, .inputs = &input, .ninputs = 1};
    return dag_operator(dag, &regroup, joined->npartitions,
                        has_observed_index(node) ? node->rows : NULL);
}

/* Numbering the rows of all partitions takes their counts, so it follows the pipeline. */
static const struct rowset *replace_by_pipeline(struct dag *dag, struct dag_node *node)
{
    const struct usage *usage = node->detail;
    struct regroup regroup = *node->rows->regroup;
    const struct dk_expression *inputs[] = {rewrite_input(dag, node, 0),
                                            rewrite_input(dag, node, 1)};
    bool renumbers = has_observed_index(node) && operator_numbers_rows(node->rows);
    if (!inputs[0] || !inputs[1])
        return NULL;
    regroup.inputs = inputs;
    regroup.join.is_pipelined = true;
    const struct rowset *rows =
        dag_operator(dag, &regroup, node->rows->npartitions,
                     has_observed_index(node) && !renumbers ? node->rows : NULL);
    if (renumbers || usage->is_kept)
        rows =
            materialize(dag, node, rows, renumbers ? &reset_index_operator : &materialize_operator);
    rewrite_outputs(dag, node, rows);
    return rows;
}

/* ---- the rule ---- */

static void find_usage(struct dag *dag, struct usage *usage)
{
    for (size_t i = 0; i < dag->nodes.count; i++)
        dag_node_at(dag, i)->detail = &usage[i];
    for (size_t i = 0; i < dag->nodes.count; i++) {
        const struct dag_node *node = dag_node_at(dag, i);
        const struct rowset *rows = node->rows;
        if (operator_kind_of(rows) == OPERATOR_KEY_FILTER)
            usage_of(dag, rowset_input(rows, 0))->nkey_filters++;
        for (int32_t k = 0; k < node->aggregates.count; k++)
            usage_of(dag, rows->left)->has_passes |=
                node->aggregates.items[k]->depth != node->aggregates.items[0]->depth;
    }
    for (size_t i = 0; i < dag->nodes.count; i++) {
        const struct rowset *rows = dag_node_at(dag, i)->rows, *source = rowset_source(rows);
        if (operator_kind_of(source) == OPERATOR_JOIN && is_shared(dag, rows))
            usage_of(dag, source)->is_kept = is_worth_keeping(dag, source);
    }
}

void rule_join_pipeline(struct dag *dag)
{
    struct usage *usage = dag_alloc(dag, dag->nodes.count * sizeof(*usage));
    if (!usage)
        return;
    find_usage(dag, usage);
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (operator_kind_of(node->rows) != OPERATOR_JOIN)
            continue;
        struct join join = join_of(node->rows->regroup);
        const struct rowset *probe = rowset_input(node->rows, join.probe);
        if (has_steps_for(dag, node, &join) && !should_keep_probe_side(dag, probe) &&
            (join.inequalities || !may_thin_build_side(dag, node->rows->regroup, join.probe)))
            edit_replace(dag, node, replace_by_pipeline, node->detail);
    }
}
