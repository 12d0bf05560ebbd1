/* Filter pushdown: each conjunct of a filter moves towards the scans, as far as nobody else can
 * observe that rows are missing earlier. */
#include "column/nullable.h"
#include "frame/ops/distinct/distinct.h"
#include "frame/ops/index/set_index.h"
#include "frame/ops/join/join.h"
#include "frame/ops/repartition/repartition.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/required.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"

/* ---- the same predicate over an input ---- */

static const struct col *below_filter(struct mapping *mapping, const struct col *col)
{
    (void)mapping;
    return col->kind == COL_TAKE ? col->a : NULL;
}

static const struct col *of_same_type(const struct col *col, const struct col *replacement)
{
    bool fits = replacement && type_plain(replacement->type) == type_plain(col->type);
    return fits ? replacement : NULL;
}

static const struct col *below_operator(struct mapping *mapping, const struct col *col)
{
    return col->kind == COL_SOURCE ? of_same_type(col, operator_input_of(col, mapping->input))
                                   : NULL;
}

/* Equal floats can differ, in the sign of zero. */
static const struct col *equal_key(const struct col *col, const struct col *key)
{
    return type_is_float(type_plain(col->type)) ? NULL : of_same_type(col, key);
}

/* The index of groups is their key, and its levels are the parts of the key. */
static const struct col *below_groups(struct mapping *mapping, const struct col *col)
{
    (void)mapping;
    return equal_key(col, col->kind == COL_INDEX ? col->rows->column : group_key_part(col));
}

/* Equal rows are all kept or all dropped by a predicate on their keys. */
static const struct col *below_distinct(struct mapping *mapping, const struct col *col)
{
    const struct regroup *regroup = col->rows->regroup;
    int64_t key = col->kind == COL_SOURCE ? distinct_key_of(regroup, col->number) : -1;
    (void)mapping;
    return key < 0 ? NULL : equal_key(col, regroup->inputs[0]->columns[key]);
}

/* A key of the other side of a join has the same value as its partner on this side. */
static const struct col *across_keys(struct mapping *mapping, const struct col *col)
{
    const struct join *join = mapping->self;
    int32_t other = 1 - mapping->input;
    const struct col *source = col->kind == COL_SOURCE ? operator_input_of(col, other) : NULL;
    for (int32_t i = 0; source && i < join->nkeys; i++) {
        if (join->keys[other][i] == source)
            return equal_key(col, join->keys[mapping->input][i]);
    }
    return below_operator(mapping, col);
}

static struct mapping mapping_to_input(struct dag *dag, const struct rowset *rows, int32_t input)
{
    struct mapping mapping = {.dag = dag, .rows = rowset_input(rows, input), .input = input};
    mapping.leaf = below_operator;
    if (!rows->regroup)
        mapping.leaf = rows->kind == ROWS_FILTER ? below_filter : below_groups;
    else if (rows->regroup->operator== & distinct_operator)
        mapping.leaf = below_distinct;
    return mapping;
}

#define IMPLIED_STEPS_MAX 512

/* A predicate over an input that is true wherever `mask` is, or NULL. `(a1 & b1) | (a2 & b2)`
 * implies `a1 | a2`. */
static const struct col *implied_predicate(struct mapping *mapping, const struct col *mask,
                                           int *nsteps)
{
    const struct col *whole = mapping_apply(mapping, mask);
    const struct col *const *both = predicate_operands(mask, FUNCTION_AND);
    const struct col *const *operands = both ? both : predicate_operands(mask, FUNCTION_OR);
    if (whole || !operands || ++*nsteps > IMPLIED_STEPS_MAX)
        return whole;
    const struct col *a = implied_predicate(mapping, operands[0], nsteps);
    const struct col *b = implied_predicate(mapping, operands[1], nsteps);
    if (a && b)
        return predicate_combine(mapping->dag, both ? "and" : "or", a, b);
    if (!both)
        return NULL;
    return a ? a : b;
}

/* ---- pushing ---- */

static bool push_into(struct dag *dag, const struct dag_node *consumer, int32_t input,
                      const struct col *predicate);

void push_into_input(struct dag *dag, struct dag_node *node, int32_t input,
                     const struct col *predicate)
{
    struct col_list conjuncts = {0};
    predicate_split(dag, predicate, &conjuncts);
    for (int32_t i = 0; i < conjuncts.count; i++) {
        if (!push_into(dag, node, input, conjuncts.items[i]))
            edit_filter_input(dag, node, input, conjuncts.items[i]);
    }
}

/* A key costs more to decode and to look up than most other columns to compare. */
#define OVERTAKING_FACTOR 4

