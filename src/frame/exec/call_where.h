/* The step "call_where": a task function gives the values of the rows that a mask selects. */
#ifndef FRAME_EXEC_CALL_WHERE_H
#define FRAME_EXEC_CALL_WHERE_H

#include "frame/exec/steps.h"

/* The function runs as a part of `task`, once for the morsel. If it returns no rows, the values
 * stay, and it need not be called for later morsels. Errors: DK_EKEY (this process has no such
 * function), DK_ETYPE, DK_EALIGN, and its own. */
dk_status call_where(struct morsel *morsel, const struct step *step, const dk_task *task,
                     struct vec *out, dk_error *err) DK_NODISCARD;

#endif
