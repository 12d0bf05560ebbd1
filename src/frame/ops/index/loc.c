/* The rows with certain labels. Where divisions are known, partitions without such labels are not
 * computed. */
#include <string.h>

#include "base/text.h"
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/plan/emission.h"
#include "frame/ops/index/check_divisions.h"
#include "frame/ops/index/loc.h"
#include "frame/expr/unset.h"
#include "graph/value.h"

/* ---- as numbers ---- */

/* The numbers of the operator; behind them are those of the partitions. */
enum {
    FIRST_KIND,
    FIRST,
    LAST_KIND,
    LAST,
    IS_LABEL,
    SPAN_NS,
    IS_KNOWN,
    IS_FINER,
    IS_BEYOND,
    IS_ESCAPED,
    NHEAD
};

/* What a label is as a number: of a text the length. */
static int64_t number_of(const struct label *label)
{
    int64_t number = label->kind == LABEL_TEXT ? (int64_t)label->nbytes : label->integer;
    if (label->kind == LABEL_FLOAT)
        memcpy(&number, &label->number, sizeof(number));
    return number;
}

/* The text of an operator ends at a zero byte, so labels that have one are escaped in it. */
static bool needs_escapes(const struct wanted_labels *wanted)
{
    const struct label *ends[] = {&wanted->first, &wanted->last};
    for (int i = 0; i < 2; i++)
        if (ends[i]->kind == LABEL_TEXT && ends[i]->nbytes &&
            memchr(ends[i]->text, 0, ends[i]->nbytes))
            return true;
    return false;
}

/* Undoes the escapes of put_literal().   NULL: no memory. */
static const char *unescape(struct arena *arena, const char *text)
{
    char *bytes = arena_alloc(arena, strlen(text) + 1);
    for (char *to = bytes; bytes && *text; text++) {
        bool is_escape = *text == '\\';
        text += is_escape;
        *to++ = is_escape && *text == '0' ? '\0' : *text;
    }
    return bytes;
}

/* The label again, as an argument of a task. A range is told as "first:last". */
static dk_status push_label(struct regroup_job *job, int kind)
{
    const int64_t *numbers = job->regroup->numbers;
    const char *text = job->regroup->text;
    dk_value value = dk_value_null();
    double number;
    switch ((enum label_kind)numbers[kind]) {
    case LABEL_NONE:
        break;
    case LABEL_INT:
        value = dk_value_int(numbers[kind + 1]);
        break;
    case LABEL_FLOAT:
        memcpy(&number, &numbers[kind + 1], sizeof(number));
        value = dk_value_float(number);
        break;
    case LABEL_TEXT:
        if (numbers[IS_ESCAPED] && !(text = unescape(&job->emission->lowering->arena, text)))
            return DK_ENOMEM;
        if (kind == LAST_KIND && !numbers[IS_LABEL])
            text += numbers[FIRST_KIND] ? numbers[FIRST] + 1 : 1;
        DK_TRY(
            value_text(job->emission->lowering->memory, text, (size_t)numbers[kind + 1], &value));
    }
    return regroup_push(job, value);
}

/* ---- tasks ---- */

static dk_status push_rows(struct regroup_job *job, int32_t i)
{
    const int64_t *numbers = job->regroup->numbers;
    DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[numbers[NHEAD + i]])));
    DK_TRY(push_label(job, FIRST_KIND));
    return push_label(job, LAST_KIND);
}

/* A label that no partition has is an error of the first one. */
static dk_status check_found(struct regroup_job *job)
{
    const int64_t *numbers = job->regroup->numbers;
    int32_t npartitions = job->rows->npartitions;
    dk_task_id *sights =
        arena_alloc(&job->emission->lowering->arena, (size_t)npartitions * sizeof(*sights));
    dk_value text = dk_value_null();
    if (!sights)
        return DK_ENOMEM;
    for (int32_t i = 0; i < npartitions; i++) {
        DK_TRY(push_rows(job, i));
        DK_TRY(regroup_push(job, dk_value_int(numbers[SPAN_NS])));
        DK_TRY(regroup_add(job, "look", i, "frame.look", &sights[i]));
    }
    DK_TRY(regroup_push(job, dk_value_task(job->out[0])));
    DK_TRY(value_text(job->emission->lowering->memory, job->regroup->text,
                      strlen(job->regroup->text), &text));
    DK_TRY(regroup_push(job, text));
    DK_TRY(regroup_push(job, dk_value_bool(numbers[IS_KNOWN])));
    DK_TRY(regroup_push(job, dk_value_bool(numbers[IS_FINER])));
    for (int32_t i = 0; i < npartitions; i++)
        DK_TRY(regroup_push(job, dk_value_task(sights[i])));
    return regroup_add(job, "found", 0, "frame.found", &job->out[0]);
}