/* A runtime filter goes before the filters of a scan that keep far more rows. */
static bool overtake_filter(struct dag *dag, struct dag_node *node, const struct col *predicate)
{
    const struct source *source = rowset_source(node->rows)->source;
    const struct col *mask = node->rows->column;
    const struct dag_node *input = dag_node_of(dag, node->rows->left);
    if (!is_call_of(predicate, FUNCTION_RUNTIME_FILTER) || !source || !source->type->skip ||
        input->is_pinned ||
        !(OVERTAKING_FACTOR * estimate_selectivity(dag, predicate) <
          estimate_selectivity(dag, mask)))
        return false;
    if (!node->conjuncts && (node->conjuncts = dag_alloc(dag, sizeof(*node->conjuncts))))
        dag_append(dag, node->conjuncts, mask);
    if (node->conjuncts)
        dag_add_once(dag, node->conjuncts, predicate);
    return dag->is_edited = true;
}

static bool push_into_filter(struct dag *dag, struct dag_node *node, const struct col *predicate)
{
    struct mapping mapping = mapping_to_input(dag, node->rows, 0);
    const struct col *below = mapping_apply(&mapping, predicate);
    return below && (push_into(dag, node, 0, below) || overtake_filter(dag, node, below));
}

static bool push_into_all_inputs(struct dag *dag, struct dag_node *node,
                                 const struct col *predicate)
{
    bool is_whole = true;
    for (int32_t i = 0; i < rowset_ninputs(node->rows); i++) {
        struct mapping mapping = mapping_to_input(dag, node->rows, i);
        int nsteps = 0;
        const struct col *implied = implied_predicate(&mapping, predicate, &nsteps);
        is_whole &= mapping_apply(&mapping, predicate) != NULL;
        if (implied)
            push_into_input(dag, node, i, implied);
    }
    return is_whole;
}

/* Only a predicate on the keys can filter the build side of a join that is not inner: it drops rows
 * that match none of the remaining probe rows. */
static const struct col *probe_keys_only(struct mapping *mapping, const struct col *col)
{
    const struct col *key = across_keys(mapping, col);
    return key && !below_operator(mapping, col) ? key : NULL;
}

/* Returns whether all of `predicate` went to this side. */
static bool push_into_side(struct dag *dag, struct dag_node *node, struct join *join, int32_t side,
                           const struct col *predicate)
{
    struct mapping mapping = mapping_to_input(dag, node->rows, side);
    bool is_inner = join->how == HOW_INNER;
    int nsteps = 0;
    mapping.self = join;
    if (is_inner)
        mapping.leaf = across_keys;
    else if (side != join->probe)
        mapping.leaf = probe_keys_only;
    const struct col *implied = implied_predicate(&mapping, predicate, &nsteps);
    if (implied)
        push_into_input(dag, node, side, implied);
    return (is_inner || side == join->probe) && mapping_apply(&mapping, predicate);
}

static bool push_into_join(struct dag *dag, struct dag_node *node, const struct col *predicate)
{
    struct join join = join_of(node->rows->regroup);
    if (join.how == HOW_OUTER || !join_may_lose_rows(node))
        return false;
    bool went_left = push_into_side(dag, node, &join, 0, predicate);
    bool went_right = push_into_side(dag, node, &join, 1, predicate);
    return went_left || went_right;
}

/* Most often set_index() has found its divisions when it was built. */
static bool commutes_with_filters(const struct dag_node *node)
{
    const struct regroup *regroup = node->rows->regroup;
    if (regroup->operator== & repartition_into_operator || samples_bounds(node->rows))
        return !(node->required & REQUIRES_PARTITIONS);
    return regroup->operator== & distinct_operator || sets_index(regroup);
}

static bool push_into_operator(struct dag *dag, struct dag_node *node, const struct col *predicate)
{
    if (node->required & REQUIRES_INDEX && operator_numbers_rows(node->rows))
        return false;
    switch (operator_kind_of(node->rows)) {
    case OPERATOR_JOIN:
        return push_into_join(dag, node, predicate);
    case OPERATOR_SORT: /* whose partitions depend on its input */
        return !(node->required & REQUIRES_PARTITIONS) &&
               push_into_all_inputs(dag, node, predicate);
    case OPERATOR_CONCAT:
    case OPERATOR_RESET_INDEX:
        return push_into_all_inputs(dag, node, predicate);
    default:
        return commutes_with_filters(node) && push_into_all_inputs(dag, node, predicate);
    }
}

static bool push_below(struct dag *dag, struct dag_node *node, const struct col *predicate)
{
    switch (node->rows->kind) {
    case ROWS_FILTER:
        return push_into_filter(dag, node, predicate);
    case ROWS_GROUP:
        return push_into_all_inputs(dag, node, predicate);
    case ROWS_REGROUPED:
        return push_into_operator(dag, node, predicate);
    default:
        return false;
    }
}

