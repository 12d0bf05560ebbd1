#include "frame/expr/operate.h"

#include "column/kernels/join/align.h"
#include "frame/expr/beside.h"
#include "frame/expr/build.h"
#include "frame/expr/date32.h"
#include "frame/expr/integer_keys.h"
#include "frame/expr/logical.h"
#include "frame/expr/nested.h"
#include "frame/expr/nullable.h"
#include "frame/expr/types.h"
#include "frame/ops/operator.h"

/* `column`, of one row, for use in every row of `rows`. */
static const struct col *broadcast(struct expressions *expressions, const struct rowset *rows,
                                   const struct col *column)
{
    struct col wanted = {.kind = COL_SCALAR, .type = column->type, .rows = rows, .a = column};
    return col_intern(expressions, &wanted);
}

/* Brings the inputs of a call to the same rows, one after another: the first `count` are over
 * `rows`, or literals. */
struct meeting {
    const struct column_function *function;
    const struct rowset *rows;
    const struct col *inputs[FUNCTION_INPUTS_MAX];
    int32_t count;
};

static bool knows_divisions(const struct source *source)
{
    dk_table *divisions = NULL;
    bool are_known = source->type->divisions &&
                     source->type->divisions(source, &divisions, NULL) == DK_OK && divisions;
    dk_table_unref(divisions);
    return are_known;
}

/* Most of what is read says nothing of the labels in its partitions, which number their rows each
 * from 0. */
static bool has_divisions(const struct rowset *rows)
{
    const struct rowset *source = rowset_source(rows);
    while (source->kind == ROWS_MAP || (source->kind == ROWS_REGROUPED && !source->table)) {
        const struct regroup *regroup = source->regroup;
        source = rowset_source(regroup ? regroup->inputs[0]->rows : source->left);
    }
    return source->kind != ROWS_SOURCE || !source_is_read(source->source) ||
           knows_divisions(source->source);
}

dk_status check_levels(const struct rowset *left, const struct rowset *right, dk_error *err)
{
    if (index_fields_are_comparable(left->index_fields, right->index_fields))
        return DK_OK;
    return error_set(err, DK_EALIGN,
                     "cannot combine indexes whose levels differ in number or type: convert the "
                     "levels to columns with reset_index() first");
}

static dk_status align(dk_context *dk, struct meeting *meeting, const struct rowset *right,
                       dk_error *err)
{
    const struct rowset *left = meeting->rows;
    struct rowset wanted = {
        .kind = ROWS_ALIGN,
        .npartitions = 1,
        .index_fields = left->index_fields, /* as pandas 3 does, whatever the other one is called */
        .left = left,
        .right = right,
    };
    bool is_encoded = type_is_foreign(left->index_type) || type_is_foreign(right->index_type);
    DK_TRY(check_levels(left, right, err));
    if (is_encoded && type_without_arrow(left->index_type) != type_without_arrow(right->index_type))
        return error_set(
            err, DK_ETYPE, "cannot align an index of %s with one of %s: convert one with astype()",
            logical_type_name(left->index_type).text, logical_type_name(right->index_type).text);
    DK_TRY(align_type(type_plain(left->index_type), type_plain(right->index_type),
                      &wanted.index_type, err));
    if (type_is_date(left->index_type) && type_is_date(right->index_type))
        wanted.index_type = DATE_TYPE;
    if (is_encoded)
        wanted.index_type = left->index_type;
    if (type_is_nullable(left->index_type) || type_is_nullable(right->index_type))
        wanted.index_type = type_with_na(wanted.index_type);
    meeting->rows = rowset_intern(dk->expressions, &wanted);
    if (!meeting->rows)
        return error_nomem(err);
    for (int32_t i = 0; i <= meeting->count; i++) {
        const struct col **input = &meeting->inputs[i];
        if ((*input)->rows)
            *input = aligned_column(dk->expressions, meeting->rows, *input, i < meeting->count);
        if (!*input)
            return error_nomem(err);
    }
    return DK_OK;
}

