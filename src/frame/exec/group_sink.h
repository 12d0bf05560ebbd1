/* The groups of a partition, as a pass feeds them morsel by morsel. */
#ifndef FRAME_EXEC_GROUP_SINK_H
#define FRAME_EXEC_GROUP_SINK_H

#include "frame/exec/steps.h"

struct group_sink;

/* `nrows` are those of the partition, as far as it is known; 0: it is not. */
dk_status group_sink_open(const struct program *program, const struct sink *sink, int64_t nrows,
                          struct group_sink **out, dk_error *err) DK_NODISCARD;
void group_sink_close(struct group_sink *groups);
dk_status group_sink_feed(struct group_sink *groups, struct morsel *morsel,
                          dk_error *err) DK_NODISCARD;
/* Feeds what morsel_show_counts() has shown. */
void group_sink_feed_counts(struct group_sink *groups, const struct morsel *morsel);
/* What partial_pack() makes of all that was fed. */
dk_status group_sink_result(struct group_sink *groups, dk_value *out, dk_error *err) DK_NODISCARD;

#endif
