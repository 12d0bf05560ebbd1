/* The rows of a frame as a sequence of tables of bounded size, which are computed when they are
 * asked for. */
#ifndef FRAME_BATCHES_H
#define FRAME_BATCHES_H

#include "frame/plan/graph_cursor.h"

#include <cdask/frame.h>

struct batches {
    dk_frame frame;
    bool has_begun;
    dk_get get;
    int32_t nthreads;
    struct graph_cursor cursor; /* under a local scheduler, */
    int32_t sink;               /* with this item of each result; */
    dk_frame persisted;         /* or on a cluster */
    dk_frame digest;            /* of the persisted rows, if they can move between partitions */
    int64_t first_digest;
    size_t npartitions;
    size_t ncomputed;
    size_t window; /* how many partitions to compute next */
    size_t most_window;
    int64_t batch_nbytes; /* a larger partition is handed out in slices */
    struct vector ready;  /* dk_value: those of the last window */
    size_t ntaken;        /* of these */
    int64_t next_row;     /* of the next one */
};

/* Holds the frame, which is a good frame or series. */
void batches_init(struct batches *batches, dk_frame frame);
void batches_deinit(struct batches *batches);

/* The next table that has rows, or NULL at the end. The scheduler is that of the first call.
 * Ownership: `*out` is the caller's.   Errors: as dk_compute(); no call may follow one. */
dk_status batches_next(struct batches *batches, const dk_compute_options *options,
                       dk_table **out) DK_NODISCARD;
/* A table like them without rows, whose categories are strings. Nothing is computed.
 * Errors: DK_ENOMEM. */
dk_status batches_schema(dk_frame frame, dk_table **out) DK_NODISCARD;

#endif
