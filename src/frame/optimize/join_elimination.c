/* A join is left out if it gives one row for each row of a side, and that side has all the columns
 * that are used. */
#include "column/nullable.h"
#include "frame/ops/join/join.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/side_effects.h"
#include "frame/optimize/unique_keys.h"

/* ---- a build side with unique keys ---- */

/* Whether the probe side is the build side, perhaps filtered, and has the same keys. */
static bool is_self_join(const struct rowset *rows, const struct join *join)
{
    for (int32_t i = 0; i < join->nkeys; i++) {
        const struct col *key = join->keys[join->probe][i];
        while (key->kind == COL_TAKE && key != join->keys[1 - join->probe][i])
            key = key->a;
        if (key != join->keys[1 - join->probe][i])
            return false;
    }
    return join->how != HOW_OUTER && !join->only_tests_keys &&
           join->keys[1 - join->probe][0]->rows == rowset_input(rows, 1 - join->probe);
}

/* In a self-join on a unique key, such as that of two aggregations of the same groups, each row
 * matches itself. */
static bool needs_probe_side_only(struct dag *dag, const struct dag_node *node)
{
    struct join join = join_of(node->rows->regroup);
    bool uses_build_side = false;
    for (int32_t i = 0; i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        if (output->kind == COL_INDEX || operator_input_of(output, join.probe))
            continue;
        if (!operator_input_of(output, 1 - join.probe) || type_plain(output->type) == DK_CATEGORY)
            return false;
        uses_build_side = true;
    }
    if (is_self_join(node->rows, &join))
        return has_unique_keys(dag, node->rows, 1 - join.probe);
    return !uses_build_side && keeps_each_probe_row(dag, node->rows) &&
           !input_has_side_effects(dag, node->rows->regroup->inputs[1 - join.probe]);
}

static bool has_index_of_probe_side(const struct rowset *rows)
{
    struct join join = join_of(rows->regroup);
    return join.labels == (join.probe ? LABELS_RIGHT : LABELS_LEFT) &&
           rows->index_type == rowset_input(rows, join.probe)->index_type;
}

static const struct rowset *replace_by_probe_side(struct dag *dag, struct dag_node *node)
{
    struct join join = join_of(node->rows->regroup);
    const struct rowset *rows = rewrite_input_rows(dag, node, join.probe);
    struct col_list columns = {0};
    for (int32_t i = 0; rows && i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        if (output->kind == COL_INDEX)
            continue;
        const struct col *own = operator_input_of(output, join.probe);
        dag_append(dag, &columns,
                   rewrite_over(dag, own ? own : operator_input_of(output, 1 - join.probe), rows));
    }
    const struct dk_expression *frame = dag_frame(dag, rows, columns.items, columns.count);
    if (node->required & REQUIRES_INDEX && join.labels == LABELS_NUMBERS)
        frame = with_row_numbers(dag, frame);
    for (int32_t i = 0, at = 0; frame && i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        rewrite_output(dag, output,
                       output->kind == COL_INDEX ? dag_index(dag, frame->rows)
                                                 : frame->columns[at++]);
    }
    return frame ? frame->rows : NULL;
}

void rule_unused_join(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        /* A rewritten join is beside no rows, but still has the columns that were carried to it. */
        if (operator_kind_of(node->rows) != OPERATOR_JOIN || node->rows->is_beside ||
            node->carried.count)
            continue;
        struct join join = join_of(node->rows->regroup);
        bool has_index = !(node->required & REQUIRES_INDEX) || join.labels == LABELS_NUMBERS ||
                         has_index_of_probe_side(node->rows);
        if (has_index && !join.validates && !(join.is_shuffled && node->required) &&
            needs_probe_side_only(dag, node))
            edit_replace(dag, node, replace_by_probe_side, NULL);
    }
}

/* ---- an inner join that is repeated ---- */

