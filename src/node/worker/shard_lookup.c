#include "node/worker/shard_lookup.h"

#include "base/error.h"
#include "core/worker/decode.h"
#include "graph/shards.h"
#include "graph/value.h"
#include "node/aside.h"
#include "wire/pack.h"

dk_status shard_lookup_open(struct shard_lookup *lookup, struct worker_node *node,
                            const struct wire_bytes *keys, size_t count, int64_t from, int64_t to)
{
    *lookup = (struct shard_lookup){.node = node, .from = from, .to = to, .count = count};
    lookup->outputs = memory_calloc(node->memory, count * sizeof(*lookup->outputs));
    lookup->pieces = memory_calloc(node->memory, count * sizeof(*lookup->pieces));
    if (!lookup->outputs || !lookup->pieces)
        return DK_ENOMEM;
    for (size_t i = 0; i < count; i++) {
        struct wkr_task_id task;
        const struct stored *stored =
            wkr_find(node->core, keys[i], &task) ? store_find(&node->store, task) : NULL;
        if (!stored)
            return DK_EKEY;
        lookup->outputs[i] = content_ref(&stored->content);
    }
    return DK_OK;
}

void shard_lookup_close(struct shard_lookup *lookup)
{
    if (!lookup->node)
        return;
    struct memory *memory = lookup->node->memory;
    for (size_t i = 0; lookup->outputs && lookup->pieces && i < lookup->count; i++) {
        content_deinit(&lookup->outputs[i]);
        dk_value_unref(lookup->pieces[i]);
    }
    memory_free(memory, lookup->outputs, lookup->count * sizeof(*lookup->outputs));
    memory_free(memory, lookup->pieces, lookup->count * sizeof(*lookup->pieces));
    lookup->node = NULL;
}

/* ---- reading ---- */

static dk_status refuse_output(dk_error *err)
{
    return error_set(err, DK_EPARSE, "a result of a shuffle's map task is damaged");
}

