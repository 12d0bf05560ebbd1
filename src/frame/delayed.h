/* Delayed calls of registered functions, whose arguments may be lazy themselves. */
#ifndef FRAME_DELAYED_H
#define FRAME_DELAYED_H

#include "frame/plan/lower.h"

/* The function of a delayed call that is a result already. */
#define KEPT_VALUE "frame.value"
/* The function of a delayed call that is the list of its arguments. */
#define DELAYED_LIST "frame.list"

/* A call of one computation: its place in the graph, and where its frames come from. */
struct lowered_call {
    const struct dk_expression *expression;
    struct place *places; /* one a lazy argument; in the lowering's arena */
    dk_task_id task;      /* once emitted */
};

/* Appends the calls among `frames` and those that they need, users first. The caller lowers
 * the frames that are their arguments into their `places`. */
dk_status delayed_list(struct lowering *lowering, struct vector *calls, const dk_frame *frames,
                       size_t nframes, dk_error *err) DK_NODISCARD;
dk_status delayed_emit(struct lowering *lowering, struct vector *calls, dk_graph *graph,
                       dk_error *err) DK_NODISCARD;
dk_task_id delayed_task(const struct vector *calls, const struct dk_expression *expression);

/* Whether `list` is a DELAYED_LIST of `count` delayed calls, none of which needs a frame: the
 * argument of a function that is mapped over so many partitions.   Errors: DK_EINVAL, DK_ENOMEM. */
dk_status delayed_check_items(struct memory *memory, const struct dk_expression *list, size_t count,
                              dk_error *err) DK_NODISCARD;
/* The task of one item of such a list. The calls of all are added, unless the graph has them. */
dk_status delayed_emit_item(struct lowering *lowering, const struct dk_expression *list,
                            int32_t item, dk_graph *graph, dk_task_id *out,
                            dk_error *err) DK_NODISCARD;

#endif
