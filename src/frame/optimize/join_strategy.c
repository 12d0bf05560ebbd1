/* The algorithm of a join. It is a broadcast hash join unless its build side is too large for the
 * memory budget. Then both sides are shuffled, and where the order is observed the rows return to
 * the positions of the probe side. */
#include <math.h>

#include "frame/ops/join/join.h"
#include "frame/optimize/required.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"

#define HASH_ENTRY_NBYTES 24
/* A build side that turns out too large costs far more than a needless shuffle. */
#define ESTIMATE_MARGIN 4

/* A hash table of more than half the budget would leave little for all else. */
static bool is_too_large(struct dag *dag, const struct dk_expression *build)
{
    int64_t budget = memory_use(dag->dk->memory).budget;
    double width = HASH_ENTRY_NBYTES, most = (double)build->rows->nrows;
    for (int32_t i = 0; i < build->ncolumns; i++)
        width += dag_uses(dag, build->columns[i]) ? estimate_width(build->columns[i]) : 0;
    double limit = (double)budget / 2 / width;
    return budget && most > limit && !(ESTIMATE_MARGIN * estimate_rows(dag, build->rows) <= limit);
}

/* ---- the shuffle ---- */

static const struct col row_position = {.type = DK_INT64, .text = "row position"};

/* `frame` with one more column, the position of each row. */
static const struct dk_expression *add_positions(struct dag *dag, const struct dk_expression *frame)
{
    int32_t count = frame->ncolumns + 1;
    int32_t *places = dag_alloc(dag, (size_t)count * sizeof(*places));
    for (int32_t i = 0; places && i < count; i++)
        places[i] = i < frame->ncolumns ? i : NOT_OF_INPUT;
    struct regroup regroup = {
        .operator= & row_positions_operator,
        .inputs = &frame,
        .ninputs = 1,
        .places = places,
        .nplaces = count,
    };
    const struct rowset *rows = dag_operator(dag, &regroup, frame->rows->npartitions, frame->rows);
    struct col_list columns = {0};
    for (int32_t i = 0; i < count; i++) {
        const struct col *like = i < frame->ncolumns ? frame->columns[i] : &row_position;
        dag_append(dag, &columns, dag_output(dag, rows, i, like));
    }
    return dag_frame(dag, rows, columns.items, columns.count);
}

/* The shuffle takes one key away, so there have to be two. */
static const struct dk_expression *repeat_key(struct dag *dag, const struct dk_expression *frame)
{
    struct col_list columns = {0};
    if (!frame)
        return NULL;
    for (int32_t i = -1; i < frame->ncolumns; i++)
        dag_append(dag, &columns, frame->columns[i < 0 ? 0 : i]);
    return dag_frame(dag, frame->rows, columns.items, columns.count);
}

/* The join of `node` by a shuffle. With `has_positions`, those of the probe side are one more
 * output. */
static const struct rowset *shuffle_join(struct dag *dag, struct dag_node *node, bool has_positions)
{
    struct regroup regroup = *node->rows->regroup;
    int32_t probe = join_of(&regroup).probe;
    const struct dk_expression *inputs[2] = {rewrite_input(dag, node, 0),
                                             rewrite_input(dag, node, 1)};
    int32_t *places = dag_alloc(dag, ((size_t)regroup.nplaces + 2) * sizeof(*places));
    if (!places || !inputs[0] || !inputs[1])
        return NULL;
    int32_t left = inputs[0]->rows->npartitions, right = inputs[1]->rows->npartitions;
    for (int32_t i = 0; i < regroup.nplaces; i++)
        places[i] = regroup.places[i];
    if (has_positions) {
        places[regroup.nplaces + probe] = inputs[probe]->ncolumns - 1;
        places[regroup.nplaces + 1 - probe] = NOT_OF_INPUT;
        regroup.nplaces += 2;
        inputs[probe] = add_positions(dag, inputs[probe]);
    }
    for (int32_t side = 0; side < 2; side++)
        inputs[side] = repeat_key(dag, inputs[side]);
    regroup.operator= & exchange_join_operator;
    regroup.inputs = inputs;
    regroup.nkeys = 2;
    regroup.places = places;
    regroup.join.is_shuffled = true;
    bool has_index = !node->rows->numbered && !operator_numbers_rows(node->rows);
    return dag_operator(dag, &regroup, left > right ? left : right, has_index ? node->rows : NULL);
}

/* Sorts the rows of `joined` back by their last output. */
static const struct rowset *restore_order(struct dag *dag, const struct dag_node *node,
                                          const struct rowset *joined)
{
    int32_t count = node->rows->regroup->nplaces / 2;
    const struct col **columns = dag_alloc(dag, ((size_t)count + 1) * sizeof(*columns));
    if (!columns || !joined)
        return NULL;
    for (int32_t i = 0; i <= count; i++)
        columns[i] = dag_output(dag, joined, count, &row_position);
    for (int32_t i = 0; i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        if (output->kind == COL_SOURCE)
            columns[1 + output->number] = dag_output(dag, joined, output->number, output);
    }
    const struct dk_expression *input = dag_frame(dag, joined, columns, count + 1);
    const int64_t renumbers = joined->numbered;
    struct regroup regroup = {
        .operator= & restore_order_operator,
        .inputs = &input,
        .ninputs = 1,
        .nkeys = 1,
        .numbers = &renumbers,
        .nnumbers = 1,
    };
    return dag_operator(dag, &regroup, node->rows->npartitions,
                        node->rows->numbered ? NULL : node->rows);
}

static const struct rowset *replace_by_shuffle(struct dag *dag, struct dag_node *node)
{
    int32_t probe = join_of(node->rows->regroup).probe;
    bool is_ordered = required_of_input(node->rows, node->required, probe) & REQUIRES_ORDER;
    const struct rowset *rows = shuffle_join(dag, node, is_ordered);
    if (is_ordered)
        rows = restore_order(dag, node, rows);
    rewrite_outputs(dag, node, rows);
    return rows;
}

void rule_join_strategy(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (operator_kind_of(node->rows) != OPERATOR_JOIN)
            continue;
        struct join join = join_of(node->rows->regroup);
        if (!join.is_shuffled && !join.has_ranges &&
            is_too_large(dag, node->rows->regroup->inputs[1 - join.probe]))
            edit_replace(dag, node, replace_by_shuffle, NULL);
    }
}
