/* Rows labelled with a column, and sorted by it. */
#include "frame/ops/index/set_index.h"

#include <cdask/sorting.h>

#include <string.h>

#include "column/table.h"
#include "frame/expr/beside.h"
#include "frame/expr/build.h"
#include "frame/expr/nullable.h"
#include "frame/ops/shuffle/exchange.h"
#include "frame/ops/index/check_divisions.h"
#include "frame/ops/index/label_pieces.h"
#include "frame/ops/index/label_plan.h"
#include "frame/ops/tasks.h"
#include "frame/expr/unset.h"

/* ---- tasks ---- */

dk_status label_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err)
{
    (void)task;
    if (nargs != 1 || args[0].kind != DK_KIND_TABLE || !args[0].as.table->ncolumns)
        return task_wrong_arguments("frame.label", err);
    dk_table *table = args[0].as.table, *labelled = NULL;
    if (table_relabel(table, 1, INDEX_UNNAMED, table->columns[0], &labelled) != DK_OK)
        return error_nomem(err);
    *result = dk_value_table(labelled);
    return DK_OK;
}

static dk_status add_sort_in_place(struct regroup_job *job, int32_t i)
{
    int64_t input = job->regroup->numbers[i + 1];
    DK_TRY(push_index_range(job, i));
    DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[input])));
    return regroup_add(job, "sort", input, "frame.sort_in_place", &job->out[i]);
}

/* The divisions but the first and the last. */
static dk_status inner_divisions(const struct regroup_job *job, dk_value *out)
{
    dk_table *bounds = NULL;
    DK_TRY(table_window(job->rows->table, 1, job->rows->npartitions - 1, &bounds));
    *out = dk_value_table(bounds);
    return DK_OK;
}

/* The numbers are those of number_plan(), or of LABEL_PIECES. */
static dk_status emit_set_index(struct regroup_job *job)
{
    const int64_t *numbers = job->regroup->numbers;
    struct order_text order = order_text_of(&label_ordering);
    if (numbers[0] == LABEL_PIECES) {
        dk_task_id bounds = {0};
        DK_TRY(piece_bounds_add(job, job->regroup->table, numbers + 1, &bounds));
        return exchange_emit(job, 0, order.text, SORTED_KEY, dk_value_task(bounds), job->out);
    }
    if (samples_bounds(job->rows)) {
        dk_task_id bounds = {0};
        dk_value nparts = dk_value_int(job->rows->npartitions);
        DK_TRY(exchange_choose(job, order.text, nparts, true, &bounds));
        return exchange_emit(job, 0, order.text, SORTED_KEY, dk_value_task(bounds), job->out);
    }
    if (numbers[0] == LABEL_EXCHANGE) {
        dk_value bounds = dk_value_null();
        DK_TRY(inner_divisions(job, &bounds));
        return exchange_emit(job, 0, order.text, SORTED_KEY, bounds, job->out);
    }
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        if (numbers[0] == LABEL_IN_PLACE) {
            DK_TRY(add_sort_in_place(job, i));
            continue;
        }
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[i])));
        DK_TRY(regroup_add(job, "label", i, "frame.label", &job->out[i]));
    }
    return DK_OK;
}

static void explain_set_index(const struct regroup *regroup, struct text *text)
{
    static const char *const modes[] = {
        [LABEL_ONLY] = ": no row is moved",
        [LABEL_IN_PLACE] = ": the partitions are in order",
        [LABEL_EXCHANGE] = ": shuffle by range",
        [LABEL_PIECES] = ": shuffle by range, and large partitions are made in pieces",
    };
    text_puts(text, modes[regroup->numbers[0]]);
}

static const struct row_operator set_index_operator = {
    .name = "set_index",
    .sets_index = true,
    .passes_columns = true,
    .emit = emit_set_index,
    .explain = explain_set_index,
};

bool sets_index(const struct regroup *regroup)
{
    return regroup->operator== & set_index_operator;
}

bool only_sets_index(const struct regroup *regroup)
{
    return regroup->operator== & set_index_operator && regroup->numbers[0] == LABEL_ONLY;
}

bool samples_bounds(const struct rowset *rows)
{
    return sets_index(rows->regroup) && rows->regroup->numbers[0] == LABEL_EXCHANGE && !rows->table;
}

