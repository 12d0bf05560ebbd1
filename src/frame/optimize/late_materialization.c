/* Late materialization: a top-k over a scan first finds its keys from the columns that decide, and
 * then scans again with a runtime filter on the first key. The other columns are decoded only in
 * the few pages that pass. Every row of the result passes, so the result is the same. */
#include "column/nullable.h"
#include "frame/ops/sort/top.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"

/* A page has some 10,000 rows, so with fewer keys for each row of the result most pages pass. */
#define KEYS_PER_ROW_MIN 50000.0
/* The key is decoded twice. The columns that are saved must be so many times as wide. */
#define SAVING_MIN 4

/* The scan that `rows` are filtered from, if it can skip pages and nothing else needs its rows. */
static const struct dag_node *exclusive_scan(const struct dag *dag, const struct rowset *rows)
{
    for (;; rows = rows->left) {
        const struct dag_node *node = dag_node_of(dag, rows);
        if (node->nconsumers != 1 || node->is_pinned || node->has_categories)
            return NULL;
        if (rows->kind != ROWS_FILTER)
            return rows->kind == ROWS_SOURCE && rows->source->type->skip ? node : NULL;
    }
}

/* Marks `col` and all that it is computed from. False: it needs the result of another pass. */
static bool mark_needed(struct dag *dag, const struct col *col, uint64_t tag)
{
    if (!col || dag->status != DK_OK || node_map_get(&dag->map, col, tag))
        return true;
    if (col->kind == COL_SCALAR)
        return false;
    dag_remember(dag, col, tag, col);
    for (int32_t i = 0; i < col->ninputs; i++) {
        if (!mark_needed(dag, col->inputs[i], tag))
            return false;
    }
    return mark_needed(dag, col->a, tag);
}

/* The bytes of a row of the scan that neither the filters nor the keys need. */
static double late_width(struct dag *dag, const struct regroup *top, const struct dag_node *scan)
{
    const struct dk_expression *input = top->inputs[0];
    uint64_t tag = TAG_MAPPINGS + dag->nmappings++;
    bool is_local = true;
    for (int32_t i = 0; i < top->nkeys; i++)
        is_local = is_local && mark_needed(dag, input->columns[i], tag);
    for (const struct rowset *rows = input->rows; rows != scan->rows; rows = rows->left)
        is_local = is_local && mark_needed(dag, rows->column, tag);
    double width = 0;
    for (int32_t i = 0; is_local && i < scan->outputs.count; i++) {
        const struct col *output = scan->outputs.items[i];
        if (output->kind == COL_SOURCE && !node_map_get(&dag->map, output, tag))
            width += estimate_width(output);
    }
    return width;
}

/* The column of the scan that `key` is; NULL: it is computed, or no runtime filter skips by it. */
static const struct col *scanned_key(const struct col *key)
{
    while (key->kind == COL_TAKE)
        key = key->a;
    dk_type type = type_plain(key->type);
    bool is_plain = !type_is_carried(key->type) && type != DK_TEXT && type != DK_CATEGORY;
    return key->kind == COL_SOURCE && is_plain ? key : NULL;
}

/* The first key of the rows that `top` keeps, by a top-k of the keys alone. */
static const struct col *keys_of_result(struct dag *dag, const struct regroup *top)
{
    const struct dk_expression *input = top->inputs[0];
    const struct col *columns[ORDERING_MAX + 1];
    for (int32_t i = 0; i < top->nkeys; i++)
        columns[i] = input->columns[i];
    columns[top->nkeys] = input->columns[0];
    const struct dk_expression *keys = dag_frame(dag, input->rows, columns, top->nkeys + 1);
    struct regroup regroup = {
        .operator= & top_operator,
        .inputs = &keys,
        .ninputs = 1,
        .nkeys = top->nkeys,
        .top_k = {top->top_k.ordering, top->top_k.limit, DK_KEEP_FIRST, true},
        .drops_index = true,
    };
    return dag_output(dag, dag_operator(dag, &regroup, 1, NULL), 0, input->columns[0]);
}

/* `predicate` is over the scan, and joins its first filter. */
static void filter_scan(struct dag *dag, struct dag_node *top, const struct col *predicate)
{
    const struct rowset *rows = rowset_input(top->rows, 0);
    if (rows->kind == ROWS_SOURCE) {
        edit_filter_input(dag, top, 0, predicate);
        return;
    }
    while (rows->left->kind == ROWS_FILTER)
        rows = rows->left;
    struct col_list *conjuncts = dag_alloc(dag, sizeof(*conjuncts));
    if (!conjuncts)
        return;
    dag_append(dag, conjuncts, predicate);
    predicate_split(dag, rows->column, conjuncts);
    dag_node_of(dag, rows)->conjuncts = conjuncts;
}

static void materialize_late(struct dag *dag, struct dag_node *node)
{
    const struct regroup *top = node->rows->regroup;
    const struct col *key = scanned_key(top->inputs[0]->columns[0]);
    const struct dag_node *scan = exclusive_scan(dag, top->inputs[0]->rows);
    if (!scan || !key || !top->top_k.limit ||
        !(estimate_column(dag, key).ndistinct >= KEYS_PER_ROW_MIN * (double)top->top_k.limit) ||
        late_width(dag, top, scan) < SAVING_MIN * estimate_width(key))
        return;
    const struct col *found = keys_of_result(dag, top);
    const struct col *predicate = found ? runtime_filter_of(dag, key, found) : NULL;
    if (predicate)
        filter_scan(dag, node, predicate);
}

void rule_late_materialization(struct dag *dag)
{
    for (size_t i = 0, count = dag->nodes.count; i < count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (node->rows->regroup && node->rows->regroup->operator== & top_operator)
            materialize_late(dag, node);
    }
}
