#include "frame/ops/index/number.h"

#include "column/table.h"
#include "column/vec.h"
#include "frame/ops/tasks.h"

/* The first partition waits for no other, so that the head of a frame needs nothing else. */
dk_status number_partitions(struct regroup_job *job, const dk_task_id *tables)
{
    dk_value start = dk_value_int(0);
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        if (job->rows->numbered) { /* nobody observes the index */
            job->out[i] = tables[i];
            continue;
        }
        dk_value table = dk_value_task(tables[i]); /* `tables` may be those of the job */
        DK_TRY(regroup_push(job, start));
        DK_TRY(regroup_push(job, table));
        DK_TRY(regroup_add(job, "number", i, "frame.number", &job->out[i]));
        if (i + 1 == job->rows->npartitions)
            break;
        dk_task_id next = {0};
        DK_TRY(regroup_push(job, start));
        DK_TRY(regroup_push(job, table));
        DK_TRY(regroup_add(job, "count", i, "frame.count", &next));
        start = dk_value_task(next);
    }
    return DK_OK;
}

static bool are_start_and_table(const dk_value *args, size_t nargs)
{
    return nargs == 2 && args[0].kind == DK_KIND_INT && args[0].as.integer >= 0 &&
           args[1].kind == DK_KIND_TABLE;
}

dk_status count_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err)
{
    (void)task;
    if (!are_start_and_table(args, nargs))
        return task_wrong_arguments("frame.count", err);
    *result = dk_value_int(args[0].as.integer + args[1].as.table->nrows);
    return DK_OK;
}

dk_status number_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                      dk_error *err)
{
    (void)task;
    if (!are_start_and_table(args, nargs))
        return task_wrong_arguments("frame.number", err);
    dk_table *table = args[1].as.table, *numbered = NULL;
    struct column *labels = column_range(table->memory, args[0].as.integer, table->nrows);
    dk_status status =
        labels ? table_relabel(table, 0, INDEX_UNNAMED, labels, &numbered) : DK_ENOMEM;
    column_unref(labels);
    if (status != DK_OK)
        return error_nomem(err);
    *result = dk_value_table(numbered);
    return DK_OK;
}

/* ---- rows that a filter has left ---- */

static dk_status emit_number_filtered(struct regroup_job *job)
{
    dk_value start = dk_value_int(0);
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        const dk_task_id tables[] = {job->inputs[1].tasks[i], job->inputs[0].tasks[i]};
        dk_task_id next = {0};
        DK_TRY(regroup_push(job, start));
        DK_TRY(regroup_push_tasks(job, tables, 2));
        DK_TRY(regroup_add(job, "number", i, "frame.number_filtered", &job->out[i]));
        if (i + 1 == job->rows->npartitions)
            break;
        DK_TRY(regroup_push(job, start));
        DK_TRY(regroup_push_tasks(job, tables, 1));
        DK_TRY(regroup_add(job, "count", i, "frame.count", &next));
        start = dk_value_task(next);
    }
    return DK_OK;
}

const struct row_operator number_filtered_operator = {
    .name = "number-filtered",
    .follows_partitions = true,
    .emit = emit_number_filtered,
};

/* Returns how many rows of `mask` are true, and writes the positions of the first `room`. */
static int64_t write_true_positions(const struct view *mask, int64_t start, int64_t *out,
                                    int64_t room)
{
    const uint8_t *values = mask->data;
    int64_t count = 0;
    for (int64_t i = 0; i < mask->nrows; i++) {
        if (!values[i] || view_is_null(mask, i))
            continue;
        if (count < room)
            out[count] = start + i;
        count++;
    }
    return count;
}

static dk_status relabel_with(dk_table *table, struct vec *positions, dk_value *result)
{
    struct column *labels = NULL;
    dk_table *numbered = NULL;
    DK_TRY(vec_freeze(positions, &labels));
    dk_status status = table_relabel(table, 1, INDEX_UNNAMED, labels, &numbered);
    column_unref(labels);
    if (status == DK_OK)
        *result = dk_value_table(numbered);
    return status;
}

dk_status number_filtered_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                               dk_error *err)
{
    (void)task;
    if (nargs != 3 || !are_start_and_table(args, 2) || args[2].kind != DK_KIND_TABLE ||
        args[1].as.table->ncolumns != 1 || args[1].as.table->columns[0]->view.type != DK_BOOL ||
        !args[2].as.table->ncolumns || args[0].as.integer > INT64_MAX - args[1].as.table->nrows)
        return task_wrong_arguments("frame.number_filtered", err);
    dk_table *table = args[2].as.table;
    struct vec positions;
    vec_init(&positions, table->memory, DK_INT64);
    dk_status status = vec_reset(&positions, table->nrows);
    bool fits = status != DK_OK ||
                write_true_positions(&args[1].as.table->columns[0]->view, args[0].as.integer,
                                     positions.data, table->nrows) == table->nrows;
    if (status == DK_OK && fits)
        status = relabel_with(table, &positions, result);
    vec_deinit(&positions);
    if (!fits)
        return task_wrong_arguments("frame.number_filtered", err);
    return status == DK_OK ? DK_OK : error_nomem(err);
}
