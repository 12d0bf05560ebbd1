/* A filter over a cross join cannot enter it while something has to see all pairs: a call that may
 * fail, or an index that numbers them. These two rules compute both from the sides instead. */
#include "column/functions/translated.h"
#include "column/nullable.h"
#include "frame/expr/build.h"
#include "frame/ops/join/join.h"
#include "frame/optimize/cross_joins.h"
#include "frame/optimize/partitioning.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"

/* With one row on a side, the pairs are no more than the rows of the other. */
static bool multiplies_rows(struct dag *dag, const struct rowset *join)
{
    return !(estimate_rows(dag, rowset_input(join, 0)) < 2) &&
           !(estimate_rows(dag, rowset_input(join, 1)) < 2);
}

/* The cross join whose only consumer is `filter`; NULL: there is none. */
static struct dag_node *cross_join_below(struct dag *dag, const struct rowset *filter)
{
    if (filter->kind != ROWS_FILTER || !is_cross_join(filter->left) || dag->has_carried)
        return NULL;
    struct dag_node *node = dag_node_of(dag, filter->left);
    return node->nconsumers == 1 && multiplies_rows(dag, node->rows) ? node : NULL;
}

/* The number of `counted` rows, in each of `rows`. */
static const struct col *count_over(struct dag *dag, const struct rowset *counted,
                                    const struct rowset *rows)
{
    const struct rowset reduced = {.kind = ROWS_REDUCE,
                                   .npartitions = 1,
                                   .index_type = DK_INT64,
                                   .numbered = true,
                                   .is_reduced = true,
                                   .left = counted};
    struct col col = {.kind = COL_AGGREGATE, .type = DK_INT64, .number = AGG_SIZE};
    col.rows = dag_rows(dag, &reduced);
    col = (struct col){.kind = COL_SCALAR, .type = DK_INT64, .rows = rows, .a = dag_col(dag, &col)};
    return dag_col(dag, &col);
}

static const struct col *call_of_two(struct dag *dag, const char *function, dk_type type,
                                     const struct col *a, const struct col *b)
{
    return dag_call(dag, function, type, (const struct col *[]){a, b}, 2);
}

/* ---- a join with further outputs ---- */

struct widened_join {
    const struct rowset *rows[2];
    struct col_list columns[2];
    int32_t *places;
    int32_t nplaces;
};

/* There is room for `nmore` outputs. */
static struct widened_join widen_join(struct dag *dag, const struct regroup *old, int32_t nmore)
{
    struct widened_join join = {.nplaces = old->nplaces};
    join.places = dag_alloc(dag, (size_t)(old->nplaces + 2 * nmore) * sizeof(*join.places));
    for (int32_t i = 0; join.places && i < old->nplaces; i++)
        join.places[i] = old->places[i];
    return join;
}

static void add_output(struct dag *dag, struct widened_join *join, int32_t side,
                       const struct col *col)
{
    if (!join->places)
        return;
    join->places[join->nplaces + side] = join->columns[side].count - 1;
    join->places[join->nplaces + 1 - side] = NOT_OF_INPUT;
    join->nplaces += 2;
    dag_append(dag, &join->columns[side], col);
}

static const struct rowset *finish_join(struct dag *dag, const struct dag_node *node,
                                        const struct widened_join *join, bool has_index)
{
    struct regroup regroup = *node->rows->regroup;
    const struct dk_expression *inputs[2];
    for (int32_t side = 0; side < 2; side++)
        inputs[side] =
            dag_frame(dag, join->rows[side], join->columns[side].items, join->columns[side].count);
    regroup.inputs = inputs;
    regroup.places = join->places;
    regroup.nplaces = join->nplaces;
    regroup.drops_index = true;
    return dag_operator(dag, &regroup, node->rows->npartitions, has_index ? node->rows : NULL);
}

/* ---- calls ---- */

static bool is_elementwise(const struct col *call)
{
    return !call->function->gives_positions && !function_is_call_where(call->function) &&
           type_plain(call->type) != DK_CATEGORY && has_no_subquery(call);
}

/* `self` maps the old input to its new rows; NULL: the result is over the old one. */
static const struct col *call_in_side(struct mapping *mapping, const struct col *col)
{
    const struct col *inputs[FUNCTION_INPUTS_MAX];
    if (col->kind == COL_SOURCE) {
        const struct col *input = operator_input_of(col, mapping->input);
        if (!input || input->type != col->type)
            return NULL;
        return mapping->self ? rewrite_over(mapping->dag, input, mapping->rows) : input;
    }
    if (col->kind != COL_CALL || !is_elementwise(col))
        return NULL;
    for (int32_t i = 0; i < col->ninputs; i++) {
        if (!(inputs[i] = mapping_apply(mapping, col->inputs[i])))
            return NULL;
    }
    struct col moved = *col;
    moved.rows = mapping->rows;
    moved.inputs = inputs;
    return dag_col(mapping->dag, &moved);
}

/* -1: it needs both. */
static int32_t side_of_call(struct dag *dag, const struct col *call)
{
    for (int32_t side = 0; side < 2; side++) {
        struct mapping mapping = {.dag = dag,
                                  .rows = rowset_input(call->rows, side),
                                  .leaf = call_in_side,
                                  .input = side};
        if (mapping_apply(&mapping, call))
            return side;
    }
    return -1;
}

