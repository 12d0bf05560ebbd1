#include "node/client/buffers.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/error.h"
#include "node/share.h"
#include "wire/payload.h"

/* Submitting must not depend on the scheduler: if it is silent for so long, it is sent the bytes.
 */
#define ADOPTION_S 2.0
/* Of one scatter. Each takes a descriptor. */
#define SCATTER_SHARES_MAX 64

static const char one_frame[] = "\x81\xae"
                                "num-sub-frames\x01";

struct outgoing_buffer {
    struct held_part held;
    struct wire_bytes frame;
    struct wire_payload payload;
    char name[80];
};

static struct outgoing_buffer *buffer_at(const struct outgoing_buffers *buffers, size_t i)
{
    return ((struct outgoing_buffer **)buffers->list.data)[i];
}

/* ---- packing ---- */

static dk_status add_new(struct outgoing_buffers *buffers, const struct held_part *part)
{
    dk_client *client = buffers->client;
    struct outgoing_buffer *buffer = arena_alloc(&buffers->arena, sizeof(*buffer));
    if (!buffer)
        return DK_ENOMEM;
    pthread_mutex_lock(&client->lock);
    uint64_t number = client->nsubmitted++;
    pthread_mutex_unlock(&client->lock);
    snprintf(buffer->name, sizeof(buffer->name), "%s-%" PRIu64, client->name, number);
    buffer->held = *part;
    buffer->frame = (struct wire_bytes){part->part.data, part->part.nbytes};
    buffer->payload = (struct wire_payload){{one_frame, sizeof(one_frame) - 1}, &buffer->frame, 1};
    return vector_append(&buffers->list, &buffer, 1);
}

/* The first part at a place is held until the graph is sent, so no other bytes can get there. */
static dk_status add_part(void *self, const struct held_part *part, struct wire_value *name)
{
    struct outgoing_buffers *buffers = self;
    struct wire_bytes place = {(const char *)&part->part, sizeof(part->part)};
    uint32_t id = 0;
    bool is_new = false;
    dk_status status = keys_add(&buffers->places, place, &id, &is_new);
    if (status == DK_OK && is_new)
        status = add_new(buffers, part);
    if (status != DK_OK || !is_new)
        part->release(part->self);
    DK_TRY(status);
    *name = wire_text(buffer_at(buffers, id)->name);
    return vector_append(&buffers->used, name, 1);
}

void outgoing_buffers_init(struct outgoing_buffers *buffers, dk_client *client)
{
    *buffers = (struct outgoing_buffers){.client = client, .sink = {add_part, buffers}};
    arena_init(&buffers->arena, client->memory);
    keys_init(&buffers->places, client->memory);
    vector_init(&buffers->list, client->memory, sizeof(struct outgoing_buffer *));
    vector_init(&buffers->used, client->memory, sizeof(struct wire_value));
}

void outgoing_buffers_deinit(struct outgoing_buffers *buffers)
{
    for (size_t i = 0; i < buffers->list.count; i++)
        buffer_at(buffers, i)->held.release(buffer_at(buffers, i)->held.self);
    vector_deinit(&buffers->used);
    vector_deinit(&buffers->list);
    keys_deinit(&buffers->places);
    arena_deinit(&buffers->arena);
}

const struct task_buffer_sink *outgoing_buffers_sink(const struct outgoing_buffers *buffers)
{
    return buffers->client->sends_buffers ? &buffers->sink : NULL;
}

dk_status outgoing_buffers_end_task(struct outgoing_buffers *buffers, struct wire_value *out)
{
    size_t count = buffers->used.count;
    *out = wire_nil();
    if (!count)
        return DK_OK;
    struct wire_value *names = arena_alloc(&buffers->arena, count * sizeof(*names));
    if (!names)
        return DK_ENOMEM;
    memcpy(names, buffers->used.data, count * sizeof(*names));
    buffers->used.count = 0;
    *out = wire_array(names, (uint32_t)count);
    return DK_OK;
}

/* ---- sending a graph ---- */

static struct wire_value entry_of(const struct share *share, struct wire_builder *builder)
{
    return share_wire(share, (struct wire_bytes){"\xc0", 1}, builder); /* its key is nil */
}

/* Whether the scheduler has the buffer now. */
static bool offer(dk_client *client, const struct outgoing_buffer *buffer,
                  struct wire_builder *builder)
{
    struct share share;
    struct message answer;
    if (share_put(client->memory, &buffer->payload, &share, NULL) != DK_OK)
        return false;
    struct wire_entry fields[] = {{wire_text("op"), wire_text("adopt_buffer")},
                                  {wire_text("client"), wire_text(client->name)},
                                  {wire_text("name"), wire_text(buffer->name)},
                                  {wire_text("entry"), entry_of(&share, builder)}};
    struct wire_value message = wire_map(fields, 4);
    struct wait_limit limit =
        limit_begin(&(dk_wait_options){.timeout_s = ADOPTION_S, .has_timeout = true});
    bool is_answered =
        !builder->failed && client_ask(client, &message, &limit, &answer, NULL) == DK_OK;
    bool is_adopted = is_answered && wire_is_true(&answer.root);
    if (is_answered)
        message_deinit(&answer);
    share_close(&share);
    return is_adopted;
}

