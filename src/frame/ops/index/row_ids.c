#include "frame/ops/index/row_ids.h"

#include "column/table.h"
#include "column/vec.h"
#include "frame/expr/build.h"
#include "frame/ops/tasks.h"

#define ROW_NUMBER_LIMIT ((int64_t)1 << 32)
#define FIRST_ID         (INT64_MIN + ROW_NUMBER_LIMIT)
#define ID_LIMIT         (-((int64_t)1 << 53))
#define ID_PREFIX_LIMIT  ((ID_LIMIT - FIRST_ID) / ROW_NUMBER_LIMIT)

/* ---- ids ---- */

static dk_status emit_row_ids(struct regroup_job *job)
{
    bool by_position = job->regroup->numbers[0];
    dk_value first = dk_value_int(0);
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        dk_value table = dk_value_task(job->inputs[0].tasks[i]);
        DK_TRY(regroup_push(job, by_position ? first : dk_value_int(i)));
        DK_TRY(regroup_push(job, dk_value_int(by_position)));
        DK_TRY(regroup_push(job, table));
        DK_TRY(regroup_add(job, "ids", i, "frame.row_ids", &job->out[i]));
        if (!by_position || i + 1 == job->rows->npartitions)
            continue;
        dk_task_id next = {0};
        DK_TRY(regroup_push(job, first));
        DK_TRY(regroup_push(job, table));
        DK_TRY(regroup_add(job, "count", i, "frame.count", &next));
        first = dk_value_task(next);
    }
    return DK_OK;
}

static const struct row_operator row_ids_operator = {.name = "row-ids", .emit = emit_row_ids};

dk_frame identify_rows(dk_context *dk, const struct rowset *rows, bool by_position)
{
    const struct col *index = index_column(dk->expressions, rows);
    dk_frame like = index ? frame_series(dk, rows, NULL, index) : frame_nomem(dk);
    if (like.expression->error)
        return like;
    dk_frame input = frame_new(dk, SHAPE_FRAME, rows, 0, NULL, NULL);
    if (input.expression->error)
        return input;
    const int64_t numbers[] = {by_position};
    const int32_t places[] = {NOT_OF_INPUT};
    const struct regroup regroup = {
        .operator= & row_ids_operator,
        .inputs = &input.expression,
        .ninputs = 1,
        .places = places,
        .nplaces = 1,
        .numbers = numbers,
        .nnumbers = 1,
    };
    return regroup_same_rows(dk, rows, &regroup, like.expression);
}

static bool has_integer_index(dk_value rows)
{
    return rows.kind == DK_KIND_TABLE &&
           (!rows.as.table->index || type_plain(rows.as.table->index->view.type) == DK_INT64);
}

/* A copy of the index, whose values may be changed. */
static dk_status copy_index(dk_table *table, struct vec *out)
{
    struct column *index = table_index_column(table);
    vec_init(out, table->memory, DK_INT64);
    dk_status status = index ? vec_append_view(out, &index->view) : DK_ENOMEM;
    column_unref(index);
    return status;
}

static bool encode_ids(struct vec *index, int64_t first, int64_t step)
{
    struct view view = vec_view(index);
    int64_t *values = index->data;
    if (first + view.nrows * step >= ID_PREFIX_LIMIT)
        return false;
    for (int64_t i = 0; i < view.nrows; i++) {
        if (values[i] < ID_LIMIT && !view_is_null(&view, i))
            return false;
        if (values[i] >= 0 && values[i] < ROW_NUMBER_LIMIT)
            values[i] += FIRST_ID + (first + i * step) * ROW_NUMBER_LIMIT;
    }
    return true;
}

static dk_status table_of_ids(dk_table *rows, struct vec *ids, dk_value *result)
{
    struct column *column = NULL;
    const char *name = "";
    dk_table *table = NULL;
    DK_TRY(vec_freeze(ids, &column));
    dk_status status =
        table_new(rows->memory, rows->nrows, 1, &name, &column, NULL, rows->index, false, &table);
    column_unref(column);
    if (status == DK_OK)
        *result = dk_value_table(table);
    return status;
}

static bool is_count_below(dk_value value, int64_t limit)
{
    return value.kind == DK_KIND_INT && value.as.integer >= 0 && value.as.integer < limit;
}

