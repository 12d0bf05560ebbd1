#include "core/worker/inventory.h"

#include "core/worker/state.h"

static struct wire_value describe_result(struct wire_builder *builder, const struct wkr *worker,
                                         const struct wkr_task *task, struct wkr_type type)
{
    struct wire_filling parts = wire_begin_array(builder, 4);
    wire_add(&parts, wire_packed(wkr_task_key(worker, task->id)));
    wire_add(&parts, wire_int(task->nbytes));
    wire_add(&parts, wire_bin(type.pickle));
    wire_add(&parts, wire_text(type.name));
    return wire_end_array(&parts);
}

static void add_keys(struct wire_filling *keys, const struct wkr *worker, enum wkr_state state)
{
    LIST_EACH (at, &worker->in_state[state]) {
        const struct wkr_task *task = LIST_ENTRY(at, struct wkr_task, in_state);
        wire_add(keys, wire_packed(wkr_task_key(worker, task->id)));
    }
}

struct wire_value wkr_inventory(struct wire_builder *builder, const struct wkr *worker,
                                struct wkr_type (*type_of)(void *self, struct wkr_task_id task),
                                void *self)
{
    struct wire_filling results = wire_begin_array(builder, worker->count[WKR_MEMORY]);
    LIST_EACH (at, &worker->in_state[WKR_MEMORY]) {
        const struct wkr_task *task = LIST_ENTRY(at, struct wkr_task, in_state);
        wire_add(&results, describe_result(builder, worker, task, type_of(self, task->id)));
    }
    struct wire_filling running = wire_begin_array(builder, (size_t)worker->count[WKR_EXECUTING] +
                                                                worker->count[WKR_LONG_RUNNING]);
    add_keys(&running, worker, WKR_EXECUTING);
    add_keys(&running, worker, WKR_LONG_RUNNING);
    struct wire_filling message = wire_begin_map(builder, 4);
    wire_put(&message, "op", wire_text("worker-inventory"));
    wire_put(&message, "stimulus_id", wire_text("worker-rejoin"));
    wire_put(&message, "results", wire_end_array(&results));
    wire_put(&message, "running", wire_end_array(&running));
    return wire_end_map(&message);
}