static dk_status emit_loc(struct regroup_job *job)
{
    const int64_t *numbers = job->regroup->numbers;
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        DK_TRY(push_rows(job, i));
        DK_TRY(regroup_push(job, dk_value_bool(numbers[IS_KNOWN])));
        if (numbers[IS_BEYOND])
            DK_TRY(regroup_push(job, dk_value_bool(true)));
        DK_TRY(regroup_add(job, "rows", i, "frame.loc", &job->out[i]));
    }
    return numbers[IS_LABEL] ? check_found(job) : DK_OK;
}

static void explain_loc(const struct regroup *regroup, struct text *text)
{
    text_printf(text, " %s: %zu of %d partitions", regroup->text, regroup->nnumbers - NHEAD,
                regroup->inputs[0]->rows->npartitions);
}

static const struct row_operator loc_operator = {
    .name = "loc",
    .passes_columns = true,
    .listing = LISTS_EACH,
    .nhead = NHEAD,
    .emit = emit_loc,
    .explain = explain_loc,
};

/* ---- partitions ---- */

/* The partitions [first, last] that may have such labels; none: last < first. */
struct candidates {
    int32_t first;
    int32_t last;
    dk_table *divisions; /* of the frame; NULL: not known */
};

/* Equal labels may be on both sides of a division. */
static void choose_partitions(const struct wanted_labels *wanted, int32_t npartitions,
                              struct candidates *out)
{
    out->first = 0;
    out->last = npartitions - 1;
    if (!out->divisions)
        return;
    const struct view *divisions = &out->divisions->columns[0]->view;
    while (wanted->first.kind && out->first <= out->last &&
           label_compare(divisions, out->first + 1, &wanted->first) < 0)
        out->first++;
    while (wanted->last.kind && out->last >= out->first &&
           label_compare(divisions, out->last, &wanted->last) > 0)
        out->last--;
}

/* ---- divisions of the result ---- */

/* The label as one row of labels like `type`; false for types that are narrower than it. */
static bool label_as_view(dk_type type, const struct label *label, int64_t offsets[2],
                          struct view *out)
{
    offsets[0] = 0;
    offsets[1] = (int64_t)label->nbytes;
    *out = (struct view){.type = type, .nrows = 1, .data = &label->integer};
    if (label->kind == LABEL_FLOAT)
        out->data = &label->number;
    if (label->kind == LABEL_TEXT) {
        out->data = label->text;
        out->offsets = offsets;
    }
    return label->kind == LABEL_TEXT || type_nbytes(type) == sizeof(int64_t);
}

/* Division `i`, or the end that was asked for if the rows end inside of the partition. */
static dk_status append_end(struct vec *vec, const struct view *divisions, int64_t i,
                            const struct label *label, bool is_first)
{
    int64_t offsets[2];
    struct view view;
    int order = label->kind ? label_compare(divisions, i, label) : 0;
    bool is_inside = is_first ? order < 0 : order > 0;
    if (!is_inside || !label_as_view(divisions->type, label, offsets, &view))
        view = view_slice(divisions, i, 1);
    return vec_append_view(vec, &view);
}

static dk_status append_divisions(struct vec *vec, const struct candidates *chosen,
                                  const struct wanted_labels *wanted)
{
    const struct view *divisions = &chosen->divisions->columns[0]->view;
    struct view inner = view_slice(divisions, chosen->first + 1, chosen->last - chosen->first);
    DK_TRY(append_end(vec, divisions, chosen->first, &wanted->first, true));
    DK_TRY(vec_append_view(vec, &inner));
    return append_end(vec, divisions, chosen->last + 1, &wanted->last, false);
}

/* NULL: they are not known. */
static dk_status find_divisions(struct memory *memory, const struct candidates *chosen,
                                const struct wanted_labels *wanted, dk_table **out)
{
    *out = NULL;
    if (!chosen->divisions || chosen->last < chosen->first)
        return DK_OK;
    struct vec vec;
    struct column *column = NULL;
    const char *name = chosen->divisions->names[0];
    vec_init(&vec, memory, chosen->divisions->columns[0]->view.type);
    dk_status status = append_divisions(&vec, chosen, wanted);
    if (status == DK_OK)
        status = vec_freeze(&vec, &column);
    vec_deinit(&vec);
    if (status == DK_OK)
        status = table_new(memory, column->view.nrows, 1, &name, &column, NULL, NULL, true, out);
    column_unref(column);
    return status;
}

/* ---- building ---- */

static void put_literal(struct text *text, dk_frame literal, bool escapes)
{
    struct word word = literal_word(literal.expression->columns[0]);
    for (size_t i = 0; i < word.nbytes; i++) {
        char byte = word.bytes[i];
        if (escapes && (!byte || byte == '\\'))
            text_append(text, byte ? "\\\\" : "\\0", 2);
        else
            text_putc(text, byte);
    }
}

/* "first:last", or the label. */
static void put_wanted(struct text *text, dk_frame first, dk_frame last, bool is_label,
                       bool escapes)
{
    if (first.expression)
        put_literal(text, first, escapes);
    if (is_label)
        return;
    text_putc(text, ':');
    if (last.expression)
        put_literal(text, last, escapes);
}

