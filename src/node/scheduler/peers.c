/* Workers and clients as the ends of streams: what they say there, and when they leave. */
#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "base/time.h"
#include "core/scheduler/interest.h"
#include "node/scheduler/coordination.h"
#include "node/scheduler/large_graph.h"
#include "node/scheduler/parts.h"
#include "node/scheduler/python.h"
#include "node/scheduler/recovery.h"

double scheduler_heartbeat_s(uint32_t nworkers)
{
    if (nworkers <= 10)
        return 0.5;
    if (nworkers < 50)
        return 1;
    if (nworkers < 200)
        return 2;
    return nworkers / 200.0 + 1;
}

/* Clients are heard of less often; this is how often unless they are told otherwise. */
#define CLIENT_INTERVALS   10
#define CLIENT_HEARTBEAT_S 5.0

/* ---- the table of peers ---- */

static struct peer *peer_at(const struct vector *peers, uint32_t id)
{
    return id < peers->count ? ((struct peer **)peers->data)[id] : NULL;
}

struct peer *scheduler_peer_of_worker(struct scheduler_node *node, uint32_t worker)
{
    return peer_at(&node->worker_peers, worker);
}

struct peer *scheduler_peer_of_client(struct scheduler_node *node, uint32_t client)
{
    return peer_at(&node->client_peers, client);
}

static dk_status set_peer(struct vector *peers, uint32_t id, struct peer *peer)
{
    while (peers->count <= id)
        if (!vector_push(peers))
            return DK_ENOMEM;
    ((struct peer **)peers->data)[id] = peer;
    return DK_OK;
}

static struct vector *table_of(struct peer *peer)
{
    return peer->is_worker ? &peer->node->worker_peers : &peer->node->client_peers;
}

/* ---- leaving ---- */

static void log_leaving(const struct peer *peer)
{
    struct scheduler_node *node = peer->node;
    const char *name = peer->is_worker ? sched_worker_address(node->sched, peer->id)
                                       : sched_client_name(node->sched, peer->id);
    if (!peer->is_worker) {
        scheduler_log(node, "INFO", "Remove client %s", name);
        scheduler_log(node, "INFO", "Close client connection: %s", name);
        coordination_log(node, "all", "remove-client", "client", name);
        return;
    }
    if (name)
        scheduler_log(node, "INFO", "Remove worker addr: %s", name);
    coordination_log(node, "all", "remove-worker", "worker", name);
    scheduler_tell_removed(node, peer->address);
}

void scheduler_forget_peer(struct peer *peer)
{
    scheduler_drop_held(peer);
    python_forget_peer(peer);
    large_graph_forget_peer(peer);
    ((struct peer **)table_of(peer)->data)[peer->id] = NULL;
    if (peer->is_worker)
        scheduler_worker_retired(peer->node, peer->id, true);
    struct wire_bytes address;
    if (!peer->node->is_closing && peer->address && wire_read_text(&peer->address->value, &address))
        pool_abort_questions(peer->node->pool, address);
    if (peer->is_worker && peer->recovers)
        recovery_count_worker(peer->node, -1);
    peer->id = SCHED_NOBODY;
}

void scheduler_peer_leaves(struct peer *peer)
{
    struct scheduler_node *node = peer->node;
    if (peer->id == SCHED_NOBODY)
        return;
    struct sched_event event = {.kind = peer->is_worker ? SCHED_REMOVE_WORKER : SCHED_REMOVE_CLIENT,
                                .stimulus = "stream-closed"};
    event.worker = event.client = peer->id;
    event.as.is_expected = peer->has_said_bye;
    log_leaving(peer);
    scheduler_forget_peer(peer);
    if (node->is_closing)
        return;
    (void)!scheduler_take(node, &event, NULL);
    if (!peer->is_worker)
        coordination_lose_client(node, event.client);
    else if (sched_nworkers(node->sched) == 0)
        scheduler_log(node, "INFO", "Lost all workers");
}

/* ---- messages ---- */

static void complain(struct peer *peer, const dk_error *err)
{
    scheduler_log(peer->node, "ERROR", "A message of %s is ignored: %s",
                  comm_peer(peer->stream.comm), err->message);
}

/* What is to be run though nobody has its future a client wishes for in another's name. */
static uint32_t wisher(const struct peer *peer, const struct wire_value *message)
{
    const struct sched *sched = peer->node->sched;
    struct wire_bytes text;
    char name[64];
    if (!wire_read_text(wire_find(message, "client"), &text) || text.nbytes >= sizeof(name))
        return peer->id;
    snprintf(name, sizeof(name), "%.*s", (int)text.nbytes, text.data);
    uint32_t named = sched_find_client(sched, name);
    return named == SCHED_NOBODY ? peer->id : named;
}

/* False: the message is no event of the core's. */
static bool take_message(struct peer *peer, const struct wire_value *message,
                         dk_status (*decode)(struct decoder *decoder,
                                             const struct wire_value *message,
                                             struct sched_event *event))
{
    struct decoding decoding;
    struct sched_event event;
    dk_error err = {0};
    decoding_init(&decoding, peer->node, &err);
    dk_status status = decode(&decoding.decoder, message, &event);
    if (status == DK_OK && event.kind == SCHED_UPDATE_GRAPH)
        status = scheduler_attach_buffers(peer, &decoding, message, &event.as.graph);
    if (status == DK_OK) {
        event.worker = peer->is_worker ? peer->id : SCHED_NOBODY;
        event.client = peer->is_worker                      ? SCHED_NOBODY
                       : event.kind == SCHED_CLIENT_DESIRES ? wisher(peer, message)
                                                            : peer->id;
        status = scheduler_take(peer->node, &event, &err);
    }
    if (status != DK_OK && status != DK_ENOTSUP)
        complain(peer, &err);
    if (status == DK_ENOMEM) /* it would wait for ever: better that it knows */
        comm_close(peer->stream.comm);
    decoding_deinit(&decoding);
    return status != DK_ENOTSUP;
}