/* A join with filtered groups that adds no column only tests keys. Each row has exactly one match
 * where the other side's keys come from a join with the same groups. */

/* How many columns the search for a key's origin looks at. */
#define STEPS_MAX 64

struct origin_search {
    struct dag *dag;
    const struct col *wanted;
    int nsteps;
};

static bool is_index_of_groups(const struct col *col)
{
    while (col->kind == COL_TAKE)
        col = col->a;
    return col->kind == COL_INDEX && col->rows->kind == ROWS_GROUP;
}

static bool comes_from(struct origin_search *search, const struct col *col);

/* A key of an inner join has only values that both sides have. */
static bool output_comes_from(struct origin_search *search, const struct col *output)
{
    struct join join = join_of(output->rows->regroup);
    for (int32_t side = 0; join.how == HOW_INNER && side < 2; side++) {
        const struct col *input = operator_input_of(output, side);
        if (input && comes_from(search, input))
            return true;
        for (int32_t i = 0; input && i < join.nkeys; i++) {
            if (join.keys[side][i] == input && comes_from(search, join.keys[1 - side][i]))
                return true;
        }
    }
    return false;
}

/* Whether each value of `col` is one of the wanted column. */
static bool comes_from(struct origin_search *search, const struct col *col)
{
    if (++search->nsteps > STEPS_MAX || !col->rows || col->type != search->wanted->type)
        return false;
    if (is_index_of_groups(col) && are_copies(search->dag, col, search->wanted))
        return true;
    if (col->kind == COL_TAKE)
        return comes_from(search, col->a);
    if (col->kind == COL_INDEX)
        return col->rows->kind == ROWS_GROUP && comes_from(search, col->rows->column);
    return col->kind == COL_SOURCE && operator_kind_of(col->rows) == OPERATOR_JOIN &&
           output_comes_from(search, col);
}

/* The column of the side that stays which has the values of `output`; NULL: none has. */
static const struct col *column_that_stays(const struct col *output, int32_t side)
{
    struct join join = join_of(output->rows->regroup);
    const struct col *input = operator_input_of(output, side);
    if (!input && operator_input_of(output, 1 - side) == join.keys[1 - side][0])
        input = join.keys[side][0];
    return input && input->rows && input->type == output->type ? input : NULL;
}

/* Equal floats can differ, in the sign of zero. */
static bool gives_rows_of(struct dag *dag, const struct dag_node *node, int32_t side)
{
    struct join join = join_of(node->rows->regroup);
    struct origin_search search = {dag, join.keys[1 - side][0], 0};
    if (join.how != HOW_INNER || join.validates || join.nkeys != 1 ||
        !is_index_of_groups(search.wanted) || type_is_float(type_plain(search.wanted->type)))
        return false;
    for (int32_t i = 0; i < node->outputs.count; i++) {
        if (!column_that_stays(node->outputs.items[i], side))
            return false;
    }
    return comes_from(&search, join.keys[side][0]);
}

static const struct rowset *replace_by_side(struct dag *dag, struct dag_node *node)
{
    int32_t side = *(const int32_t *)node->detail;
    const struct rowset *rows = rewrite_input_rows(dag, node, side);
    for (int32_t i = 0; i < node->outputs.count; i++) {
        const struct col *output = node->outputs.items[i];
        rewrite_output(dag, output, rewrite_over(dag, column_that_stays(output, side), rows));
    }
    return rows;
}

void rule_join_elimination(struct dag *dag)
{
    static int32_t sides[] = {0, 1};
    for (size_t i = 0; i < dag->nodes.count && !dag->has_carried; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (operator_kind_of(node->rows) != OPERATOR_JOIN || node->required || node->is_pinned)
            continue;
        for (int32_t side = 0; side < 2 && !node->replace; side++) {
            if (gives_rows_of(dag, node, side))
                edit_replace(dag, node, replace_by_side, &sides[side]);
        }
    }
}
