/* Rows that differ, for other operators. */
#ifndef FRAME_OPS_DISTINCT_DISTINCT_H
#define FRAME_OPS_DISTINCT_DISTINCT_H

#include <cdask/distinct.h>

#include "frame/expr/expression.h"
#include "frame/ops/operator.h"

/* A series that is equal in two rows of `frame` where the columns `by` are; no names mean all of
 * them. `what` says so in errors.   Errors (carried): DK_ECOLUMN, DK_EINVAL. */
dk_frame row_key(dk_frame frame, const char *what, dk_names by);

/* The number 1 in every row of `frame`; NULL: out of memory. */
const struct col *ones_beside(dk_frame frame) DK_NODISCARD;

/* The rows of `frame` that differ in `key`. If column `counts` is one of ones, it says how many
 * rows were equal; -1: there is none. */
dk_frame distinct_frame(dk_frame frame, const struct col *key, dk_keep keep, bool ignore_index,
                        int32_t counts);

extern const struct row_operator distinct_operator;

/* The key that a column of its result is; -1: none. */
static inline int64_t distinct_key_of(const struct regroup *regroup, int32_t column)
{
    return regroup->numbers[column];
}

/* The numbers of frame.distinct(). */
enum { DISTINCT_KEEP, DISTINCT_NKEYS, DISTINCT_COUNTED, DISTINCT_RENUMBERS, DISTINCT_OUTPUTS };
/* Those of a job. With `has_positions`, its input has one more column, which is the first output.
 * NULL: out of memory. */
const int64_t *distinct_numbers(struct regroup_job *job, bool has_positions) DK_NODISCARD;

bool distinct_numbers_rows(const struct regroup *regroup);
struct token distinct_token(const struct regroup *regroup);

#endif