/* Only operators look labels up, as in pandas. */
static dk_status meet_by_label(dk_context *dk, struct meeting *meeting, const struct rowset *right,
                               dk_error *err)
{
    const struct rowset *left = meeting->rows;
    bool is_whole = left->npartitions == 1 && right->npartitions == 1;
    if (!meeting->function->symbol) {
        return error_set(err, DK_EALIGN, "%s of columns that are not aligned: compute() one first",
                         meeting->function->name);
    }
    if (!is_whole && !(has_divisions(left) && has_divisions(right))) {
        return error_set(err, DK_EALIGN,
                         "not all divisions are known, can't align partitions of different frames "
                         "(%d and %d partitions)",
                         left->npartitions, right->npartitions);
    }
    return align(dk, meeting, right, err);
}

/* Brings all inputs up to the next one to `rows`, which are beside theirs: no label is looked up.
 */
static dk_status meet_beside(dk_context *dk, struct meeting *meeting, const struct rowset *rows,
                             dk_error *err)
{
    meeting->rows = rows;
    for (int32_t i = 0; i <= meeting->count; i++) {
        meeting->inputs[i] = beside_column(dk->expressions, rows, meeting->inputs[i]);
        if (!meeting->inputs[i])
            return error_nomem(err);
    }
    return DK_OK;
}

/* One row for all: in every row of `rows`. */
static dk_status meet_scalars(dk_context *dk, struct meeting *meeting, const struct rowset *rows,
                              int32_t first, int32_t end, dk_error *err)
{
    meeting->rows = rows;
    for (int32_t i = first; i < end; i++) {
        if (meeting->inputs[i]->rows)
            meeting->inputs[i] = broadcast(dk->expressions, rows, meeting->inputs[i]);
        if (!meeting->inputs[i])
            return error_nomem(err);
    }
    return DK_OK;
}

static dk_status meet(dk_context *dk, struct meeting *meeting, dk_error *err)
{
    const struct rowset *left = meeting->rows;
    const struct rowset *right = meeting->inputs[meeting->count]->rows;
    if (!left || !right || left == right) {
        meeting->rows = left ? left : right;
        return DK_OK;
    }
    if (right->is_reduced)
        return meet_scalars(dk, meeting, left, meeting->count, meeting->count + 1, err);
    if (left->is_reduced)
        return meet_scalars(dk, meeting, right, 0, meeting->count, err);
    const struct rowset *rows = beside_rows(left, right);
    return rows ? meet_beside(dk, meeting, rows, err) : meet_by_label(dk, meeting, right, err);
}

/* ---- calls ---- */

/* A call under construction: the literals of the user may take another form. */
struct calling {
    struct function_use use;
    struct vec forms[FUNCTION_INPUTS_MAX];
};

static void calling_init(struct calling *calling, dk_context *dk, const struct meeting *meeting)
{
    *calling = (struct calling){0};
    calling->use.function = meeting->function;
    calling->use.ninputs = meeting->count;
    for (int32_t i = 0; i < meeting->count; i++) {
        const struct col *col = meeting->inputs[i];
        struct function_input *input = &calling->use.inputs[i];
        vec_init(&calling->forms[i], dk->memory, type_plain(col->type));
        input->type = type_plain(col->type);
        if (col->kind != COL_LITERAL)
            continue;
        input->value = &col->literal->view;
        input->form = &calling->forms[i];
    }
}

static void calling_deinit(struct calling *calling)
{
    for (int32_t i = 0; i < calling->use.ninputs; i++)
        vec_deinit(&calling->forms[i]);
}

/* Puts the literals that took another form in the place of the user's. */
static dk_status use_forms(dk_context *dk, struct calling *calling, struct meeting *meeting)
{
    for (int32_t i = 0; i < meeting->count; i++) {
        if (!calling->use.inputs[i].is_formed)
            continue;
        struct vec *form = &calling->forms[i];
        struct col literal = {.kind = COL_LITERAL, .type = form->type};
        literal.text = meeting->inputs[i]->text;
        DK_TRY(vec_freeze(form, &literal.literal));
        meeting->inputs[i] = col_intern(dk->expressions, &literal);
        if (!meeting->inputs[i])
            return DK_ENOMEM;
    }
    return DK_OK;
}

