/* A step that has moved rows is repeated with the column of ids in place of its own columns.
 * Results are deterministic, so the copy has the same rows, and the expression above the step
 * stays. */
#include "frame/expr/row_ids.h"

#include <string.h>

#include <cdask/groups.h>

#include "frame/expr/beside.h"
#include "frame/expr/build.h"
#include "frame/expr/numbering.h"
#include "frame/expr/origins.h"
#include "frame/expr/unheld.h"
#include "frame/ops/index/row_ids.h"

/* In place of the number of an operator's column. */
#define INDEX_OUTPUT (-1)

struct id_builder {
    dk_context *dk;
    struct numberings numberings;
    struct node_map built; /* the expression of the ids of a rowset or column */
};

static dk_frame ids_of_index(struct id_builder *builder, const struct rowset *rows);
static dk_frame ids_of_column(struct id_builder *builder, const struct col *column);

static dk_frame series_of(dk_context *dk, const struct rowset *rows, const struct col *column)
{
    return column ? frame_series(dk, rows, NULL, column) : frame_nomem(dk);
}

/* Rows that are beside each other may have different indexes, so the ids get that of `rows`. */
static dk_frame placed_beside(const struct rowset *rows, dk_frame ids)
{
    if (ids.expression->error || ids.expression->shape == SHAPE_SCALAR)
        return ids;
    const struct rowset *own = ids.expression->rows;
    return own->is_beside && own->left == rows ? ids : zip_with_rows(rows, ids);
}

static dk_frame filtered_ids(const struct rowset *filter, dk_frame ids)
{
    return unheld(dk_filter(ids, series_of(ids.dk, filter->left, filter->column)));
}

/* ---- operators ---- */

/* The keys of an input, and its ids unless it has no part in `output`. */
static dk_frame input_with_ids(struct id_builder *builder, const struct regroup *regroup,
                               int32_t output, int32_t i)
{
    dk_context *dk = builder->dk;
    const struct dk_expression *input = regroup->inputs[i];
    const struct col *values = output == INDEX_OUTPUT ? NULL : origin_in_input(regroup, output, i);
    if (output == INDEX_OUTPUT && regroup->operator->sets_index && regroup->nkeys)
        values = input->columns[0];
    if (!values && (output != INDEX_OUTPUT || !operator_keeps_index_of(regroup, i)))
        return frame_new(dk, SHAPE_FRAME, input->rows, regroup->nkeys, input->names,
                         input->columns);
    dk_frame ids = values ? ids_of_column(builder, values) : ids_of_index(builder, input->rows);
    ids = placed_beside(input->rows, ids);
    if (ids.expression->error)
        return ids;
    const struct col **keys =
        arena_alloc(&builder->numberings.arena, ((size_t)regroup->nkeys + 1) * sizeof(*keys));
    for (int32_t k = 0; keys && k < regroup->nkeys; k++) {
        keys[k] = beside_column(dk->expressions, ids.expression->rows, input->columns[k]);
        if (!keys[k])
            return frame_nomem(dk);
    }
    return keys ? regroup_input(ids, keys, regroup->nkeys) : frame_nomem(dk);
}

/* The numbers of an operator that has one column, which is no key. NULL: out of memory. */
static const int64_t *numbers_for_ids(struct arena *arena, const struct regroup *regroup,
                                      size_t *count)
{
    size_t nhead = regroup->nnumbers - (size_t)(regroup->nplaces / regroup->ninputs);
    int64_t *numbers = arena_alloc(arena, (nhead + 1) * sizeof(*numbers));
    if (!numbers)
        return NULL;
    for (size_t i = 0; i < nhead; i++)
        numbers[i] = regroup->numbers[i];
    numbers[nhead] = -1;
    *count = nhead + 1;
    return numbers;
}

