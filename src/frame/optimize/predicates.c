#include "frame/optimize/predicates.h"

#include <math.h>

#include "column/nullable.h"
#include "frame/expr/date32.h"
#include "frame/expr/logical.h"
#include "frame/optimize/statistics.h"

/* ---- calls ---- */

bool is_call_of(const struct col *col, enum function_id id)
{
    return col->kind == COL_CALL && col->function->id == id;
}

bool is_comparison(const struct col *col)
{
    return col->kind == COL_CALL && function_is_comparison(col->function);
}

bool is_null_test(const struct col *col)
{
    return col->kind == COL_CALL && function_is_null_test(col->function);
}

bool is_pattern_test(const struct col *col)
{
    return col->kind == COL_CALL && col->function->fails == FAILS_ON_BACKTRACKING &&
           type_plain(col->type) == DK_BOOL;
}

#define SUBQUERY_STEPS_MAX 256

static bool may_have_subquery(const struct col *col, int *nsteps)
{
    bool may = col->kind == COL_SCALAR || ++*nsteps > SUBQUERY_STEPS_MAX ||
               (col->kind == COL_SPREAD && col->a->rows);
    for (int32_t i = 0; !may && col->kind == COL_CALL && i < col->ninputs; i++)
        may = may_have_subquery(col->inputs[i], nsteps);
    return may;
}

bool has_no_subquery(const struct col *col)
{
    int nsteps = 0;
    return !may_have_subquery(col, &nsteps);
}

static bool has_temporal_values(const struct col *call)
{
    bool found = type_is_temporal(type_plain(call->type));
    for (int32_t i = 0; i < call->ninputs; i++)
        found |= type_is_temporal(type_plain(call->inputs[i]->type));
    return found;
}

/* A cast to a float or to a wider integer holds every value, and so does one of a number or a
 * category to strings. */
static bool is_widening_cast(const struct col *call)
{
    dk_type from = type_plain(call->inputs[0]->type), to = type_plain(call->type);
    if (is_call_of(call, FUNCTION_LOGICAL_CAST)) /* any nanoseconds are a day */
        return to == DK_BOOL || type_is_float(to) ||
               type_without_arrow(call->type) == BINARY_TYPE ||
               (type_is_date32(call->type) && type_is_temporal(call->inputs[0]->type));
    if (from == DK_CATEGORY)
        return call->type == DK_TEXT;
    if (!type_is_number(from) && from != DK_BOOL)
        return false;
    if (to == DK_FLOAT64 || (call->type == DK_TEXT && !type_is_carried(call->inputs[0]->type)) ||
        (from == DK_BOOL && type_is_number(to)))
        return true;
    return type_is_integer(to) && !type_is_float(from) && type_nbytes(to) > type_nbytes(from) &&
           (!type_is_unsigned(to) || type_is_unsigned(from));
}

/* A regular expression can exceed its limit of backtracking. That it does not, on fewer rows, is
 * no other result. */
static enum call_mobility mobility_of_pattern(const struct col *call)
{
    const struct view *literals[FUNCTION_INPUTS_MAX] = {NULL};
    for (int32_t i = 1; i < call->ninputs; i++) {
        if (call->inputs[i]->kind != COL_LITERAL)
            return CALL_STAYS;
        literals[i] = &call->inputs[i]->literal->view;
    }
    return pattern_is_substring(call->function, literals, call->ninputs) ? CALL_MOVES : CALL_STAYS;
}

static enum call_mobility moves_if(bool cannot_fail)
{
    return cannot_fail ? CALL_MOVES : CALL_MAY_FAIL;
}

enum call_mobility call_mobility(const struct col *call)
{
    if (type_plain(call->type) == DK_CATEGORY)
        return CALL_MAY_FAIL;
    switch (call->function->fails) {
    case FAILS_NEVER:
        return CALL_MOVES;
    case FAILS_ON_TIMES:
        return moves_if(!has_temporal_values(call));
    case FAILS_UNLESS_FLOAT:
        return moves_if(type_is_float(type_plain(call->type)));
    case FAILS_UNLESS_COERCED:
        return moves_if(call->type == DK_FLOAT64 && call->ninputs == 3 &&
                        call->inputs[2]->literal && view_int(&call->inputs[2]->literal->view, 0));
    case FAILS_IF_RETYPED:
        return moves_if(call->type == call->inputs[0]->type);
    case FAILS_IF_NARROWED:
        return moves_if(is_widening_cast(call));
    case FAILS_AT_FULL_PRECISION:
        return moves_if(type_is_decimal(call->type) &&
                        decimal_precision(call->type) < DECIMAL_DIGITS_MAX);
    case FAILS_ON_BACKTRACKING:
        return mobility_of_pattern(call);
    case FAILS_ON_OTHER_ROWS:
        return CALL_STAYS;
    case FAILS_ON_VALUES:
        break;
    }
    return CALL_MAY_FAIL;
}

