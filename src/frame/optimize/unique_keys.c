#include "frame/optimize/unique_keys.h"

#include "column/nullable.h"
#include "frame/expr/date32.h"
#include "frame/ops/distinct/distinct.h"
#include "frame/ops/index/set_index.h"
#include "frame/ops/join/join.h"
#include "frame/ops/repartition/repartition.h"
#include "frame/optimize/predicates.h"

#define STEPS_MAX 64

struct key_search {
    struct dag *dag;
    int nsteps;
};

/* Operators differ in whether they tell the two zeros of floats apart. */
static void add_key(struct dag *dag, struct col_list *keys, const struct col *col)
{
    if (col && col->rows && !type_is_float(type_plain(col->type)))
        dag_add_once(dag, keys, date32_of(col) ? date32_of(col) : col);
}

static bool has_key(const struct col_list *keys, const struct col *wanted)
{
    for (int32_t i = 0; i < keys->count; i++) {
        if (keys->items[i] == wanted || group_key_part(keys->items[i]) == wanted)
            return true;
    }
    return false;
}

static bool cover_groups(const struct rowset *groups, const struct col_list *keys)
{
    const struct col *key = groups->column;
    for (int32_t i = 0; i < keys->count; i++) {
        if (keys->items[i]->kind == COL_INDEX)
            return true;
    }
    bool covers = key->kind == COL_CALL && key->function->joins_keys;
    for (int32_t i = 0; covers && i < key->ninputs; i++)
        covers = has_key(keys, key->inputs[i]);
    return covers;
}

static bool cover_distinct(const struct regroup *distinct, const struct col_list *keys)
{
    uint64_t found = 0;
    int32_t nkeys = distinct->nkeys - (distinct->distinct.keep == DK_KEEP_NONE);
    for (int32_t i = 0; i < keys->count; i++) {
        const struct col *col = keys->items[i];
        int64_t key = col->kind == COL_SOURCE ? distinct_key_of(distinct, col->number) : -1;
        found |= key < 0 ? 0 : (uint64_t)1 << key;
    }
    return __builtin_popcountll(found) == nkeys;
}

/* The column of an input that has the values of `col`; NULL: none is known. */
static const struct col *key_in_input(struct dag *dag, const struct col *col, int32_t input)
{
    const struct regroup *regroup = col->rows->regroup;
    if (is_call_of(col, FUNCTION_ROW_KEY_PART)) {
        const struct col *inputs[FUNCTION_INPUTS_MAX] = {NULL};
        struct col part = *col;
        for (int32_t i = 0; i < col->ninputs; i++)
            inputs[i] = i ? col->inputs[i] : key_in_input(dag, col->inputs[0], input);
        part.rows = rowset_input(col->rows, input);
        part.inputs = inputs;
        return inputs[0] ? dag_col(dag, &part) : NULL;
    }
    if (col->kind == COL_INDEX && regroup && only_sets_index(regroup))
        return regroup->inputs[0]->columns[0];
    if (col->kind == COL_SOURCE && regroup)
        return operator_input_of(col, input);
    return col->kind == COL_TAKE ? col->a : NULL;
}

static bool are_unique(struct key_search *search, const struct rowset *rows,
                       const struct col_list *keys);

static bool are_unique_in_input(struct key_search *search, const struct rowset *rows,
                                const struct col_list *keys, int32_t input)
{
    struct col_list below = {0};
    for (int32_t i = 0; i < keys->count; i++)
        add_key(search->dag, &below, key_in_input(search->dag, keys->items[i], input));
    return are_unique(search, rowset_input(rows, input), &below);
}

static bool side_is_unique(struct key_search *search, const struct rowset *rows, int32_t side)
{
    struct join join = join_of(rows->regroup);
    struct col_list keys = {0};
    for (int32_t i = 0; i < join.nkeys; i++)
        add_key(search->dag, &keys, join.keys[side][i]);
    return are_unique(search, rowset_input(rows, side), &keys);
}

/* No row of `side` may have several matches, or be padding. */
static bool are_unique_in_join(struct key_search *search, const struct rowset *rows,
                               const struct col_list *keys, int32_t side)
{
    struct join join = join_of(rows->regroup);
    return (join.how == HOW_INNER || (side == join.probe && join.how != HOW_OUTER)) &&
           are_unique_in_input(search, rows, keys, side) &&
           (join.only_tests_keys || side_is_unique(search, rows, 1 - side));
}

static bool are_unique(struct key_search *search, const struct rowset *rows,
                       const struct col_list *keys)
{
    const struct regroup *regroup = rows->regroup;
    enum operator_kind kind = operator_kind_of(rows);
    if (!keys->count || ++search->nsteps > STEPS_MAX)
        return false;
    if (rows->kind == ROWS_GROUP)
        return cover_groups(rows, keys);
    if (regroup && regroup->operator== & distinct_operator)
        return cover_distinct(regroup, keys);
    if (kind == OPERATOR_JOIN)
        return are_unique_in_join(search, rows, keys, 0) ||
               are_unique_in_join(search, rows, keys, 1);
    bool repeats_no_row =
        rows->kind == ROWS_FILTER || kind == OPERATOR_SORT || kind == OPERATOR_RESET_INDEX ||
        kind == OPERATOR_LIMIT ||
        (regroup && (only_sets_index(regroup) || regroup->operator== & repartition_into_operator));
    return repeats_no_row && are_unique_in_input(search, rows, keys, 0);
}

bool has_unique_keys(struct dag *dag, const struct rowset *join, int32_t side)
{
    return side_is_unique(&(struct key_search){dag, 0}, join, side);
}

bool are_distinct_already(struct dag *dag, const struct regroup *distinct)
{
    struct col_list keys = {0};
    for (int32_t i = 0; i < distinct->nkeys; i++)
        add_key(dag, &keys, distinct->inputs[0]->columns[i]);
    return are_unique(&(struct key_search){dag, 0}, distinct->inputs[0]->rows, &keys);
}

bool keeps_each_probe_row(struct dag *dag, const struct rowset *join)
{
    enum join_how how = join->regroup->join.how;
    return (how == HOW_LEFT || how == HOW_RIGHT) && has_unique_keys(dag, join, how == HOW_LEFT);
}