/* `numbers` has room for the head and all partitions. */
static dk_frame choose_rows(dk_frame frame, const struct wanted_labels *wanted,
                            const struct candidates *chosen, int64_t *numbers)
{
    const struct dk_expression *expression = frame.expression;
    int32_t count = chosen->last < chosen->first ? 1 : chosen->last - chosen->first + 1;
    numbers[FIRST_KIND] = wanted->first.kind;
    numbers[FIRST] = number_of(&wanted->first);
    numbers[LAST_KIND] = wanted->last.kind;
    numbers[LAST] = number_of(&wanted->last);
    numbers[IS_LABEL] = wanted->is_label;
    numbers[SPAN_NS] = wanted->unit_ns;
    numbers[IS_KNOWN] = chosen->divisions != NULL;
    numbers[IS_FINER] = wanted->is_finer;
    numbers[IS_ESCAPED] = needs_escapes(wanted);
    /* Rows outside the divisions are in the partition at that end. */
    numbers[IS_BEYOND] =
        chosen->first == expression->rows->npartitions && may_exceed_divisions(expression->rows);
    int32_t nearest = numbers[IS_BEYOND] ? chosen->first - 1 : 0;
    for (int32_t i = 0; i < count; i++)
        numbers[NHEAD + i] = chosen->last < chosen->first ? nearest : chosen->first + i;
    struct regroup regroup = {
        .operator= & loc_operator,
        .inputs = &expression,
        .ninputs = 1,
        .numbers = numbers,
        .nnumbers = (size_t)(NHEAD + count),
        .text = wanted->text,
    };
    struct rowset rows = {
        .npartitions = count,
        .index_type = expression->rows->index_type,
        .index_fields = expression->rows->index_fields,
        .regroup = &regroup,
    };
    if (find_divisions(frame.dk->memory, chosen, wanted, &rows.table) != DK_OK)
        return frame_nomem(frame.dk);
    return regroup_frame(frame.dk, &rows, expression);
}

static dk_frame loc_in(dk_frame frame, const struct wanted_labels *wanted,
                       struct candidates *chosen)
{
    int32_t npartitions = frame.expression->rows->npartitions;
    choose_partitions(wanted, npartitions, chosen);
    if (wanted->is_label && chosen->last < chosen->first)
        return frame_fail(frame.dk, DK_EKEY, "loc: no row has the index value '%s'%s", wanted->text,
                          may_exceed_divisions(frame.expression->rows)
                              ? ", which is outside the divisions. If the keys of a set_index() "
                                "differ from run to run, call persist() before it"
                              : "");
    size_t nbytes = ((size_t)npartitions + NHEAD) * sizeof(int64_t);
    int64_t *numbers = memory_calloc(frame.dk->memory, nbytes);
    dk_frame found = numbers ? choose_rows(frame, wanted, chosen, numbers) : frame_nomem(frame.dk);
    memory_free(frame.dk->memory, numbers, nbytes);
    return found;
}

static dk_frame loc(dk_frame frame, dk_frame first, dk_frame last, bool is_label)
{
    const struct dk_expression *expression = frame.expression;
    struct wanted_labels wanted;
    struct candidates chosen = {0};
    dk_error err = {0};
    if (expression->error)
        return frame;
    if (dk_frame_index_nlevels(frame) > 1)
        return frame_fail(
            frame.dk, DK_ENOTSUP,
            "loc: the index has several levels: use reset_index() and filter the rows");
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "loc: only frames and series have an index");
    if (read_labels(expression->rows, first, last, is_label, &wanted, &err) != DK_OK ||
        dk_frame_divisions(frame, &chosen.divisions, &err) != DK_OK)
        return frame_error(frame.dk, &err);
    /* Partitions that cannot have the label are not looked at, but count for what is no error. */
    wanted.is_finer = is_label && wanted.unit_ns != NOT_A_SPAN && chosen.divisions &&
                      has_finer_labels(frame, chosen.divisions, wanted.unit_ns);
    struct text text;
    text_init(&text, frame.dk->memory);
    put_wanted(&text, first, last, is_label, needs_escapes(&wanted));
    wanted.text = text.data ? text.data : "";
    dk_frame found =
        text_status(&text) == DK_OK ? loc_in(frame, &wanted, &chosen) : frame_nomem(frame.dk);
    text_deinit(&text);
    dk_table_unref(chosen.divisions);
    return found;
}

dk_frame dk_loc(dk_frame frame, dk_frame label)
{
    NEED_FRAMES(frame, label);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, loc(frame, label, label, true));
}

dk_frame dk_loc_range(dk_frame frame, dk_frame first, dk_frame last)
{
    NEED_FRAMES(frame, first.expression ? first : frame, last.expression ? last : frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, loc(frame, first, last, false));
}
