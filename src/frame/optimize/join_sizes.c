/* How many tasks the output of a join gets. Keys that repeat on both sides multiply rows, and
 * statistics seldom show that. So on workers with memory limits and in a stream, a join that may
 * multiply rows gets spare tasks, as do the shuffles after it. These divide the real rows among
 * them. */
#include <math.h>

#include "column/kernels/join/join_table.h"
#include "column/nullable.h"
#include "column/table.h"
#include "frame/ops/distinct/distinct.h"
#include "frame/ops/index/set_index.h"
#include "frame/ops/join/join.h"
#include "frame/ops/sort/adaptive_partitions.h"
#include "frame/optimize/partitioning.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"
#include "frame/persisted.h"
#include "io/table.h"

#define TASKS_PER_THREAD 4
/* A join that needs more is taken for a mistake, which its tasks refuse before they fill disks. */
#define JOIN_TASKS_MAX       65536
#define LOCAL_JOIN_TASKS_MAX 1024
/* A hash table of so many keys takes about a millisecond. */
#define FEW_KEYS 131072
/* A primary key has at least one of so many integers in its range. */
#define KEY_GAPS_MAX 16

/* ---- joins that multiply rows ---- */

/* A filter may leave one row of each key. */
static bool is_unfiltered_source(const struct rowset *rows)
{
    for (; followed_rows(rows); rows = followed_rows(rows))
        if (rows->kind == ROWS_FILTER && !is_call_of(rows->column, FUNCTION_RUNTIME_FILTER))
            return false;
    return rows->kind == ROWS_SOURCE;
}

static bool is_of_known_size(const struct rowset *rows)
{
    rows = rows_before_filters(rows);
    return rows->kind == ROWS_SOURCE && !persisted_rows_are_guessed(rows->source);
}

/* Needless pieces cost tasks, so unlike estimate_rows() this errs on the low side. It trusts
 * only the statistics of sources.   0: the statistics do not show that rows multiply. */
static double estimate_multiplied_rows(struct dag *dag, const struct regroup *regroup)
{
    int32_t side = join_of(regroup).probe;
    const struct dk_expression *probe = regroup->inputs[side], *build = regroup->inputs[!side];
    if (!is_of_known_size(probe->rows) || !is_of_known_size(build->rows) ||
        !is_unfiltered_source(build->rows))
        return 0;
    double nprobe = estimate_rows(dag, probe->rows), nbuild = estimate_rows(dag, build->rows);
    double nkeys = fmax(estimate_column(dag, probe->columns[0]).ndistinct,
                        estimate_column(dag, build->columns[0]).ndistinct);
    double nrows = nprobe * nbuild / fmax(nkeys, 1);
    return nrows > join_unmultiplied_rows(nprobe, nbuild) ? nrows : 0;
}

/* ---- joins that do not ---- */

static bool is_unique_in_table(struct dag *dag, const dk_table *table, int32_t column)
{
    struct join_table keys;
    if (table->nrows > FEW_KEYS || table->columns[column]->view.type == DK_CATEGORY)
        return false;
    if (join_table_build(dag->dk->memory, &table->columns[column], 1,
                         &(struct join_build_options){0}, &keys, NULL) != DK_OK) {
        dag->status = DK_ENOMEM;
        return false;
    }
    bool is_unique = !keys.starts;
    join_table_deinit(&keys);
    return is_unique;
}

static bool is_unique(struct dag *dag, const struct col *key)
{
    const struct rowset *rows = key->rows;
    if (key->kind == COL_TAKE || key->kind == COL_CARRIED)
        return is_unique(dag, key->a);
    if (is_call_of(key, FUNCTION_WORDS))
        return is_unique(dag, key->inputs[0]);
    if (key->kind == COL_INDEX && rows->regroup && only_sets_index(rows->regroup))
        return is_unique(dag, rows->regroup->inputs[0]->columns[0]);
    if (key->kind == COL_INDEX)
        return rows->kind == ROWS_GROUP;
    if (key->kind != COL_SOURCE || !rows)
        return false;
    if (rows->source && table_of_source(rows->source))
        return is_unique_in_table(dag, table_of_source(rows->source), key->number);
    if (rows->regroup && rows->regroup->operator== & distinct_operator)
        return rows->regroup->nkeys == 1 && distinct_key_of(rows->regroup, key->number) == 0;
    enum operator_kind kind = operator_kind_of(rows);
    bool keeps_rows = kind == OPERATOR_RESET_INDEX || kind == OPERATOR_SORT || is_split_out(rows);
    const struct col *input = keeps_rows ? operator_input_of(key, 0) : NULL;
    return input && is_unique(dag, input);
}

