#include "frame/ops/date32.h"

#include "column/logical/types.h"
#include "frame/expr/date32.h"

struct narrowing {
    dk_context *dk;
    const struct dk_expression *frame;
    const struct regroup *regroup;
    struct arena arena;
    const struct col ***inputs; /* the new columns of each input */
    /* For each column of the result, a column of an input that is widened as it has to be; NULL: it
     * stays as it is. */
    const struct col **examples;
};

/* The keys of others become the index, meet divisions, or are hashed to partitions that users see.
 */
static bool compares_keys(const struct regroup *regroup)
{
    enum operator_kind kind = regroup->operator->kind;
    if (kind == OPERATOR_JOIN)
        return regroup->join.labels != LABELS_KEY && !regroup->nnumbers;
    return kind == OPERATOR_SORT || kind == OPERATOR_SELECT;
}

/* ---- keys ---- */

/* Operators that compare keys have one input or two. */
static void narrow_pair(const struct col **first, const struct col **last)
{
    if (!date32_are_alike(*first, *last))
        return;
    const struct col *days = date32_of(*last);
    *first = date32_of(*first);
    *last = days;
}

/* A join has several keys as one row key. */
static dk_status narrow_parts(struct expressions *expressions, const struct col **keys[2])
{
    const struct col *parts[2][FUNCTION_INPUTS_MAX], *left = *keys[0], *right = *keys[1];
    if (left->kind != COL_CALL || !left->function->joins_keys ||
        left->function != right->function || left->ninputs != right->ninputs)
        return DK_OK;
    for (int32_t i = 0; i < left->ninputs; i++) {
        parts[0][i] = left->inputs[i];
        parts[1][i] = right->inputs[i];
        narrow_pair(&parts[0][i], &parts[1][i]);
    }
    for (int side = 0; side < 2; side++) {
        struct col key = **keys[side];
        key.node = (struct node){0};
        key.inputs = parts[side];
        *keys[side] = col_intern(expressions, &key);
        if (!*keys[side])
            return DK_ENOMEM;
    }
    return DK_OK;
}

static dk_status narrow_keys(const struct narrowing *narrowing)
{
    const struct regroup *regroup = narrowing->regroup;
    for (int32_t k = 0; k < regroup->nkeys; k++) {
        const struct col **keys[] = {&narrowing->inputs[0][k],
                                     &narrowing->inputs[regroup->ninputs - 1][k]};
        narrow_pair(keys[0], keys[1]);
        if (regroup->operator->kind == OPERATOR_JOIN)
            DK_TRY(narrow_parts(narrowing->dk->expressions, keys));
    }
    return DK_OK;
}

/* ---- columns ---- */

/* The position in `input` of what column `output` is made of; -1: none. */
static int32_t position_in(const struct regroup *regroup, int32_t output, int32_t input)
{
    int32_t place = regroup_place(regroup, output, input);
    return place == NOT_OF_INPUT ? -1 : regroup->nkeys + place;
}

/* The key that column `output` is; -1: none. */
static int32_t key_of(const struct narrowing *narrowing, int32_t output)
{
    const struct regroup *regroup = narrowing->regroup;
    if (!regroup->operator->lists_output_keys)
        return -1;
    size_t first = regroup->nnumbers - (size_t)narrowing->frame->ncolumns;
    return (int32_t)regroup->numbers[first + (size_t)output];
}

/* A column that is a widened key of a join stays one, so that its filters reach the other side. */
static bool is_widened_key(const struct narrowing *narrowing, int32_t input,
                           const struct col *column)
{
    const struct col *key = narrowing->inputs[input][0];
    if (narrowing->regroup->operator->kind != OPERATOR_JOIN)
        return false;
    for (int32_t i = 0; key->kind == COL_CALL && key->function->joins_keys && i < key->ninputs; i++)
        if (key->inputs[i] == column)
            return true;
    return key == column;
}

static const struct col *find_example(const struct narrowing *narrowing, int32_t output)
{
    const struct regroup *regroup = narrowing->regroup;
    const struct col *example = NULL;
    int32_t key = key_of(narrowing, output);
    if (key >= 0) {
        example = regroup->inputs[0]->columns[key];
        return narrowing->inputs[0][key] == date32_of(example) ? example : NULL;
    }
    for (int32_t input = 0; input < regroup->ninputs; input++) {
        int32_t at = position_in(regroup, output, input);
        if (at < 0)
            continue;
        const struct col *column = regroup->inputs[input]->columns[at];
        example = example ? example : column;
        if (!date32_are_alike(example, column) || is_widened_key(narrowing, input, column) ||
            type_plain(column->type) != type_plain(narrowing->frame->columns[output]->type))
            return NULL;
    }
    return example;
}

/* Gives the inputs of column `output` the form that it needs. */
static void set_inputs(const struct narrowing *narrowing, int32_t output)
{
    const struct regroup *regroup = narrowing->regroup;
    for (int32_t input = 0; input < regroup->ninputs; input++) {
        int32_t at = position_in(regroup, output, input);
        if (at >= 0)
            narrowing->inputs[input][at] = date32_of(regroup->inputs[input]->columns[at]);
    }
}

