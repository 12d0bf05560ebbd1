/* The rows of a frame as a sequence of tables of bounded size, which are computed when they are
 * asked for. */
#ifndef FRAME_BATCHES_H
#define FRAME_BATCHES_H

#include "frame/chunk_queue.h"
#include "frame/plan/graph_cursor.h"

#include <cdask/frame.h>

struct batches {
    dk_frame frame;
    bool drops_index;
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
    int64_t batch_nbytes;     /* a larger chunk is handed out in slices */
    struct chunk_queue queue; /* of the last window */
    struct chunk chunk;       /* that is being handed out; without a table: none is */
    int64_t next_row;         /* of that */
};

/* Holds the frame, which is a good frame or series. With `drops_index`, an index that is certain to
 * count the rows is not made. */
void batches_init(struct batches *batches, dk_frame frame, bool drops_index);
void batches_deinit(struct batches *batches);

/* The next table that has rows, or NULL at the end. The scheduler is that of the first call.
 * Ownership: `*out` is the caller's.   Errors: as dk_compute(); no call may follow one. */
dk_status batches_next(struct batches *batches, const dk_compute_options *options,
                       dk_table **out) DK_NODISCARD;
/* A table like them without rows, whose categories are strings. Nothing is computed.
 * Errors: DK_ENOMEM. */
dk_status batches_schema(dk_frame frame, dk_table **out) DK_NODISCARD;

#endif