/* The range of a pandas column is that of a sample, so it is a little short. */
static bool looks_like_primary_key(struct dag *dag, const struct col *key)
{
    struct column_statistics known = estimate_column(dag, key);
    return type_is_integer(type_plain(key->type)) && key->rows &&
           known.ndistinct >= 0.9 * fmax(known.nrows, estimate_rows(dag, key->rows)) &&
           known.max - known.min < KEY_GAPS_MAX * known.nrows;
}

bool join_keys_look_unique(struct dag *dag, const struct regroup *regroup, int32_t side)
{
    struct join join = join_of(regroup);
    for (int32_t i = 0; i < join.nkeys; i++)
        if (looks_like_primary_key(dag, join.keys[side][i]) || is_unique(dag, join.keys[side][i]))
            return true;
    return regroup->join.is_unique[side];
}

/* ---- rows that only stream ---- */

/* A key that is one column has no more values than its side has rows. */
static bool is_small_aggregation(struct dag *dag, const struct dag_node *node)
{
    const struct col *key = node->rows->column;
    for (int32_t i = 0; i < node->aggregates.count; i++)
        if (aggregate_keeps_values(node->aggregates.items[i]))
            return false;
    if (node->rows->kind != ROWS_GROUP)
        return node->rows->kind == ROWS_REDUCE;
    struct column_statistics known = estimate_column(dag, key);
    return key->kind != COL_CALL ||
           known.ndistinct <
               fmin(known.nrows, target_task_nbytes(dag->target) / estimate_width(key));
}

static bool streams_input(const struct rowset *rows, int32_t input)
{
    if (operator_kind_of(rows) != OPERATOR_JOIN)
        return rows->kind == ROWS_FILTER;
    return !rows->regroup->join.is_shuffled && input == join_of(rows->regroup).probe;
}

static bool is_held(struct dag *dag, const struct rowset *rows);

static bool has_holder(struct dag *dag, const struct rowset *rows)
{
    for (size_t i = 0; i < dag->nroots; i++)
        if (dag->roots[i].frame->rows == rows)
            return true;
    for (size_t i = 0; i < dag->nodes.count; i++) {
        const struct dag_node *user = dag_node_at(dag, i);
        for (int32_t k = 0; k < rowset_ninputs(user->rows); k++)
            if (rowset_input(user->rows, k) == rows &&
                (streams_input(user->rows, k) ? is_held(dag, user->rows)
                                              : !is_small_aggregation(dag, user)))
                return true;
    }
    return false;
}

/* False: the rows end in small aggregations, so they take no room however many they are. */
static bool is_held(struct dag *dag, const struct rowset *rows)
{
    static const bool answers[] = {false, true};
    const bool *known = node_map_get(&dag->map, rows, TAG_HELD);
    if (!known) {
        known = &answers[has_holder(dag, rows)];
        dag_remember(dag, rows, TAG_HELD, known);
    }
    return *known;
}

/* ---- rows that end in one table ---- */

static bool has_all_rows_of(const struct rowset *rows, const struct rowset *joined)
{
    while (rows && rows != joined && rows->kind != ROWS_FILTER) {
        enum operator_kind kind = operator_kind_of(rows);
        for (int32_t i = 1; kind == OPERATOR_CONCAT && i < rowset_ninputs(rows); i++)
            if (has_all_rows_of(rowset_input(rows, i), joined))
                return true;
        if (kind == OPERATOR_JOIN)
            rows = rowset_input(rows, join_of(rows->regroup).probe);
        else
            rows = kind == OPERATOR_SORT || kind == OPERATOR_CONCAT ? rowset_input(rows, 0)
                                                                    : followed_rows(rows);
    }
    return rows == joined;
}

/* Pieces save nothing then, and would hide from the join that its rows cannot fit. */
static bool is_gathered_locally(const struct dag *dag, const struct rowset *joined)
{
    for (size_t i = 0; i < dag->nroots && !dag->target->is_cluster && !dag->target->is_streamed;
         i++) {
        const struct plan_root *root = &dag->roots[i];
        if (!(root->required & REQUIRES_PARTITIONS) && !root->limit &&
            has_all_rows_of(root->frame->rows, joined))
            return true;
    }
    return false;
}

/* ---- the rule ---- */

static double width_of_output(const struct dag_node *node)
{
    double width = sizeof(int64_t);
    for (int32_t i = 0; i < node->outputs.count; i++)
        width += estimate_width(node->outputs.items[i]);
    return width;
}