/* Where nothing is to be filled, a column keeps its type, as in pandas. */
static bool has_nothing_to_fill(const struct function_use *use, const struct meeting *meeting)
{
    return use->function->fills && use->type != use->inputs[0].type &&
           meeting->inputs[0]->nulls == NULLS_NONE;
}

/* A bool of nullable inputs, with its missing values. */
static dk_status mend(dk_context *dk, const struct meeting *meeting, const struct col **result,
                      dk_error *err)
{
    const char *name =
        nullable_mend(meeting->function, meeting->inputs, meeting->count, (*result)->type);
    const struct column_function *function = NULL;
    const struct col *inputs[FUNCTION_INPUTS_MAX] = {*result};
    int32_t count = 1;
    if (!name)
        return DK_OK;
    for (int32_t i = 0; i < meeting->count && count < FUNCTION_INPUTS_MAX; i++)
        if (meeting->inputs[i]->kind != COL_LITERAL)
            inputs[count++] = meeting->inputs[i];
    if (count == 1)
        return DK_OK;
    DK_TRY(function_get(name, &function, err));
    struct col wanted = **result;
    wanted.node = (struct node){0};
    wanted.function = function;
    wanted.inputs = inputs;
    wanted.ninputs = count;
    *result = col_intern(dk->expressions, &wanted);
    return *result ? DK_OK : error_nomem(err);
}

/* Whether astype() only says what missing values are. */
static bool is_renamed_type(const struct function_use *use)
{
    return type_plain(use->type) == use->inputs[0].type && use->function->id == FUNCTION_ASTYPE;
}

/* Whether pandas may cast floats to integers here, after their nulls were filled or dropped. Such a
 * cast stays a step, so that later operators may wrap around (exec/steps.c). */
static bool ends_unseen_nulls(const struct function_use *use, const struct col *column)
{
    return use->function->id == FUNCTION_ASTYPE && use->type == type_plain(use->type) &&
           type_is_integer(use->type) &&
           column->nulls >= (type_is_nullable(column->type) ? NULLS_UNKNOWN : NULLS_UNSEEN) &&
           column->nulls < NULLS_LIKELY && column->kind != COL_INDEX &&
           (column->kind != COL_SOURCE || column->rows->regroup);
}

/* The same values: as the column itself, if it has the type. */
static dk_status retype(dk_context *dk, const struct col *column, dk_type type,
                        const struct col **out, dk_error *err)
{
    struct col wanted = *column;
    wanted.node = (struct node){0};
    wanted.type = type;
    if (column->type != type && column->literal)
        column_ref(column->literal);
    *out = column->type == type ? column : col_intern(dk->expressions, &wanted);
    return *out ? DK_OK : error_nomem(err);
}

/* The inputs are over the same rows here. */
static dk_status call(dk_context *dk, struct calling *calling, struct meeting *meeting,
                      dk_type type, const struct col **out, dk_error *err)
{
    DK_TRY(function_resolve(&calling->use, err));
    if (use_forms(dk, calling, meeting) != DK_OK)
        return error_nomem(err);
    if (type == DK_TYPE_COUNT)
        type =
            nullable_result(meeting->function, meeting->inputs, meeting->count, calling->use.type);
    bool is_first = calling->use.is_first || has_nothing_to_fill(&calling->use, meeting);
    if ((is_first || is_renamed_type(&calling->use)) &&
        !ends_unseen_nulls(&calling->use, meeting->inputs[0]))
        return retype(dk, meeting->inputs[0], is_first ? meeting->inputs[0]->type : type, out, err);
    if (date32_narrow_inputs(dk->expressions, meeting->function, meeting->inputs, meeting->count) !=
        DK_OK)
        return error_nomem(err);
    struct col wanted = {
        .kind = COL_CALL,
        .type = type,
        .rows = meeting->rows,
        .function = meeting->function,
        .inputs = meeting->inputs,
        .ninputs = meeting->count,
    };
    *out = col_intern(dk->expressions, &wanted);
    return *out ? mend(dk, meeting, out, err) : error_nomem(err);
}