/* What one consumer of a shared node keeps of its rows. A list of these begins with an empty one.
 */
struct demand {
    const struct dag_node *consumer;
    int32_t input;
    const struct col *predicate;
    struct demand *next;
};

/* NULL: they are not collected. */
static struct demand *demands_of(const struct dag *dag, const struct dag_node *node)
{
    return (struct demand *)(uintptr_t)node_map_get(&dag->map, node->rows, TAG_DEMANDS);
}

static void note_demand(struct dag *dag, struct demand *head, struct demand wanted)
{
    struct demand *demand = head->next;
    while (demand && (demand->consumer != wanted.consumer || demand->input != wanted.input))
        demand = demand->next;
    if (demand) {
        demand->predicate = predicate_combine(dag, "and", demand->predicate, wanted.predicate);
    } else if ((demand = dag_alloc(dag, sizeof(*demand)))) {
        *demand = wanted;
        demand->next = head->next;
        head->next = demand;
    }
}

/* `consumer` drops the rows of an input that fail `predicate`. Returns whether there will be none,
 * because the predicate is applied further down. A subquery may need the shared node itself. */
static bool push_into(struct dag *dag, const struct dag_node *consumer, int32_t input,
                      const struct col *predicate)
{
    struct dag_node *node = dag_node_of(dag, rowset_input(consumer->rows, input));
    if (node->is_pinned || dag->status != DK_OK)
        return false;
    if (node->nconsumers == 1)
        return push_below(dag, node, predicate);
    struct demand *demands = demands_of(dag, node);
    if (demands && has_no_subquery(predicate))
        note_demand(dag, demands, (struct demand){consumer, input, predicate, NULL});
    return false;
}

static void push_conjuncts(struct dag *dag, struct dag_node *filter)
{
    struct col_list conjuncts = {0}, *kept = dag_alloc(dag, sizeof(*kept));
    if (!kept)
        return;
    predicate_split(dag, filter->rows->column, &conjuncts);
    for (int32_t i = 0; i < conjuncts.count; i++) {
        if (!push_into(dag, filter, 0, conjuncts.items[i]))
            dag_append(dag, kept, conjuncts.items[i]);
    }
    if (kept->count < conjuncts.count)
        filter->conjuncts = kept;
}

/* A columnar reader decodes the column of each conjunct only in the rows that passed the others. */
static void chain_conjuncts(struct dag *dag, struct dag_node *filter)
{
    struct col_list *conjuncts = dag_alloc(dag, sizeof(*conjuncts));
    if (!conjuncts)
        return;
    predicate_split(dag, filter->rows->column, conjuncts);
    if (conjuncts->count < 2)
        return;
    filter->conjuncts = conjuncts;
    dag->is_edited = true;
}

/* ---- subplans with several consumers ---- */

#define SHARED_SELECTIVITY_MAX 0.75

/* If each consumer filters the rows, those that none of them keeps are not needed. */
static void push_demands(struct dag *dag, struct dag_node *node)
{
    const struct col *either = NULL;
    struct demand *demands = demands_of(dag, node);
    int32_t count = 0;
    for (const struct demand *demand = demands->next; demand; demand = demand->next, count++)
        either =
            either ? predicate_combine(dag, "or", either, demand->predicate) : demand->predicate;
    demands->next = NULL;
    if (count < node->nconsumers || dag->status != DK_OK ||
        estimate_selectivity(dag, either) > SHARED_SELECTIVITY_MAX)
        return;
    struct col_list conjuncts = {0};
    predicate_split(dag, either, &conjuncts);
    for (int32_t i = 0; i < conjuncts.count; i++)
        (void)push_below(dag, node, conjuncts.items[i]);
}

/* It comes after all nodes that could add to its demands. NULL: none is left. */
static struct dag_node *highest_with_demands(const struct dag *dag)
{
    struct dag_node *highest = NULL;
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        const struct demand *demands = demands_of(dag, node);
        if (demands && demands->next && (!highest || node->rows->height > highest->rows->height))
            highest = node;
    }
    return highest;
}

void rule_filter_pushdown(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (node->nconsumers > 1 && !rowset_source(node->rows)->source)
            dag_remember(dag, node->rows, TAG_DEMANDS, dag_alloc(dag, sizeof(struct demand)));
    }
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (node->rows->kind != ROWS_FILTER)
            continue;
        const struct rowset *base = rowset_source(node->rows);
        if (base->kind != ROWS_SOURCE)
            push_conjuncts(dag, node);
        else if (base->source->type->skip)
            chain_conjuncts(dag, node);
    }
    for (struct dag_node *node; (node = highest_with_demands(dag));)
        push_demands(dag, node);
}
