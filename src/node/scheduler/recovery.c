#include "node/scheduler/recovery.h"

#include "base/error.h"

/* A client that resubmits before the workers have reported would have their results recomputed. It
 * waits until this long after the scheduler's start for those that are missing, */
#define GRACE_MS 10000
/* or until this long, if new workers have taken their places. Workers retry every second. */
#define REPLACED_MS 2000

struct waiting_client {
    struct list link;
    struct scheduler_node *node;
    struct request *request;
    int64_t nworkers;
};

bool recovery_applies(const struct scheduler_node *node, const struct wire_value *registration)
{
    return node->options.recovers && wire_is_true(wire_find(registration, "recovers"));
}

/* ---- returning clients ---- */

static uint64_t age_ms(const struct scheduler_node *node)
{
    return uv_now(node->loop) - node->recovery.started_ms;
}

static bool may_enter(const struct waiting_client *client)
{
    const struct scheduler_node *node = client->node;
    return node->recovery.nreturned >= client->nworkers || age_ms(node) >= GRACE_MS ||
           (node->recovery.nworkers >= client->nworkers && age_ms(node) >= REPLACED_MS);
}

static struct request *end_waiting(struct waiting_client *client)
{
    struct request *request = client->request;
    list_remove(&client->link);
    memory_free(client->node->memory, client, sizeof(*client));
    return request;
}

static void admit(void *self)
{
    struct wire_value reply = wire_text("OK");
    request_reply(end_waiting(self), &reply);
}

static struct waiting_client *find_admissible(const struct scheduler_node *node)
{
    LIST_EACH (at, &node->recovery.waiting)
        if (may_enter(LIST_ENTRY(at, struct waiting_client, link)))
            return LIST_ENTRY(at, struct waiting_client, link);
    return NULL;
}

static void on_admission(uv_timer_t *timer)
{
    struct scheduler_node *node = timer->data;
    for (struct waiting_client *client; (client = find_admissible(node));)
        admit(client);
    uint64_t age = age_ms(node);
    if (!list_is_empty(&node->recovery.waiting))
        uv_timer_start(timer, on_admission, (age < REPLACED_MS ? REPLACED_MS : GRACE_MS) - age, 0);
}

static void review_soon(struct scheduler_node *node)
{
    if (!node->is_closing && !list_is_empty(&node->recovery.waiting))
        uv_timer_start(&node->recovery.admission, on_admission, 0, 0);
}

void recovery_await_workers(void *self, struct request *request)
{
    struct scheduler_node *node = self;
    if (!node->options.recovers) {
        request_raise(request, "RuntimeError", "it runs without recovery");
        return;
    }
    struct waiting_client *client = memory_calloc(node->memory, sizeof(*client));
    if (!client) {
        dk_error err = {0};
        (void)error_nomem(&err);
        request_fail(request, &err);
        return;
    }
    *client = (struct waiting_client){.node = node, .request = request};
    (void)wire_read_int(wire_find(request_message(request), "nworkers"), &client->nworkers);
    list_append(&node->recovery.waiting, &client->link);
    request_on_gone(request, admit, client);
    review_soon(node);
}

/* ---- workers ---- */

void recovery_note_inventory(struct scheduler_node *node)
{
    node->recovery.nreturned++;
    review_soon(node);
}

void recovery_count_worker(struct scheduler_node *node, int change)
{
    node->recovery.nworkers += change;
    struct wire_entry fields[] = {{wire_text("op"), wire_text("worker-count")},
                                  {wire_text("nworkers"), wire_int(node->recovery.nworkers)}};
    struct wire_value message = wire_map(fields, 2);
    for (uint32_t id = 0; id < node->client_peers.count && !node->is_closing; id++) {
        struct peer *client = scheduler_peer_of_client(node, id);
        if (client && client->recovers) /* a stale count only changes how long it would wait */
            (void)!stream_push(&client->stream, &message, NULL);
    }
    review_soon(node);
}

/* ---- opening and closing ---- */

void recovery_init(struct scheduler_node *node)
{
    uv_update_time(node->loop);
    node->recovery.started_ms = uv_now(node->loop);
    list_init(&node->recovery.waiting);
    uv_timer_init(node->loop, &node->recovery.admission);
    node->recovery.admission.data = node;
    node->nclosing++;
}

static void on_timer_closed(uv_handle_t *handle)
{
    scheduler_part_closed(handle->data);
}

void recovery_close(struct scheduler_node *node)
{
    struct list *waiting = &node->recovery.waiting;
    while (!list_is_empty(waiting))
        request_raise(end_waiting(LIST_ENTRY(waiting->next, struct waiting_client, link)),
                      "RuntimeError", "it is closing");
    uv_close((uv_handle_t *)&node->recovery.admission, on_timer_closed);
}