dk_status column_mark(dk_context *dk, const struct col *column, dk_type type,
                      const struct col **out, dk_error *err)
{
    if (type_plain(column->type) == type_plain(type))
        return retype(dk, column, type, out, err);
    return error_set(err, DK_ETYPE, "values of type %s cannot be used as %s",
                     dk_type_name(column->type), dk_type_name(type));
}

static dk_status meet_all(dk_context *dk, struct meeting *meeting, const struct col *const *inputs,
                          int32_t ninputs, dk_error *err)
{
    do { /* every function has an input */
        meeting->inputs[meeting->count] = inputs[meeting->count];
        DK_TRY(meet(dk, meeting, err));
    } while (++meeting->count < ninputs);
    return DK_OK;
}

dk_status columns_meet(dk_context *dk, const struct column_function *function,
                       const struct col *const *inputs, int32_t ninputs, const struct col **out,
                       dk_error *err)
{
    struct meeting meeting = {.function = function};
    DK_TRY(meet_all(dk, &meeting, inputs, ninputs, err));
    for (int32_t i = 0; i < ninputs; i++)
        out[i] = meeting.inputs[i];
    return DK_OK;
}

static dk_status call_met(dk_context *dk, struct meeting *meeting, dk_type type,
                          const struct col **out, dk_error *err)
{
    struct calling calling;
    calling_init(&calling, dk, meeting);
    dk_status status = call(dk, &calling, meeting, type, out, err);
    calling_deinit(&calling);
    return status;
}

dk_status column_call_stored(dk_context *dk, const struct column_function *function,
                             const struct col *const *inputs, int32_t ninputs, dk_type type,
                             const struct col **out, dk_error *err)
{
    struct meeting meeting = {.function = function};
    DK_TRY(meet_all(dk, &meeting, inputs, ninputs, err));
    return call_met(dk, &meeting, type, out, err);
}

/* Whether a bool may be compared with a number here. */
static bool may_mix_bools(dk_context *dk, const struct col *category, const struct col *literal)
{
    if (type_base(category->type) != DK_CATEGORY || literal->kind != COL_LITERAL ||
        !type_is_countable(literal->type))
        return false;
    struct logical_type type = type_lookup(dk, category->type);
    return !type_knows_categories(&type) ||
           (type.value_type == DK_BOOL) != (literal->type == DK_BOOL);
}

/* Replaces such an == or != by the function that tells them apart. */
static void separate_bools(dk_context *dk, struct meeting *meeting)
{
    enum function_id id = meeting->function->id;
    if (id != FUNCTION_EQ && id != FUNCTION_NE)
        return;
    int side = meeting->inputs[0]->kind == COL_LITERAL;
    const struct col *category = meeting->inputs[side], *literal = meeting->inputs[1 - side];
    if (!may_mix_bools(dk, category, literal))
        return;
    meeting->function = function_find(id == FUNCTION_EQ ? "category_eq" : "category_ne");
    meeting->inputs[0] = category;
    meeting->inputs[1] = literal;
}

dk_status column_call(dk_context *dk, const struct column_function *function,
                      const struct col *const *inputs, int32_t ninputs, const struct col **out,
                      dk_error *err)
{
    const struct col *lowered = NULL;
    struct meeting meeting = {.function = function};
    DK_TRY(meet_all(dk, &meeting, inputs, ninputs, err));
    if (ninputs == 2)
        DK_TRY(integer_keys_convert(dk, function, meeting.inputs, err));
    const struct logical_call typed = {dk, function, meeting.inputs, ninputs, err};
    DK_TRY(nested_lower(&typed, &lowered));
    if (!lowered)
        DK_TRY(logical_lower(&typed, &lowered));
    if (lowered) {
        *out = lowered;
        return DK_OK;
    }
    DK_TRY(foreign_check(function, meeting.inputs, meeting.count, err));
    separate_bools(dk, &meeting);
    return call_met(dk, &meeting, DK_TYPE_COUNT, out, err);
}

dk_status column_cast(dk_context *dk, dk_type type, const struct col **column, dk_error *err)
{
    const struct dk_expression *name = text_literal(dk, dk_type_name(type)).expression;
    if (name->error)
        return error_nomem(err);
    const struct col *inputs[] = {*column, name->columns[0]};
    return column_call(dk, function_find("astype"), inputs, 2, column, err);
}
