/* Operators that leave few rows: each partition thins itself out, then a tree of tasks joins what
 * is left. */
#ifndef FRAME_OPS_DISTINCT_THIN_H
#define FRAME_OPS_DISTINCT_THIN_H

#include "frame/ops/operator.h"

/* Adds the tasks function(is_last, numbers..., tables...), which join `tables` and thin them out.
 * The result of the last one, which alone is told so, is `*out`. `tables` are overwritten. */
dk_status thin_tables(struct regroup_job *job, const char *function, const int64_t *numbers,
                      size_t nnumbers, dk_task_id *tables, int32_t ntables,
                      dk_task_id *out) DK_NODISCARD;
/* The same of the partitions of the job's only input, for its only partition. */
dk_status thin_partitions(struct regroup_job *job, const char *function, const int64_t *numbers,
                          size_t nnumbers) DK_NODISCARD;

/* Reads the arguments of such a task: whether it is the last one, its `nnumbers` other numbers, and
 * its tables as one.   Errors: DK_ETYPE (they are others), those of table_concat(). */
dk_status thin_arguments(const char *function, const dk_value *args, size_t nargs, bool *is_last,
                         int64_t *numbers, size_t nnumbers, dk_table **out,
                         dk_error *err) DK_NODISCARD;

#endif
