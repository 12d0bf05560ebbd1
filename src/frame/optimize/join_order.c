/* The order of inner joins and the build side of each, by cost: dynamic programming over the
 * connected sets of inputs while these are few, else greedy. */
#include <math.h>

#include "frame/optimize/cost.h"
#include "frame/optimize/join_graph.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"

#define EXHAUSTIVE_INPUTS_MAX 10
/* The part of all pairs of rows that match if a tenth of each side has one key. */
#define SKEWED_PAIRS 0.01

/* Part of the logarithm of the rows of a set of inputs. */
struct factor {
    uint64_t inputs;
    double log;
    int32_t nkeys; /* of a class: the least `nkeys` of its columns */
};

struct search {
    struct join_graph *graph;
    struct join_tree leaves[JOIN_INPUTS_MAX];
    double base_rows[JOIN_INPUTS_MAX];    /* before filters */
    uint64_t neighbours[JOIN_INPUTS_MAX]; /* inputs that share a class of keys */
    struct factor *classes;               /* applies once for each member but the first */
    int32_t nclasses;
    struct factor *factors; /* applies to the sets that have all its inputs */
    int32_t nfactors;
};

/* ---- cardinalities ---- */

static void add_class(struct search *search, int32_t class)
{
    const struct join_graph *graph = search->graph;
    uint64_t inputs = input_bit(graph->columns[class].input);
    double domain = INFINITY;
    int32_t nkeys = graph->columns[class].nkeys;
    for (int32_t i = class + 1; i < graph->ncolumns; i++) {
        if (graph->columns[i].class != class)
            continue;
        inputs |= input_bit(graph->columns[i].input);
        nkeys = graph->columns[i].nkeys < nkeys ? graph->columns[i].nkeys : nkeys;
        domain = fmin(domain, estimate_key_domain(graph->dag, graph->columns[class].col,
                                                  graph->columns[i].col));
    }
    if (isinf(domain))
        return;
    search->classes[search->nclasses++] = (struct factor){inputs, -log(domain), nkeys};
    for (int32_t i = 0; i < graph->ninputs; i++)
        search->neighbours[i] |= inputs & input_bit(i) ? inputs : 0;
}

/* The parts of a composite key are not independent: together they have no more values than the
 * smaller input has rows. */
static void add_composite_key(struct search *search, int32_t a, int32_t b)
{
    uint64_t pair = input_bit(a) | input_bit(b);
    double excess = -log(fmin(search->base_rows[a], search->base_rows[b]));
    int nshared = 0;
    for (int32_t i = 0; i < search->nclasses; i++) {
        if ((search->classes[i].inputs & pair) != pair)
            continue;
        excess -= search->classes[i].log;
        nshared++;
    }
    if (nshared > 1 && excess > 0)
        search->factors[search->nfactors++] = (struct factor){pair, excess, 0};
}

static double rows_of_set(const struct search *search, uint64_t inputs)
{
    double sum = 0;
    for (int32_t i = 0; i < search->nfactors; i++)
        sum += search->factors[i].inputs & ~inputs ? 0 : search->factors[i].log;
    for (int32_t i = 0; i < search->nclasses; i++) {
        int nmembers = __builtin_popcountll(search->classes[i].inputs & inputs);
        sum += nmembers > 1 ? (nmembers - 1) * search->classes[i].log : 0;
    }
    return exp(fmin(fmax(sum, 0), 200));
}

/* False: the rows of an input are not known, so the order that was written is the best guess. */
static bool add_leaves(struct search *search)
{
    const struct join_graph *graph = search->graph;
    for (int32_t i = 0; i < graph->ninputs; i++) {
        double nrows = estimate_rows(graph->dag, join_input_rows(graph, i));
        if (isnan(nrows))
            return false;
        search->leaves[i] =
            (struct join_tree){.inputs = input_bit(i),
                               .nrows = nrows,
                               .cost = cost_of_aggregations(graph->dag, join_input_rows(graph, i)),
                               .npartitions = join_input_rows(graph, i)->npartitions};
        search->base_rows[i] = nrows;
        search->factors[search->nfactors++] = (struct factor){input_bit(i), log(nrows), 0};
    }
    for (int32_t i = 0; i < graph->ncolumns; i++) {
        const struct join_column *column = &graph->columns[i];
        double *base_rows = &search->base_rows[column->input];
        *base_rows = fmax(*base_rows, estimate_column(graph->dag, column->col).nrows);
        search->leaves[column->input].width += estimate_width(column->col);
    }
    return true;
}

