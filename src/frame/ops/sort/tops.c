/* Which rows may have one of the greatest values of their group, as far as some partitions tell. */
#include <cdask/groups.h>

#include <math.h>
#include <stdlib.h>

#include "column/kernels/aggregate/group_tops.h"
#include "frame/expr/build.h"
#include "frame/expr/unset.h"
#include "frame/ops/make_table.h"
#include "frame/ops/operator.h"
#include "frame/ops/tasks.h"
#include "frame/plan/emission.h"
#include "graph/context.h"
#include "graph/value.h"

/* ---- frame.tops() ---- */

static dk_status share_marks(const void *self, int32_t i, struct column **out, dk_error *err)
{
    (void)i;
    (void)err;
    *out = column_ref(((const struct tops_part *)self)->marks);
    return DK_OK;
}

static bool are_tops_arguments(const dk_value *args, size_t nargs)
{
    if (nargs < 2 || nargs > GROUP_TOPS_PARTS_MAX + 1 || args[0].kind != DK_KIND_INT ||
        !args[0].as.integer || args[0].as.integer > GROUP_TOPS_MAX ||
        args[0].as.integer < -GROUP_TOPS_MAX)
        return false;
    for (size_t i = 1; i < nargs; i++) {
        if (args[i].kind != DK_KIND_TABLE)
            return false;
        const dk_table *table = args[i].as.table, *first = args[1].as.table;
        if (table->ncolumns < 1 || table->ncolumns > 2 || table->ncolumns != first->ncolumns ||
            table->columns[0]->view.type != first->columns[0]->view.type)
            return false;
    }
    return true;
}

static dk_status find_marks(const dk_value *tables, size_t ntables, int64_t count,
                            struct tops_part *parts, dk_error *err)
{
    if (tables[0].as.table->ncolumns == 1) /* nobody wants the marks */
        return DK_OK;
    for (size_t i = 0; i < ntables; i++) {
        parts[i].keys = &tables[i].as.table->columns[0]->view;
        parts[i].values = &tables[i].as.table->columns[1]->view;
    }
    dk_status status =
        group_tops(tables[0].as.table->memory, parts, ntables, (int32_t)llabs(count), count < 0);
    return status == DK_EOVERFLOW ? error_set(err, status, "there are too many groups")
           : status == DK_OK      ? DK_OK
                                  : error_nomem(err);
}

dk_status mark_tops(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                    dk_error *err)
{
    if (!are_tops_arguments(args, nargs))
        return task_wrong_arguments("frame.tops", err);
    struct tops_part parts[GROUP_TOPS_PARTS_MAX] = {0};
    dk_value made[GROUP_TOPS_PARTS_MAX] = {0};
    size_t count = nargs - 1;
    dk_status status = find_marks(args + 1, count, args[0].as.integer, parts, err);
    for (size_t i = 0; i < count; i++) {
        dk_table *table = args[i + 1].as.table, *marks = NULL;
        if (status == DK_OK)
            status = make_table(table, table->index, table->ncolumns - 1, share_marks, &parts[i],
                                &marks, err);
        made[i] = marks ? dk_value_table(marks) : dk_value_null();
        column_unref(parts[i].marks);
    }
    if (status != DK_OK) {
        for (size_t i = 0; i < count; i++)
            dk_value_unref(made[i]);
        return status;
    }
    if (count == 1) {
        *result = made[0];
        return DK_OK;
    }
    status = value_list(dk_task_context(task)->memory, made, count, result);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- the operator ---- */

#define BATCH_ROWS_MAX 2e7
#define ROW_NBYTES     32 /* key, value, index, group and mark */

/* How many partitions one task looks at. With many groups, a single partition has too few rows of
 * each to rule any out. Only partitions that are in memory anyway are batched. */
static int32_t batch_size(struct regroup_job *job)
{
    struct plan_target *target = &job->emission->lowering->target;
    const struct rowset *input = job->rows->left;
    if (target->is_cluster || !input || input->kind != ROWS_SOURCE ||
        source_is_read(input->source) || !input->nrows)
        return 1;
    double nthreads = target_nthreads(target);
    double nrows = fmin(BATCH_ROWS_MAX, target_worker_nbytes(target) / (4 * nthreads * ROW_NBYTES));
    double size = input->npartitions * fmin(nrows / (double)input->nrows, 1 / (2 * nthreads));
    return (int32_t)fmax(1, fmin(size, GROUP_TOPS_PARTS_MAX));
}

static dk_status emit_batch(struct regroup_job *job, int32_t first, int32_t count)
{
    DK_TRY(regroup_push(job, dk_value_int(job->regroup->numbers[0])));
    for (int32_t i = 0; i < count; i++)
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[first + i])));
    if (count == 1)
        return regroup_add(job, "select", first, "frame.tops", &job->out[first]);
    dk_task_id batch = {0};
    DK_TRY(regroup_add(job, "batch", first, "frame.tops", &batch));
    for (int32_t i = 0; i < count; i++) {
        DK_TRY(regroup_push(job, dk_value_int(i)));
        DK_TRY(regroup_push(job, dk_value_task(batch)));
        DK_TRY(regroup_add(job, "item", first + i, "frame.concat", &job->out[first + i]));
    }
    return DK_OK;
}

static dk_status emit_tops(struct regroup_job *job)
{
    int32_t size = batch_size(job), npartitions = job->rows->npartitions;
    for (int32_t first = 0; first < npartitions; first += size)
        DK_TRY(emit_batch(job, first, npartitions - first < size ? npartitions - first : size));
    return DK_OK;
}

static const struct row_operator tops_operator = {
    .name = "group-top-k",
    .follows_partitions = true,
    .emit = emit_tops,
};

static dk_frame may_be_top(dk_frame groups, int64_t count)
{
    dk_context *dk = groups.dk;
    const struct dk_expression *expression = groups.expression;
    const struct rowset *rows = expression->rows;
    if (expression->shape != SHAPE_GROUPBY || expression->ncolumns != 1)
        return frame_fail(dk, DK_EINVAL, "may_be_top works on one column of a groupby");
    if (!count || count > GROUP_TOPS_MAX || count < -GROUP_TOPS_MAX)
        return frame_fail(dk, DK_EINVAL, "may_be_top: the count is %lld, and must be from 1 to %d",
                          (long long)count, GROUP_TOPS_MAX);
    if (expression->columns[0]->type == DK_TEXT ||
        type_base(expression->columns[0]->type) == DK_CATEGORY)
        return frame_fail(dk, DK_ETYPE, "may_be_top: expected numbers or timestamps, not strings");
    dk_frame x = frame_series(dk, rows, expression->names[0], expression->columns[0]);
    if (x.expression->error)
        return x;
    dk_frame like = dk_isna(x), input = regroup_input(x, &expression->key, 1);
    if (like.expression->error || input.expression->error)
        return frame_nomem(dk);
    struct regroup regroup = {
        .operator= & tops_operator,
        .inputs = &input.expression,
        .ninputs = 1,
        .nkeys = 1,
        .numbers = &count,
        .nnumbers = 1,
    };
    dk_frame marks = regroup_same_rows(dk, rows, &regroup, like.expression);
    dk_forget(like);
    return marks;
}

dk_frame dk_may_be_top(dk_frame groups, int64_t count)
{
    NEED_FRAMES(groups);
    building_begin(groups.dk);
    return hand_out_from(&groups, 1, groups.expression->error ? groups : may_be_top(groups, count));
}