bool col_is_movable(const struct col *col)
{
    if (col->kind == COL_CALL)
        return call_mobility(col) == CALL_MOVES;
    return col->kind == COL_LITERAL || col->kind == COL_SCALAR || col->kind == COL_SPREAD;
}

const struct col *group_key_part(const struct col *col)
{
    if (!is_call_of(col, FUNCTION_ROW_KEY_PART) || col->inputs[0]->kind != COL_INDEX ||
        col->rows->kind != ROWS_GROUP || !col->inputs[1]->literal)
        return NULL;
    const struct col *key = col->rows->column;
    const struct view *level = &col->inputs[1]->literal->view;
    int64_t number = level->type == DK_INT64 ? *(const int64_t *)level->data : -1;
    bool has_parts = key->kind == COL_CALL && key->function->joins_keys;
    return has_parts && number >= 0 && number < key->ninputs ? key->inputs[number] : NULL;
}

/* ---- AND and OR ---- */

static bool has_bool_in_each_row(const struct col *col)
{
    return col->rows && col->kind != COL_SCALAR && type_plain(col->type) == DK_BOOL;
}

/* Of nullable masks, "missing_and" and "missing_or" only turn some false values into nulls, which
 * a filter drops as well. */
const struct col *const *predicate_operands(const struct col *mask, enum function_id id)
{
    if (is_call_of(mask, id == FUNCTION_AND ? FUNCTION_MISSING_AND : FUNCTION_MISSING_OR))
        mask = mask->inputs[0];
    if (!is_call_of(mask, id) || !has_bool_in_each_row(mask->inputs[0]) ||
        !has_bool_in_each_row(mask->inputs[1]))
        return NULL;
    return mask->inputs;
}

/* Masks are DAGs, so a few nodes can stand for very many conjuncts. */
#define SPLITS_MAX 64

static void split_conjuncts(struct dag *dag, const struct col *mask, int *nsplits,
                            struct col_list *out);

static bool col_list_has(const struct col_list *list, const struct col *col)
{
    for (int32_t i = 0; i < list->count; i++) {
        if (list->items[i] == col)
            return true;
    }
    return false;
}

/* The AND of the conjuncts that `others` lacks; NULL: there are none. */
static const struct col *conjuncts_without(struct dag *dag, const struct col_list *conjuncts,
                                           const struct col_list *others)
{
    const struct col *rest = NULL;
    for (int32_t i = 0; i < conjuncts->count; i++) {
        const struct col *conjunct = conjuncts->items[i];
        if (!col_list_has(others, conjunct))
            rest = rest ? predicate_combine(dag, "and", rest, conjunct) : conjunct;
    }
    return rest;
}

/* `(a & b) | (a & c)` is `a` and `b | c`. Returns the last conjunct, and appends the others. Where
 * an expression may fail, `a` must not let a reader skip its rows. */
static const struct col *factor_or(struct dag *dag, const struct col *mask, int *nsplits,
                                   struct col_list *out)
{
    const struct col *const *operands = predicate_operands(mask, FUNCTION_OR);
    struct col_list left = {0}, right = {0}, common = {0};
    const struct dag_node *node = operands ? dag_node_of(dag, mask->rows) : NULL;
    if (!node || node->is_pinned || ++*nsplits > SPLITS_MAX)
        return mask;
    split_conjuncts(dag, operands[0], nsplits, &left);
    split_conjuncts(dag, operands[1], nsplits, &right);
    for (int32_t i = 0; i < left.count; i++) {
        if (col_list_has(&right, left.items[i]))
            dag_append(dag, &common, left.items[i]);
    }
    if (!common.count || common.count == left.count || common.count == right.count)
        return mask;
    for (int32_t i = 0; i < common.count; i++)
        dag_add_once(dag, out, common.items[i]);
    return predicate_combine(dag, "or", conjuncts_without(dag, &left, &common),
                             conjuncts_without(dag, &right, &common));
}

static void split_conjuncts(struct dag *dag, const struct col *mask, int *nsplits,
                            struct col_list *out)
{
    const struct col *const *operands = predicate_operands(mask, FUNCTION_AND);
    if (!operands || ++*nsplits > SPLITS_MAX) {
        dag_add_once(dag, out, factor_or(dag, mask, nsplits, out));
        return;
    }
    split_conjuncts(dag, operands[0], nsplits, out);
    split_conjuncts(dag, operands[1], nsplits, out);
}

void predicate_split(struct dag *dag, const struct col *mask, struct col_list *out)
{
    int nsplits = 0;
    split_conjuncts(dag, mask, &nsplits, out);
}

const struct col *predicate_combine(struct dag *dag, const char *function, const struct col *a,
                                    const struct col *b)
{
    return a == b ? a : dag_call(dag, function, DK_BOOL, (const struct col *[]){a, b}, 2);
}

/* ---- moving ---- */

