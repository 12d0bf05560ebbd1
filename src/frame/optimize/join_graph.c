#include "frame/optimize/join_graph.h"

#include <string.h>

#include "column/kernels/sort/row_key.h"
#include "frame/ops/join/join.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/rewrite.h"

/* ---- inputs ---- */

static bool is_free_join(const struct dag_node *node)
{
    if (operator_kind_of(node->rows) != OPERATOR_JOIN || node->required)
        return false;
    struct join join = join_of(node->rows->regroup);
    return join.how == HOW_INNER && !join.validates && !join.is_shuffled && !join.has_ranges;
}

/* Whether `rows` are such a join, perhaps filtered, that can vanish in a larger graph. */
static bool can_dissolve(const struct dag *dag, const struct rowset *rows)
{
    const struct dag_node *node = dag_node_of(dag, rows);
    if (node->nconsumers > 1 || node->is_pinned)
        return false;
    return rows->kind == ROWS_FILTER ? can_dissolve(dag, rows->left) : is_free_join(node);
}

/* `*njoins` more joins may be added. */
static void add_inputs(struct join_graph *graph, const struct rowset *join, int32_t *njoins)
{
    for (int32_t side = 0; side < 2; side++) {
        const struct rowset *rows = rowset_input(join, side);
        if (!*njoins || !can_dissolve(graph->dag, rows)) {
            graph->inputs[graph->ninputs++] = (struct join_input){join, side};
            continue;
        }
        for (--*njoins; rows->kind == ROWS_FILTER; rows = rows->left)
            predicate_split(graph->dag, rows->column, &graph->predicates);
        add_inputs(graph, rows, njoins);
    }
}

/* -1: that side is a join of the graph. */
static int32_t find_input(const struct join_graph *graph, const struct rowset *join, int32_t side)
{
    int32_t i = graph->ninputs - 1;
    while (i >= 0 && (graph->inputs[i].join != join || graph->inputs[i].side != side))
        i--;
    return i;
}

/* ---- columns ---- */

/* The number of a column, which is added if need be; 0 after a failure. */
static int32_t column_number(struct join_graph *graph, int32_t input, const struct col *col)
{
    int32_t count = graph->ncolumns;
    for (int32_t i = 0; i < count; i++) {
        if (graph->columns[i].col == col && graph->columns[i].input == input)
            return i;
    }
    if (!(count & (count - 1))) { /* the room doubles */
        struct join_column *more = dag_alloc(graph->dag, (size_t)(2 * count + 1) * sizeof(*more));
        if (!more)
            return 0;
        if (count)
            memcpy(more, graph->columns, (size_t)count * sizeof(*more));
        graph->columns = more;
    }
    graph->columns[count] = (struct join_column){input, col, count, 0};
    return graph->ncolumns++;
}

/* Follows `*col` down through filters and joins. Returns the input that it comes from, or -1 if it
 * is computed between the joins. */
static int32_t trace_column(const struct join_graph *graph, const struct col **col)
{
    int32_t input = -1;
    while (input < 0 && ((*col)->kind == COL_TAKE || (*col)->kind == COL_SOURCE)) {
        if ((*col)->kind == COL_TAKE) {
            *col = (*col)->a;
            continue;
        }
        int32_t side = operator_input_of(*col, 0) ? 0 : 1;
        input = find_input(graph, (*col)->rows, side);
        *col = operator_input_of(*col, side);
    }
    return input;
}

/* Adds the columns that `col`, which is over a join or filter of the graph, is made of. Returns the
 * inputs that these belong to. */
static uint64_t add_columns(struct join_graph *graph, const struct col *col)
{
    int32_t input = trace_column(graph, &col);
    if (input >= 0) {
        column_number(graph, input, col);
        return input_bit(input);
    }
    const uint64_t *known = node_map_get(&graph->dag->map, col, graph->tag);
    if (known)
        return *known;
    uint64_t *inputs = dag_alloc(graph->dag, sizeof(*inputs));
    if (!inputs || !col->rows)
        return 0;
    graph->is_refused |= !col_is_movable(col);
    for (int32_t i = 0; i < col->ninputs && !graph->is_refused; i++)
        *inputs |= add_columns(graph, col->inputs[i]);
    dag_remember(graph->dag, col, graph->tag, inputs);
    return *inputs;
}

/* ---- keys ---- */

static const struct col *column_of_input(struct mapping *mapping, const struct col *col)
{
    return trace_column(mapping->self, &col) >= 0 ? col : mapping_apply(mapping, col);
}

/* The number of the column that is `key`. One that is computed between the joins has to come from
 * a single input. */
static int32_t add_key(struct join_graph *graph, const struct rowset *join, int32_t side,
                       const struct col *key)
{
    int32_t input = find_input(graph, join, side);
    if (input >= 0)
        return column_number(graph, input, key);
    uint64_t inputs = add_columns(graph, key);
    graph->is_refused |= __builtin_popcountll(inputs) != 1;
    if (graph->is_refused)
        return 0;
    input = __builtin_ctzll(inputs);
    struct mapping mapping = {
        .dag = graph->dag,
        .rows = join_input_rows(graph, input),
        .leaf = column_of_input,
        .self = graph,
    };
    return column_number(graph, input, mapping_apply(&mapping, key));
}

