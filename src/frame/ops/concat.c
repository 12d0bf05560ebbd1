/* Frames under one another: their partitions, one frame after the other. No row is moved. */
#include <cdask/joins.h>

#include <stdio.h>
#include <string.h>

#include "base/arena.h"
#include "column/kernels/sort/ordering.h"
#include "column/table.h"
#include "column/types/label.h"
#include "frame/expr/beside.h"
#include "frame/expr/build.h"
#include "frame/expr/lineage.h"
#include "frame/expr/operate.h"
#include "frame/expr/date32.h"
#include "frame/ops/cast.h"
#include "frame/ops/date32.h"
#include "frame/ops/join/merge.h"
#include "frame/ops/index/check_divisions.h"
#include "frame/ops/index/number.h"
#include "frame/expr/unset.h"
#include "column/logical/types.h"
#include "frame/expr/types.h"

static dk_status emit_concat(struct regroup_job *job)
{
    const struct concat_parameters *concat = &job->regroup->concat;
    int32_t count = 0;
    for (int32_t input = 0; input < job->regroup->ninputs; input++) {
        for (int32_t i = 0; i < job->inputs[input].ntasks; i++, count++) {
            job->out[count] = job->inputs[input].tasks[i];
            if (!concat->has_index_column)
                continue;
            DK_TRY(regroup_push(job, dk_value_task(job->out[count])));
            DK_TRY(regroup_add(job, "label", count, "frame.label", &job->out[count]));
        }
    }
    return concat->ignores_index ? number_partitions(job, job->out) : DK_OK;
}

static void explain_concat(const struct regroup *regroup, struct text *text)
{
    text_printf(text, ": the partitions of %d frames, one after the other", regroup->ninputs);
}

static bool concat_numbers_rows(const struct regroup *regroup)
{
    return regroup->concat.ignores_index;
}

static struct token concat_token(const struct regroup *regroup)
{
    return TOKEN_OF_FIELDS(regroup->concat.ignores_index, regroup->concat.has_index_column);
}

static const struct row_operator concat_operator = {
    .name = "concat",
    .emit = emit_concat,
    .explain = explain_concat,
    .kind = OPERATOR_CONCAT,
    .numbers_rows = concat_numbers_rows,
    .token = concat_token,
};

/* ---- the columns ---- */

struct concat {
    dk_context *dk;
    const dk_frame *frames;
    int32_t count;
    const dk_concat_options *options;
    struct arena arena;
    bool are_series;
    bool are_alike; /* each frame has exactly `names`, in their order */
    const char **names;
    dk_type *types;
    int32_t ncolumns;
    dk_type index_type;
    bool relabels; /* not all have labels of that type */
};

/* The place of a column in a frame, or -1; series are put under one another whatever they are
 * called. */
static int32_t find_in(const struct concat *concat, int32_t frame, int32_t column)
{
    if (concat->are_alike)
        return column;
    return concat->are_series ? 0 : column_find(concat->frames[frame], concat->names[column]);
}

/* The slot with the position of `name` among the names so far, from 1, or else a free one. */
static int32_t *find_slot(const struct concat *concat, int32_t *slots, size_t nslots,
                          const char *name)
{
    size_t at = label_hash(name) % nslots;
    while (slots[at] && !label_equal(concat->names[slots[at] - 1], name))
        at = (at + 1) % nslots;
    return &slots[at];
}

static bool is_wanted(const struct concat *concat, const char *name)
{
    for (int32_t i = 0; concat->options->inner && i < concat->count; i++) {
        if (column_find(concat->frames[i], name) < 0)
            return false;
    }
    return true;
}

/* A series has the name that all have, or none. */
static const char *name_of_series(const struct concat *concat)
{
    const char *name = concat->frames[0].expression->names[0];
    for (int32_t i = 1; name && i < concat->count; i++) {
        const char *other = concat->frames[i].expression->names[0];
        if (!other || strcmp(name, other) != 0)
            return NULL;
    }
    return name;
}

