/* Aggregates from statistics. Where only min, max and counts are wanted of the columns at hand, the
 * statistics of a row group stand for its rows. The source decides for each whether they can. */
#ifndef FRAME_EXEC_SCAN_STATISTICS_H
#define FRAME_EXEC_SCAN_STATISTICS_H

#include "frame/exec/sinks.h"

/* Feeds the sinks, `kept`, the statistics of the next `*nrows` rows of the morsel's scan, and skips
 * these rows. `*nrows` is 0 if they have to be read. */
dk_status scan_statistics_feed(struct morsel *morsel, struct kept *kept, int64_t *nrows,
                               dk_error *err) DK_NODISCARD;

#endif
