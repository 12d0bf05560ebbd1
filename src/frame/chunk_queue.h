/* The partitions that a stream has begun, in their order: the chunks that wait for the reader, and
 * the paused passes that give more (exec/pass_chunks.h). */
#ifndef FRAME_CHUNK_QUEUE_H
#define FRAME_CHUNK_QUEUE_H

#include "graph/graph.h"

struct chunk_queue {
    struct vector partitions;
    size_t front;   /* the partition whose turn it is */
    int64_t nbytes; /* of the chunks that wait */
    size_t npaused;
};

struct chunk {
    dk_table *table;
    int64_t first_row; /* in its partition */
};

void chunk_queue_init(struct chunk_queue *queue, struct memory *memory);
void chunk_queue_deinit(struct chunk_queue *queue);

static inline bool chunk_queue_is_empty(const struct chunk_queue *queue)
{
    return queue->front == queue->partitions.count;
}

/* Adds a partition by the result of its `task`, which is borrowed: a table, or a list with one as
 * item `sink`.   Errors: DK_ENOMEM, DK_ETYPE. */
dk_status chunk_queue_add(struct chunk_queue *queue, dk_task_id task, dk_value result, int32_t sink,
                          dk_error *err) DK_NODISCARD;

/* Of a queue that is not empty. The table is the caller's; NULL: the queue has to be resumed. */
struct chunk chunk_queue_take(struct chunk_queue *queue);

/* Computes one more chunk of each of the first `most` paused passes, whose tasks are in `graph`.
 * Errors: those of `get`; only chunk_queue_deinit() may follow one. */
dk_status chunk_queue_resume(struct chunk_queue *queue, size_t most, const dk_graph *graph,
                             dk_get get, const dk_get_options *options, dk_error *err) DK_NODISCARD;

#endif
