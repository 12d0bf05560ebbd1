/* A delta-encoded message (wire/delta.h) travels as the one payload of {"cdask-delta": ...}. */
#include "base/error.h"
#include "node/comm_parts.h"
#include "wire/delta.h"

#define FIELD "cdask-delta"
/* The header of a payload with one frame. */
#define ONE_FRAME "\x81\xaenum-sub-frames\x01"

struct encoded {
    struct memory *memory;
    size_t nbytes;
    char bytes[];
};

static void free_encoded(void *self)
{
    struct encoded *encoded = self;
    memory_free(encoded->memory, encoded, sizeof(*encoded) + encoded->nbytes);
}

/* NULL: it does not pay, or there is no memory. */
static struct encoded *encode_frames(struct memory *memory, const struct vector *frames)
{
    if (!delta_pays(frames->data, frames->count))
        return NULL;
    size_t nbytes = delta_nbytes(frames->data, frames->count);
    struct encoded *encoded = memory_alloc(memory, sizeof(*encoded) + nbytes);
    if (!encoded)
        return NULL;
    *encoded = (struct encoded){memory, nbytes};
    if (delta_encode(frames->data, frames->count, encoded->bytes, nbytes))
        return encoded;
    free_encoded(encoded);
    return NULL;
}

dk_status comm_send_data(struct comm *comm, const struct wire_value *root, struct loan loan,
                         dk_error *err)
{
    struct encoding plain;
    struct encoded *encoded = NULL;
    if (comm->has_remote_worker && message_encode(&plain, comm->memory, root, NULL) == DK_OK) {
        encoded = encode_frames(comm->memory, &plain.frames);
        encoding_deinit(&plain);
    }
    if (!encoded)
        return comm_send_lent(comm, root, loan, err);
    if (loan.release)
        loan.release(loan.self);
    struct wire_bytes frame = {encoded->bytes, encoded->nbytes};
    struct wire_payload payload = {{ONE_FRAME, sizeof(ONE_FRAME) - 1}, &frame, 1};
    struct wire_entry field = {wire_text(FIELD), {.kind = WIRE_SERIALIZED, .as.payload = &payload}};
    struct wire_value message = wire_map(&field, 1);
    return comm_send_lent(comm, &message, (struct loan){free_encoded, encoded}, err);
}

dk_status comm_decode_data(const struct comm *comm, struct message *message, dk_error *err)
{
    const struct wire_value *value = wire_find(&message->root, FIELD);
    struct frames frames;
    if (!value || value->kind != WIRE_SERIALIZED || value->as.payload->nframes != 1)
        return DK_OK;
    dk_status status =
        delta_decode(comm->memory, value->as.payload->frames[0], comm->reader.limits, &frames);
    message_deinit(message);
    if (status != DK_OK)
        return error_set(err, status, "a delta-encoded message is damaged or too large");
    return message_decode(message, frames, err);
}
