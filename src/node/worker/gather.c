/* Getting results from peers.   Source: distributed.worker (gather_dep, get_data_from_worker). */
#include <string.h>

#include "base/error.h"
#include "core/worker/decode.h"
#include "node/held.h"
#include "node/share.h"
#include "node/worker/budget.h"
#include "payload/value.h"
#include "wire/build.h"
#include "wire/payload.h"
#include "wire/unpack.h"

/* A small one does not keep the whole message that it came in. */
#define KEEP_NBYTES ((size_t)64 * 1024)
/* A worker with fewer results than this leaves small ones in shared memory, too. */
#define MAPPED_MAX 8192

/* ---- reading results ---- */

/* Whether it is a plain number, or cdask has packed it, which its header says. */
static bool is_ours(struct worker_node *node, const struct wire_value *from)
{
    struct wire_value header;
    struct arena arena;
    if (from->kind != WIRE_SERIALIZED)
        return from->kind == WIRE_INT || from->kind == WIRE_FLOAT;
    arena_init(&arena, node->memory);
    bool is = wire_unpack(&arena, from->as.payload->header, &header, NULL) == DK_OK &&
              wire_text_is(wire_find(&header, "serializer"), "cdask");
    arena_deinit(&arena);
    return is;
}

/* Of what is large the frames stay with their owner. */
static dk_status box(struct memory *memory, const struct wire_value *from,
                     const struct payload_owner *owner, struct content *out)
{
    size_t nbytes = owner ? payload_nbytes(from) : 0;
    bool keeps = nbytes >= KEEP_NBYTES;
    out->box =
        keeps ? wire_box_keep(memory, from, owner->self, owner->unref) : wire_box_new(memory, from);
    if (!out->box)
        return DK_ENOMEM;
    if (keeps)
        owner->ref(owner->self);
    out->nbytes = (int64_t)(out->box->nbytes + (keeps ? nbytes : 0));
    return DK_OK;
}

dk_status worker_read_content(struct worker_node *node, const struct wire_value *from,
                              const struct payload_owner *owner, struct content *out, dk_error *err)
{
    *out = (struct content){.value = dk_value_null()};
    if (!is_ours(node, from))
        return box(node->memory, from, owner, out) == DK_OK ? DK_OK : error_nomem(err);
    DK_TRY(payload_unpack_value(node->options.context, from, owner, &out->value, err));
    out->has_value = true;
    out->nbytes = dk_value_nbytes(out->value);
    return DK_OK;
}

dk_status worker_read_shared(struct worker_node *node, const struct wire_value *entry,
                             struct content *out, dk_error *err)
{
    struct shared shared;
    DK_TRY(shared_open(node->memory, entry, &shared, err));
    struct wire_value value = shared_value(&shared);
    struct payload_owner owner = shared_owner(shared.segment);
    bool keeps = node->store.count < MAPPED_MAX || shared.segment->nbytes >= SHARE_KEPT_NBYTES;
    dk_status status = worker_read_content(node, &value, keeps ? &owner : NULL, out, err);
    if (status == DK_OK && out->box && out->box->frames_stay)
        out->segment = shared.segment;
    shared_close(&shared);
    return status;
}

/* ---- one gather ---- */

struct gather {
    struct worker_node *node;
    uint32_t epoch;
    struct wkr_peer_id peer;
    uint64_t asked_ns;
    struct arena arena;
    struct wire_value keys;
    uint32_t nhops; /* referrals that it has followed; 0: it asks `peer` itself */
};

/* What the answer brought, as the core and the store want it. */
struct harvest {
    struct worker_node *node;
    struct vector brought;  /* of struct brought */
    struct vector gathered; /* of struct wkr_gathered_task */
    struct vector scratch;  /* of char */
    struct payload_owner owner;
    bool cannot_map; /* what is shared */
};

/* `value` NULL: it is shared as `entry` says. */
static dk_status read_one(struct harvest *harvest, const struct wire_value *value,
                          const struct wire_value *entry, struct content *out, dk_error *err)
{
    if (value)
        return worker_read_content(harvest->node, value, &harvest->owner, out, err);
    dk_status status = worker_read_shared(harvest->node, entry, out, err);
    harvest->cannot_map = status == DK_EIO;
    return status;
}

static dk_status harvest_one(struct harvest *harvest, const struct wire_value *name,
                             const struct wire_value *value, const struct wire_value *entry,
                             dk_error *err)
{
    struct worker_node *node = harvest->node;
    struct wkr_task_id task;
    DK_TRY(key_pack(name, &harvest->scratch, err));
    struct wire_bytes key = {harvest->scratch.data, harvest->scratch.count};
    if (!wkr_find(node->core, key, &task))
        return DK_OK; /* not asked for */
    struct brought *brought = vector_push(&harvest->brought);
    struct wkr_gathered_task *gathered = vector_push(&harvest->gathered);
    if (!brought || !gathered)
        return error_nomem(err);
    brought->content.value = dk_value_null();
    DK_TRY(read_one(harvest, value, entry, &brought->content, err));
    brought->task = gathered->task = task;
    gathered->nbytes = brought->content.nbytes;
    return DK_OK;
}

