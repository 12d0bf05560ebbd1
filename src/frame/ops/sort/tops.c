/* Which rows may have one of the greatest values of their group, as far as their partition tells.
 */
#include <cdask/groups.h>

#include <stdlib.h>

#include "column/kernels/aggregate/group_order.h"
#include "frame/expr/build.h"
#include "frame/ops/make_table.h"
#include "frame/ops/operator.h"
#include "frame/ops/tasks.h"
#include "frame/expr/unset.h"

/* ---- frame.tops() ---- */

struct tops {
    const dk_table *table;
    int64_t count; /* negative: of the least ones */
};

static dk_status mark_column(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct tops *tops = self;
    const dk_table *table = tops->table;
    dk_status status =
        group_tops(table->memory, &table->columns[0]->view, &table->columns[i + 1]->view,
                   (int32_t)llabs(tops->count), tops->count < 0, out);
    return status == DK_EOVERFLOW ? error_set(err, status, "there are too many groups")
           : status == DK_OK      ? DK_OK
                                  : error_nomem(err);
}

dk_status mark_tops(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                    dk_error *err)
{
    (void)task;
    if (nargs != 2 || args[0].kind != DK_KIND_INT || !args[0].as.integer ||
        args[0].as.integer > GROUP_TOPS_MAX || args[0].as.integer < -GROUP_TOPS_MAX ||
        args[1].kind != DK_KIND_TABLE || !args[1].as.table->ncolumns)
        return task_wrong_arguments("frame.tops", err);
    dk_table *table = args[1].as.table, *made = NULL;
    struct tops tops = {table, args[0].as.integer};
    DK_TRY(make_table(table, table->index, table->ncolumns - 1, mark_column, &tops, &made, err));
    *result = dk_value_table(made);
    return DK_OK;
}

/* ---- the operator ---- */

static dk_status emit_tops(struct regroup_job *job)
{
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        DK_TRY(regroup_push(job, dk_value_int(job->regroup->numbers[0])));
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[i])));
        DK_TRY(regroup_add(job, "tops", i, "frame.tops", &job->out[i]));
    }
    return DK_OK;
}

static const struct row_operator tops_operator = {
    .name = "tops",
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
        return frame_fail(dk, DK_EINVAL, "may_be_top: %lld values: 1 to %d are possible",
                          (long long)count, GROUP_TOPS_MAX);
    if (expression->columns[0]->type == DK_TEXT ||
        type_base(expression->columns[0]->type) == DK_CATEGORY)
        return frame_fail(dk, DK_ETYPE, "may_be_top: words are neither great nor little");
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
    struct rowset wanted = {
        .npartitions = rows->npartitions,
        .index_type = rows->index_type,
        .index_name = rows->index_name,
        .is_beside = true,
        .left = rows,
        .regroup = &regroup,
    };
    dk_frame marks = regroup_frame(dk, &wanted, like.expression);
    dk_forget(like);
    return marks;
}

dk_frame dk_may_be_top(dk_frame groups, int64_t count)
{
    NEED_FRAMES(groups);
    building_begin(groups.dk);
    return hand_out(groups.expression->error ? groups : may_be_top(groups, count));
}