static struct search *search_new(struct join_graph *graph)
{
    struct dag *dag = graph->dag;
    size_t nfactors = (size_t)graph->ninputs * (size_t)graph->ninputs + (size_t)graph->nfilters;
    struct search *search = dag_alloc(dag, sizeof(*search));
    struct factor *factors =
        dag_alloc(dag, (nfactors + (size_t)graph->ncolumns) * sizeof(*factors));
    if (!search || !factors)
        return NULL;
    *search = (struct search){.graph = graph, .factors = factors, .classes = factors + nfactors};
    if (!add_leaves(search))
        return NULL;
    for (int32_t i = 0; i < graph->ncolumns; i++)
        add_class(search, i);
    for (int32_t a = 0; a < graph->ninputs; a++) {
        for (int32_t b = 0; b < a; b++)
            add_composite_key(search, a, b);
    }
    for (int32_t i = 0; i < graph->nfilters; i++) {
        double selectivity = estimate_selectivity(dag, graph->filters[i].predicate);
        factors[search->nfactors++] =
            (struct factor){graph->filters[i].inputs, log(selectivity), 0};
    }
    return search;
}

/* ---- the search ---- */

static bool are_connected(const struct search *search, uint64_t a, uint64_t b)
{
    for (; a; a &= a - 1) {
        if (search->neighbours[__builtin_ctzll(a)] & b)
            return true;
    }
    return false;
}

/* The rows that a join is feared to have. The parts of a composite key are often skewed, which
 * statistics do not show. So a join on some of them, which the query does not have, may be close to
 * a cross product. */
static double feared_rows(const struct search *search, const struct join_tree *a,
                          const struct join_tree *b, double nrows)
{
    int32_t nshared = 0, nkeys = INT32_MAX;
    for (const struct factor *class = search->classes; class < search->classes + search->nclasses;
         class ++) {
        if (!(class->inputs & a->inputs) || !(class->inputs & b->inputs))
            continue;
        nshared++;
        nkeys = class->nkeys < nkeys ? class->nkeys : nkeys;
    }
    return nshared < nkeys ? fmax(nrows, a->nrows * b->nrows * SKEWED_PAIRS) : nrows;
}

/* The result has the partitions of the probe side. If these are few, it is made by few threads and
 * in large pieces. */
static double cost_of_join(const struct join_tree *probe, const struct join_tree *build,
                           double nrows)
{
    double output = nrows * (OUTPUT_COST + probe->width + build->width);
    return probe->nrows * PROBE_COST + build->nrows * (BUILD_COST + build->width) + output +
           output / probe->npartitions;
}

/* The cost of an input in a join of `nrows` rows. The other side's runtime filter lets an
 * aggregation skip the groups without a match. */
static double cost_of_input(const struct join_tree *input, const struct join_tree *other,
                            double nrows)
{
    bool is_filtered = !input->probe && other->nrows < input->nrows;
    return is_filtered ? input->cost * fmin(1, nrows / input->nrows) : input->cost;
}

/* With the cheaper build side; `b` if they are equal. */
static struct join_tree join_trees(const struct search *search, const struct join_tree *a,
                                   const struct join_tree *b, double nrows)
{
    double nfeared = feared_rows(search, a, b, nrows);
    double cost = cost_of_join(a, b, nfeared), swapped = cost_of_join(b, a, nfeared);
    const struct join_tree *probe = swapped < cost ? b : a;
    return (struct join_tree){
        .inputs = a->inputs | b->inputs,
        .nrows = nrows,
        .width = a->width + b->width,
        .cost = cost_of_input(a, b, nrows) + cost_of_input(b, a, nrows) + fmin(cost, swapped),
        .npartitions = probe->npartitions,
        .probe = probe,
        .build = swapped < cost ? a : b,
    };
}

