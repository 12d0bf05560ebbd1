/* Late materialization of group keys. Where a join is grouped by strings of its build side, that
 * side gets an integer code for each distinct key. The join carries the codes, the rows are grouped
 * by them, and the strings are fetched once for each group. */
#include "column/nullable.h"
#include "frame/ops/encoded_keys.h"
#include "frame/ops/join/join.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/statistics.h"

#define JOINED_ROWS_MIN 1000
/* Encoding a row of the build side costs less than grouping so many by their strings. */
#define ROWS_PER_BUILD_ROW 1.5

static const struct col key_code = {.type = DK_INT64, .text = "key code"};

struct encoding {
    int32_t side;          /* the build side */
    struct col_list parts; /* of the key, over that side */
    struct group_key_parameters key;
    /* ---- in the new DAG ---- */
    struct col_list encoded_parts;
    const struct col *joined_code;
};

/* The new build side: the columns of `frame`, and the code. */
static const struct dk_expression *encode_side(struct dag *dag, struct encoding *encoding,
                                               const struct dk_expression *frame)
{
    struct col_list columns = {0}, outputs = {0};
    int64_t *numbers = dag_alloc(dag, (size_t)encoding->parts.count * sizeof(*numbers));
    int32_t *positions = dag_alloc(dag, (size_t)frame->ncolumns * sizeof(*positions));
    for (int32_t i = 0; positions && i < frame->ncolumns; i++)
        positions[i] = dag_add_once(dag, &columns, frame->columns[i]);
    for (int32_t i = 0; numbers && i < encoding->parts.count; i++)
        numbers[i] =
            dag_add_once(dag, &columns, rewrite_over(dag, encoding->parts.items[i], frame->rows));
    int32_t *places = dag_alloc(dag, ((size_t)columns.count + 1) * sizeof(*places));
    if (!numbers || !positions || !places)
        return NULL;
    for (int32_t i = 0; i <= columns.count; i++)
        places[i] = i < columns.count ? i : NOT_OF_INPUT;
    const struct dk_expression *input = dag_frame(dag, frame->rows, columns.items, columns.count);
    const struct regroup regroup = {
        .operator= & encode_keys_operator,
        .inputs = &input,
        .ninputs = 1,
        .places = places,
        .nplaces = columns.count + 1,
        .group_key = encoding->key,
        .numbers = numbers,
        .nnumbers = (size_t)encoding->parts.count,
        .drops_index = true,
    };
    const struct rowset *rows = dag_operator(dag, &regroup, 1, NULL);
    for (int32_t i = 0; i < encoding->parts.count; i++)
        dag_append(dag, &encoding->encoded_parts,
                   dag_output(dag, rows, (int32_t)numbers[i], columns.items[numbers[i]]));
    for (int32_t i = 0; i < frame->ncolumns; i++)
        dag_append(dag, &outputs,
                   frame->columns[i]->rows ? dag_output(dag, rows, positions[i], frame->columns[i])
                                           : frame->columns[i]);
    dag_append(dag, &outputs, dag_output(dag, rows, columns.count, &key_code));
    return dag_frame(dag, rows, outputs.items, outputs.count);
}

/* The same join, with the code as one more output. */
static const struct rowset *replace_join(struct dag *dag, struct dag_node *node)
{
    struct encoding *encoding = node->detail;
    struct regroup regroup = *node->rows->regroup;
    const struct dk_expression *inputs[] = {rewrite_input(dag, node, 0),
                                            rewrite_input(dag, node, 1)};
    int32_t *places = dag_alloc(dag, ((size_t)regroup.nplaces + 2) * sizeof(*places));
    if (!places || !inputs[0] || !inputs[1])
        return NULL;
    for (int32_t i = 0; i < regroup.nplaces; i++)
        places[i] = regroup.places[i];
    places[regroup.nplaces + encoding->side] = inputs[encoding->side]->ncolumns - regroup.nkeys;
    places[regroup.nplaces + 1 - encoding->side] = NOT_OF_INPUT;
    inputs[encoding->side] = encode_side(dag, encoding, inputs[encoding->side]);
    regroup.inputs = inputs;
    regroup.places = places;
    regroup.nplaces += 2;
    const struct rowset *rows = dag_operator(dag, &regroup, node->rows->npartitions, NULL);
    encoding->joined_code = dag_output(dag, rows, regroup.nplaces / 2 - 1, &key_code);
    rewrite_outputs(dag, node, rows);
    return rows;
}

