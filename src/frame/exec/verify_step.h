/* Verifies (column/verify.h) what a reader or a kernel has put into a register. A mask that is too
 * short would drop rows and leave a table that looks sound, so checking results is not enough. */
#ifndef FRAME_EXEC_VERIFY_STEP_H
#define FRAME_EXEC_VERIFY_STEP_H

#include "frame/exec/steps.h"

/* After `step` has run on the `nrows` rows of its domain.   Errors: DK_ETASK. */
dk_status verify_step(const struct morsel *morsel, const struct step *step, int64_t nrows,
                      dk_error *err) DK_NODISCARD;

#endif