static bool have_same_names(const struct concat *concat)
{
    bool same = true;
    for (int32_t i = 0; same && i < concat->count; i++) {
        const struct dk_expression *frame = concat->frames[i].expression;
        same = frame->ncolumns == concat->ncolumns;
        for (int32_t k = 0; same && k < frame->ncolumns; k++)
            same = label_equal(frame->names[k], concat->names[k]);
    }
    return same;
}

static dk_status find_names(struct concat *concat, dk_error *err)
{
    size_t room = 1;
    for (int32_t i = 0; i < concat->count; i++)
        room += (size_t)concat->frames[i].expression->ncolumns;
    concat->names = arena_calloc(&concat->arena, room * sizeof(*concat->names));
    concat->types = arena_calloc(&concat->arena, room * sizeof(*concat->types));
    int32_t *slots = arena_calloc(&concat->arena, 2 * room * sizeof(*slots));
    if (!concat->names || !concat->types || !slots)
        return error_nomem(err);
    if (concat->are_series)
        concat->names[concat->ncolumns++] = name_of_series(concat);
    for (int32_t i = 0; i < concat->count && !concat->are_series; i++) {
        const struct dk_expression *frame = concat->frames[i].expression;
        for (int32_t k = 0; k < frame->ncolumns; k++) {
            int32_t *slot = find_slot(concat, slots, 2 * room, frame->names[k]);
            if (!*slot && is_wanted(concat, frame->names[k])) {
                concat->names[concat->ncolumns++] = frame->names[k];
                *slot = concat->ncolumns;
            }
        }
    }
    concat->are_alike = have_same_names(concat);
    return DK_OK;
}

static dk_status add_type(dk_context *dk, dk_type *type, dk_type more, const char *what,
                          const char *name, dk_error *err)
{
    dk_type had = *type;
    *type = had == DK_TYPE_COUNT ? more : type_common(dk, had, more, COMBINE_VALUES);
    if (*type == DK_TYPE_COUNT)
        return error_set(err, DK_ETYPE,
                         "concat: %s%s is %s in one frame and %s in another: convert one of them "
                         "with astype()",
                         what, name, dk_type_name(had), dk_type_name(more));
    return DK_OK;
}

/* Adds the types of the frames in which a column has values, or of those in which it has none.
 * The latter take the type of the others if there is no common one, or it would round decimals. */
static dk_status add_types(struct concat *concat, int32_t column, bool of_missing, dk_error *err)
{
    const char *name = concat->names[column];
    dk_type *type = &concat->types[column];
    for (int32_t k = 0; k < concat->count; k++) {
        int32_t at = find_in(concat, k, column);
        const struct col *values = at < 0 ? NULL : concat->frames[k].expression->columns[at];
        if (!values || column_is_missing(values) != of_missing)
            continue;
        if (of_missing && type_is_float(values->type)) { /* NaN is no category, as in pandas */
            const struct logical_type had = type_lookup(concat->dk, *type);
            *type = uncategorized_type(&had);
        }
        if (!of_missing || *type == DK_TYPE_COUNT ||
            (!(type_is_decimal(*type) && type_is_float(values->type)) &&
             type_common(concat->dk, *type, values->type, COMBINE_VALUES) != DK_TYPE_COUNT))
            DK_TRY(add_type(concat->dk, type, values->type, name ? "column " : "the column",
                            name ? name : "", err));
    }
    return DK_OK;
}

static dk_status find_types(struct concat *concat, dk_error *err)
{
    for (int32_t i = 0; i < concat->ncolumns; i++) {
        concat->types[i] = DK_TYPE_COUNT;
        DK_TRY(add_types(concat, i, false, err));
        DK_TRY(add_types(concat, i, true, err));
    }
    concat->index_type = concat->options->ignore_index ? DK_INT64 : DK_TYPE_COUNT;
    for (int32_t k = 1; k < concat->count && !concat->options->ignore_index; k++)
        DK_TRY(check_levels(concat->frames[0].expression->rows, concat->frames[k].expression->rows,
                            err));
    for (int32_t k = 0; k < concat->count && !concat->options->ignore_index; k++)
        DK_TRY(add_type(concat->dk, &concat->index_type,
                        concat->frames[k].expression->rows->index_type, "the index", "", err));
    for (int32_t k = 0; k < concat->count && !concat->options->ignore_index; k++)
        concat->relabels |= concat->frames[k].expression->rows->index_type != concat->index_type;
    return DK_OK;
}

