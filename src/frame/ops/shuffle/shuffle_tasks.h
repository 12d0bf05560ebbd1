/* The task functions of shuffles whose map outputs are shards (graph/shards.h). "shards..." are the
 * arguments that shuffle_input_open() takes. */
#ifndef FRAME_OPS_SHUFFLE_SHUFFLE_TASKS_H
#define FRAME_OPS_SHUFFLE_SHUFFLE_TASKS_H

#include "graph/task.h"

/* frame.barrier(outputs...) -> their directory, which holds them */
dk_status list_map_outputs(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err) DK_NODISCARD;
/* frame.slice_shards(from, to, output) -> an output with these of its buckets */
dk_status slice_map_output(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err) DK_NODISCARD;
/* frame.merge_shards(outputs...) -> one output with the shards of all, bucket by bucket */
dk_status merge_map_outputs(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err) DK_NODISCARD;

#endif