static const struct rowset *replace_groups(struct dag *dag, struct dag_node *node)
{
    const struct encoding *encoding = node->detail;
    struct rowset by_code = {.kind = ROWS_GROUP, .npartitions = 1, .index_type = DK_INT64};
    struct col_list columns = {0};
    int32_t nkeys = encoding->parts.count, count = node->aggregates.count;
    int32_t *places = dag_alloc(dag, 2 * (size_t)count * sizeof(*places));
    by_code.left = rewrite_rows(dag, node->rows->left);
    by_code.column = encoding->joined_code;
    const struct rowset *groups = dag_rows(dag, &by_code);
    if (!groups || !places)
        return NULL;
    for (int32_t i = 0; i < nkeys; i++) /* both inputs have to have as many keys */
        dag_append(dag, &columns, dag_index(dag, groups));
    for (int32_t i = 0; i < count; i++) {
        dag_append(dag, &columns, rewrite_aggregate(dag, node->aggregates.items[i], groups));
        places[2 * i] = i;
        places[2 * i + 1] = NOT_OF_INPUT;
    }
    const struct col *const *parts = encoding->encoded_parts.items;
    const struct dk_expression *inputs[] = {dag_frame(dag, groups, columns.items, columns.count),
                                            dag_frame(dag, parts[0]->rows, parts, nkeys)};
    const struct regroup regroup = {
        .operator= & decode_keys_operator,
        .inputs = inputs,
        .ninputs = 2,
        .nkeys = nkeys,
        .places = places,
        .nplaces = 2 * count,
        .group_key = encoding->key,
        .drops_index = true,
    };
    const struct rowset *rows = dag_operator(dag, &regroup, 1, node->rows);
    for (int32_t i = 0; i < count; i++)
        rewrite_output(dag, node->aggregates.items[i],
                       dag_output(dag, rows, i, node->aggregates.items[i]));
    return rows;
}

/* ---- where it applies ---- */

static const struct col *on_build_side(struct mapping *mapping, const struct col *col)
{
    const struct col *input =
        col->kind == COL_SOURCE ? operator_input_of(col, mapping->input) : NULL;
    return input && type_plain(input->type) == type_plain(col->type) ? input : NULL;
}

/* False: a part of the key comes from elsewhere, or none is a string. */
static bool find_parts(struct dag *dag, const struct rowset *groups, struct encoding *encoding)
{
    const struct col *key = groups->column;
    struct mapping mapping = {.dag = dag,
                              .rows = rowset_input(groups->left, encoding->side),
                              .leaf = on_build_side,
                              .input = encoding->side};
    bool is_row_key = key->kind == COL_CALL && key->function->joins_keys, has_strings = false;
    encoding->key = (struct group_key_parameters){is_row_key, is_row_key && key->function->op};
    for (int32_t i = 0; i < (is_row_key ? key->ninputs : 1); i++) {
        const struct col *part = mapping_apply(&mapping, is_row_key ? key->inputs[i] : key);
        if (!part)
            return false;
        has_strings |= type_base(part->type) == DK_TEXT;
        dag_append(dag, &encoding->parts, part);
    }
    return has_strings;
}

static bool is_suitable_join(struct dag *dag, const struct dag_node *node)
{
    if (operator_kind_of(node->rows) != OPERATOR_JOIN || node->nconsumers > 1 ||
        node->has_categories || node->required & REQUIRES_INDEX)
        return false;
    struct join join = join_of(node->rows->regroup);
    double nrows = estimate_rows(dag, node->rows);
    return join.how == HOW_INNER && join.labels == LABELS_NUMBERS && !join.is_shuffled &&
           !join.has_ranges && nrows >= JOINED_ROWS_MIN &&
           nrows >=
               ROWS_PER_BUILD_ROW * estimate_rows(dag, rowset_input(node->rows, 1 - join.probe));
}

void rule_encode_group_keys(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count && !dag->has_carried; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        if (node->rows->kind != ROWS_GROUP || node->has_categories ||
            !key_can_be_hashed(node->rows->column))
            continue;
        struct dag_node *join = dag_node_of(dag, node->rows->left);
        struct encoding *encoding =
            is_suitable_join(dag, join) ? dag_alloc(dag, sizeof(*encoding)) : NULL;
        if (!encoding)
            continue;
        encoding->side = 1 - join_of(join->rows->regroup).probe;
        if (!find_parts(dag, node->rows, encoding))
            continue;
        edit_replace(dag, join, replace_join, encoding);
        edit_replace(dag, node, replace_groups, encoding);
    }
}