/* ---- the inputs ---- */

/* The operator that joined the rows of `frame`, if its columns are as they came from there; else
 * NULL. Frames that a loop adds one by one so lie beside each other, not in a tower through which
 * each partition would be passed up. */
static const struct regroup *joined_before(const struct dk_expression *frame)
{
    if (frame->rows->kind != ROWS_REGROUPED)
        return NULL;
    const struct regroup *regroup = frame->rows->regroup;
    if (checks_concat_divisions(frame->rows))
        regroup = regroup->inputs[0]->rows->regroup;
    const struct row_operator *how = regroup->operator;
    if (how != &concat_operator || regroup->concat.ignores_index ||
        regroup->concat.has_index_column)
        return NULL;
    for (int32_t i = 0; i < frame->ncolumns; i++) {
        const struct col *days = date32_of(frame->columns[i]);
        if ((days ? days : frame->columns[i])->kind != COL_SOURCE ||
            frame->columns[i]->rows != frame->rows)
            return NULL;
    }
    return regroup;
}

/* Whether uint64 and signed integers come together in a column; -1: in the index. */
static bool mixes_signs(const struct concat *concat, int32_t column, dk_type own)
{
    for (int32_t i = 0; i < concat->count; i++) {
        const struct dk_expression *frame = concat->frames[i].expression;
        int32_t at = column < 0 ? 0 : find_in(concat, i, column);
        if (at >= 0 && types_differ_in_sign(own, column < 0 ? frame->rows->index_type
                                                            : frame->columns[at]->type))
            return true;
    }
    return false;
}

/* `values` in the type of a column of the result; -1: of its index. */
static dk_status cast_to_result(const struct concat *concat, int32_t column,
                                const struct col *values, const struct col **out, dk_error *err)
{
    dk_type type = column < 0 ? concat->index_type : concat->types[column];
    if (values->type != type && mixes_signs(concat, column, values->type))
        return cast_column_exactly(concat->dk, values, type, out, err);
    return cast_column(concat->dk, values, type, out, err);
}

/* What `joined`, a column of the frame that `part` went into, is made of. It may have been given
 * another logical type since. */
static dk_status column_in_part(const struct concat *concat, const struct col *joined,
                                const struct dk_expression *part, const struct col **out,
                                dk_error *err)
{
    const struct col *days = date32_of(joined);
    if (!days)
        return column_mark(concat->dk, part->columns[joined->number], joined->type, out, err);
    *out = date32_widen_like(concat->dk->expressions, part->columns[days->number], joined,
                             joined->type);
    return *out ? DK_OK : error_nomem(err);
}

/* `part` is what the rows of a frame are made of: the frame itself, or one of those it joined. */
static dk_status fill_column(const struct concat *concat, int32_t frame,
                             const struct dk_expression *part, int32_t column,
                             const struct col **out, dk_error *err)
{
    const struct dk_expression *expression = concat->frames[frame].expression;
    int32_t at = find_in(concat, frame, column);
    if (at < 0 || column_is_missing(expression->columns[at])) {
        *out = missing_column(concat->dk, part->rows, concat->types[column]);
        if (*out && at >= 0 && expression->columns[at]->has_none)
            *out = lineage_marked(concat->dk, *out, LINEAGE_NONE);
        return *out ? DK_OK : error_nomem(err);
    }
    const struct col *values = expression->columns[at];
    if (part != expression)
        DK_TRY(column_in_part(concat, values, part, &values, err));
    return cast_to_result(concat, column, values, out, err);
}

/* A frame with the columns of the result, and in front of them its labels if they are to be
 * converted. */
