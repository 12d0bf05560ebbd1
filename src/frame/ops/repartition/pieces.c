#include "frame/ops/repartition/pieces.h"

#include "frame/ops/repartition/repartition.h"

static dk_status emit_pieces(struct regroup_job *job)
{
    return repartition_into_operator.emit(job);
}

static const struct row_operator pieces_operator = {.name = "pieces", .emit = emit_pieces};

dk_frame pieces_as_one(dk_frame pieces, dk_table *divisions)
{
    const struct dk_expression *expression = pieces.expression;
    if (expression->error) {
        dk_table_unref(divisions);
        return pieces;
    }
    const struct regroup regroup = {
        .operator= & pieces_operator, .inputs = &expression, .ninputs = 1};
    const struct rowset wanted = {
        .npartitions = 1,
        .index_type = expression->rows->index_type,
        .index_name = expression->rows->index_name,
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
