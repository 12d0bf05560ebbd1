/* The columns of a scan that are only counted. A count needs their validity, not their values. */
#ifndef FRAME_EXEC_COUNTED_LOADS_H
#define FRAME_EXEC_COUNTED_LOADS_H

#include "frame/exec/steps.h"

/* Names them to the morsel's scan, which has just been opened.   Errors: DK_ENOMEM. */
dk_status counted_loads_omit_values(const struct morsel *morsel, dk_error *err) DK_NODISCARD;

#endif
