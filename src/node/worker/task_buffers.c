/* The large buffers of a task, which the scheduler keeps (../scheduler/buffers.c). Each run gets
 * them anew, so it may write to them, and a task that waits here takes no memory for them. */
#include "base/error.h"
#include "graph/value.h"
#include "node/share.h"
#include "node/worker/task_requests.h"

#define POLL_MS  20  /* a task notices after so long that it is cancelled */
#define PAUSE_MS 100 /* before a task is placed again, which may be here */

struct fetch {
    struct worker_node *node;
    const atomic_bool *is_cancelled;
    struct wire_value names;
    bool cannot_map;
    dk_error *err;
};

static dk_status place_again(const struct fetch *fetch, const char *why)
{
    if (!atomic_load(fetch->is_cancelled))
        uv_sleep(PAUSE_MS);
    return error_set(fetch->err, DK_ECANCELED, "the task's buffers did not arrive: %s", why);
}

static dk_status ask(const struct fetch *fetch, struct held **out)
{
    struct wire_entry fields[] = {{wire_text("op"), wire_text("get_buffers")},
                                  {wire_text("names"), fetch->names},
                                  {wire_text("maps"), wire_bool(!fetch->cannot_map)}};
    struct task_request request = {.message = wire_map(fields, 3)};
    struct task_requests requests;
    task_requests_send(&requests, fetch->node, &request, 1);
    while (!task_requests_wait(&requests, POLL_MS) && !atomic_load(fetch->is_cancelled))
        continue;
    task_requests_end(&requests);
    dk_status status = request.why.status;
    if (status == DK_OK) {
        *out = request.answer;
        return DK_OK;
    }
    held_unref(request.answer);
    if (status == DK_EIO || status == DK_ETIMEDOUT || status == DK_ECANCELED)
        return place_again(fetch, request.why.message);
    return error_set(fetch->err, status == DK_ETASK ? DK_EIO : status,
                     "cannot get the task's arguments from the scheduler: %s", request.why.message);
}

static dk_status give_only_frame(const struct fetch *fetch, const struct wire_payload *payload,
                                 struct payload_owner owner, dk_value *out)
{
    if (payload->nframes != 1)
        return error_set(fetch->err, DK_EPARSE, "get_buffers: a buffer is not one frame");
    struct wire_bytes frame = payload->frames[0];
    dk_status status = owner.give ? owner.give(owner.self, frame, out)
                                  : value_bytes(fetch->node->memory, frame.data, frame.nbytes, out);
    return status == DK_OK ? DK_OK : error_nomem(fetch->err);
}

static dk_status take_one(struct fetch *fetch, struct held *answer, const struct wire_value *item,
                          dk_value *out)
{
    struct shared shared;
    if (item->kind == WIRE_NIL)
        return place_again(fetch, "the scheduler has forgotten the task");
    if (item->kind == WIRE_SERIALIZED)
        return give_only_frame(fetch, item->as.payload, held_giving_owner(answer), out);
    dk_status status = shared_open(fetch->node->memory, item, &shared, fetch->err);
    fetch->cannot_map = status == DK_EIO;
    DK_TRY(status);
    bool is_large = shared.segment->nbytes >= SHARE_KEPT_NBYTES;
    struct payload_owner owner =
        is_large ? shared_owner(shared.segment) : (struct payload_owner){0};
    status = give_only_frame(fetch, &shared.payload, owner, out);
    shared_close(&shared);
    return status;
}

static dk_status take_all(struct fetch *fetch, struct held *answer, dk_value *out)
{
    const struct wire_value *list = &answer->message.root;
    if (list->kind != WIRE_ARRAY || list->count != fetch->names.count)
        return error_set(fetch->err, DK_EPARSE, "get_buffers: the answer has no buffers");
    for (uint32_t i = 0; i < list->count; i++) {
        dk_status status = take_one(fetch, answer, &list->as.items[i], &out[i]);
        if (status == DK_OK)
            continue;
        while (i)
            dk_value_unref(out[--i]);
        return status;
    }
    return DK_OK;
}

static dk_status fetch_once(struct fetch *fetch, dk_value *out)
{
    struct held *answer = NULL;
    dk_status status = ask(fetch, &answer);
    if (!answer)
        return status;
    status = take_all(fetch, answer, out);
    held_unref(answer);
    return status;
}

dk_status worker_fetch_buffers(struct worker_node *node, const atomic_bool *is_cancelled,
                               struct wire_value names, dk_value *out, dk_error *err)
{
    struct fetch fetch = {.node = node, .is_cancelled = is_cancelled, .names = names, .err = err};
    dk_status status = fetch_once(&fetch, out);
    if (!fetch.cannot_map)
        return status;
    *err = (dk_error){0};
    return fetch_once(&fetch, out);
}