const int64_t *set_index_estimates(const struct rowset *rows)
{
    const struct regroup *regroup = rows->regroup;
    if (!regroup || regroup->operator!= & set_index_operator || !rows->table ||
                    regroup->nnumbers == 1)
        return NULL;
    bool sorts_all =
        regroup->numbers[0] == LABEL_EXCHANGE ||
        (regroup->numbers[0] == LABEL_IN_PLACE && regroup->inputs[0]->rows->npartitions == 1);
    return sorts_all ? regroup->numbers + regroup->nnumbers - rows->npartitions : NULL;
}

/* ---- building ---- */

/* The mode, then the partitions that stay, and then the estimated rows of each partition.
 * `numbers` has room for two a partition and one more. */
static size_t number_plan(const struct label_plan *plan, int64_t *numbers)
{
    size_t count = 0;
    numbers[count++] = plan->mode;
    for (int32_t i = 0; plan->mode == LABEL_IN_PLACE && i < plan->npartitions; i++)
        numbers[count++] = plan->kept[i];
    for (int32_t i = 0; plan->nrows && i < plan->npartitions; i++)
        numbers[count++] = plan->nrows[i];
    return count;
}

/* `left`: the rows that the result is beside, or NULL. */
static dk_frame labelled(dk_frame frame, const struct col *labels, struct index_fields fields,
                         const struct label_plan *plan, const struct rowset *left, int64_t *numbers)
{
    struct divisions_name divisions;
    if (plan->divisions && name_divisions(plan->divisions, &divisions) != DK_OK)
        return frame_nomem(frame.dk);
    dk_frame input = regroup_input(frame, &labels, 1);
    if (input.expression->error)
        return input;
    struct regroup regroup = {
        .operator= & set_index_operator,
        .inputs = &input.expression,
        .ninputs = 1,
        .nkeys = 1,
        .numbers = numbers,
        .nnumbers = number_plan(plan, numbers),
        .text = plan->divisions ? divisions.text : NULL,
    };
    struct rowset wanted = {
        .npartitions = plan->npartitions,
        .index_type = labels->type,
        .index_fields = fields,
        .table = dk_table_ref(plan->divisions),
        .regroup = &regroup,
        .is_beside = left != NULL,
        .left = left,
    };
    return regroup_frame(frame.dk, &wanted, frame.expression);
}

dk_frame relabel_rows(dk_frame frame, dk_frame labels)
{
    struct label_plan plan = {.mode = LABEL_ONLY,
                              .npartitions = frame.expression->rows->npartitions};
    int64_t numbers[1];
    if (labels.expression->error)
        return labels;
    return labelled(frame, labels.expression->columns[0], index_fields_of_key(labels), &plan,
                    frame.expression->rows, numbers);
}

/* Fills the plan, which needs no facts if the rows are not to be sorted. */
static dk_status make_plan(dk_frame labels, const dk_set_index_options *options,
                           struct label_plan *plan, dk_error *err)
{
    DK_TRY(foreign_check_key(labels.expression->columns[0]->type, "set_index",
                             labels.expression->names[0], err));
    if (options->no_sort) {
        plan->mode = LABEL_ONLY;
        plan->npartitions = labels.expression->rows->npartitions;
        return DK_OK;
    }
    struct frame_facts facts = {.memory = labels.dk->memory, .value = dk_value_null()};
    dk_status status = DK_OK;
    if (!options->is_lazy)
        status = facts_learn(labels, options->keys_may_change, options->compute, &facts, err);
    if (status == DK_OK)
        status = label_plan(&facts, labels, options, plan, err);
    facts_deinit(&facts);
    return status;
}

/* `labels` has the rows of `frame`. */
static dk_frame set_index(dk_frame frame, dk_frame labels, const dk_set_index_options *options)
{
    struct memory *memory = frame.dk->memory;
    size_t n = (size_t)frame.expression->rows->npartitions;
    struct label_plan plan = {.kept = memory_alloc(memory, n * sizeof(int32_t))};
    dk_error err = {0};
    dk_status status = plan.kept ? make_plan(labels, options, &plan, &err) : error_nomem(&err);
    size_t nbytes = (2 * (size_t)plan.npartitions + 1) * sizeof(int64_t);
    int64_t *numbers = status == DK_OK ? memory_alloc(memory, nbytes) : NULL;
    if (status == DK_OK && !numbers)
        status = error_nomem(&err);
    const struct dk_expression *series = labels.expression;
    dk_frame made = status == DK_OK ? labelled(frame, series->columns[0],
                                               index_fields_of_key(labels), &plan, NULL, numbers)
                                    : frame_error(frame.dk, &err);
    label_plan_deinit(&plan, memory);
    memory_free(memory, numbers, nbytes);
    memory_free(memory, plan.kept, n * sizeof(int32_t));
    return made;
}