static dk_status make_input(struct concat *concat, int32_t frame, const struct dk_expression *part,
                            const struct dk_expression **out, dk_error *err)
{
    const struct rowset *rows = part->rows;
    size_t room = (size_t)concat->ncolumns + 1;
    const struct col **columns = arena_calloc(&concat->arena, room * sizeof(*columns));
    const char **names = arena_calloc(&concat->arena, room * sizeof(*names));
    int32_t count = 0;
    if (!columns || !names)
        return error_nomem(err);
    for (size_t i = 0; i < room; i++)
        names[i] = "";
    if (concat->relabels) {
        const struct col *labels = index_column(concat->dk->expressions, rows);
        if (!labels)
            return error_nomem(err);
        DK_TRY(cast_to_result(concat, -1, labels, &columns[count++], err));
    }
    for (int32_t i = 0; i < concat->ncolumns; i++)
        DK_TRY(fill_column(concat, frame, part, i, &columns[count++], err));
    if (part != concat->frames[frame].expression && count == part->ncolumns &&
        memcmp(columns, part->columns, (size_t)count * sizeof(*columns)) == 0) {
        *out = part; /* as most are when frames are added one by one */
        return DK_OK;
    }
    dk_frame input = frame_new(concat->dk, SHAPE_FRAME, rows, count, names, columns);
    *out = input.expression;
    return input.expression->error ? error_nomem(err) : DK_OK;
}

/* ---- the result ---- */

static bool have_same_type(struct level a, struct level b)
{
    return a.type == b.type &&
           (type_base(a.type) == DK_CATEGORY || label_equal(a.parameters, b.parameters));
}

/* The index and each of its levels keep a name on which all frames agree. */
static dk_status find_index_fields(struct concat *concat, struct index_fields *out)
{
    struct index_fields fields = concat->frames[0].expression->rows->index_fields;
    *out = INDEX_UNNAMED;
    if (concat->options->ignore_index)
        return DK_OK;
    struct level *levels = arena_alloc(&concat->arena, (size_t)fields.nlevels * sizeof(*levels));
    if (!levels)
        return DK_ENOMEM;
    if (fields.nlevels)
        fields.levels = memcpy(levels, fields.levels, (size_t)fields.nlevels * sizeof(*levels));
    for (int32_t i = 1; i < concat->count; i++) {
        struct index_fields other = concat->frames[i].expression->rows->index_fields;
        if (!label_equal(fields.name, other.name))
            fields.name = NULL;
        for (int32_t k = 0; k < fields.nlevels; k++) {
            if (!have_same_type(levels[k], other.levels[k]))
                return DK_OK;
            if (!label_equal(levels[k].name, other.levels[k].name))
                levels[k].name = NULL;
        }
    }
    *out = fields;
    return DK_OK;
}

/* Replaces the divisions of a frame by a series that fits those of the others. */
static dk_status trim_divisions(dk_table **divisions, const char *name, bool drops_last)
{
    dk_table *all = *divisions, *trimmed = NULL;
    int64_t nrows = all->nrows - drops_last;
    struct column *column = column_slice(all->columns[0], 0, nrows);
    dk_status status =
        column ? table_new(all->memory, nrows, 1, &name, &column, NULL, NULL, true, &trimmed)
               : DK_ENOMEM;
    column_unref(column);
    DK_TRY(status);
    dk_table_unref(all);
    *divisions = trimmed;
    return DK_OK;
}

/* `tables` are the divisions of all frames, which are dropped. They are known of the result if each
 * frame begins behind the one before it. */
static dk_status join_divisions(struct memory *memory, dk_table **tables, int32_t count,
                                dk_table **out)
{
    static const struct ordering ascending = {.nkeys = 1};
    bool are_known = true;
    for (int32_t i = 0; i < count; i++)
        are_known &= tables[i] != NULL;
    for (int32_t i = 1; i < count && are_known; i++)
        are_known = ordering_compare(&ascending, tables[i - 1]->columns, tables[i - 1]->nrows - 1,
                                     tables[i]->columns, 0) < 0;
    dk_status status = DK_OK;
    for (int32_t i = 0; i < count && are_known && status == DK_OK; i++)
        status = trim_divisions(&tables[i], tables[0]->names[0], i + 1 < count);
    if (are_known && status == DK_OK)
        status = table_concat(memory, tables, (size_t)count, out, NULL);
    for (int32_t i = 0; i < count; i++)
        dk_table_unref(tables[i]);
    return status;
}

