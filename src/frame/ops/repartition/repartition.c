/* The same rows in the same order, in more or fewer partitions. */
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/ops/repartition/repartition.h"
#include "frame/ops/tasks.h"
#include "frame/optimize/partitioning.h"
#include "frame/expr/unset.h"

dk_status slice_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err)
{
    (void)task;
    if (nargs != 3 || args[0].kind != DK_KIND_TABLE || args[1].kind != DK_KIND_INT ||
        args[2].kind != DK_KIND_INT || args[1].as.integer < 0 ||
        args[1].as.integer >= args[2].as.integer || args[2].as.integer > INT32_MAX)
        return task_wrong_arguments("frame.slice", err);
    dk_table *rows = NULL;
    dk_table *table = args[0].as.table;
    int32_t part = (int32_t)args[1].as.integer;
    int32_t nparts = (int32_t)args[2].as.integer;
    int64_t begin = first_row_of_part(table->nrows, part, nparts);
    int64_t end = first_row_of_part(table->nrows, part + 1, nparts);
    if (table_slice(table, begin, end - begin, &rows) != DK_OK)
        return error_nomem(err);
    *result = dk_value_table(rows);
    return DK_OK;
}

/* The first of `n` things that belongs to part `i` of `nparts`, as Dask groups partitions. */
static int32_t first_of(int32_t i, int32_t nparts, int32_t n)
{
    return (int32_t)((int64_t)i * n / nparts);
}

static dk_status join_neighbours(struct regroup_job *job, int32_t i)
{
    const struct regroup_input *input = &job->inputs[0];
    int32_t begin = first_of(i, job->rows->npartitions, input->ntasks);
    int32_t end = first_of(i + 1, job->rows->npartitions, input->ntasks);
    DK_TRY(regroup_push(job, dk_value_int(-1)));
    for (int32_t j = begin; j < end; j++)
        DK_TRY(regroup_push(job, dk_value_task(input->tasks[j])));
    return regroup_add(job, "join", i, "frame.concat", &job->out[i]);
}

/* Partition `i` of those that there are is cut into equal parts. */
static dk_status cut(struct regroup_job *job, int32_t i)
{
    const struct regroup_input *input = &job->inputs[0];
    int32_t begin = first_of(i, input->ntasks, job->rows->npartitions);
    int32_t end = first_of(i + 1, input->ntasks, job->rows->npartitions);
    for (int32_t j = begin; j < end; j++) {
        DK_TRY(regroup_push(job, dk_value_task(input->tasks[i])));
        DK_TRY(regroup_push(job, dk_value_int(j - begin)));
        DK_TRY(regroup_push(job, dk_value_int(end - begin)));
        DK_TRY(regroup_add(job, "cut", j, "frame.slice", &job->out[j]));
    }
    return DK_OK;
}

static dk_status emit_repartition(struct regroup_job *job)
{
    int32_t before = job->inputs[0].ntasks;
    int32_t after = job->rows->npartitions;
    for (int32_t i = 0; i < (before < after ? before : after); i++)
        DK_TRY(before < after ? cut(job, i) : join_neighbours(job, i));
    return DK_OK;
}

const struct row_operator repartition_into_operator = {
    .name = "repartition",
    .repartitions = true,
    .passes_columns = true,
    .emit = emit_repartition,
};

/* Joined partitions begin where the first of them does; where one is cut is not known. */
static dk_status keep_divisions(dk_frame frame, int32_t npartitions, dk_table **out)
{
    int32_t before = frame.expression->rows->npartitions;
    dk_table *divisions = NULL;
    *out = NULL;
    if (npartitions > before)
        return DK_OK;
    size_t nbytes = ((size_t)npartitions + 1) * sizeof(int64_t);
    int64_t *numbers = memory_alloc(frame.dk->memory, nbytes);
    dk_status status = numbers ? dk_frame_divisions(frame, &divisions, NULL) : DK_ENOMEM;
    for (int32_t i = 0; numbers && i <= npartitions; i++)
        numbers[i] = first_of(i, npartitions, before);
    if (status == DK_OK)
        status = divisions_pick(divisions, numbers, npartitions + 1, out);
    dk_table_unref(divisions);
    memory_free(frame.dk->memory, numbers, nbytes);
    return status;
}

/* More partitions, between known divisions if they can be found. */
static dk_frame divide(dk_frame frame, int32_t npartitions, bool *is_done)
{
    dk_table *before = NULL, *after = NULL;
    dk_error err = {0};
    *is_done = true;
    if (dk_frame_divisions(frame, &before, &err) != DK_OK)
        return frame_error(frame.dk, &err);
    dk_status status = before ? divide_evenly(before, npartitions, &after) : DK_OK;
    if (status != DK_OK)
        frame = frame_nomem(frame.dk);
    else if (after)
        frame = repartition_between(frame, before, after);
    else
        *is_done = false;
    dk_table_unref(after);
    dk_table_unref(before);
    return frame;
}

/* Whoever asks for one partition gets no pieces. */
static dk_frame keep_whole(dk_frame frame)
{
    const struct dk_expression *expression = frame.expression;
    const struct regroup regroup = {
        .operator= & repartition_into_operator, .inputs = &expression, .ninputs = 1};
    const struct rowset wanted = {
        .npartitions = 1,
        .index_type = expression->rows->index_type,
        .index_fields = expression->rows->index_fields,
        .is_beside = true,
        .left = expression->rows,
        .regroup = &regroup,
    };
    return regroup_frame(frame.dk, &wanted, expression);
}

dk_frame repartition_into(dk_frame frame, int32_t npartitions)
{
    const struct dk_expression *expression = frame.expression;
    if (expression->error)
        return frame;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "repartition works on frames and series");
    if (npartitions < 1)
        return frame_fail(frame.dk, DK_EINVAL, "repartition: invalid number of partitions: %d",
                          npartitions);
    if (npartitions == expression->rows->npartitions)
        return npartitions > 1 || is_surely_whole(expression->rows) ? frame : keep_whole(frame);
    if (npartitions > expression->rows->npartitions) {
        bool is_done = false;
        dk_frame divided = divide(frame, npartitions, &is_done);
        if (is_done)
            return divided;
    }
    struct regroup regroup = {
        .operator= & repartition_into_operator, .inputs = &expression, .ninputs = 1};
    struct rowset wanted = {
        .npartitions = npartitions,
        .index_type = expression->rows->index_type,
        .index_fields = expression->rows->index_fields,
        .regroup = &regroup,
    };
    if (keep_divisions(frame, npartitions, &wanted.table) != DK_OK)
        return frame_nomem(frame.dk);
    return regroup_frame(frame.dk, &wanted, expression);
}

dk_frame dk_repartition(dk_frame frame, int32_t npartitions)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, repartition_into(frame, npartitions));
}
