#include "frame/ops/repartition/limit.h"

#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/expr/unset.h"
#include "frame/ops/distinct/thin.h"
#include "frame/ops/tasks.h"

/* A slice would keep all rows in memory. */
static dk_status copy_first_rows(dk_table *table, int64_t count, dk_table **out, dk_error *err)
{
    size_t nbytes = ((size_t)count + 1) * sizeof(int64_t);
    int64_t *rows = memory_alloc(table->memory, nbytes);
    if (!rows)
        return error_nomem(err);
    for (int64_t i = 0; i < count; i++)
        rows[i] = i;
    dk_status status = table_take(table, 0, rows, count, !table->index, out, err);
    memory_free(table->memory, rows, nbytes);
    return status;
}

dk_status keep_first_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err)
{
    bool is_last;
    int64_t count;
    dk_table *whole = NULL, *out = NULL;
    (void)task;
    if (nargs > 1 && args[1].kind == DK_KIND_INT && args[1].as.integer < 0)
        return task_wrong_arguments("frame.limit", err);
    DK_TRY(thin_arguments("frame.limit", args, nargs, &is_last, &count, 1, &whole, err));
    if (count >= whole->nrows) {
        *result = dk_value_table(whole);
        return DK_OK;
    }
    dk_status status = copy_first_rows(whole, count, &out, err);
    dk_table_unref(whole);
    if (status == DK_OK)
        *result = dk_value_table(out);
    return status;
}

static dk_status emit_limit(struct regroup_job *job)
{
    const struct limit_parameters *limit = &job->regroup->limit;
    struct regroup_input first = job->inputs[0];
    const struct regroup_input *all = job->inputs;
    first.ntasks = first.ntasks < limit->npartitions ? first.ntasks : limit->npartitions;
    job->inputs = &first;
    dk_status status = thin_partitions(job, "frame.limit", &limit->nrows, 1);
    job->inputs = all;
    return status;
}

static void explain_limit(const struct regroup *regroup, struct text *text)
{
    const struct limit_parameters *limit = &regroup->limit;
    int32_t npartitions = regroup->inputs[0]->rows->npartitions;
    text_printf(text, " %lld", (long long)limit->nrows);
    if (limit->npartitions < npartitions)
        text_printf(text, " of the first %d of %d partitions", limit->npartitions, npartitions);
    text_puts(text, limit->stops_early ? ", stops its input early" : "");
}

static struct token limit_token(const struct regroup *regroup)
{
    const struct limit_parameters *limit = &regroup->limit;
    return TOKEN_OF_FIELDS(limit->nrows, limit->npartitions, limit->stops_early);
}

const struct row_operator limit_operator = {
    .name = "limit",
    .emit = emit_limit,
    .explain = explain_limit,
    .kind = OPERATOR_LIMIT,
    .token = limit_token,
};

/* The first partition of sorted rows may be empty, while the others are there at no further cost.
 */
int32_t limit_npartitions(const struct rowset *rows, int32_t npartitions)
{
    const struct regroup *regroup = rows ? rowset_source(rows)->regroup : NULL;
    bool is_all =
        !rows || npartitions >= rows->npartitions || (regroup && regroup->operator->needs_all);
    return is_all ? INT32_MAX : npartitions;
}

static dk_frame limit_rows(dk_frame frame, int64_t n, int32_t npartitions)
{
    const struct dk_expression *expression = frame.expression;
    if (expression->error)
        return frame;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "limit works on frames and series");
    if (n < 0 || npartitions < 1)
        return frame_fail(frame.dk, DK_EINVAL, "limit: cannot take %lld rows of %d partitions",
                          (long long)n, npartitions);
    struct regroup regroup = {
        .operator= & limit_operator,
        .inputs = &expression,
        .ninputs = 1,
        .limit = {.nrows = n, .npartitions = limit_npartitions(expression->rows, npartitions)},
    };
    struct rowset wanted = {
        .npartitions = 1,
        .index_type = expression->rows->index_type,
        .index_fields = expression->rows->index_fields,
        .regroup = &regroup,
    };
    return regroup_frame(frame.dk, &wanted, expression);
}

dk_frame dk_limit(dk_frame frame, int64_t n, int32_t npartitions)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, limit_rows(frame, n, npartitions));
}