/* `message` with one more entry. */
static struct wire_value extended(const struct wire_value *message, const char *name,
                                  struct wire_value value, struct wire_builder *builder)
{
    struct wire_filling map = wire_begin_map(builder, message->count + 1);
    for (uint32_t i = 0; i < message->count; i++)
        if (!wire_text_is(&message->as.entries[i].key, name))
            wire_put_key(&map, message->as.entries[i].key, message->as.entries[i].value);
    wire_put(&map, name, value);
    return wire_end_map(&map);
}

/* The first `nadopted` are there only by name. */
static struct wire_value with_buffers(const struct outgoing_buffers *buffers,
                                      const struct wire_value *graph, size_t nadopted,
                                      struct wire_builder *builder)
{
    struct wire_filling map = wire_begin_map(builder, buffers->list.count);
    for (size_t i = 0; i < buffers->list.count; i++) {
        const struct outgoing_buffer *buffer = buffer_at(buffers, i);
        struct wire_value payload = {.kind = WIRE_SERIALIZED, .as.payload = &buffer->payload};
        wire_put(&map, buffer->name, i < nadopted ? wire_nil() : payload);
    }
    return extended(graph, "buffers", wire_end_map(&map), builder);
}

dk_status outgoing_buffers_send(struct outgoing_buffers *buffers, const struct wire_value *graph,
                                dk_error *err)
{
    dk_client *client = buffers->client;
    struct wire_builder builder = {.arena = &buffers->arena};
    if (!buffers->list.count)
        return client_send(client, graph, err);
    pthread_mutex_lock(&client->lock);
    bool shares = client->shares_machine && client->state == CLIENT_OPEN;
    uint64_t session = client->nsessions;
    pthread_mutex_unlock(&client->lock);
    size_t nadopted = 0;
    while (shares && nadopted < buffers->list.count &&
           offer(client, buffer_at(buffers, nadopted), &builder))
        nadopted++;
    struct wire_value whole = with_buffers(buffers, graph, 0, &builder);
    struct wire_value brief = with_buffers(buffers, graph, nadopted, &builder);
    return builder.failed ? error_nomem(err)
                          : client_send_brief(client, &whole, &brief, session, err);
}

/* ---- scattering ---- */

/* `message` with entries in place of its large payloads. `*count` of `shares` were put. */
static struct wire_value with_shares(dk_client *client, const struct wire_value *message,
                                     struct share *shares, size_t *count,
                                     struct wire_builder *builder)
{
    const struct wire_value *data = wire_find(message, "data");
    uint32_t nitems = data && data->kind == WIRE_MAP ? data->count : 0;
    struct wire_filling rest = wire_begin_map(builder, nitems);
    struct wire_filling entries = wire_begin_array(builder, nitems);
    for (uint32_t i = 0; i < nitems; i++) {
        const struct wire_entry *item = &data->as.entries[i];
        bool is_shared =
            *count < SCATTER_SHARES_MAX && payload_nbytes(&item->value) >= TASK_BUFFER_NBYTES &&
            share_put(client->memory, item->value.as.payload, &shares[*count], NULL) == DK_OK;
        wire_put_key(&rest, item->key, is_shared ? wire_nil() : item->value);
        wire_add(&entries, is_shared ? entry_of(&shares[(*count)++], builder) : wire_nil());
    }
    struct wire_value brief = extended(message, "data", wire_end_map(&rest), builder);
    return extended(&brief, "shared", wire_end_array(&entries), builder);
}

/* A scheduler that cannot open the shared memory answers with nil. */
dk_status client_ask_scatter(dk_client *client, const struct wire_value *message,
                             const struct wait_limit *limit, struct message *answer,
                             bool *has_answer, dk_error *err)
{
    struct share shares[SCATTER_SHARES_MAX];
    size_t count = 0;
    struct arena arena;
    arena_init(&arena, client->memory);
    struct wire_builder builder = {.arena = &arena};
    struct wire_value brief = client->shares_machine
                                  ? with_shares(client, message, shares, &count, &builder)
                                  : wire_nil();
    bool is_brief = count && !builder.failed;
    dk_status status =
        client_ask_all(client, is_brief ? &brief : message, limit, answer, has_answer, err);
    while (count)
        share_close(&shares[--count]);
    arena_deinit(&arena);
    if (!is_brief || status != DK_OK || answer->root.kind != WIRE_NIL)
        return status;
    message_deinit(answer);
    return client_ask_all(client, message, limit, answer, has_answer, err);
}