static dk_status harvest_all(struct harvest *harvest, const struct wire_value *answer,
                             dk_error *err)
{
    const struct wire_value *data = wire_find(answer, "data");
    if (!data || data->kind != WIRE_MAP)
        return error_set(err, DK_EPARSE, "get_data: the answer has no data");
    for (uint32_t i = 0; i < data->count; i++) {
        const struct wire_entry *entry = &data->as.entries[i];
        DK_TRY(harvest_one(harvest, &entry->key, &entry->value, NULL, err));
    }
    const struct wire_value *shared = wire_find(answer, "shared");
    for (uint32_t i = 0; shared && shared->kind == WIRE_ARRAY && i < shared->count; i++) {
        const struct wire_value *entry = &shared->as.items[i];
        if (entry->kind == WIRE_ARRAY && entry->count)
            DK_TRY(harvest_one(harvest, &entry->as.items[0], NULL, entry, err));
    }
    return DK_OK;
}

static void learn_bandwidth(const struct gather *gather, const struct harvest *harvest)
{
    struct worker_node *node = gather->node;
    const struct wkr_gathered_task *tasks = harvest->gathered.data;
    int64_t nbytes = 0;
    for (size_t i = 0; i < harvest->gathered.count; i++)
        nbytes += tasks[i].nbytes;
    bandwidth_learn(&node->bandwidth, wkr_peer_address(node->core, gather->peer), nbytes,
                    uv_hrtime() - gather->asked_ns);
}

static void tell_success(struct gather *gather, struct harvest *harvest)
{
    learn_bandwidth(gather, harvest);
    struct wkr_event event = {.kind = WKR_GATHER_SUCCEEDED};
    double now_s = worker_now_s();
    event.as.gathered =
        (struct wkr_gathered){.peer = gather->peer,
                              .tasks = harvest->gathered.data,
                              .ntasks = harvest->gathered.count,
                              .start = now_s - (double)(uv_hrtime() - gather->asked_ns) / 1e9,
                              .stop = now_s};
    worker_happen(gather->node, &event, "gather-dep-success", harvest->brought.data,
                  harvest->brought.count);
}

static void tell_failure(struct gather *gather, enum wkr_event_kind kind, const char *name,
                         const dk_error *why)
{
    struct wkr_event event = {.kind = kind};
    event.as.gathered = (struct wkr_gathered){.peer = gather->peer};
    if (kind == WKR_GATHER_FAILED)
        event.as.gathered.error = worker_error(gather->node, why);
    worker_happen(gather->node, &event, name, NULL, 0);
    wire_box_unref(event.as.gathered.error);
}

/* From now on peers send what they would share. */
static void ask_again(struct gather *gather, const dk_error *why)
{
    gather->node->cannot_map = true;
    worker_log(gather->node, "WARNING",
               "cannot open the shared memory of a peer on this machine: %s", why->message);
    tell_failure(gather, WKR_GATHER_BUSY, "gather-dep-busy", NULL);
}

static void take_data(struct gather *gather, struct held *held)
{
    struct worker_node *node = gather->node;
    struct harvest harvest = {.node = node, .owner = held_owner(held)};
    dk_error err = {0};
    vector_init(&harvest.brought, node->memory, sizeof(struct brought));
    vector_init(&harvest.gathered, node->memory, sizeof(struct wkr_gathered_task));
    vector_init(&harvest.scratch, node->memory, 1);
    dk_status status = harvest_all(&harvest, &held->message.root, &err);
    if (status == DK_OK) {
        tell_success(gather, &harvest);
    } else {
        struct brought *brought = harvest.brought.data;
        for (size_t i = 0; i < harvest.brought.count; i++)
            content_deinit(&brought[i].content);
        if (harvest.cannot_map)
            ask_again(gather, &err);
        else
            tell_failure(gather, WKR_GATHER_FAILED, "gather-dep-failure", &err);
    }
    vector_deinit(&harvest.brought);
    vector_deinit(&harvest.gathered);
    vector_deinit(&harvest.scratch);
}

static void take_answer(struct gather *gather, struct held *held)
{
    const struct wire_value *status = wire_find(&held->message.root, "status");
    if (wire_text_is(status, "OK")) {
        take_data(gather, held);
    } else if (wire_text_is(status, "busy")) {
        tell_failure(gather, WKR_GATHER_BUSY, "gather-dep-busy", NULL);
    } else {
        worker_log(gather->node, "WARNING", "a peer has no answer to get_data");
        tell_failure(gather, WKR_GATHER_NETWORK_FAILED, "gather-dep-failed", NULL);
    }
}