static dk_status find_divisions(struct concat *concat, dk_table **out)
{
    dk_table **tables = arena_calloc(&concat->arena, (size_t)concat->count * sizeof(*tables));
    dk_status status = tables ? DK_OK : DK_ENOMEM;
    *out = NULL;
    if (concat->relabels || concat->options->ignore_index ||
        type_plain(concat->index_type) == DK_CATEGORY)
        return status;
    for (int32_t i = 0; i < concat->count && status == DK_OK; i++)
        status = dk_frame_divisions(concat->frames[i], &tables[i], NULL);
    if (status == DK_OK)
        return join_divisions(concat->dk->memory, tables, concat->count, out);
    for (int32_t i = 0; tables && i < concat->count; i++)
        dk_table_unref(tables[i]);
    return status;
}

static dk_frame concat_inputs(struct concat *concat, const struct dk_expression *const *inputs,
                              int32_t ninputs)
{
    struct regroup regroup = {
        .operator= & concat_operator,
        .inputs = inputs,
        .ninputs = ninputs,
        .nkeys = concat->relabels,
        .concat = {concat->options->ignore_index, concat->relabels},
    };
    struct rowset wanted = {
        .kind = ROWS_REGROUPED,
        .index_type = concat->index_type,
        .regroup = &regroup,
    };
    for (int32_t i = 0; i < ninputs; i++)
        wanted.npartitions += inputs[i]->rows->npartitions;
    if (find_index_fields(concat, &wanted.index_fields) != DK_OK ||
        find_divisions(concat, &wanted.table) != DK_OK)
        return frame_nomem(concat->dk);
    const struct rowset *rows = rowset_intern(concat->dk->expressions, &wanted);
    if (!rows)
        return frame_nomem(concat->dk);
    return check_concat_divisions(regroup_with_date32(frame_of_schema(
        concat->dk, rows, !concat->are_series, concat->ncolumns, concat->names, concat->types)));
}

/* The inputs that a frame becomes. */
static dk_status make_inputs(struct concat *concat, int32_t frame,
                             const struct dk_expression **inputs, int32_t *ninputs, dk_error *err)
{
    const struct dk_expression *expression = concat->frames[frame].expression;
    const struct regroup *before = joined_before(expression);
    for (int32_t i = 0; i < (before ? before->ninputs : 1); i++, ++*ninputs)
        DK_TRY(make_input(concat, frame, before ? before->inputs[i] : expression, &inputs[*ninputs],
                          err));
    return DK_OK;
}

static dk_frame concat_rows(struct concat *concat)
{
    dk_error err = {0};
    size_t room = 0;
    for (int32_t i = 0; i < concat->count; i++) {
        const struct regroup *before = joined_before(concat->frames[i].expression);
        room += before ? (size_t)before->ninputs : 1;
    }
    const struct dk_expression **inputs = arena_calloc(&concat->arena, room * sizeof(*inputs));
    int32_t ninputs = 0;
    dk_status status = inputs ? find_names(concat, &err) : error_nomem(&err);
    if (status == DK_OK)
        status = find_types(concat, &err);
    for (int32_t i = 0; i < concat->count && status == DK_OK; i++)
        status = make_inputs(concat, i, inputs, &ninputs, &err);
    return status == DK_OK ? concat_inputs(concat, inputs, ninputs) : frame_error(concat->dk, &err);
}

/* ---- side by side ---- */

/* Both over the same rows. */
static dk_frame put_beside(dk_frame left, dk_frame right, const struct rowset *rows)
{
    struct columns out;
    dk_frame sides[2] = {beside_frame(left, rows), beside_frame(right, rows)};
    if (sides[0].expression->error || sides[1].expression->error)
        return frame_nomem(left.dk);
    dk_status status =
        columns_init(&out, left.dk->memory, left.expression->ncolumns + right.expression->ncolumns);
    for (int side = 0; side < 2 && status == DK_OK; side++) {
        const struct dk_expression *expression = sides[side].expression;
        for (int32_t i = 0; i < expression->ncolumns; i++, out.count++) {
            out.names[out.count] = expression->names[i];
            out.columns[out.count] = expression->columns[i];
        }
    }
    dk_frame both = status == DK_OK
                        ? frame_new(left.dk, SHAPE_FRAME, rows, out.count, out.names, out.columns)
                        : frame_nomem(left.dk);
    columns_deinit(&out);
    return both;
}

