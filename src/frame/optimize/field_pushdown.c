/* Field pushdown: a field that is taken from a struct after joins, sorts and other operators that
 * only move rows passes through them as a column of its own. So the scan reads that field alone,
 * and filters on it reach the scan like any other. Up to the first operator, builders do the same
 * (expr/nested.c). */
#include "column/nested/convert.h"
#include "frame/expr/nested.h"
#include "frame/expr/operate.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"

/* The way from a struct to one of its fields, which may lie in inner structs. */
struct field_path {
    dk_type structs; /* with the flags that its fields inherit */
    int64_t position;
    const struct field_path *next;
};

/* A column that is added to an operator. */
struct added_field {
    const struct col *output; /* the struct */
    const struct field_path *path;
    const struct col *made; /* in some input; only its type and name count */
    int32_t number;
    struct added_field *next;
};

struct field_edits {
    struct col_list calls; /* over the node's rows, which are replaced */
    struct added_field *added;
    int32_t nadded;
};

/* ---- what can move ---- */

/* Whether the operator does nothing with a column but take some of its rows. */
static bool passes_columns(const struct rowset *rows)
{
    return operator_kind_of(rows) != OPERATOR_BARRIER ||
           (rows->regroup && rows->regroup->operator->passes_columns);
}

/* What `col` takes its rows from, or the struct whose field it is; NULL: neither. */
static const struct col *step_down(const struct col *col)
{
    if (col->kind == COL_TAKE)
        return col->a;
    return is_call_of(col, FUNCTION_NESTED_FIELD) ? col->inputs[0] : NULL;
}

static const struct col *bottom_of(const struct col *col)
{
    for (const struct col *below = step_down(col); below; below = step_down(col))
        col = below;
    return col;
}

/* Whether some of the structs come from a source that reads single fields. */
static bool reaches_scan(struct dag *dag, const struct col *structs, uint64_t tag)
{
    const struct col *col = bottom_of(structs);
    if (col->kind != COL_SOURCE || !col->rows)
        return false;
    if (col->rows->source)
        return col->rows->source->type->field != NULL;
    const void *known = node_map_get(&dag->map, col, tag);
    if (known || !passes_columns(col->rows))
        return known == col;
    bool reaches = false;
    for (int32_t i = 0; i < col->rows->regroup->ninputs && !reaches; i++) {
        const struct col *input = operator_input_of(col, i);
        reaches = input && reaches_scan(dag, input, tag);
    }
    dag_remember(dag, col, tag, reaches ? (const void *)col : dag);
    return reaches;
}

/* The call of "nested.field" if `col` has the values of a field as a column; else NULL. */
static const struct col *field_call(struct dag *dag, const struct col *col)
{
    bool is_converted = is_call_of(col, FUNCTION_NESTED_TO_FLAT);
    const struct col *call = is_converted ? col->inputs[0] : col;
    if (!is_call_of(call, FUNCTION_NESTED_FIELD))
        return NULL;
    const struct nested_type *type = nested_tree_of(dag->dk, call->inputs[0]->type);
    const struct nested_type *field = &type->children[view_int(&call->inputs[2]->literal->view, 0)];
    bool is_column = nested_is_stored_as(field, nested_flat_type(field, type->flags));
    return is_column || is_converted ? call : NULL;
}

/* Goes down to bottom_of(`*col`), and returns the path from there. */
static const struct field_path *descend(struct dag *dag, const struct col **col,
                                        const struct field_path *path)
{
    for (const struct col *below = NULL; (below = step_down(*col)); *col = below) {
        struct field_path *step = (*col)->kind == COL_CALL ? dag_alloc(dag, sizeof(*step)) : NULL;
        if (!step)
            continue;
        *step = (struct field_path){(*col)->inputs[0]->type,
                                    view_int(&(*col)->inputs[2]->literal->view, 0), path};
        path = step;
    }
    return path;
}

static struct added_field *find_added(const struct dag *dag, const struct col *output,
                                      const struct field_path *path)
{
    const struct dag_node *node = output->rows ? dag_node_of(dag, output->rows) : NULL;
    const struct field_edits *edits = node ? node->detail : NULL;
    for (struct added_field *added = edits ? edits->added : NULL; added; added = added->next) {
        const struct field_path *a = added->path, *b = path;
        while (a && b && a->structs == b->structs && a->position == b->position)
            a = a->next, b = b->next;
        if (added->output == output && !a && !b)
            return added;
    }
    return NULL;
}

/* ---- the new DAG ---- */

