#include "frame/ops/materialize.h"

#include "frame/ops/index/number.h"

static dk_status emit_materialize(struct regroup_job *job)
{
    for (int32_t i = 0; i < job->rows->npartitions; i++)
        job->out[i] = job->inputs[0].tasks[i];
    return DK_OK;
}

const struct row_operator materialize_operator = {
    .name = "materialize",
    .follows_partitions = true,
    .stays_in_partition = true,
    .emit = emit_materialize,
    .kind = OPERATOR_MATERIALIZE,
};

static dk_status emit_reset_index(struct regroup_job *job)
{
    return number_partitions(job, job->inputs[0].tasks);
}

static bool always_numbers_rows(const struct regroup *regroup)
{
    (void)regroup;
    return true;
}

const struct row_operator reset_index_operator = {
    .name = "reset_index",
    .emit = emit_reset_index,
    .kind = OPERATOR_RESET_INDEX,
    .numbers_rows = always_numbers_rows,
};
