/* One form of timestamps in a CSV file of several partitions. */
#ifndef FRAME_WRITE_PRECISIONS_H
#define FRAME_WRITE_PRECISIONS_H

#include <cdask/frame.h>

#include "base/arena.h"

/* Whether timestamps or durations are among the fields. */
bool precisions_matter(dk_frame frame, bool no_index);
/* Computes these columns alone, and gives what csv_format_with() takes, in `arena`.
 * Errors: those of dk_compute(), in `compute->error`. */
dk_status precisions_compute(dk_frame frame, bool no_index, const dk_compute_options *compute,
                             struct arena *arena, const char **out) DK_NODISCARD;

#endif
