/* Operators' tasks that can fail for the values of a column. Their tables have no names, so the
 * plan gives them those for the error. */
#ifndef FRAME_OPS_NAMED_ERRORS_H
#define FRAME_OPS_NAMED_ERRORS_H

#include "frame/exec/program_errors.h"
#include "frame/ops/operator.h"

/* The columns that `count` keys of an input are computed from, beginning with key `first`. */
struct origin_names names_of_keys(const struct regroup_job *job, int32_t input, int32_t first,
                                  int32_t count);

/* regroup_add() of a task whose DK_EINVAL and DK_EOVERFLOW end with `names`, if there are any. */
dk_status regroup_add_named(struct regroup_job *job, const char *part, int64_t number,
                            const char *function, struct origin_names names,
                            dk_task_id *out) DK_NODISCARD;

#endif
