/* Groups whose rows come together, are worked on, and whose results go back. */
#ifndef FRAME_OPS_SHUFFLE_DEAL_H
#define FRAME_OPS_SHUFFLE_DEAL_H

#include "frame/ops/operator.h"

/* dk_gather_groups() without sorting: `key` is a column of the frame's rows. */
dk_frame gather_groups(dk_frame frame, const struct col *key);
/* `made`, whose labels tell where each row was, beside `rows`. */
dk_frame return_rows(dk_frame made, const struct rowset *rows);

#endif
