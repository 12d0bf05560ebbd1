#include "node/held.h"

#include "graph/value.h"

struct held *held_new(struct memory *memory, struct message *message)
{
    struct held *held = memory_alloc(memory, sizeof(*held));
    if (!held) {
        message_deinit(message);
        return NULL;
    }
    atomic_init(&held->references, 1);
    held->memory = memory;
    held->message = *message;
    return held;
}

void held_unref(struct held *held)
{
    if (!held || atomic_fetch_sub_explicit(&held->references, 1, memory_order_acq_rel) > 1)
        return;
    message_deinit(&held->message);
    memory_free(held->memory, held, sizeof(*held));
}

static void ref(void *self)
{
    struct held *held = self;
    atomic_fetch_add_explicit(&held->references, 1, memory_order_relaxed);
}

static void unref(void *self)
{
    held_unref(self);
}

struct payload_owner held_owner(struct held *held)
{
    return (struct payload_owner){held, ref, unref, NULL};
}

static dk_status give(void *self, struct wire_bytes frame, dk_value *out)
{
    struct held *held = self;
    ref(held);
    return value_lent(held->memory, DK_KIND_BYTES, (struct lent_bytes){frame.data, unref, held},
                      frame.nbytes, out);
}

struct payload_owner held_giving_owner(struct held *held)
{
    return (struct payload_owner){held, ref, unref, give};
}
