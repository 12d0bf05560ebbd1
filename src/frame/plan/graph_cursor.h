/* Computing the keys of a graph a few at a time, in their order, under any local scheduler.
 *
 * Each run also asks for the results that later keys need. Their tasks are then replaced by these
 * values, until no later key needs them. So no task runs twice, and nothing runs between calls. */
#ifndef FRAME_PLAN_GRAPH_CURSOR_H
#define FRAME_PLAN_GRAPH_CURSOR_H

#include "graph/graph.h"

struct graph_cursor {
    dk_graph *graph;
    struct vector keys;  /* dk_task_id */
    size_t next;         /* the first key that has not been computed */
    uint32_t *first_key; /* by task: the first key that needs it; TASK_NONE: none does */
    uint32_t *last_key;  /* by task: the last first key of its users */
};

/* Takes the graph. To be followed by graph_cursor_deinit(), also on failure.
 * Errors: as dk_graph_order(). */
dk_status graph_cursor_init(struct graph_cursor *cursor, dk_graph *graph, const dk_task_id *keys,
                            size_t nkeys, dk_error *err) DK_NODISCARD;
/* Does nothing to one that is all zero. */
void graph_cursor_deinit(struct graph_cursor *cursor);

/* Computes the next `count` keys, which there are. After a failure it must not be called again.
 * Ownership: `results[count]` are the caller's on success.   Errors: those of `get`. */
dk_status graph_cursor_advance(struct graph_cursor *cursor, size_t count, dk_get get,
                               const dk_get_options *options, dk_value *results,
                               dk_error *err) DK_NODISCARD;

#endif
