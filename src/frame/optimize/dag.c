#include "frame/optimize/dag.h"

#include <string.h>

void dag_init(struct dag *dag, dk_context *dk, struct plan_root *roots, size_t nroots)
{
    *dag = (struct dag){.dk = dk, .roots = roots, .nroots = nroots};
    arena_init(&dag->arena, dk->memory);
    vector_init(&dag->nodes, dk->memory, sizeof(struct dag_node *));
    node_map_init(&dag->map, dk->memory);
}

void dag_deinit(struct dag *dag)
{
    node_map_deinit(&dag->map);
    vector_deinit(&dag->nodes);
    arena_deinit(&dag->arena);
}

void *dag_alloc(struct dag *dag, size_t nbytes)
{
    void *block = dag->status == DK_OK ? arena_calloc(&dag->arena, nbytes) : NULL;
    if (!block && dag->status == DK_OK)
        dag->status = DK_ENOMEM;
    return block;
}

void dag_remember(struct dag *dag, const void *node, uint64_t tag, const void *value)
{
    if (dag->status == DK_OK)
        dag->status = node_map_put(&dag->map, node, tag, value);
}

struct dag_node *dag_add_node(struct dag *dag, const struct rowset *rows)
{
    struct dag_node *node = dag_alloc(dag, sizeof(*node));
    if (!node)
        return NULL;
    node->rows = rows;
    dag->status = vector_append(&dag->nodes, &node, 1);
    dag_remember(dag, rows, TAG_NODE, node);
    return dag->status == DK_OK ? node : NULL;
}

void dag_append(struct dag *dag, struct col_list *list, const struct col *col)
{
    if (dag->status != DK_OK)
        return;
    if (list->count == list->capacity) {
        int32_t capacity = list->capacity ? 2 * list->capacity : 8;
        const struct col **items = dag_alloc(dag, (size_t)capacity * sizeof(*items));
        if (!items)
            return;
        if (list->count)
            memcpy(items, list->items, (size_t)list->count * sizeof(*items));
        list->items = items;
        list->capacity = capacity;
    }
    list->items[list->count++] = col;
}

int32_t dag_add_once(struct dag *dag, struct col_list *list, const struct col *col)
{
    int32_t at = 0;
    while (at < list->count && list->items[at] != col)
        at++;
    if (at == list->count)
        dag_append(dag, list, col);
    return dag->status == DK_OK ? at : -1;
}

/* ---- rowsets of any kind ---- */

int32_t rowset_ninputs(const struct rowset *rows)
{
    if (rows->regroup)
        return rows->regroup->ninputs;
    if (rows->call)
        return (int32_t)rows->call->nlazy;
    return (rows->left != NULL) + (rows->right != NULL);
}

const struct rowset *rowset_input(const struct rowset *rows, int32_t input)
{
    if (rows->regroup)
        return rows->regroup->inputs[input]->rows;
    if (rows->call)
        return rows->call->lazy[input]->rows;
    return input ? rows->right : rows->left;
}

const struct col *operator_input_of(const struct col *output, int32_t input)
{
    const struct regroup *regroup = output->rows->regroup;
    int32_t place = regroup_place(regroup, output->number, input);
    return place == NOT_OF_INPUT ? NULL : regroup->inputs[input]->columns[regroup->nkeys + place];
}

/* ---- new nodes ---- */

const struct col *dag_col(struct dag *dag, const struct col *wanted)
{
    if (dag->status != DK_OK)
        return NULL;
    struct col copy = *wanted;
    copy.node = (struct node){0};
    if (copy.literal)
        column_ref(copy.literal);
    const struct col *col = col_intern(dag->dk->expressions, &copy);
    if (!col)
        dag->status = DK_ENOMEM;
    return col;
}

const struct col *dag_call(struct dag *dag, const char *function, dk_type type,
                           const struct col *const *inputs, int32_t ninputs)
{
    if (dag->status != DK_OK)
        return NULL;
    return dag_col(dag, &(struct col){.kind = COL_CALL,
                                      .type = type,
                                      .rows = inputs[0]->rows,
                                      .function = function_find(function),
                                      .inputs = inputs,
                                      .ninputs = ninputs});
}

const struct col *dag_index(struct dag *dag, const struct rowset *rows)
{
    if (dag->status != DK_OK)
        return NULL;
    const struct col *index = index_column(dag->dk->expressions, rows);
    if (!index)
        dag->status = DK_ENOMEM;
    return index;
}

const struct col *dag_output(struct dag *dag, const struct rowset *rows, int32_t number,
                             const struct col *like)
{
    if (dag->status != DK_OK)
        return NULL;
    struct col output = {.kind = COL_SOURCE, .type = like->type, .rows = rows, .number = number};
    while (!like->text && (like->a || like->ninputs))
        like = like->a ? like->a : like->inputs[0];
    output.text = like->text ? like->text : "index";
    return dag_col(dag, &output);
}

const struct dk_expression *dag_checked(struct dag *dag, dk_frame frame)
{
    if (!frame.expression->error)
        return frame.expression;
    dag->status = frame.expression->error->status;
    return NULL;
}

const struct dk_expression *dag_frame(struct dag *dag, const struct rowset *rows,
                                      const struct col *const *columns, int32_t ncolumns)
{
    const char **names = dag_alloc(dag, (size_t)ncolumns * sizeof(*names));
    if (!names)
        return NULL;
    return dag_checked(dag, frame_new(dag->dk, SHAPE_FRAME, rows, ncolumns, names, columns));
}

const struct rowset *dag_rows(struct dag *dag, const struct rowset *wanted)
{
    if (dag->status != DK_OK)
        return NULL;
    struct rowset copy = *wanted;
    copy.node = (struct node){0};
    dk_table_ref(copy.table);
    if (copy.source)
        source_ref(copy.source);
    if (copy.regroup)
        dk_table_ref(copy.regroup->table);
    for (size_t i = 0; copy.call && i < copy.call->nargs; i++)
        dk_value_ref(copy.call->args[i]);
    const struct rowset *rows = rowset_intern(dag->dk->expressions, &copy);
    if (!rows)
        dag->status = DK_ENOMEM;
    return rows;
}

const struct rowset *dag_filter(struct dag *dag, const struct rowset *rows, const struct col *mask)
{
    if (dag->status != DK_OK)
        return NULL;
    return dag_rows(dag, &(struct rowset){.kind = ROWS_FILTER,
                                          .npartitions = rows->npartitions,
                                          .index_type = rows->index_type,
                                          .index_fields = rows->index_fields,
                                          .left = rows,
                                          .column = mask});
}

const struct rowset *dag_operator(struct dag *dag, const struct regroup *regroup,
                                  int32_t npartitions, const struct rowset *indexed)
{
    return dag_rows(
        dag, &(struct rowset){.kind = ROWS_REGROUPED,
                              .npartitions = npartitions,
                              .index_type = indexed ? indexed->index_type : DK_INT64,
                              .index_fields = indexed ? indexed->index_fields : INDEX_UNNAMED,
                              .numbered = !indexed,
                              .is_rewritten = true,
                              .regroup = regroup});
}
