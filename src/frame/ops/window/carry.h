/* What the operator that carries rows over the edges of partitions tells its tasks. */
#ifndef FRAME_OPS_WINDOW_CARRY_H
#define FRAME_OPS_WINDOW_CARRY_H

#include <cdask/graph.h>

#include "column/kernels/window/carry.h"

/* An enum cumulation, or one of these. They come with an amount: how many missing values are
 * filled, or by how many rows values are shifted. Where it is negative, rows come from the
 * partitions behind. With CARRY_SINCE only the carry is made: the rows of the last nanoseconds,
 * where the first column has the times, or with a negative amount of the first ones. CARRY_WINDOW
 * does the same, and goes back to a row of another time, which tells whether times rise or fall. */
enum carrying { CARRY_FILL = CUM_COUNT_OF, CARRY_SHIFT, CARRY_SINCE, CARRY_WINDOW };
/* Of groups alone: how many rows are before, or with a negative amount behind. */
#define CARRY_COUNT (CARRY_WINDOW + 1)

struct regroup_job;

/* Adds the tasks of an operator whose first numbers are a kind and an amount. Both task functions
 * take these, a partition and, but for the first, a carry. */
dk_status emit_with_carries(struct regroup_job *job, const char *compute,
                            const char *hand_on) DK_NODISCARD;
/* Adds one such task, for partition `i`. `carry` may be NULL. */
dk_status add_window_task(struct regroup_job *job, const char *part, int32_t i,
                          const char *function, const dk_task_id *carry,
                          dk_task_id *out) DK_NODISCARD;

#endif
