/* A graph of a client in Python while it is taken in: all that "update-graph" says but for the
 * tasks, which graph.c or python_graph.c find.
 *
 * Source: distributed.scheduler.Scheduler.update_graph, 2026. */
#ifndef NODE_SCHEDULER_INTAKE_H
#define NODE_SCHEDULER_INTAKE_H

#include "node/scheduler/parts.h"

/* It stays where it is: the decoder points into it. */
struct intake {
    struct peer *peer; /* NULL: it has left */
    const struct wire_value *message;
    struct decoding decoding;
    struct key_list actors;
    struct sched_update_graph event;
    dk_error err;
};

void intake_init(struct intake *intake, struct peer *peer, const struct wire_value *message);
void intake_deinit(struct intake *intake);

/* Reads the keys that are wanted, and the rest but for the tasks and annotations.
 * Errors: DK_EPARSE, DK_ENOMEM; `intake->err` says why. */
dk_status intake_read(struct intake *intake) DK_NODISCARD;
/* What the graph is annotated with, a plain dict that travels as a pickle.
 * Errors: DK_ENOTSUP (callables are in it), DK_EPARSE, DK_ENOMEM. */
dk_status intake_read_annotations(struct intake *intake) DK_NODISCARD;

/* Sets the wishes of a task that is annotated with `own` beside what the graph is; NULL: with
 * nothing.   Errors: DK_ENOMEM. */
dk_status intake_wish(struct intake *intake, const struct wire_value *own,
                      struct sched_new_task *task) DK_NODISCARD;

/* The code of a task, a pickle and the buffers that travel beside it, as workers are told it. It
 * lives as long as the intake.   Errors: DK_ENOMEM. */
dk_status intake_box_code(struct intake *intake, struct wire_bytes pickle,
                          const struct wire_bytes *buffers, size_t nbuffers,
                          struct wire_box **out) DK_NODISCARD;

/* Hands the graph to the core, for a client. The tasks live until this returns. */
void intake_finish(struct intake *intake, uint32_t client, const struct sched_new_task *tasks,
                   size_t ntasks);
/* All that was wanted of it fails, with `intake->err` or with the exception of the message. */
void intake_refuse(struct intake *intake);
void intake_refuse_with(struct intake *intake, const struct wire_value *message);

#endif
