/* An equality between the sides of an inner join that multiplies rows, such as a cross join,
 * becomes one of its keys. The filter stays, because null keys match each other. The remaining rows
 * have the same order. */
#include "column/kernels/sort/row_key.h"
#include "column/nullable.h"
#include "frame/expr/operate.h"
#include "frame/ops/join/join.h"
#include "frame/optimize/cross_joins.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"

/* The `detail` of a join: its new keys, over its inputs. */
struct new_keys {
    struct col_list sides[2];
};

static const struct rowset *replace_keys(struct dag *dag, struct dag_node *node)
{
    const struct new_keys *keys = node->detail;
    return join_on_keys(dag, node, *node->rows->regroup, keys->sides);
}

/* The keys that the join has, without the constant of a cross join. */
static struct new_keys *old_keys(struct dag *dag, const struct rowset *rows)
{
    struct join join = join_of(rows->regroup);
    struct new_keys *keys = dag_alloc(dag, sizeof(*keys));
    for (int32_t i = 0; keys && i < join.nkeys; i++) {
        if (is_same_constant(join.keys[0][i], join.keys[1][i]))
            continue;
        dag_append(dag, &keys->sides[0], join.keys[0][i]);
        dag_append(dag, &keys->sides[1], join.keys[1][i]);
    }
    return keys;
}

/* `col` over a side of the join; NULL: it needs the other side, or cannot be a key. */
static const struct col *key_of_side(struct dag *dag, const struct rowset *join, int32_t side,
                                     const struct col *col)
{
    const struct col *key = over_side(dag, join, side, col);
    dk_type type = type_plain(col->type);
    if (key && type == DK_CATEGORY) /* which is compared by its strings */
        key = dag_call(dag, "words", type = DK_TEXT, &key, 1);
    bool is_key =
        type_is_number(type) || type_is_temporal(type) || type == DK_TEXT || type == DK_BOOL;
    return key && is_key && key_can_be_hashed(key) ? key : NULL;
}

/* Numbers are compared as float64 if one is that, and integers in the wider type. */
static bool unite_types(struct dag *dag, const struct col *pair[2])
{
    dk_type types[] = {type_plain(pair[0]->type), type_plain(pair[1]->type)};
    if (types[0] == types[1])
        return true;
    bool has_double = types[0] == DK_FLOAT64 || types[1] == DK_FLOAT64;
    bool can_unite = has_double ? type_is_number(types[0]) && type_is_number(types[1])
                                : type_is_integer(types[0]) && type_is_integer(types[1]) &&
                                      type_is_unsigned(types[0]) == type_is_unsigned(types[1]);
    if (!can_unite || type_is_carried(pair[0]->type) || type_is_carried(pair[1]->type))
        return false;
    int wide = has_double ? types[1] == DK_FLOAT64 : type_nbytes(types[1]) > type_nbytes(types[0]);
    dk_status status = column_cast(dag->dk, types[wide], &pair[1 - wide], &(dk_error){0});
    if (status == DK_ENOMEM)
        dag->status = status;
    return status == DK_OK;
}

static void add_equality(struct dag *dag, struct dag_node *node, const struct col *predicate)
{
    for (int turned = 0; turned < 2 && is_call_of(predicate, FUNCTION_EQ); turned++) {
        const struct col *pair[] = {key_of_side(dag, node->rows, 0, predicate->inputs[turned]),
                                    key_of_side(dag, node->rows, 1, predicate->inputs[!turned])};
        if (!pair[0] || !pair[1] || !unite_types(dag, pair))
            continue;
        struct new_keys *keys = node->detail ? node->detail : old_keys(dag, node->rows);
        if (!keys || keys->sides[0].count == ROW_KEY_MAX)
            return;
        dag_append(dag, &keys->sides[0], pair[0]);
        dag_append(dag, &keys->sides[1], pair[1]);
        edit_replace(dag, node, replace_keys, keys);
        return;
    }
}

/* A lookup by fewer keys is faster, if it leaves few rows to test. */
static bool multiplies_rows(struct dag *dag, const struct rowset *rows)
{
    double nleft = estimate_rows(dag, rowset_input(rows, 0));
    double nright = estimate_rows(dag, rowset_input(rows, 1));
    return is_cross_join(rows) ||
           estimate_rows(dag, rows) > 2 * join_unmultiplied_rows(nleft, nright);
}

void rule_cross_to_hash_join(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        const struct rowset *rows = dag_node_at(dag, i)->rows;
        struct dag_node *join = filtered_join(dag, rows);
        struct col_list conjuncts = {0};
        if (!join || !multiplies_rows(dag, join->rows))
            continue;
        predicate_split(dag, rows->column, &conjuncts);
        for (int32_t k = 0; k < conjuncts.count; k++)
            add_equality(dag, join, conjuncts.items[k]);
    }
}
