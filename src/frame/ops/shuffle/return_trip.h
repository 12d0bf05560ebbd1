/* A shuffle by hash loses the order of rows. Where that is observed, they carry their positions in
 * the input as their last column, and a second shuffle brings them back. */
#ifndef FRAME_OPS_SHUFFLE_RETURN_TRIP_H
#define FRAME_OPS_SHUFFLE_RETURN_TRIP_H

#include "frame/ops/operator.h"
#include "graph/task.h"

/* The rows of partition `number` as a map task shuffles them. With `keeps_index` they have one,
 * even if it only counts them; else they have none.   Errors: DK_ENOMEM. */
dk_status rows_to_shuffle(dk_table *table, int64_t number, bool keeps_index, bool adds_positions,
                          dk_table **out) DK_NODISCARD;

/* Rows of `ninputs` partitions return to `noutputs`; 0: they do not return. */
struct return_trip {
    int64_t ninputs;
    int64_t noutputs;
};

/* As two arguments of a task. */
dk_status return_trip_push(struct regroup_job *job, int32_t input, bool returns) DK_NODISCARD;
bool return_trip_read(const dk_value *args, struct return_trip *out);

/* The result of reducer `number`: its rows, or their map output for the way back.
 * Errors: DK_ETYPE (they have no positions), DK_ENOMEM. */
dk_status return_trip_result(const struct return_trip *trip, dk_table *rows, int64_t number,
                             dk_value *out, dk_error *err) DK_NODISCARD;

/* Adds the partitions of the job's result, from the map outputs of `nreducers`. With `numbers_rows`
 * their index counts the rows of all. */
dk_status return_trip_emit(struct regroup_job *job, const dk_task_id *reducers, int32_t nreducers,
                           bool numbers_rows) DK_NODISCARD;

/* frame.restore(numbers_rows, partition, shards...) -> the rows of that partition, in order */
dk_status restore_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err) DK_NODISCARD;

#endif