static const struct col *retyped(struct dag *dag, const struct col *col, dk_type type)
{
    if (!col)
        return NULL;
    struct col copy = *col;
    copy.type = type;
    return dag_col(dag, &copy);
}

/* As the user would have taken it here. */
static const struct col *take_field(struct dag *dag, const struct col *col,
                                    const struct field_path *path)
{
    for (; col && path; path = path->next) {
        const struct col *inputs[] = {retyped(dag, col, path->structs),
                                      logical_literal(dag->dk, DK_INT64, path->position)};
        dk_status status =
            inputs[0] && inputs[1]
                ? column_call(dag->dk, function_find("struct.field"), inputs, 2, &col, NULL)
                : DK_ENOMEM;
        if (status != DK_OK) {
            dag->status = status == DK_ENOMEM ? status : DK_ENOTSUP;
            return NULL;
        }
    }
    return col;
}

/* `field` is over the new rows of bottom_of(`col`). Takes it through the filters up to `col`. */
static const struct col *through_filters(struct dag *dag, const struct col *col,
                                         const struct col *field)
{
    const struct col *below = step_down(col);
    if (!below)
        return field;
    field = through_filters(dag, below, field);
    if (!field || col->kind != COL_TAKE)
        return field;
    const struct rowset *rows = rewrite_rows(dag, col->rows);
    return dag_col(dag,
                   &(struct col){.kind = COL_TAKE, .type = field->type, .rows = rows, .a = field});
}

/* The field at `path` of the old `col`, over its new rows. */
static const struct col *new_field(struct dag *dag, const struct col *col,
                                   const struct field_path *path)
{
    const struct col *bottom = col;
    const struct field_path *whole = descend(dag, &bottom, path);
    const struct added_field *added = find_added(dag, bottom, whole);
    if (!added)
        return take_field(dag, rewrite_column(dag, col), path);
    const struct rowset *rows = rewrite_rows(dag, bottom->rows);
    return rows ? through_filters(dag, col, dag_output(dag, rows, added->number, added->made))
                : NULL;
}

static int32_t count_outputs(const struct regroup *regroup)
{
    return regroup->places ? regroup->nplaces / regroup->ninputs
                           : regroup->inputs[0]->ncolumns - regroup->nkeys;
}

/* The new input with the fields behind its columns, which get their `places`. */
static const struct dk_expression *input_with_fields(struct dag *dag, struct dag_node *node,
                                                     int32_t input, int32_t *places)
{
    const struct field_edits *edits = node->detail;
    const struct regroup *regroup = node->rows->regroup;
    const struct dk_expression *frame = rewrite_input(dag, node, input);
    struct col_list columns = {0};
    for (int32_t i = 0; frame && i < frame->ncolumns; i++)
        dag_append(dag, &columns, frame->columns[i]);
    for (struct added_field *added = edits->added; frame && added; added = added->next) {
        const struct col *structs = operator_input_of(added->output, input);
        places[added->number * regroup->ninputs + input] =
            structs ? columns.count - regroup->nkeys : NOT_OF_INPUT;
        if (structs) {
            added->made = new_field(dag, structs, added->path);
            dag_append(dag, &columns, added->made);
        }
    }
    return frame && dag->status == DK_OK ? dag_frame(dag, frame->rows, columns.items, columns.count)
                                         : NULL;
}

/* The added columns are no keys. */
static void add_key_numbers(struct dag *dag, struct regroup *regroup, int32_t nadded)
{
    if (!regroup->operator->lists_output_keys)
        return;
    size_t count = regroup->nnumbers + (size_t)nadded;
    int64_t *numbers = dag_alloc(dag, count * sizeof(*numbers));
    for (size_t i = 0; numbers && i < count; i++)
        numbers[i] = i < regroup->nnumbers ? regroup->numbers[i] : -1;
    regroup->numbers = numbers;
    regroup->nnumbers = count;
}

static const struct rowset *operator_with_fields(struct dag *dag, struct dag_node *node)
{
    const struct field_edits *edits = node->detail;
    struct regroup regroup = *node->rows->regroup;
    int32_t nplaces = (count_outputs(&regroup) + edits->nadded) * regroup.ninputs;
    int32_t *places = dag_alloc(dag, (size_t)nplaces * sizeof(*places));
    const struct dk_expression **inputs = dag_alloc(dag, (size_t)regroup.ninputs * sizeof(*inputs));
    if (!places || !inputs)
        return NULL;
    for (int32_t i = 0; i < regroup.ninputs; i++)
        inputs[i] = input_with_fields(dag, node, i, places);
    if (regroup.places) {
        regroup.places = memcpy(places, regroup.places, (size_t)regroup.nplaces * sizeof(*places));
        regroup.nplaces = nplaces;
    }
    regroup.inputs = inputs;
    add_key_numbers(dag, &regroup, edits->nadded);
    return rewrite_operator(dag, node, regroup);
}