static void unite_classes(struct join_graph *graph, int32_t a, int32_t b)
{
    int32_t low = graph->columns[a].class, high = graph->columns[b].class;
    if (low > high) {
        low = high;
        high = graph->columns[a].class;
    }
    for (int32_t i = 0; i < graph->ncolumns; i++) {
        if (graph->columns[i].class == high)
            graph->columns[i].class = low;
    }
}

static void note_key(struct join_column *column, int32_t nkeys)
{
    if (!column->nkeys || nkeys < column->nkeys)
        column->nkeys = nkeys;
}

static void add_keys(struct join_graph *graph, const struct rowset *rows)
{
    struct join join = join_of(rows->regroup);
    for (int32_t i = 0; i < join.nkeys; i++) {
        int32_t left = add_key(graph, rows, 0, join.keys[0][i]);
        int32_t right = add_key(graph, rows, 1, join.keys[1][i]);
        if (graph->is_refused || graph->dag->status != DK_OK)
            return;
        unite_classes(graph, left, right);
        note_key(&graph->columns[left], join.nkeys);
        note_key(&graph->columns[right], join.nkeys);
    }
    for (int32_t side = 0; side < 2; side++) {
        if (find_input(graph, rows, side) < 0)
            add_keys(graph, rowset_source(rowset_input(rows, side)));
    }
}

/* A join compares one column of a class on each side, so two of one input would go unchecked. */
static bool has_class_twice(const struct join_graph *graph)
{
    for (int32_t i = 0; i < graph->ncolumns; i++) {
        const struct join_column *column = &graph->columns[i];
        for (int32_t k = column->class; k < i; k++) {
            if (graph->columns[k].class == column->class &&
                graph->columns[k].input == column->input)
                return true;
        }
    }
    return false;
}

/* ---- the graph ---- */

static struct join_graph *collect_graph(struct dag *dag, struct dag_node *top, int32_t njoins)
{
    struct join_graph *graph = dag_alloc(dag, sizeof(*graph));
    if (!graph)
        return NULL;
    graph->dag = dag;
    graph->top = top;
    graph->tag = TAG_MAPPINGS + dag->nmappings++;
    add_inputs(graph, top->rows, &njoins);
    add_keys(graph, top->rows);
    for (int32_t i = 0; i < top->outputs.count; i++)
        add_columns(graph, top->outputs.items[i]);
    graph->filters = dag_alloc(dag, (size_t)graph->predicates.count * sizeof(*graph->filters));
    for (int32_t i = 0; graph->filters && i < graph->predicates.count; i++) {
        const struct col *predicate = graph->predicates.items[i];
        uint64_t inputs = add_columns(graph, predicate);
        graph->filters[graph->nfilters++] = (struct join_filter){predicate, inputs ? inputs : 1};
    }
    return dag->status != DK_OK || graph->is_refused || has_class_twice(graph) ? NULL : graph;
}

/* A join that cannot be part of a larger graph can still swap its sides. */
struct join_graph *join_graph_find(struct dag *dag, struct dag_node *top)
{
    if (!is_free_join(top))
        return NULL;
    struct join_graph *graph = collect_graph(dag, top, JOIN_INPUTS_MAX - 2);
    return graph ? graph : collect_graph(dag, top, 0);
}

static void claim_joins(struct join_graph *graph, const struct rowset *join)
{
    dag_node_of(graph->dag, join)->detail = graph;
    for (int32_t side = 0; side < 2; side++) {
        if (find_input(graph, join, side) < 0)
            claim_joins(graph, rowset_source(rowset_input(join, side)));
    }
}

void join_graph_claim(struct join_graph *graph)
{
    claim_joins(graph, graph->top->rows);
}

/* ---- the new joins ---- */

/* The rows of a subtree, and the columns of the graph over them: NULL for those of other inputs.
 * All are passed on, as lowering drops those that nobody uses. */
struct relation {
    struct join_graph *graph;
    const struct rowset *rows;
    const struct col **columns;
};

static const struct col *column_of_relation(struct mapping *mapping, const struct col *col)
{
    const struct relation *relation = mapping->self;
    int32_t input = trace_column(relation->graph, &col);
    if (input >= 0)
        return relation->columns[column_number(relation->graph, input, col)];
    return mapping_apply(mapping, col);
}

/* From expressions over the joins and filters of the old DAG to `relation`. */
static const struct col *relation_column(struct relation *relation, const struct col *col)
{
    struct mapping mapping = {
        .dag = relation->graph->dag,
        .rows = relation->rows,
        .leaf = column_of_relation,
        .self = relation,
    };
    return mapping_apply(&mapping, col);
}

static bool covers(const struct join_tree *tree, uint64_t inputs)
{
    return tree && !(inputs & ~tree->inputs);
}