/* `best` has the trees of all smaller sets; those that are not connected have no inputs. */
static void choose_for_set(const struct search *search, struct join_tree *best, uint64_t set)
{
    double nrows = rows_of_set(search, set);
    uint64_t lowest = set & -set, rest = set ^ lowest;
    for (uint64_t b = rest; b; b = (b - 1) & rest) {
        uint64_t a = set ^ b;
        if (!best[a].inputs || !best[b].inputs || !are_connected(search, a, b))
            continue;
        struct join_tree tree = join_trees(search, &best[a], &best[b], nrows);
        if (!best[set].inputs || tree.cost < best[set].cost)
            best[set] = tree;
    }
}

static struct join_tree *search_exhaustively(const struct search *search)
{
    uint64_t nsets = input_bit(search->graph->ninputs);
    struct join_tree *best = dag_alloc(search->graph->dag, nsets * sizeof(*best));
    if (!best)
        return NULL;
    for (uint64_t set = 1; set < nsets; set++) {
        if (set & (set - 1))
            choose_for_set(search, best, set);
        else
            best[set] = search->leaves[__builtin_ctzll(set)];
    }
    return &best[nsets - 1];
}

/* The join of two of `trees` with the smallest result; `pair` gets their positions. */
static struct join_tree smallest_join(const struct search *search, struct join_tree *const *trees,
                                      int32_t count, int32_t pair[2])
{
    struct join_tree best = {0};
    double least = 0;
    for (int32_t a = 0; a < count; a++) {
        for (int32_t b = a + 1; b < count; b++) {
            if (!are_connected(search, trees[a]->inputs, trees[b]->inputs))
                continue;
            double nrows = rows_of_set(search, trees[a]->inputs | trees[b]->inputs);
            double nfeared = feared_rows(search, trees[a], trees[b], nrows);
            if (best.inputs && nfeared >= least)
                continue;
            least = nfeared;
            best = join_trees(search, trees[a], trees[b], nrows);
            pair[0] = a;
            pair[1] = b;
        }
    }
    return best;
}

static struct join_tree *search_greedily(struct search *search)
{
    struct join_tree *trees[JOIN_INPUTS_MAX] = {NULL};
    int32_t count = search->graph->ninputs;
    for (int32_t i = 0; i < count; i++)
        trees[i] = &search->leaves[i];
    while (count > 1) {
        int32_t pair[2] = {0, 1};
        struct join_tree *joined = dag_alloc(search->graph->dag, sizeof(*joined));
        if (!joined)
            return NULL;
        *joined = smallest_join(search, trees, count, pair);
        trees[pair[0]] = joined;
        trees[pair[1]] = trees[--count];
    }
    return trees[0];
}

/* ---- the rule ---- */

struct choice {
    struct join_graph *graph;
    const struct join_tree *tree;
};

static const struct rowset *build_chosen_joins(struct dag *dag, struct dag_node *node)
{
    const struct choice *choice = node->detail;
    (void)dag;
    return join_graph_build(choice->graph, choice->tree);
}

void rule_join_order(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        struct join_graph *graph = node->detail ? NULL : join_graph_find(dag, node);
        struct search *search = graph ? search_new(graph) : NULL;
        struct choice *choice = search ? dag_alloc(dag, sizeof(*choice)) : NULL;
        if (!choice)
            continue;
        choice->graph = graph;
        choice->tree = graph->ninputs <= EXHAUSTIVE_INPUTS_MAX ? search_exhaustively(search)
                                                               : search_greedily(search);
        join_graph_claim(graph);
        edit_replace(dag, node, build_chosen_joins, choice);
    }
}