/* Whether a column that stays as it is would get date32, because it shares an input with another.
 */
static bool has_conflict(const struct narrowing *narrowing)
{
    const struct regroup *regroup = narrowing->regroup;
    for (int32_t i = 0; i < narrowing->frame->ncolumns; i++) {
        for (int32_t input = 0; !narrowing->examples[i] && input < regroup->ninputs; input++) {
            int32_t at = position_in(regroup, i, input);
            if (at >= 0 && narrowing->inputs[input][at] != regroup->inputs[input]->columns[at])
                return true;
        }
    }
    return false;
}

/* ---- the new frame ---- */

static dk_status copy_inputs(struct narrowing *narrowing)
{
    const struct regroup *regroup = narrowing->regroup;
    struct arena *arena = &narrowing->arena;
    narrowing->inputs = arena_alloc(arena, (size_t)regroup->ninputs * sizeof(*narrowing->inputs));
    narrowing->examples =
        arena_calloc(arena, ((size_t)narrowing->frame->ncolumns + 1) * sizeof(struct col *));
    if (!narrowing->inputs || !narrowing->examples)
        return DK_ENOMEM;
    for (int32_t i = 0; i < regroup->ninputs; i++) {
        const struct dk_expression *input = regroup->inputs[i];
        narrowing->inputs[i] =
            arena_alloc(arena, ((size_t)input->ncolumns + 1) * sizeof(struct col *));
        if (!narrowing->inputs[i])
            return DK_ENOMEM;
        for (int32_t k = 0; k < input->ncolumns; k++)
            narrowing->inputs[i][k] = input->columns[k];
    }
    return DK_OK;
}

/* NULL: out of memory. */
static const struct rowset *make_rows(struct narrowing *narrowing)
{
    struct regroup regroup = *narrowing->regroup;
    const struct dk_expression **inputs =
        arena_alloc(&narrowing->arena, (size_t)regroup.ninputs * sizeof(*inputs));
    if (!inputs)
        return NULL;
    for (int32_t i = 0; i < regroup.ninputs; i++) {
        const struct dk_expression *old = regroup.inputs[i];
        inputs[i] = frame_new(narrowing->dk, old->shape, old->rows, old->ncolumns, old->names,
                              narrowing->inputs[i])
                        .expression;
        if (inputs[i]->error)
            return NULL;
    }
    struct rowset rows = *narrowing->frame->rows;
    regroup.inputs = inputs;
    rows.node = (struct node){0};
    rows.regroup = &regroup;
    dk_table_ref(rows.table);
    dk_table_ref(regroup.table);
    return rowset_intern(narrowing->dk->expressions, &rows);
}

static dk_frame make_frame(struct narrowing *narrowing)
{
    const struct dk_expression *frame = narrowing->frame;
    struct expressions *expressions = narrowing->dk->expressions;
    const struct rowset *rows = make_rows(narrowing);
    const struct col **columns =
        arena_alloc(&narrowing->arena, ((size_t)frame->ncolumns + 1) * sizeof(*columns));
    if (!rows || !columns)
        return frame_nomem(narrowing->dk);
    for (int32_t i = 0; i < frame->ncolumns; i++) {
        const struct col *example = narrowing->examples[i], *old = frame->columns[i];
        struct col output = {.kind = COL_SOURCE, .rows = rows, .number = i, .text = old->text};
        output.type = example ? DATE32_TYPE : old->type;
        columns[i] = col_intern(expressions, &output);
        if (example)
            columns[i] = date32_widen_like(expressions, columns[i], example, old->type);
        if (!columns[i])
            return frame_nomem(narrowing->dk);
    }
    return frame_new(narrowing->dk, frame->shape, rows, frame->ncolumns, frame->names, columns);
}

static dk_frame narrow(struct narrowing *narrowing, dk_frame frame)
{
    if (copy_inputs(narrowing) != DK_OK ||
        (compares_keys(narrowing->regroup) && narrow_keys(narrowing) != DK_OK))
        return frame_nomem(frame.dk);
    for (int32_t i = 0; i < narrowing->frame->ncolumns; i++) {
        narrowing->examples[i] = find_example(narrowing, i);
        if (narrowing->examples[i] && key_of(narrowing, i) < 0)
            set_inputs(narrowing, i);
    }
    return has_conflict(narrowing) ? frame : make_frame(narrowing);
}

static bool has_dates(const struct regroup *regroup)
{
    for (int32_t input = 0; input < regroup->ninputs; input++)
        for (int32_t i = 0; i < regroup->inputs[input]->ncolumns; i++)
            if (date32_of(regroup->inputs[input]->columns[i]))
                return true;
    return false;
}

dk_frame regroup_with_date32(dk_frame frame)
{
    if (frame.expression->error)
        return frame;
    const struct regroup *regroup = frame.expression->rows->regroup;
    if (!operator_passes_columns(regroup->operator) || !has_dates(regroup))
        return frame;
    struct narrowing narrowing = {.dk = frame.dk, .frame = frame.expression, .regroup = regroup};
    arena_init(&narrowing.arena, frame.dk->memory);
    dk_frame narrowed = narrow(&narrowing, frame);
    arena_deinit(&narrowing.arena);
    return narrowed;
}