/* Each predicate is applied as soon as all its inputs are joined. */
static void filter_relation(struct relation *relation, const struct join_tree *tree)
{
    const struct join_graph *graph = relation->graph;
    struct col_list predicates = {0};
    for (int32_t i = 0; i < graph->nfilters; i++) {
        uint64_t inputs = graph->filters[i].inputs;
        if (covers(tree, inputs) && !covers(tree->probe, inputs) && !covers(tree->build, inputs))
            dag_add_once(graph->dag, &predicates,
                         relation_column(relation, graph->filters[i].predicate));
    }
    relation->rows = predicates_apply(graph->dag, relation->rows, &predicates);
    struct mapping mapping = mapping_through_filters(graph->dag, relation->rows);
    for (int32_t i = 0; predicates.count && i < graph->ncolumns; i++) {
        if (relation->columns[i])
            relation->columns[i] = mapping_apply(&mapping, relation->columns[i]);
    }
}

static const struct col *member_of_class(const struct relation *relation, int32_t class)
{
    for (int32_t i = class; i < relation->graph->ncolumns; i++) {
        if (relation->columns[i] && relation->graph->columns[i].class == class)
            return relation->columns[i];
    }
    return NULL;
}

/* One column of each class that `other` has, too, as one key. */
static const struct col *relation_key(const struct relation *relation, const struct relation *other)
{
    struct dag *dag = relation->graph->dag;
    const struct col *parts[ROW_KEY_MAX] = {NULL};
    int32_t count = 0;
    for (int32_t i = 0; i < relation->graph->ncolumns; i++) {
        const struct col *part = member_of_class(relation, i);
        if (!part || !member_of_class(other, i))
            continue;
        if (count == ROW_KEY_MAX) {
            parts[0] = dag_call(dag, "row_key_with_missing", DK_TEXT, parts, count);
            count = 1;
        }
        parts[count++] = part;
    }
    return count > 1 ? dag_call(dag, "row_key_with_missing", DK_TEXT, parts, count) : parts[0];
}

/* Also writes the places of that side. */
static const struct dk_expression *join_side(const struct relation sides[2], int32_t side,
                                             int32_t *places)
{
    const struct join_graph *graph = sides[side].graph;
    struct col_list columns = {0};
    dag_append(graph->dag, &columns, relation_key(&sides[side], &sides[1 - side]));
    for (int32_t i = 0; i < graph->ncolumns; i++) {
        places[2 * i + side] = sides[side].columns[i] ? columns.count - 1 : NOT_OF_INPUT;
        if (sides[side].columns[i])
            dag_append(graph->dag, &columns, sides[side].columns[i]);
    }
    return dag_frame(graph->dag, sides[side].rows, columns.items, columns.count);
}

static void join_relations(const struct relation sides[2], struct relation *out)
{
    struct dag *dag = out->graph->dag;
    int32_t ncolumns = out->graph->ncolumns;
    int32_t *places = dag_alloc(dag, 2 * (size_t)ncolumns * sizeof(*places));
    if (!places)
        return;
    const struct dk_expression *inputs[2] = {join_side(sides, 0, places),
                                             join_side(sides, 1, places)};
    struct regroup regroup = {
        .operator= & join_operator,
        .inputs = inputs,
        .ninputs = 2,
        .nkeys = 1,
        .places = places,
        .nplaces = 2 * ncolumns,
        .join = {.how = HOW_INNER, .labels = LABELS_NUMBERS},
        .drops_index = true,
    };
    out->rows = dag_operator(dag, &regroup, sides[0].rows->npartitions, NULL);
    for (int32_t i = 0; i < ncolumns; i++) {
        const struct col *like = sides[0].columns[i] ? sides[0].columns[i] : sides[1].columns[i];
        out->columns[i] = like ? dag_output(dag, out->rows, i, like) : NULL;
    }
}

static void rewrite_graph_input(struct relation *out, int32_t input)
{
    const struct join_graph *graph = out->graph;
    out->rows = rewrite_rows(graph->dag, join_input_rows(graph, input));
    for (int32_t i = 0; i < graph->ncolumns; i++) {
        if (graph->columns[i].input == input)
            out->columns[i] = rewrite_column(graph->dag, graph->columns[i].col);
    }
}

static bool build_relation(struct join_graph *graph, const struct join_tree *tree,
                           struct relation *out)
{
    struct relation sides[2];
    *out = (struct relation){.graph = graph};
    out->columns = dag_alloc(graph->dag, (size_t)graph->ncolumns * sizeof(*out->columns));
    if (!out->columns)
        return false;
    if (!tree->probe)
        rewrite_graph_input(out, __builtin_ctzll(tree->inputs));
    else if (build_relation(graph, tree->probe, &sides[0]) &&
             build_relation(graph, tree->build, &sides[1]))
        join_relations(sides, out);
    filter_relation(out, tree);
    return out->rows && graph->dag->status == DK_OK;
}

const struct rowset *join_graph_build(struct join_graph *graph, const struct join_tree *tree)
{
    const struct col_list *outputs = &graph->top->outputs;
    struct relation relation;
    if (!build_relation(graph, tree, &relation))
        return NULL;
    for (int32_t i = 0; i < outputs->count; i++)
        rewrite_output(graph->dag, outputs->items[i],
                       relation_column(&relation, outputs->items[i]));
    return relation.rows;
}
