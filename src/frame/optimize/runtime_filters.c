/* Runtime filters: where one side of a join has few of the keys, the other side waits for a summary
 * of them and drops rows without a match as early as a filter could, mostly in its scan. The result
 * of the join is the same, row for row. */
#include <math.h>

#include "column/nullable.h"
#include "frame/ops/join/join.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"

#define TARGET_ROWS_MIN 1000 /* fewer are not worth the tasks */
#define SCAN_ROWS_MIN   50000
#define SOURCE_ROWS_MAX 2e7 /* one task reads all these keys */
#define SELECTIVITY_MAX 0.5

struct key_source {
    struct dag_node *join;
    int32_t side;
    const struct col *key;
};

/* `id` tells filters apart whose inputs are going to differ. */
static const struct rowset *key_filter_of(struct dag *dag, const struct rowset *rows,
                                          const struct col *key, int64_t id)
{
    static const int32_t places[] = {NOT_OF_INPUT};
    const struct dk_expression *input = dag_frame(dag, rows, &key, 1);
    struct regroup regroup = {
        .operator= & key_filter_operator,
        .inputs = &input,
        .ninputs = 1,
        .nkeys = 1,
        .places = places,
        .nplaces = 1,
        .numbers = &id,
        .nnumbers = 1,
        .drops_index = true,
    };
    return dag_operator(dag, &regroup, 1, NULL);
}

/* The keys are those that reach the join, after the runtime filters of other joins. */
static const struct rowset *rewrite_key_filter(struct dag *dag, struct dag_node *node)
{
    const struct key_source *source = node->detail;
    const struct rowset *rows = rewrite_input_rows(dag, source->join, source->side);
    return key_filter_of(dag, rows, rewrite_over(dag, source->key, rows), 0);
}

/* The new node counts as no consumer of its input: it wants what the join gets, whatever that is.
 */
static const struct col *add_key_filter(struct dag *dag, const struct col *key, dag_replace replace,
                                        void *detail)
{
    static const struct col keys = {.type = DK_TEXT, .text = "keys"};
    const struct rowset *rows = key_filter_of(dag, key->rows, key, (int64_t)dag->nodes.count);
    struct dag_node *node = dag_add_node(dag, rows);
    if (!node)
        return NULL;
    edit_replace(dag, node, replace, detail);
    return dag_output(dag, rows, 0, &keys);
}

static const struct col *passes_key_filter(struct dag *dag, const struct col *target,
                                           const struct col *filter)
{
    struct col scalar = {.kind = COL_SCALAR, .type = DK_TEXT, .rows = target->rows, .a = filter};
    const struct col *inputs[] = {target, dag_col(dag, &scalar)};
    return dag_call(dag, "runtime_filter", DK_BOOL, inputs, 2);
}

static void filter_by_key(struct dag *dag, struct key_source wanted, const struct col *target)
{
    struct key_source *source = dag_alloc(dag, sizeof(*source));
    if (!source)
        return;
    *source = wanted;
    const struct col *filter = add_key_filter(dag, wanted.key, rewrite_key_filter, source);
    const struct col *predicate = passes_key_filter(dag, target, filter);
    if (predicate)
        push_into_input(dag, wanted.join, 1 - wanted.side, predicate);
}

static const struct rowset *keep_key_filter(struct dag *dag, struct dag_node *node)
{
    (void)dag;
    return node->rows;
}

const struct col *runtime_filter_of(struct dag *dag, const struct col *target,
                                    const struct col *keys)
{
    return passes_key_filter(dag, target, add_key_filter(dag, keys, keep_key_filter, NULL));
}

/* Probe rows without a match may be part of the result. Who wants some partitions of the result
 * only must not wait for all of the probe side. */
static bool may_filter(const struct dag_node *node, const struct join *join, int32_t target)
{
    if (target == join->probe)
        return join->how == HOW_INNER || join->how == HOW_LEFT_SEMI;
    return !(node->required & REQUIRES_PARTITIONS);
}

/* A side that waits for a filter no longer shares its pass with other consumers, and reads its
 * files again. That is cheap only for formats that skip what is not needed. */
static bool would_parse_twice(const struct dag *dag, const struct rowset *rows)
{
    if (dag_node_of(dag, rows)->nconsumers > 1) {
        const struct source *source = rowset_source(rows)->source;
        return source && source_is_read(source) && !source->type->skip;
    }
    for (int32_t i = 0; i < rowset_ninputs(rows); i++) {
        if (would_parse_twice(dag, rowset_input(rows, i)))
            return true;
    }
    return false;
}

/* A join of few rows passes a filter on to the scan of its key, which may then skip row groups. */
static bool has_many_rows(struct dag *dag, const struct col *key)
{
    bool is_joined = operator_kind_of(rowset_source(key->rows)) == OPERATOR_JOIN;
    return estimate_rows(dag, key->rows) >= TARGET_ROWS_MIN ||
           (is_joined && estimate_column(dag, key).nrows >= SCAN_ROWS_MIN);
}

/* The smaller side filters the larger one. */
static void add_runtime_filters(struct dag *dag, struct dag_node *node)
{
    struct join join = join_of(node->rows->regroup);
    double nrows[2] = {estimate_rows(dag, rowset_input(node->rows, 0)),
                       estimate_rows(dag, rowset_input(node->rows, 1))};
    int32_t side = nrows[1] <= nrows[0], target = 1 - side;
    if (join.validates || join.is_shuffled || join.has_ranges || !may_filter(node, &join, target) ||
        isnan(nrows[target]) || !(nrows[side] <= SOURCE_ROWS_MAX) ||
        would_parse_twice(dag, rowset_input(node->rows, target)))
        return;
    for (int32_t i = 0; i < join.nkeys; i++) {
        const struct col *key = join.keys[side][i], *other = join.keys[target][i];
        if ((type_plain(key->type) == DK_TEXT) == (type_plain(other->type) == DK_TEXT) &&
            has_many_rows(dag, other) && estimate_matching(dag, key, other) <= SELECTIVITY_MAX)
            filter_by_key(dag, (struct key_source){node, side, key}, other);
    }
}

void rule_runtime_filters(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (operator_kind_of(node->rows) == OPERATOR_JOIN)
            add_runtime_filters(dag, node);
    }
}
