#include "node/scheduler/api.h"

#include "base/error.h"
#include "node/json_object.h"
#include "node/scheduler/parts.h"
#include "wire/json.h"

void api_write_version(void *self, struct text *out)
{
    (void)self;
    text_puts(out, "API V1");
}

static void write_field(struct text *out, const char *name, struct wire_value value)
{
    struct wire_entry field = {wire_text(name), value};
    struct wire_value object = wire_map(&field, 1);
    wire_write_json(out, &object);
}

void api_write_workers(void *self, struct text *out)
{
    const struct sched *sched = ((struct scheduler_node *)self)->sched;
    const char *separator = "";
    text_printf(out, "{\"num_workers\": %u, \"workers\": [", (unsigned)sched_nworkers(sched));
    for (uint32_t id = 0; id < sched_worker_limit(sched); id++) {
        const char *address = sched_worker_address(sched, id);
        if (!address)
            continue;
        struct wire_entry fields[] = {{wire_text("name"), sched_worker_name(sched, id)},
                                      {wire_text("address"), wire_text(address)}};
        struct wire_value worker = wire_map(fields, 2);
        text_puts(out, separator);
        wire_write_json(out, &worker);
        separator = ", ";
    }
    text_puts(out, "]}");
}

void api_write_adaptive_target(void *self, struct text *out)
{
    const struct scheduler_node *node = self;
    write_field(out, "workers", wire_int(sched_wanted_workers(node->sched, SCHED_TARGET_S)));
}

void api_write_idleness(void *self, struct text *out)
{
    write_field(out, "idle_since", scheduler_check_idle(self));
}

/* ---- retire_workers ---- */

static bool is_absent(const struct wire_value *value)
{
    return !value || value->kind == WIRE_NIL || (value->kind == WIRE_MAP && !value->count);
}

/* The request of the wire protocol that the body stands for. An empty body retires nobody. */
static dk_status read_selection(const struct wire_value *body, struct wire_entry *out,
                                dk_error *err)
{
    const struct wire_value *n = wire_find(body, "n"), *workers = wire_find(body, "workers");
    if (!is_absent(n) && (n->kind != WIRE_INT || n->as.integer < 0))
        return error_set(err, DK_EINVAL, "\"n\" must be an integer that is not negative");
    if (!is_absent(workers) && workers->kind != WIRE_ARRAY)
        return error_set(err, DK_EINVAL, "\"workers\" must be an array of addresses");
    if (!is_absent(n) && n->as.integer)
        *out = (struct wire_entry){wire_text("n"), *n};
    else
        *out = (struct wire_entry){wire_text("workers"),
                                   is_absent(workers) ? wire_array(NULL, 0) : *workers};
    return DK_OK;
}

static void on_retired(void *call, const struct wire_value *workers)
{
    http_call_reply(call, 200, workers);
}

static dk_status begin_retiring(struct scheduler_node *node, struct arena *arena,
                                struct wire_bytes body, struct http_call *call, dk_error *err)
{
    struct wire_value object;
    struct wire_entry fields[2] = {{wire_text("close_workers"), wire_bool(true)}};
    DK_TRY(json_object_read(arena, body, &object, err));
    DK_TRY(read_selection(&object, &fields[1], err));
    struct wire_value message = wire_map(fields, 2);
    return scheduler_retire(node, &message, on_retired, call, err);
}

void api_retire_workers(void *self, struct wire_bytes body, struct http_call *call)
{
    struct scheduler_node *node = self;
    struct arena arena;
    dk_error err = {0};
    arena_init(&arena, node->memory);
    dk_status status = begin_retiring(node, &arena, body, call, &err);
    if (status != DK_OK)
        http_call_fail(call, status == DK_ENOMEM ? 500 : 400, err.message);
    arena_deinit(&arena);
}
