/* A subplan with several consumers is computed once, so no consumer's filter can enter it. This
 * rule gives each join a copy of its own. Copies differ from the original in their scans only.
 * After filters have been pushed down, the scans are united again, and with them all that no filter
 * has changed. optimize.c keeps the result if it is estimated to be cheaper. */
#include "frame/optimize/required.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"

#define SHARED_ROWS_MIN 1000 /* fewer are not worth a second plan */
#define CONSUMERS_MAX   4    /* each may read the files again */
#define JOINS_MAX       16 /* each may copy the whole plan, which a loop of self-joins would square */

static const struct rowset *renumber_scan(struct dag *dag, struct dag_node *node)
{
    struct rowset scan = *node->rows;
    scan.copy = *(const int32_t *)node->detail;
    return dag_rows(dag, &scan);
}

/* Functions of users must not run twice, and text files should not be parsed twice. */
static bool may_be_copied(const struct dag_node *node)
{
    const struct rowset *rows = node->rows;
    if (rows->source)
        return !source_is_read(rows->source) || rows->source->type->skip;
    return rows->kind == ROWS_FILTER || rows->kind == ROWS_GROUP || rows->kind == ROWS_REDUCE ||
           operator_kind_of(rows) != OPERATOR_BARRIER;
}

/* `frame` with the scans of copy `number`, or as it is. */
static const struct dk_expression *copy_input(struct dag *dag, const struct dk_expression *frame,
                                              unsigned required, int32_t number)
{
    struct plan_root root = {.frame = frame, .required = required};
    struct dag copied;
    dag_init(&copied, dag->dk, &root, 1);
    required_analyze(&copied);
    bool may = !copied.has_carried;
    for (size_t i = 0; may && i < copied.nodes.count; i++) {
        struct dag_node *node = dag_node_at(&copied, i);
        may = may_be_copied(node);
        if (node->rows->source)
            edit_replace(&copied, node, renumber_scan, &number);
    }
    if (may)
        rewrite_roots(&copied);
    if (copied.status != DK_OK)
        dag->status = copied.status;
    dag_deinit(&copied);
    return root.frame;
}

/* Equal expressions are one node, and no copy of the rule has a negative number. */
static const struct col *with_common_scans(struct dag *dag, const struct col *col)
{
    const struct dk_expression *frame = dag_frame(dag, col->rows, &col, 1);
    frame = frame ? copy_input(dag, frame, 0, -1) : NULL;
    return frame && dag->status == DK_OK ? frame->columns[0] : NULL;
}

bool are_copies(struct dag *dag, const struct col *a, const struct col *b)
{
    if (a == b || a->height != b->height)
        return a == b;
    const struct col *common = with_common_scans(dag, a);
    return common && common == with_common_scans(dag, b);
}

/* Scans and their filters are read again for each consumer anyway. */
static bool is_shared_subplan(struct dag *dag, const struct rowset *rows)
{
    while (rows->kind == ROWS_FILTER && dag_node_of(dag, rows)->nconsumers == 1)
        rows = rows->left;
    int32_t nconsumers = dag_node_of(dag, rows)->nconsumers;
    return nconsumers > 1 && nconsumers <= CONSUMERS_MAX && !rowset_source(rows)->source &&
           estimate_rows(dag, rows) >= SHARED_ROWS_MIN;
}

static const struct rowset *replace_by_own_inputs(struct dag *dag, struct dag_node *node)
{
    struct regroup regroup = *node->rows->regroup;
    const struct dk_expression *inputs[2];
    for (int32_t side = 0; side < 2; side++) {
        inputs[side] = rewrite_input(dag, node, side);
        if (inputs[side] && is_shared_subplan(dag, rowset_input(node->rows, side)))
            inputs[side] =
                copy_input(dag, inputs[side], required_of_input(node->rows, node->required, side),
                           (int32_t)++dag->nmappings);
    }
    regroup.inputs = inputs;
    return rewrite_operator(dag, node, regroup);
}

static bool joins_shared_subplan(struct dag *dag, const struct rowset *rows)
{
    return operator_kind_of(rows) == OPERATOR_JOIN && !rows->is_beside &&
           (is_shared_subplan(dag, rowset_input(rows, 0)) ||
            is_shared_subplan(dag, rowset_input(rows, 1)));
}

void rule_split_shared(struct dag *dag)
{
    struct dag_node *joins[JOINS_MAX];
    int count = 0;
    for (size_t i = 0; i < dag->nodes.count && !dag->has_carried; i++) {
        if (!joins_shared_subplan(dag, dag_node_at(dag, i)->rows))
            continue;
        if (count == JOINS_MAX)
            return;
        joins[count++] = dag_node_at(dag, i);
    }
    while (count)
        edit_replace(dag, joins[--count], replace_by_own_inputs, NULL);
}

void rule_unite_copies(struct dag *dag)
{
    static int32_t original = 0;
    for (size_t i = 0; i < dag->nodes.count; i++) {
        if (dag_node_at(dag, i)->rows->copy)
            edit_replace(dag, dag_node_at(dag, i), renumber_scan, &original);
    }
}