static const struct rowset *with_fields(struct dag *dag, struct dag_node *node)
{
    const struct field_edits *edits = node->detail;
    const struct rowset *rows = node->rows;
    if (rows->kind == ROWS_FILTER) {
        const struct rowset *left = rewrite_rows(dag, rows->left);
        node->rewritten = dag_filter(dag, left, rewrite_column(dag, rows->column));
    } else {
        node->rewritten = operator_with_fields(dag, node);
    }
    for (int32_t i = 0; i < edits->calls.count && dag->status == DK_OK; i++) {
        const struct col *col = edits->calls.items[i];
        const struct col *call = is_call_of(col, FUNCTION_NESTED_FIELD) ? col : col->inputs[0];
        rewrite_output(dag, col, retyped(dag, new_field(dag, call, NULL), col->type));
    }
    return node->rewritten;
}

/* ---- the edits ---- */

static struct field_edits *edits_of(struct dag *dag, const struct rowset *rows)
{
    struct dag_node *node = dag_node_of(dag, rows);
    if (!node->detail)
        edit_replace(dag, node, with_fields, dag_alloc(dag, sizeof(struct field_edits)));
    return node->detail;
}

/* Adds the field to each operator between `col` and the scans. */
static void add_field(struct dag *dag, const struct col *col, const struct field_path *path,
                      uint64_t tag)
{
    path = descend(dag, &col, path);
    if (dag->status != DK_OK || !reaches_scan(dag, col, tag) || !col->rows->regroup ||
        find_added(dag, col, path))
        return;
    const struct regroup *regroup = col->rows->regroup;
    struct field_edits *edits = edits_of(dag, col->rows);
    struct added_field *added = dag_alloc(dag, sizeof(*added));
    if (!edits || !added)
        return;
    *added = (struct added_field){
        .output = col, .path = path, .number = count_outputs(regroup) + edits->nadded++};
    struct added_field **end = &edits->added; /* without `places`, the order is that of numbers */
    while (*end)
        end = &(*end)->next;
    *end = added;
    for (int32_t i = 0; i < regroup->ninputs; i++) {
        const struct col *input = operator_input_of(col, i);
        if (input)
            add_field(dag, input, path, tag);
    }
}

/* `tag` is that of reaches_scan(), and the next one marks what has been visited. */
static void find_calls(struct dag *dag, const struct col *col, uint64_t tag)
{
    if (!col || dag->status != DK_OK || !dag_uses(dag, col) ||
        node_map_get(&dag->map, col, tag + 1))
        return;
    dag_remember(dag, col, tag + 1, col);
    const struct col *call = field_call(dag, col);
    if (call && reaches_scan(dag, call, tag) && bottom_of(call)->rows->regroup) {
        struct field_edits *edits = edits_of(dag, col->rows);
        if (edits)
            dag_append(dag, &edits->calls, col);
        add_field(dag, call, NULL, tag);
    }
    find_calls(dag, col->a, tag);
    for (int32_t i = 0; i < col->ninputs; i++)
        find_calls(dag, col->inputs[i], tag);
}

static void find_calls_in(struct dag *dag, const struct dk_expression *frame, uint64_t tag)
{
    for (int32_t i = 0; i < frame->ncolumns; i++)
        find_calls(dag, frame->columns[i], tag);
}

static bool moves_nested_columns(const struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        const struct dag_node *node = dag_node_at(dag, i);
        for (int32_t k = 0; node->rows->regroup && k < node->outputs.count; k++)
            if (type_is_nested(node->outputs.items[k]->type))
                return true;
    }
    return false;
}

void rule_field_pushdown(struct dag *dag)
{
    uint64_t tag = TAG_MAPPINGS + dag->nmappings;
    if (!moves_nested_columns(dag))
        return;
    dag->nmappings += 2;
    for (size_t i = 0; i < dag->nroots; i++)
        find_calls_in(dag, dag->roots[i].frame, tag);
    for (size_t i = 0; i < dag->nodes.count; i++) {
        const struct rowset *rows = dag_node_at(dag, i)->rows;
        find_calls(dag, rows->column, tag);
        for (int32_t k = 0; (rows->regroup || rows->call) && k < rowset_ninputs(rows); k++)
            find_calls_in(dag, rows->call ? rows->call->lazy[k] : rows->regroup->inputs[k], tag);
    }
}