/* A task's warning goes only to the clients that wait for it. False: it is for all subscribers, as
 * other events are, and the warnings of fire-and-forget tasks. */
static bool forward_warning(struct scheduler_node *node, const struct wire_value *message)
{
    const struct wire_value *key = wire_find(message, "key"), *warning = wire_find(message, "msg");
    if (!key || !warning || key_pack(key, &node->scratch, NULL) != DK_OK)
        return false;
    struct wire_bytes wanted = sched_wanted_descendant(
        node->sched, (struct wire_bytes){node->scratch.data, node->scratch.count});
    struct wire_value items[] = {wire_float(time_wall_s()), *warning};
    struct wire_entry fields[] = {{wire_text("op"), wire_text("event")},
                                  {wire_text("topic"), wire_text("warn")},
                                  {wire_text("event"), wire_array(items, 2)}};
    struct wire_value event = wire_map(fields, 3);
    bool is_told = false;
    for (uint32_t id = 0; wanted.nbytes && id < node->client_peers.count; id++) {
        struct peer *client = scheduler_peer_of_client(node, id);
        if (!client || !sched_is_wanted(node->sched, wanted, id))
            continue;
        is_told = true;
        if (stream_push(&client->stream, &event, NULL) != DK_OK)
            comm_close(client->stream.comm);
    }
    return is_told || !wanted.nbytes;
}

static void on_worker_message(void *self, const struct wire_value *message)
{
    struct peer *peer = self;
    const struct wire_value *op = wire_find(message, "op");
    if (peer->id == SCHED_NOBODY || wire_text_is(op, "keep-alive"))
        return;
    if (wire_text_is(op, "steal-response") && scheduler_worker_settled(peer, message))
        return;
    if (wire_text_is(op, "worker-status-change") &&
        wire_text_is(wire_find(message, "status"), "closing_gracefully"))
        peer->has_said_bye = true;
    bool is_taken = take_message(peer, message, sched_decode_worker);
    if (!is_taken && wire_text_is(op, "log-event") && !forward_warning(peer->node, message))
        coordination_take(peer, message);
    else if (wire_text_is(op, "task-finished") || wire_text_is(op, "task-erred"))
        coordination_note_task(peer->node, message);
    else if (wire_text_is(op, "worker-inventory"))
        recovery_note_inventory(peer->node);
}

static uint32_t count_clients(const struct scheduler_node *node)
{
    uint32_t count = 0;
    for (size_t i = 0; i < node->client_peers.count; i++)
        count += peer_at(&node->client_peers, (uint32_t)i) != NULL;
    return count;
}

/* Tells the client how often we want to hear of it, when that has changed: the clients of 2022 do
 * not know the message, and are seldom so many. */
static void on_heartbeat(struct peer *peer)
{
    double wanted_s = scheduler_heartbeat_s(count_clients(peer->node)) * CLIENT_INTERVALS;
    struct wire_entry fields[] = {{wire_text("op"), wire_text("adjust-heartbeat-interval")},
                                  {wire_text("interval"), wire_float(wanted_s)}};
    struct wire_value message = wire_map(fields, 2);
    if (wanted_s != peer->heartbeat_s && stream_push(&peer->stream, &message, NULL) == DK_OK)
        peer->heartbeat_s = wanted_s;
}

void scheduler_take_client_message(struct peer *peer, const struct wire_value *message)
{
    const struct wire_value *op = wire_find(message, "op");
    if (peer->id == SCHED_NOBODY)
        return;
    if (wire_text_is(op, "update-graph"))
        scheduler_update_graph(peer, message);
    else if (wire_text_is(op, "close-client"))
        scheduler_peer_leaves(peer);
    else if (wire_text_is(op, "heartbeat-client"))
        on_heartbeat(peer);
    else if (!take_message(peer, message, sched_decode_client))
        coordination_take(peer, message);
}

static void on_client_message(void *self, const struct wire_value *message)
{
    if (!scheduler_holds(self, message))
        scheduler_take_client_message(self, message);
}

/* ---- streams ---- */

static void on_closed(void *self, const dk_error *why)
{
    struct peer *peer = self;
    struct scheduler_node *node = peer->node;
    peer->has_said_bye |= !why;
    scheduler_peer_leaves(peer);
    list_remove(&peer->link);
    wire_box_unref(peer->address);
    scheduler_drop_adopted(peer);
    memory_free(node->memory, peer, sizeof(*peer));
    scheduler_part_closed(node);
}

struct peer *scheduler_new_peer(struct scheduler_node *node, struct request *request, uint32_t id,
                                bool is_worker)
{
    struct peer *peer = memory_calloc(node->memory, sizeof(*peer));
    if (!peer)
        return NULL;
    *peer = (struct peer){.node = node,
                          .id = id,
                          .number = ++node->npeers_ever,
                          .is_worker = is_worker,
                          .heartbeat_s = CLIENT_HEARTBEAT_S};
    if (set_peer(table_of(peer), id, peer) != DK_OK) {
        memory_free(node->memory, peer, sizeof(*peer));
        return NULL;
    }
    list_init(&peer->held);
    keys_init(&peer->adopted, node->memory);
    struct stream_events events = {.self = peer, .closed = on_closed};
    events.received = is_worker ? on_worker_message : on_client_message;
    list_append(&node->peers, &peer->link);
    node->nclosing++;
    stream_init(&peer->stream, request_take_comm(request), events);
    return peer;
}