static dk_frame repeat_operator(struct id_builder *builder, const struct rowset *rows,
                                int32_t output)
{
    dk_context *dk = builder->dk;
    struct arena *arena = &builder->numberings.arena;
    struct regroup regroup = *rows->regroup;
    size_t ninputs = (size_t)regroup.ninputs;
    const struct dk_expression **inputs = arena_alloc(arena, ninputs * sizeof(*inputs));
    int32_t *places = arena_alloc(arena, ninputs * sizeof(*places));
    if (regroup.operator->lists_output_keys)
        regroup.numbers = numbers_for_ids(arena, rows->regroup, &regroup.nnumbers);
    if (!inputs || !places || (regroup.nnumbers && !regroup.numbers))
        return frame_nomem(dk);
    dk_frame like = frame_nomem(dk);
    for (int32_t i = 0; i < regroup.ninputs; i++) {
        dk_frame input = input_with_ids(builder, rows->regroup, output, i);
        if (input.expression->error)
            return input;
        inputs[i] = input.expression;
        places[i] = inputs[i]->ncolumns > regroup.nkeys ? 0 : NOT_OF_INPUT;
        if (places[i] != NOT_OF_INPUT)
            like = series_of(dk, inputs[i]->rows, inputs[i]->columns[regroup.nkeys]);
    }
    if (like.expression->error)
        return like;
    regroup.inputs = inputs;
    regroup.places = regroup.places ? places : NULL;
    regroup.nplaces = regroup.places ? regroup.ninputs : 0;
    regroup.table = dk_table_ref(regroup.table);
    if (regroup.operator->kind == OPERATOR_SELECT && regroup.operator->lists_output_keys)
        regroup.distinct.count_column = -1;
    struct rowset wanted = *rows;
    wanted.node = (struct node){0};
    wanted.regroup = &regroup;
    wanted.table = dk_table_ref(rows->table);
    return regroup_frame(dk, &wanted, like.expression);
}

/* ---- indexes ---- */

static dk_frame build_for_index(struct id_builder *builder, const struct rowset *rows)
{
    enum numbering_kind kind = numbering_of_index(&builder->numberings, rows).kind;
    if (builder->numberings.has_failed)
        return frame_nomem(builder->dk);
    if (kind != NUMBERING_BY_INPUT)
        return identify_rows(builder->dk, rows, kind == NUMBERING_BY_POSITION);
    if (rows->kind == ROWS_FILTER)
        return filtered_ids(rows, ids_of_index(builder, rows->left));
    if (shows_row_numbers(rows)) {
        const struct rowset *input = rows->regroup->inputs[0]->rows;
        return series_of(builder->dk, input, index_column(builder->dk->expressions, input));
    }
    if (rows->is_beside && !(rows->regroup && rows->regroup->operator->sets_index))
        return ids_of_index(builder, rows->left);
    return repeat_operator(builder, rows, INDEX_OUTPUT);
}

static dk_frame remember_ids(struct id_builder *builder, const void *node, dk_frame ids)
{
    bool is_kept = node_map_put(&builder->built, node, 0, ids.expression) == DK_OK;
    return is_kept ? ids : frame_nomem(builder->dk);
}

static dk_frame ids_of_index(struct id_builder *builder, const struct rowset *rows)
{
    dk_frame known = {.dk = builder->dk, .expression = node_map_get(&builder->built, rows, 0)};
    if (known.expression)
        return known;
    return remember_ids(builder, rows, placed_beside(rows, build_for_index(builder, rows)));
}

/* ---- columns ---- */

static dk_frame ids_of_call(struct id_builder *builder, const struct col *call)
{
    dk_frame ids = ids_of_column(builder, call->inputs[0]);
    if (call->function->id == FUNCTION_ASTYPE || ids.expression->error)
        return ids;
    const dk_frame inputs[] = {ids, series_of(builder->dk, call->rows, call->inputs[1])};
    return call_function(call->function->name, inputs, 2);
}

static dk_frame ids_of_aggregate(struct id_builder *builder, const struct col *column)
{
    const struct rowset *rows = column->rows;
    dk_frame ids = ids_of_column(builder, column->a);
    if (rows->kind == ROWS_GROUP)
        ids = group_rows_by(
            ids, frame_of_key(builder->dk, rows->left, rows->index_fields, rows->column));
    return unheld(dk_aggregate(ids, agg_name((enum agg)column->number)));
}

static dk_frame build_for_column(struct id_builder *builder, const struct col *column)
{
    switch (column->kind) {
    case COL_INDEX:
        return ids_of_index(builder, column->rows);
    case COL_TAKE:
        return filtered_ids(column->rows, ids_of_column(builder, column->a));
    case COL_CALL:
        return ids_of_call(builder, column);
    case COL_AGGREGATE:
        return ids_of_aggregate(builder, column);
    case COL_SOURCE:
        return repeat_operator(builder, column->rows, column->number);
    default:
        return ids_of_column(builder, column->a);
    }
}