/* Rows of other frames meet by their labels, which have to be unique. */
static dk_frame add_columns(dk_frame left, dk_frame right, const dk_concat_options *options)
{
    for (int32_t i = 0; i < right.expression->ncolumns; i++) {
        if (column_find(left, right.expression->names[i]) >= 0)
            return frame_fail(left.dk, DK_EINVAL,
                              "concat: two frames have a column '%s': rename one of them",
                              right.expression->names[i]);
    }
    const struct rowset *rows = beside_rows(left.expression->rows, right.expression->rows);
    if (rows)
        return put_beside(left, right, rows);
    const dk_merge_options by_label = {
        .how = options->inner ? "inner" : "outer",
        .left_index = true,
        .right_index = true,
        .validate = "one_to_one",
    };
    return merge_frames(left, right, &by_label);
}

/* A series as a frame. One without a name is called by its number among these, as in pandas. */
static dk_frame as_frame(struct concat *concat, int32_t number)
{
    dk_frame frame = concat->frames[number];
    const struct dk_expression *expression = frame.expression;
    char digits[16];
    if (expression->shape == SHAPE_FRAME)
        return frame;
    int32_t nunnamed = 0;
    for (int32_t i = 0; concat->options->side_by_side && i < number; i++)
        nunnamed += !concat->frames[i].expression->names[0];
    snprintf(digits, sizeof(digits), "%d", nunnamed);
    const char *name = expression->names[0] ? expression->names[0] : digits;
    return frame_new(frame.dk, SHAPE_FRAME, expression->rows, 1, &name, expression->columns);
}

/* Frames are joined as a balanced tree, so that the depth of the expression grows with the
 * logarithm of their number. */
static dk_frame concat_columns(const struct concat *concat, int32_t first, int32_t count)
{
    if (count == 1)
        return concat->frames[first];
    int32_t half = (count + 1) / 2;
    dk_frame left = concat_columns(concat, first, half);
    if (left.expression->error)
        return left;
    dk_frame right = concat_columns(concat, first + half, count - half);
    return right.expression->error ? right : add_columns(left, right, concat->options);
}

/* ---- building ---- */

static dk_frame check_frames(const dk_frame *frames, size_t count, bool *are_series)
{
    *are_series = true;
    for (size_t i = 0; i < count; i++) {
        const struct dk_expression *expression = frames[i].expression;
        if (expression->error)
            return frames[i];
        if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
            return frame_fail(frames->dk, DK_EINVAL, "concat: only frames and series");
        *are_series &= expression->shape == SHAPE_SERIES;
    }
    return frames[0];
}

static dk_frame concat_all(struct concat *concat, const dk_frame *frames)
{
    concat->frames = frames;
    if (!concat->are_series || concat->options->side_by_side) {
        dk_frame *made = arena_alloc(&concat->arena, (size_t)concat->count * sizeof(*made));
        if (!made)
            return frame_nomem(concat->dk);
        for (int32_t i = 0; i < concat->count; i++) {
            made[i] = as_frame(concat, i);
            if (made[i].expression->error)
                return made[i];
        }
        concat->frames = made;
    }
    return concat->options->side_by_side ? concat_columns(concat, 0, concat->count)
                                         : concat_rows(concat);
}

dk_frame dk_concat(const dk_frame *frames, size_t count, const dk_concat_options *options)
{
    static const dk_concat_options defaults;
    if (!count)
        return frame_of_nothing();
    NEED_LIST(frames, count);
    struct concat concat = {
        .dk = frames[0].dk,
        .count = (int32_t)count,
        .options = options ? options : &defaults,
    };
    building_begin(concat.dk);
    dk_frame made = check_frames(frames, count, &concat.are_series);
    if (made.expression->error)
        return hand_out(made);
    arena_init(&concat.arena, concat.dk->memory);
    made = concat_all(&concat, frames);
    arena_deinit(&concat.arena);
    return hand_out_from(frames, count, made);
}
