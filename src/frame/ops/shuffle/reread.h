/* A shuffle by range samples all partitions before it splits any. Where they would spill meanwhile,
 * each task that needs a partition reads its file itself, so that only shards go to disk or to
 * other workers. */
#ifndef FRAME_OPS_SHUFFLE_REREAD_H
#define FRAME_OPS_SHUFFLE_REREAD_H

#include "frame/ops/operator.h"
#include "graph/task.h"

/* As the `text` of a join by range: it rereads its inputs. */
#define JOIN_REREADS "rereads"

/* The tasks of such a shuffle that take a partition. */
enum partition_step {
    PARTITION_FACTS,
    PARTITION_SPLIT,
    PARTITION_COUNT, /* this and the following ones are those of a join */
    PARTITION_ROUTE,
    PARTITION_SHARD,
    PARTITION_NSTEPS
};

/* Whether the rows come from files that are about as quick to read as spill files. */
bool can_be_reread(const struct rowset *rows);

/* The partition that a step takes. */
struct step_input {
    int32_t input;
    int32_t partition;
    bool is_read_once; /* no other step takes it, so this one may run its pass */
};

/* As regroup_add() for a step, one of whose arguments is the task of that partition. The operator
 * does not have `reads_passes`. */
dk_status add_partition_step(struct regroup_job *job, enum partition_step step,
                             struct step_input taken, int64_t number, dk_task_id *out) DK_NODISCARD;

/* frame.reread(arguments of the step..., those of frame.pass()..., how many the step has, step,
 * where it takes the table, sink) -> the result of the step */
dk_status reread_partition(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err) DK_NODISCARD;

#endif
