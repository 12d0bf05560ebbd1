/* A join with filtered groups that adds no column only tests keys. It is left out where the other
 * side's keys come from a join with the same groups, so that each row has exactly one match. */
#include "column/nullable.h"
#include "frame/ops/join/join.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"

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
