#include "frame/ops/repartition/pieces.h"

#include "frame/expr/build.h"
#include "frame/expr/unset.h"

static dk_status emit_pieces(struct regroup_job *job)
{
    const int64_t *firsts = job->regroup->numbers;
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        /* One partition has all pieces, however many the optimizer has made. */
        int64_t end = job->rows->npartitions == 1 ? job->inputs[0].ntasks : firsts[i + 1];
        DK_TRY(regroup_push(job, dk_value_int(-1)));
        DK_TRY(
            regroup_push_tasks(job, job->inputs[0].tasks + firsts[i], (int32_t)(end - firsts[i])));
        DK_TRY(regroup_add(job, "join", i, "frame.concat", &job->out[i]));
    }
    return DK_OK;
}

static const struct row_operator pieces_operator = {.name = "pieces", .emit = emit_pieces};

dk_frame pieces_as_partitions(dk_frame pieces, const int64_t *firsts, int32_t npartitions,
                              dk_table *divisions)
{
    const struct dk_expression *expression = pieces.expression;
    if (expression->error) {
        dk_table_unref(divisions);
        return pieces;
    }
    const int64_t all[] = {0, expression->rows->npartitions};
    const struct regroup regroup = {.operator= & pieces_operator,
                                    .inputs = &expression,
                                    .ninputs = 1,
                                    .numbers = firsts ? firsts : all,
                                    .nnumbers = (size_t)npartitions + 1};
    const struct rowset wanted = {
        .npartitions = npartitions,
        .index_type = expression->rows->index_type,
        .index_fields = expression->rows->index_fields,
        .table = divisions,
        .regroup = &regroup,
    };
    return regroup_frame(pieces.dk, &wanted, expression);
}

const struct dk_expression *pieces_of(const struct rowset *rows)
{
    const struct regroup *regroup = rows->regroup;
    return regroup && regroup->operator== & pieces_operator ? regroup->inputs[0] : NULL;
}

static dk_frame coalesce(dk_frame frame)
{
    const struct dk_expression *expression = frame.expression;
    if (expression->error)
        return frame;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "coalesce works on frames and series");
    return expression->rows->npartitions == 1 ? frame : pieces_as_partitions(frame, NULL, 1, NULL);
}

dk_frame dk_coalesce(dk_frame frame)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, coalesce(frame));
}