static dk_status add_row_counts(struct shard_lookup *lookup, const struct map_output *output,
                                dk_error *err)
{
    struct memory *memory = lookup->node->memory;
    size_t nbytes = ((size_t)output->count + 1) * sizeof(int64_t), nbefore = 0;
    const void *before = dk_value_data(lookup->pieces[0], &nbefore);
    if (before && nbefore != nbytes)
        return refuse_output(err);
    int64_t *totals = memory_calloc(memory, nbytes);
    if (!totals)
        return error_nomem(err);
    if (before)
        memcpy(totals, before, nbytes);
    map_output_add_rows(output, totals);
    dk_value_unref(lookup->pieces[0]);
    lookup->pieces[0] = dk_value_null();
    dk_status status = value_bytes(memory, totals, nbytes, &lookup->pieces[0]);
    memory_free(memory, totals, nbytes);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* The shards are copied unless `value` outlives the lookup. */
static dk_status take_piece(struct shard_lookup *lookup, size_t i, dk_value value, dk_error *err)
{
    struct memory *memory = lookup->node->memory;
    struct map_output output;
    const char *data = NULL;
    size_t nbytes = 0;
    if (!map_output_read(value, &output))
        return refuse_output(err);
    if (lookup->from == ROW_COUNTS)
        return add_row_counts(lookup, &output, err);
    if (!map_output_range(&output, lookup->from, lookup->to, &data, &nbytes))
        return refuse_output(err);
    dk_status status = lookup->outputs[i].has_value
                           ? bytes_within(memory, value, data, nbytes, &lookup->pieces[i])
                           : value_bytes(memory, data, nbytes, &lookup->pieces[i]);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static void keep_nothing(void *self)
{
    (void)self;
}

/* The output is used where it lies, for the duration of the call. */
static dk_status read_serialized(struct shard_lookup *lookup, size_t i,
                                 const struct wire_value *from, dk_error *err)
{
    static const struct payload_owner nobody = {NULL, keep_nothing, keep_nothing, NULL};
    dk_value value = dk_value_null();
    DK_TRY(payload_unpack_value(lookup->node->options.context, from, &nobody, &value, err));
    dk_status status = take_piece(lookup, i, value, err);
    dk_value_unref(value);
    return status;
}

static dk_status read_from_disk(struct shard_lookup *lookup, size_t i, dk_error *err)
{
    struct spilled_view view;
    uint64_t begun_ns = uv_hrtime();
    dk_status status = spilled_view_open(lookup->outputs[i].spilled, &view, err);
    if (status != DK_OK)
        return worker_disk_recovers(lookup->node, lookup->outputs[i].spilled) ? DK_EKEY : status;
    status = read_serialized(lookup, i, &view.message.root, err);
    spilled_view_close(&view);
    spill_counts_add(&lookup->node->spill_counts, SPILL_DISK_READ,
                     dk_value_nbytes(lookup->pieces[i]), uv_hrtime() - begun_ns);
    return status;
}

dk_status shard_lookup_read(struct shard_lookup *lookup, dk_error *err)
{
    for (size_t i = 0; i < lookup->count; i++) {
        const struct content *content = &lookup->outputs[i];
        if (content->has_value)
            DK_TRY(take_piece(lookup, i, content->value, err));
        else if (content->spilled)
            DK_TRY(read_from_disk(lookup, i, err));
        else
            DK_TRY(read_serialized(lookup, i, &content->box->value, err));
    }
    return DK_OK;
}

/* ---- for peers ---- */

/* Stays until the answer is written. */
struct delivery {
    struct worker_node *node;
    struct memory *memory;
    struct request *request;
    struct shard_lookup lookup;
    struct aside aside;
    struct arena arena;
    struct vector bytes; /* of char: scratch, and then the header of the payload */
    struct wire_payload payload;
    dk_status status;
    dk_error err;
};

static void free_delivery(void *self)
{
    struct delivery *delivery = self;
    shard_lookup_close(&delivery->lookup);
    vector_deinit(&delivery->bytes);
    arena_deinit(&delivery->arena);
    memory_free(delivery->memory, delivery, sizeof(*delivery));
}

static dk_status make_payload(struct delivery *delivery)
{
    const struct shard_lookup *lookup = &delivery->lookup;
    size_t count = lookup->from == ROW_COUNTS ? 1 : lookup->count;
    struct wire_bytes *frames = arena_alloc(&delivery->arena, count * sizeof(*frames));
    struct wire_entry field = {wire_text("num-sub-frames"), wire_int((int64_t)count)};
    struct wire_value header = wire_map(&field, 1);
    struct vector none;
    if (!frames)
        return error_nomem(&delivery->err);
    vector_init(&none, delivery->memory, sizeof(struct wire_bytes));
    delivery->bytes.count = 0;
    DK_TRY(wire_pack(&delivery->bytes, &none, &header, &delivery->err));
    for (size_t i = 0; i < count; i++) {
        frames[i].data = dk_value_data(lookup->pieces[i], &frames[i].nbytes);
        delivery->node->outgoing_nbytes_ever += (int64_t)frames[i].nbytes;
    }
    delivery->node->noutgoing_ever++;
    delivery->payload =
        (struct wire_payload){{delivery->bytes.data, delivery->bytes.count}, frames, count};
    return DK_OK;
}

static void answer(struct delivery *delivery)
{
    dk_status status = delivery->status == DK_OK ? make_payload(delivery) : delivery->status;
    struct wire_entry fields[] = {
        {wire_text("status"), wire_text(status == DK_OK ? "OK" : "missing")},
        {wire_text("data"), {.kind = WIRE_SERIALIZED, .as.payload = &delivery->payload}}};
    struct wire_value message = wire_map(fields, status == DK_OK ? 2 : 1);
    if (status == DK_OK) {
        request_reply_lent(delivery->request, &message, (struct loan){free_delivery, delivery});
        return;
    }
    if (status == DK_ENOMEM)
        (void)error_nomem(&delivery->err);
    if (status == DK_EKEY)
        request_reply(delivery->request, &message);
    else
        request_fail(delivery->request, &delivery->err);
    free_delivery(delivery);
}

static void read_pieces(void *self)
{
    struct delivery *delivery = self;
    delivery->status = shard_lookup_read(&delivery->lookup, &delivery->err);
}

static void on_read(void *self)
{
    struct delivery *delivery = self;
    struct worker_node *node = delivery->node;
    answer(delivery);
    worker_part_closed(node);
}

static dk_status look_up(struct delivery *delivery)
{
    const struct wire_value *question = request_message(delivery->request);
    struct decoder decoder = {&delivery->arena, &delivery->bytes, &delivery->err, NULL};
    struct key_list keys;
    int64_t from = ROW_COUNTS, to = 0;
    DK_TRY(decode_keys(&decoder, wire_find(question, "keys"), &keys));
    if (!keys.count)
        return decode_refuse(&decoder, question, "keys");
    (void)wire_read_int(wire_find(question, "from"), &from);
    (void)wire_read_int(wire_find(question, "to"), &to);
    return shard_lookup_open(&delivery->lookup, delivery->node, keys.list, keys.count, from, to);
}

static bool may_block(const struct shard_lookup *lookup)
{
    for (size_t i = 0; i < lookup->count; i++)
        if (!lookup->outputs[i].has_value)
            return true;
    return false;
}

void worker_get_shards(void *self, struct request *request)
{
    struct worker_node *node = self;
    struct delivery *delivery = memory_calloc(node->memory, sizeof(*delivery));
    if (!delivery) {
        dk_error err = {0};
        (void)error_nomem(&err);
        request_fail(request, &err);
        return;
    }
    delivery->node = node;
    delivery->memory = node->memory;
    delivery->request = request;
    arena_init(&delivery->arena, node->memory);
    vector_init(&delivery->bytes, node->memory, 1);
    delivery->status = look_up(delivery);
    if (delivery->status == DK_OK && may_block(&delivery->lookup) &&
        aside_start(&delivery->aside, node->loop, read_pieces, on_read, delivery) == 0) {
        node->nopen++;
        return;
    }
    if (delivery->status == DK_OK)
        read_pieces(delivery);
    answer(delivery);
}