dk_status make_row_ids(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    (void)task;
    if (nargs != 3 || !is_count_below(args[0], INT64_MAX / 2) || !is_count_below(args[1], 2) ||
        !has_integer_index(args[2]))
        return task_wrong_arguments("frame.row_ids", err);
    struct vec ids;
    dk_status status = copy_index(args[2].as.table, &ids);
    bool fits = status != DK_OK || encode_ids(&ids, args[0].as.integer, args[1].as.integer);
    if (status == DK_OK && fits)
        status = table_of_ids(args[2].as.table, &ids, result);
    vec_deinit(&ids);
    if (!fits)
        return error_set(err, DK_EINVAL,
                         "the index repeats across partitions, and its rows are too many or its "
                         "values too large to tell them apart: call reset_index() first");
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- row numbers of ids ---- */

static dk_status emit_row_numbers(struct regroup_job *job)
{
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[i])));
        DK_TRY(regroup_add(job, "numbers", i, "frame.row_numbers", &job->out[i]));
    }
    return DK_OK;
}

static const struct row_operator row_numbers_operator = {
    .name = "row-numbers",
    .emit = emit_row_numbers,
    .follows_partitions = true,
    .passes_columns = true,
};

dk_frame show_row_numbers(dk_frame frame, struct index_fields fields, struct numbering numbering)
{
    const int64_t numbers[] = {(int64_t)numbering.origin.hi, (int64_t)numbering.origin.lo,
                               numbering.has_copies};
    const struct regroup regroup = {
        .operator= & row_numbers_operator,
        .inputs = &frame.expression,
        .ninputs = 1,
        .numbers = numbers,
        .nnumbers = 3,
    };
    const struct rowset wanted = {
        .npartitions = frame.expression->rows->npartitions,
        .index_type = DK_INT64,
        .index_fields = fields,
        .regroup = &regroup,
    };
    return regroup_frame(frame.dk, &wanted, frame.expression);
}

bool shows_row_numbers(const struct rowset *rows)
{
    return rows->regroup && rows->regroup->operator== & row_numbers_operator;
}

struct numbering shown_numbering(const struct rowset *rows)
{
    const int64_t *numbers = rows->regroup->numbers;
    return (struct numbering){.kind = NUMBERING_BY_INPUT,
                              .origin = {.hi = (uint64_t)numbers[0], .lo = (uint64_t)numbers[1]},
                              .has_copies = numbers[2]};
}

static dk_status relabel(dk_table *table, struct column *index, dk_value *result, dk_error *err)
{
    dk_table *relabelled = NULL;
    if (table_relabel(table, 0, INDEX_UNNAMED, index, &relabelled) != DK_OK)
        return error_nomem(err);
    *result = dk_value_table(relabelled);
    return DK_OK;
}

dk_status decode_row_ids(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                         dk_error *err)
{
    (void)task;
    if (nargs != 1 || !has_integer_index(args[0]))
        return task_wrong_arguments("frame.row_numbers", err);
    dk_table *table = args[0].as.table;
    struct column *index = NULL;
    struct vec numbers;
    dk_status status = copy_index(table, &numbers);
    int64_t *values = numbers.data;
    for (int64_t i = 0; status == DK_OK && i < table->nrows; i++)
        if (values[i] < ID_LIMIT)
            values[i] = (int64_t)((uint64_t)values[i] % ROW_NUMBER_LIMIT);
    if (status == DK_OK)
        status = vec_freeze(&numbers, &index);
    status = status == DK_OK ? relabel(table, index, result, err) : error_nomem(err);
    column_unref(index);
    vec_deinit(&numbers);
    return status;
}

/* ---- zip ---- */

static dk_status emit_zip(struct regroup_job *job)
{
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        const dk_task_id tables[] = {job->inputs[0].tasks[i], job->inputs[1].tasks[i]};
        DK_TRY(regroup_push_tasks(job, tables, 2));
        DK_TRY(regroup_add(job, "zip", i, "frame.zip", &job->out[i]));
    }
    return DK_OK;
}

static const struct row_operator zip_operator = {.name = "zip", .emit = emit_zip};

dk_frame zip_with_rows(const struct rowset *rows, dk_frame frame)
{
    if (frame.expression->error)
        return frame;
    if (frame.expression->rows->npartitions != rows->npartitions)
        return frame_fail(frame.dk, DK_EALIGN, "zip: the frames have other partitions");
    const dk_frame sides[] = {frame_new(frame.dk, SHAPE_FRAME, rows, 0, NULL, NULL), frame};
    return regroup_beside(rows, (struct regroup){.operator= & zip_operator}, sides, 0, 1,
                          frame.expression);
}

dk_status zip_tables(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err)
{
    (void)task;
    if (nargs != 2 || args[0].kind != DK_KIND_TABLE || args[1].kind != DK_KIND_TABLE)
        return task_wrong_arguments("frame.zip", err);
    if (args[0].as.table->nrows != args[1].as.table->nrows)
        return error_set(err, DK_EALIGN,
                         "cannot match rows by their row numbers, which restart in each partition: "
                         "call reset_index(drop=True) after reading");
    return relabel(args[1].as.table, args[0].as.table->index, result, err);
}