static void free_gather(struct gather *gather)
{
    arena_deinit(&gather->arena);
    memory_free(gather->node->memory, gather, sizeof(*gather));
}

static void on_answer(void *self, struct message *answer, const dk_error *why);

/* Dask's workers refuse unknown fields, but only a holder that has referred us is insisted on. */
static dk_status ask(struct gather *gather, struct wire_bytes address, bool insists, dk_error *err)
{
    struct worker_node *node = gather->node;
    bool may_map = !node->cannot_map && worker_may_map(node);
    struct wire_entry fields[] = {
        {wire_text("op"), wire_text("get_data")},
        {wire_text("keys"), gather->keys},
        {wire_text("who"), may_map ? wire_text(node->address) : wire_nil()},
        {wire_text("reply"), wire_bool(true)},
        {wire_text("insists"), wire_bool(true)}};
    struct wire_value message = wire_map(fields, insists ? 5 : 4);
    struct pool_question asked = {
        .message = &message, .confirms = true, .answered = on_answer, .self = gather};
    char *text = arena_text(&gather->arena, address.data, address.nbytes);
    if (!text)
        return error_nomem(err);
    DK_TRY(node_address_parse(text, &asked.address, err));
    gather->asked_ns = uv_hrtime();
    return pool_ask(node->pool, &asked, NULL, err);
}

static bool has_all_keys(const struct gather *gather, const struct wire_value *answer)
{
    const struct wire_value *data = wire_find(answer, "data"),
                            *shared = wire_find(answer, "shared");
    return data && data->count + (shared ? shared->count : 0) == gather->keys.count;
}

/* The core knows only the peer that it has chosen, so a referral that fails leads back to that one.
 * `answer` may be NULL. False: the gather is over. */
static bool follow_referral(struct gather *gather, const struct wire_value *answer)
{
    struct wire_bytes holder;
    if (answer && wire_read_text(wire_find(answer, "holder"), &holder) &&
        gather->nhops++ < REFERRAL_HOPS_MAX && ask(gather, holder, false, NULL) == DK_OK)
        return true;
    if (!gather->nhops || (answer && has_all_keys(gather, answer)))
        return false;
    gather->nhops = 0;
    return ask(gather, wkr_peer_address(gather->node->core, gather->peer), true, NULL) == DK_OK;
}

static void on_answer(void *self, struct message *answer, const dk_error *why)
{
    struct gather *gather = self;
    struct worker_node *node = gather->node;
    struct held *held = answer ? held_new(node->memory, answer) : NULL;
    bool is_wanted = node->status != WORKER_CLOSING && gather->epoch == node->epoch;
    if (is_wanted && follow_referral(gather, held && !why ? &held->message.root : NULL)) {
        held_unref(held);
        return;
    }
    if (is_wanted && held && !why) {
        take_answer(gather, held);
    } else if (is_wanted) {
        worker_log(node, "WARNING", "get_data: %s", why ? why->message : dk_status_text(DK_ENOMEM));
        tell_failure(gather, WKR_GATHER_NETWORK_FAILED, "gather-dep-failed", NULL);
    }
    held_unref(held);
    free_gather(gather);
}

/* The core keeps the keys of tasks that are in flight. */
static dk_status begin_gather(struct gather *gather, const struct wkr_instruction *instruction,
                              dk_error *err)
{
    struct worker_node *node = gather->node;
    const struct wkr_task_id *tasks = wkr_instruction_tasks(&node->instructions, instruction);
    struct wire_builder builder = {&gather->arena, false};
    struct wire_filling keys = wire_begin_array(&builder, instruction->ntasks);
    for (uint32_t i = 0; i < instruction->ntasks; i++)
        wire_add(&keys, wire_packed(wkr_task_key(node->core, tasks[i])));
    gather->keys = wire_end_array(&keys);
    return builder.failed ? error_nomem(err)
                          : ask(gather, wkr_peer_address(node->core, gather->peer), false, err);
}

dk_status worker_gather(struct worker_node *node, const struct wkr_instruction *instruction)
{
    dk_error err = {0};
    struct gather *gather = memory_alloc(node->memory, sizeof(*gather));
    if (!gather)
        return DK_ENOMEM;
    *gather = (struct gather){.node = node, .epoch = node->epoch, .peer = instruction->peer};
    arena_init(&gather->arena, node->memory);
    dk_status status = begin_gather(gather, instruction, &err);
    if (status != DK_OK) {
        worker_log(node, "WARNING", "get_data: %s", err.message);
        free_gather(gather);
    }
    return status;
}