/* True when the rows are sorted by these very labels already, and the divisions are known. */
static bool has_index(dk_frame frame, dk_frame labels, const dk_set_index_options *options)
{
    const struct rowset *rows = frame.expression->rows;
    dk_table *divisions = NULL;
    if (!token_equal(index_fields_token(index_fields_of_key(labels)),
                     index_fields_token(rows->index_fields)))
        return false;
    if (labels.expression->columns[0] != index_column(frame.dk->expressions, rows) ||
        options->divisions || (options->npartitions && options->npartitions != rows->npartitions))
        return false;
    bool is_known = dk_frame_divisions(frame, &divisions, NULL) == DK_OK && divisions;
    dk_table_unref(divisions);
    return is_known;
}

/* Both with the same rows, which are those of one of them. */
static dk_frame set_index_checked(dk_frame frame, dk_frame labels,
                                  const dk_set_index_options *options)
{
    if (frame.expression->error)
        return frame;
    if (labels.expression->error)
        return labels;
    enum shape shape = frame.expression->shape;
    bool is_possible = shape == SHAPE_FRAME || (shape == SHAPE_SERIES && options->no_sort);
    if (!is_possible || labels.expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "set_index: needs a frame and a series");
    if (options->npartitions < 0)
        return frame_fail(frame.dk, DK_EINVAL, "set_index: invalid number of partitions: %d",
                          options->npartitions);
    const struct rowset *rows = beside_rows(frame.expression->rows, labels.expression->rows);
    if (!rows)
        return frame_fail(frame.dk, DK_EALIGN,
                          "set_index: the new index is not aligned with the frame: compute it from "
                          "the columns of this frame");
    frame = beside_frame(frame, rows);
    labels =
        frame_of_key(frame.dk, rows, index_fields_of_key(labels),
                     beside_column(frame.dk->expressions, rows, labels.expression->columns[0]));
    if (frame.expression->error || labels.expression->error)
        return frame_nomem(frame.dk);
    return has_index(frame, labels, options) ? frame : set_index(frame, labels, options);
}

dk_frame dk_set_index(dk_frame frame, dk_frame labels, const dk_set_index_options *options)
{
    NEED_FRAMES(frame, labels);
    static const dk_set_index_options defaults;
    building_begin(frame.dk);
    return hand_out_from(&frame, 1,
                         set_index_checked(frame, labels, options ? options : &defaults));
}

/* The frame without column `dropped`. */
static dk_frame without_column(dk_frame frame, int32_t dropped)
{
    const struct dk_expression *expression = frame.expression;
    struct columns columns;
    dk_status status = columns_init(&columns, frame.dk->memory, expression->ncolumns);
    for (int32_t i = 0; status == DK_OK && i < expression->ncolumns; i++) {
        if (i == dropped)
            continue;
        columns.names[columns.count] = expression->names[i];
        columns.columns[columns.count++] = expression->columns[i];
    }
    dk_frame rest = status == DK_OK ? frame_new(frame.dk, SHAPE_FRAME, expression->rows,
                                                columns.count, columns.names, columns.columns)
                                    : frame_nomem(frame.dk);
    columns_deinit(&columns);
    return rest;
}

dk_frame dk_set_index_column(dk_frame frame, const char *name, const dk_set_index_options *options)
{
    NEED_FRAMES(frame);
    const dk_frame given = frame;
    static const dk_set_index_options defaults;
    building_begin(frame.dk);
    if (!options)
        options = &defaults;
    dk_frame labels = pick_column(frame, name);
    if (!labels.expression->error && frame.expression->shape == SHAPE_FRAME &&
        !options->keep_column)
        frame = without_column(frame, column_meant(frame, name));
    return hand_out_from(&given, 1, set_index_checked(frame, labels, options));
}
