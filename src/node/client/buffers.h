/* Large data on its way to the scheduler: the buffers of tasks (payload/task.h), and scattered
 * values. A scheduler on this machine gets them in shared memory. */
#ifndef NODE_CLIENT_BUFFERS_H
#define NODE_CLIENT_BUFFERS_H

#include "node/client/client.h"
#include "payload/task.h"

/* Those of one graph. Tasks that have the same bytes at the same address share a buffer. */
struct outgoing_buffers {
    dk_client *client;
    struct task_buffer_sink sink;
    struct arena arena;
    struct keys places; /* the bytes of a dk_part each */
    struct vector list; /* of struct outgoing_buffer *, by the number of the place */
    struct vector used; /* of struct wire_value: names, of the task that is being packed */
};

/* `*buffers` stays where it is. */
void outgoing_buffers_init(struct outgoing_buffers *buffers, dk_client *client);
void outgoing_buffers_deinit(struct outgoing_buffers *buffers);
/* For payload_pack_task(). NULL: the scheduler keeps no buffers. */
const struct task_buffer_sink *outgoing_buffers_sink(const struct outgoing_buffers *buffers);
/* The names that the task has used which was packed last; nil: none.   Errors: DK_ENOMEM. */
dk_status outgoing_buffers_end_task(struct outgoing_buffers *buffers,
                                    struct wire_value *out) DK_NODISCARD;
/* Sends the map `graph` with the buffers. What becomes of their bytes afterwards does not matter.
 * Errors: as client_send(). */
dk_status outgoing_buffers_send(struct outgoing_buffers *buffers, const struct wire_value *graph,
                                dk_error *err) DK_NODISCARD;

/* As client_ask_all(), for the question "scatter". */
dk_status client_ask_scatter(dk_client *client, const struct wire_value *message,
                             const struct wait_limit *limit, struct message *answer,
                             bool *has_answer, dk_error *err) DK_NODISCARD;

#endif