static const struct col *rebuild_moved(struct mapping *mapping, const struct col *col)
{
    const struct col *inputs[FUNCTION_INPUTS_MAX];
    struct col moved = *col;
    moved.rows = mapping->rows;
    moved.inputs = inputs;
    if (col->kind == COL_SPREAD && !(moved.a = mapping_apply(mapping, col->a)))
        return NULL;
    for (int32_t i = 0; i < col->ninputs; i++) {
        inputs[i] = mapping_apply(mapping, col->inputs[i]);
        if (!inputs[i])
            return NULL;
    }
    /* An index has widened dates, and the key below it may have date32, as statistics do. */
    if (col->kind == COL_CALL && date32_narrow_inputs(mapping->dag->dk->expressions, col->function,
                                                      inputs, col->ninputs) != DK_OK)
        mapping->dag->status = DK_ENOMEM;
    return dag_col(mapping->dag, &moved);
}

const struct col *mapping_apply(struct mapping *mapping, const struct col *col)
{
    struct dag *dag = mapping->dag;
    if (dag->status != DK_OK)
        return NULL;
    if (!col->rows)
        return col;
    if (!mapping->tag)
        mapping->tag = TAG_MAPPINGS + dag->nmappings++;
    const struct col *mapped = node_map_get(&dag->map, col, mapping->tag);
    if (mapped)
        return mapped;
    mapped = col_is_movable(col) ? rebuild_moved(mapping, col) : mapping->leaf(mapping, col);
    dag_remember(dag, col, mapping->tag, mapped);
    return mapped;
}

static const struct col *take_into(struct dag *dag, const struct rowset *rows,
                                   const struct col *col)
{
    if (col->rows == rows)
        return col;
    const struct col *below = take_into(dag, rows->left, col);
    return dag_col(dag,
                   &(struct col){.kind = COL_TAKE, .type = col->type, .rows = rows, .a = below});
}

static const struct col *take_leaf(struct mapping *mapping, const struct col *col)
{
    return is_pattern_test(col) ? rebuild_moved(mapping, col)
                                : take_into(mapping->dag, mapping->rows, col);
}

struct mapping mapping_through_filters(struct dag *dag, const struct rowset *filtered)
{
    return (struct mapping){.dag = dag, .rows = filtered, .leaf = take_leaf};
}

/* ---- filters ---- */

/* The column that a predicate mainly tests. A runtime filter stays alone, for estimate_rows(). */
static const struct col *subject_of(const struct col *col)
{
    while (col->kind == COL_CALL && !is_call_of(col, FUNCTION_RUNTIME_FILTER))
        col = col->inputs[col->ninputs > 1 && !col->inputs[0]->rows];
    return col;
}

/* One filter of a chain. */
struct stage {
    const struct col *subject;
    const struct col *mask;
    double rank; /* the cost of dropping a row: the lowest goes first */
};

/* Strings with no more distinct values are mostly tested on their dictionary. */
#define DICTIONARY_MAX 1000
/* So many bytes of a string take as long to decode and test as a number. */
#define STRING_NBYTES_PER_COST 4
#define UNKNOWN_STRING_COST    3

static double cost_of_test(struct dag *dag, const struct col *subject)
{
    if (type_plain(subject->type) != DK_TEXT)
        return 1;
    struct column_statistics known = estimate_column(dag, subject);
    if (known.ndistinct <= DICTIONARY_MAX)
        return 1;
    return isnan(known.nbytes) ? UNKNOWN_STRING_COST : 1 + known.nbytes / STRING_NBYTES_PER_COST;
}

static double rank_of(struct dag *dag, const struct stage *stage)
{
    return cost_of_test(dag, stage->subject) / (1.001 - estimate_selectivity(dag, stage->mask));
}

/* Predicates on one column share a stage. Returns how many there are. */
static int32_t plan_stages(struct dag *dag, const struct col_list *predicates, struct stage *stages)
{
    int32_t count = 0;
    for (int32_t i = 0; i < predicates->count; i++) {
        const struct col *mask = predicates->items[i], *subject = subject_of(mask);
        int32_t at = 0;
        while (at < count && stages[at].subject != subject)
            at++;
        if (at == count)
            stages[count++] = (struct stage){.subject = subject, .mask = mask};
        else
            stages[at].mask = predicate_combine(dag, "and", stages[at].mask, mask);
    }
    for (int32_t i = 0; i < count && dag->status == DK_OK; i++) {
        struct stage stage = stages[i];
        int32_t at = i;
        stage.rank = rank_of(dag, &stage);
        for (; at > 0 && stages[at - 1].rank > stage.rank; at--)
            stages[at] = stages[at - 1];
        stages[at] = stage;
    }
    return count;
}

/* A chain of filters lets the reader decode the column of each in the remaining rows only. */
const struct rowset *predicates_apply(struct dag *dag, const struct rowset *rows,
                                      const struct col_list *predicates)
{
    struct stage *stages = dag_alloc(dag, (size_t)predicates->count * sizeof(*stages));
    if (!stages)
        return NULL;
    int32_t count = plan_stages(dag, predicates, stages);
    for (int32_t i = 0; i < count; i++) {
        struct mapping mapping = mapping_through_filters(dag, rows);
        rows = dag_filter(dag, rows, mapping_apply(&mapping, stages[i].mask));
    }
    return rows;
}