static dk_frame ids_of_column(struct id_builder *builder, const struct col *column)
{
    dk_frame known = {.dk = builder->dk, .expression = node_map_get(&builder->built, column, 0)};
    if (known.expression)
        return known;
    return remember_ids(builder, column,
                        placed_beside(column->rows, build_for_column(builder, column)));
}

/* ---- calls ---- */

static bool has_rows(dk_frame x)
{
    return x.expression->shape == SHAPE_FRAME || x.expression->shape == SHAPE_SERIES;
}

static struct numbering numbering_of(struct id_builder *builder, dk_frame x)
{
    const struct dk_expression *values = x.expression;
    bool is_one_column =
        (values->shape == SHAPE_SERIES || values->shape == SHAPE_SCALAR) && values->ncolumns == 1;
    return is_one_column ? numbering_of_column(&builder->numberings, values->columns[0])
                         : (struct numbering){.kind = NUMBERING_NONE};
}

static bool has_ids(struct numbering numbering)
{
    return numbering.kind != NUMBERING_NONE && numbering.kind != NUMBERING_LOST;
}

/* The numbers of two single partitions are unique, and who picks these means to pair them. */
static bool are_alike(struct numbering a, struct numbering b)
{
    return has_ids(a) && has_ids(b) && token_equal(a.origin, b.origin) &&
           !(a.is_of_one_partition && b.is_of_one_partition);
}

static bool is_complete(const struct col *index, struct numbering numbering)
{
    const struct rowset *rows = index->rows;
    while (rows->is_beside)
        rows = rows->left;
    return index->kind == COL_INDEX && token_equal(rows->node.token, numbering.origin);
}

static dk_frame answer(dk_frame x, bool is_so)
{
    return is_so ? x : frame_new(x.dk, SHAPE_FRAME, x.expression->rows, 0, NULL, NULL);
}

static dk_frame call_by_name(struct id_builder *builder, const char *name, const dk_frame *inputs,
                             size_t ninputs)
{
    dk_frame x = inputs[0], y = inputs[ninputs - 1];
    struct numbering first = numbering_of(builder, x), last = numbering_of(builder, y);
    for (size_t i = 1; i + 1 < ninputs; i++)
        last.has_copies |= numbering_of(builder, inputs[i]).has_copies;
    if (strcmp(name, "restart") == 0)
        return answer(x, first.kind != NUMBERING_NONE && !first.is_of_one_partition);
    if (strcmp(name, "moved") == 0)
        return answer(x, first.kind != NUMBERING_NONE && first.kind != NUMBERING_BY_PARTITION);
    if (strcmp(name, "complete") == 0)
        return answer(x, has_ids(first) && is_complete(x.expression->columns[0], first));
    if (strcmp(name, "alike") == 0)
        return answer(x, are_alike(first, last));
    if (strcmp(name, "of") == 0 && has_ids(first))
        return ids_of_column(builder, x.expression->columns[0]);
    if (strcmp(name, "shown") == 0 && has_rows(x) && has_ids(last) &&
        x.expression->rows->index_type == DK_INT64)
        return show_row_numbers(x, index_fields_of_key(y), last);
    if (strcmp(name, "zip") == 0 && has_rows(x) && has_rows(y))
        return zip_with_rows(y.expression->rows, x);
    return frame_fail(x.dk, DK_EINVAL,
                      "there is no function '" ROW_IDS_PREFIX "%s' of these inputs", name);
}

dk_frame row_ids_call(const char *name, const dk_frame *inputs, size_t ninputs)
{
    for (size_t i = 0; i < ninputs; i++) {
        if (inputs[i].expression->error)
            return inputs[i];
        if (!inputs[i].expression->rows)
            return frame_fail(inputs[i].dk, DK_EINVAL, ROW_IDS_PREFIX "%s takes rows", name);
    }
    struct id_builder builder = {.dk = inputs[0].dk};
    numberings_init(&builder.numberings, builder.dk->memory);
    node_map_init(&builder.built, builder.dk->memory);
    dk_frame made = call_by_name(&builder, name, inputs, ninputs);
    if (builder.numberings.has_failed)
        made = frame_nomem(builder.dk);
    node_map_deinit(&builder.built);
    numberings_deinit(&builder.numberings);
    return made;
}
