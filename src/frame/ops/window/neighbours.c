/* dk_neighbours(): what lies next to each partition, for functions that look around. */
#include <inttypes.h>

#include <cdask/series.h>

#include "column/time_type.h"
#include "frame/expr/build.h"
#include "frame/ops/window/neighbours.h"
#include "frame/expr/unset.h"

dk_status hand_on_rows(struct regroup_job *job, const char *part, enum carrying kind,
                       int64_t amount, dk_task_id *tasks)
{
    int32_t n = job->inputs[0].ntasks;
    for (int32_t k = 0; k + 1 < n; k++) {
        int32_t i = amount < 0 ? n - 1 - k : k;
        int32_t next = amount < 0 ? i - 1 : i + 1;
        DK_TRY(regroup_push(job, dk_value_int(kind)));
        DK_TRY(regroup_push(job, dk_value_int(amount)));
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[i])));
        if (k)
            DK_TRY(regroup_push(job, dk_value_task(tasks[i])));
        DK_TRY(regroup_add(job, part, i, "frame.carry", &tasks[next]));
    }
    return DK_OK;
}

/* The partition that nothing comes to has no rows next to it. */
static dk_status add_none(struct regroup_job *job, int32_t partition, dk_task_id *out)
{
    DK_TRY(regroup_push(job, dk_value_int(CARRY_SHIFT)));
    DK_TRY(regroup_push(job, dk_value_int(0)));
    DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[partition])));
    return regroup_add(job, "none", partition, "frame.carry", out);
}

/* The numbers are the kind and the amount. */
static dk_status emit_neighbours(struct regroup_job *job)
{
    int64_t amount = job->regroup->numbers[1];
    int32_t n = job->rows->npartitions, end = amount < 0 ? n - 1 : 0;
    DK_TRY(hand_on_rows(job, "edge", (enum carrying)job->regroup->numbers[0], amount, job->out));
    DK_TRY(add_none(job, end, &job->out[end]));
    for (int32_t i = 0; i < n; i++) {
        DK_TRY(regroup_push(job, dk_value_task(job->out[i])));
        DK_TRY(regroup_add(job, "label", i, "frame.label", &job->out[i]));
    }
    return DK_OK;
}

static void explain_neighbours(const struct regroup *regroup, struct text *text)
{
    int64_t amount = regroup->numbers[1];
    text_printf(text, ": %" PRId64 " %s %s", amount < 0 ? -amount : amount,
                regroup->numbers[0] == CARRY_SINCE ? "ns" : "rows",
                amount < 0 ? "after" : "before");
}

static const struct row_operator neighbours_operator = {
    .name = "overlap",
    .emit = emit_neighbours,
    .explain = explain_neighbours,
};

static dk_frame neighbours(dk_frame x, int64_t amount, bool is_time)
{
    const struct dk_expression *expression = x.expression;
    if (expression->error)
        return x;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(x.dk, DK_EINVAL, "only series and frames have neighbouring rows");
    if (amount == INT64_MIN || (is_time && type_base(expression->rows->index_type) != DK_TIMESTAMP))
        return frame_fail(x.dk, DK_EINVAL, "neighbours: %s",
                          is_time ? "a time-based window needs an index of timestamps"
                                  : "the number of rows is too large");
    const struct col *labels = index_column(x.dk->expressions, expression->rows);
    dk_frame input = labels ? regroup_input(x, &labels, 1) : frame_nomem(x.dk);
    if (input.expression->error)
        return input;
    const int64_t numbers[] = {is_time ? CARRY_SINCE : CARRY_SHIFT, amount};
    struct regroup regroup = {
        .operator= & neighbours_operator,
        .inputs = &input.expression,
        .ninputs = 1,
        .nkeys = 1,
        .numbers = numbers,
        .nnumbers = 2,
    };
    struct rowset wanted = {
        .npartitions = expression->rows->npartitions,
        .index_type = expression->rows->index_type,
        .index_fields = expression->rows->index_fields,
        .regroup = &regroup,
    };
    return regroup_frame(x.dk, &wanted, expression);
}

dk_frame dk_neighbours(dk_frame x, int64_t amount, bool is_time)
{
    NEED_FRAMES(x);
    building_begin(x.dk);
    return hand_out_from(&x, 1, neighbours(x, amount, is_time));
}
