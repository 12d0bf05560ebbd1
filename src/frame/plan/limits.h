/* Passes that end early, because only their first rows are observed. */
#ifndef FRAME_PLAN_LIMITS_H
#define FRAME_PLAN_LIMITS_H

#include "frame/plan/lower.h"

/* The pass reads its first `npartitions`, and each until it has `nrows`. */
void limit_pass(struct pass *pass, int64_t nrows, int32_t npartitions);
/* Limits the passes before a limit that stops early, and the joins before any limited pass. It
 * follows lower_finish(). */
void push_limits(struct lowering *lowering);

#endif