/* A call sees each row of its side, unless the other side has none. So it must not see them then.
 */
static const struct rowset *rows_with_partners(struct dag *dag, const struct dag_node *node,
                                               int32_t side)
{
    const struct rowset *rows = rewrite_input_rows(dag, node, side);
    const struct col *count = count_over(dag, rewrite_input_rows(dag, node, 1 - side), rows);
    return dag_filter(dag, rows, call_of_two(dag, "le", DK_BOOL, ones_over(dag, rows), count));
}

static const struct rowset *join_with_calls(struct dag *dag, struct dag_node *node)
{
    const struct col_list *calls = &node->failing_calls;
    struct widened_join join = widen_join(dag, node->rows->regroup, calls->count);
    const int32_t *sides = node->detail;
    for (int32_t side = 0; side < 2; side++) {
        const struct dk_expression *input = rewrite_input(dag, node, side);
        if (!input)
            return NULL;
        join.rows[side] = input->rows;
        for (int32_t i = 0; i < calls->count && join.rows[side] == input->rows; i++)
            join.rows[side] = sides[i] == side ? rows_with_partners(dag, node, side) : input->rows;
        struct mapping mapping = mapping_through_filters(dag, join.rows[side]);
        for (int32_t i = 0; i < input->ncolumns; i++)
            dag_append(dag, &join.columns[side], mapping_apply(&mapping, input->columns[i]));
    }
    for (int32_t i = 0; i < calls->count; i++) {
        /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): a side is 0 or 1. */
        const struct rowset *side_rows = join.rows[sides[i]];
        struct mapping mapping = {
            .dag = dag, .rows = side_rows, .leaf = call_in_side, .self = node, .input = sides[i]};
        add_output(dag, &join, sides[i], mapping_apply(&mapping, calls->items[i]));
    }
    const struct rowset *rows = finish_join(dag, node, &join, !node->rows->numbered);
    for (int32_t i = 0, first = node->rows->regroup->nplaces / 2; i < calls->count; i++)
        rewrite_output(dag, calls->items[i], dag_output(dag, rows, first + i, calls->items[i]));
    return rows;
}

void rule_calls_below_cross_joins(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = cross_join_below(dag, dag_node_at(dag, i)->rows);
        int32_t count = node ? node->failing_calls.count : 0, at = 0;
        int32_t *sides = count ? dag_alloc(dag, (size_t)count * sizeof(*sides)) : NULL;
        while (sides && at < count &&
               (sides[at] = side_of_call(dag, node->failing_calls.items[at])) >= 0)
            at++;
        if (count && at == count)
            edit_replace(dag, node, join_with_calls, sides);
    }
}

/* ---- the index ---- */

/* The outputs of `node` from `joined`, with `labels` as their index. */
static const struct rowset *label_pairs(struct dag *dag, struct dag_node *node,
                                        const struct rowset *joined, const struct col *labels)
{
    struct col_list columns = {0};
    for (int32_t i = 0; i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        if (output->kind == COL_SOURCE)
            dag_append(dag, &columns, dag_output(dag, joined, output->number, output));
    }
    const struct dk_expression *frame = dag_frame(dag, joined, columns.items, columns.count);
    if (!frame)
        return NULL;
    frame = dag_checked(dag, relabel_rows((dk_frame){.dk = dag->dk, .expression = frame},
                                          frame_series(dag->dk, joined, NULL, labels)));
    for (int32_t i = 0, at = 0; frame && i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        rewrite_output(dag, output,
                       output->kind == COL_INDEX ? dag_index(dag, frame->rows)
                                                 : dag_output(dag, frame->rows, at++, output));
    }
    return frame ? frame->rows : NULL;
}

/* The number of a pair is that of its left row times the right rows, plus that of its right row. */
static const struct rowset *join_numbered_sides(struct dag *dag, struct dag_node *node)
{
    static const struct col row_number = {.type = DK_INT64, .text = "row number"};
    struct widened_join join = widen_join(dag, node->rows->regroup, 2);
    for (int32_t side = 0; side < 2; side++) {
        const struct dk_expression *input = with_row_numbers(dag, rewrite_input(dag, node, side));
        if (!input)
            return NULL;
        join.rows[side] = input->rows;
        for (int32_t i = 0; i < input->ncolumns; i++)
            dag_append(dag, &join.columns[side],
                       i ? input->columns[i] : ones_over(dag, input->rows));
        add_output(dag, &join, side, dag_index(dag, input->rows));
    }
    const struct rowset *joined = finish_join(dag, node, &join, false);
    const struct col *left = dag_output(dag, joined, join.nplaces / 2 - 2, &row_number);
    const struct col *right = dag_output(dag, joined, join.nplaces / 2 - 1, &row_number);
    const struct col *before =
        call_of_two(dag, "mul", DK_INT64, left, count_over(dag, join.rows[1], joined));
    return label_pairs(dag, node, joined, call_of_two(dag, "add", DK_INT64, before, right));
}

void rule_number_cross_joins(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = cross_join_below(dag, dag_node_at(dag, i)->rows);
        if (node && !node->is_pinned && node->required & REQUIRES_INDEX)
            edit_replace(dag, node, join_numbered_sides, NULL);
    }
}