/* Joins that probe with the output keep its rows together, and add columns to them. */
static double find_widest_use(const struct dag *dag, const struct dag_node *node)
{
    double widest = 0;
    for (size_t i = 0; i < dag->nodes.count; i++) {
        const struct rowset *rows = dag_node_at(dag, i)->rows;
        while (rows != node->rows && operator_kind_of(rows) == OPERATOR_JOIN)
            rows = rows_before_filters(rowset_input(rows, join_of(rows->regroup).probe));
        if (rows == node->rows)
            widest = fmax(widest, width_of_output(dag_node_at(dag, i)));
    }
    return widest;
}

/* Of a cross join. */
static double count_pairs(struct dag *dag, const struct rowset *joined)
{
    return bound_rows(dag, rowset_input(joined, 0)) * bound_rows(dag, rowset_input(joined, 1));
}

static bool may_need_pieces(struct dag *dag, const struct dag_node *node)
{
    const struct rowset *rows = node->rows;
    if (operator_kind_of(rows) != OPERATOR_JOIN || !join_has_matches(rows->regroup))
        return false;
    if (!dag->target->is_cluster && (is_gathered_locally(dag, rows) || !is_held(dag, rows)))
        return false;
    double nbytes = count_pairs(dag, rows) * width_of_output(node);
    return nbytes > SHUFFLED_TASKS_MIN * TARGET_SMALL_NBYTES && target_makes_pieces(dag->target);
}

/* For rows that no statistic shows. Counting matches takes a second hash table, so a local plan
 * lets its partitions spill instead, unless it is a stream whose joins cannot pause. */
static double count_spare_tasks(struct dag *dag, const struct dag_node *node)
{
    const struct regroup *regroup = node->rows->regroup;
    double count = dag->target->has_spare_pieces
                       ? SPARE_PIECES_MAX
                       : (double)TASKS_PER_THREAD * target_shape(dag->target)->nthreads;
    if (count < 1 || !(regroup->join.is_shuffled || is_held(dag, node->rows)) ||
        join_keys_look_unique(dag, regroup, 0) || join_keys_look_unique(dag, regroup, 1))
        return 0;
    return fmin(count, SPARE_PIECES_MAX);
}

/* A broadcast join counts matches in a hash table of its own, which costs too much for a small
 * probe side. */
static bool can_spread(struct dag *dag, const struct rowset *joined,
                       const struct join_output *output)
{
    struct join join = join_of(joined->regroup);
    bool has_pieces = output->ntasks / joined->npartitions >= SHUFFLED_TASKS_MIN;
    if (join.is_shuffled || join.has_ranges)
        return has_pieces;
    double nprobe = estimate_rows(dag, rowset_input(joined, join.probe));
    double nbuild = estimate_rows(dag, rowset_input(joined, !join.probe));
    return has_pieces && (output->nrows || nbuild <= fmax(FEW_TIMES * nprobe, FEW_KEYS));
}

static const struct rowset *replace_by_sized_join(struct dag *dag, struct dag_node *node)
{
    struct regroup regroup = *node->rows->regroup;
    const struct dk_expression *inputs[] = {rewrite_input(dag, node, 0),
                                            rewrite_input(dag, node, 1)};
    regroup.inputs = inputs;
    regroup.join.output = *(const struct join_output *)node->detail;
    return rewrite_operator(dag, node, regroup);
}

static void size_join(struct dag *dag, struct dag_node *node)
{
    struct join_output *output = dag_alloc(dag, sizeof(*output));
    double task_rows = ceil(target_task_nbytes(dag->target) / find_widest_use(dag, node));
    double nrows = estimate_multiplied_rows(dag, node->rows->regroup);
    bool has_one_disk = !dag->target->is_cluster && !dag->target->is_streamed;
    if (!output || nrows > (has_one_disk ? LOCAL_JOIN_TASKS_MAX : JOIN_TASKS_MAX) * task_rows)
        return;
    double spare = fmin(count_spare_tasks(dag, node), count_pairs(dag, node->rows) / task_rows);
    double ntasks = ceil(fmax(nrows / task_rows, spare));
    output->task_nrows = (int64_t)task_rows;
    if (ntasks >= SHUFFLED_TASKS_MIN) {
        output->nrows = (int64_t)nrows;
        output->ntasks = (int32_t)ntasks;
        output->may_spread = can_spread(dag, node->rows, output);
    }
    if (dag->target->is_cluster || output->may_spread)
        edit_replace(dag, node, replace_by_sized_join, output);
}

void rule_join_sizes(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++)
        if (may_need_pieces(dag, dag_node_at(dag, i)))
            size_join(dag, dag_node_at(dag, i));
}
