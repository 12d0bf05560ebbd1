#include "node/worker/shard_fetch.h"

#include "base/error.h"
#include "column/kernels/strings/words.h"
#include "column/table.h"
#include "column/vec.h"
#include "graph/value.h"
#include "node/worker/shard_lookup.h"
#include "node/worker/task_requests.h"
#include "wire/build.h"

#define POLL_MS 20 /* a task notices after so long that it is cancelled */
/* After so long without an answer, the scheduler is asked whether the outputs have moved. */
#define SLOW_MS  2000
#define PAUSE_MS 100 /* before another attempt */
/* Longer than the scheduler waits for a silent worker, whose outputs are then made again. */
#define GIVE_UP_S 600

/* One map output. */
struct wanted {
    struct wire_bytes key;
    uint32_t holder; /* its number among the addresses; KEY_NONE: nobody */
    bool is_there;
};

struct fetch {
    struct worker_node *node;
    dk_task *task;
    int64_t from; /* may be ROW_COUNTS */
    int64_t to;
    size_t count;
    struct wanted *wanted;
    dk_value *pieces; /* one for each; of row counts, one for each holder and null for the others */
    struct keys addresses;
    dk_error obstacle; /* why the last attempt was not enough */
    dk_error *err;
};

static dk_status check_cancelled(const struct fetch *fetch)
{
    return dk_task_is_cancelled(fetch->task)
               ? error_set(fetch->err, DK_ECANCELED, "the computation was cancelled")
               : DK_OK;
}

static dk_status set_holder(struct fetch *fetch, struct wanted *wanted, struct wire_bytes address)
{
    bool is_new = false;
    return keys_add(&fetch->addresses, address, &wanted->holder, &is_new) == DK_OK
               ? DK_OK
               : error_nomem(fetch->err);
}

/* ---- asking the scheduler ---- */

/* A holder stays if it is still one of `holders`. */
static dk_status choose_holder(struct fetch *fetch, struct wanted *wanted,
                               const struct wire_value *holders)
{
    uint32_t before = wanted->holder;
    struct wire_bytes address;
    wanted->holder = KEY_NONE;
    for (uint32_t i = 0; wire_is_list(holders) && i < holders->count; i++) {
        if (wire_read_text(&holders->as.items[i], &address))
            DK_TRY(set_holder(fetch, wanted, address));
        if (wanted->holder == before)
            break;
    }
    return DK_OK;
}

/* The answer has the keys in the order of the question. */
static dk_status take_holders(struct fetch *fetch, const struct wire_value *answer)
{
    uint32_t at = 0;
    for (size_t i = 0; answer->kind == WIRE_MAP && i < fetch->count && at < answer->count; i++) {
        if (!fetch->wanted[i].is_there)
            DK_TRY(choose_holder(fetch, &fetch->wanted[i], &answer->as.entries[at++].value));
    }
    return DK_OK;
}

static struct wire_value ask_who_has(const struct fetch *fetch, struct wire_builder *builder)
{
    struct wire_filling keys = wire_begin_array(builder, fetch->count);
    struct wire_filling message = wire_begin_map(builder, 2);
    for (size_t i = 0; i < fetch->count; i++)
        if (!fetch->wanted[i].is_there)
            wire_add(&keys, wire_packed(fetch->wanted[i].key));
    wire_put(&message, "op", wire_text("who_has"));
    wire_put(&message, "keys", wire_end_array(&keys));
    return wire_end_map(&message);
}

/* Holders stay as they are while the scheduler cannot be reached. */
static dk_status refresh_holders(struct fetch *fetch)
{
    struct arena arena;
    struct task_requests requests;
    arena_init(&arena, fetch->node->memory);
    struct wire_builder builder = {&arena, false};
    struct task_request request = {.message = ask_who_has(fetch, &builder)};
    dk_status status = builder.failed ? error_nomem(fetch->err) : DK_OK;
    task_requests_send(&requests, fetch->node, &request, status == DK_OK);
    while (status == DK_OK && !task_requests_wait(&requests, POLL_MS))
        status = check_cancelled(fetch);
    task_requests_end(&requests);
    if (status == DK_OK && request.why.status == DK_OK)
        status = take_holders(fetch, &request.answer->message.root);
    else if (status == DK_OK)
        fetch->obstacle = request.why;
    held_unref(request.answer);
    arena_deinit(&arena);
    return status;
}

/* ---- asking the holders ---- */

/* What one holder is asked for. */
struct order {
    uint32_t holder;
    size_t count;
    size_t *places; /* among all that are wanted */
    struct wire_bytes *keys;
    struct task_request *request; /* NULL: it is this worker, or is asked for nothing */
};

/* One attempt at all that is not there yet. */
struct attempt {
    struct fetch *fetch;
    struct arena arena;
    struct order *orders; /* by holder */
    uint32_t norders;
    struct order *own; /* NULL: this worker holds none */
    struct task_request *requests;
    size_t nrequests;
    struct shard_lookup lookup;
    dk_status lookup_status;
};

static bool is_due(const struct wanted *wanted)
{
    return !wanted->is_there && wanted->holder != KEY_NONE;
}

static dk_status group_by_holder(struct attempt *attempt)
{
    const struct fetch *fetch = attempt->fetch;
    for (size_t i = 0; i < fetch->count; i++)
        if (is_due(&fetch->wanted[i]))
            attempt->orders[fetch->wanted[i].holder].count++;
    for (uint32_t i = 0; i < attempt->norders; i++) {
        size_t count = attempt->orders[i].count;
        struct order order = {.holder = i,
                              .places = arena_alloc(&attempt->arena, count * sizeof(size_t)),
                              .keys = arena_alloc(&attempt->arena, count * sizeof(*order.keys))};
        if (!order.places || !order.keys)
            return DK_ENOMEM;
        attempt->orders[i] = order;
    }
    for (size_t i = 0; i < fetch->count; i++) {
        if (!is_due(&fetch->wanted[i]))
            continue;
        struct order *order = &attempt->orders[fetch->wanted[i].holder];
        order->places[order->count] = i;
        order->keys[order->count++] = fetch->wanted[i].key;
    }
    return DK_OK;
}

static struct wire_value ask_for_shards(const struct fetch *fetch, const struct order *order,
                                        struct wire_builder *builder)
{
    struct wire_filling keys = wire_begin_array(builder, order->count);
    struct wire_filling message = wire_begin_map(builder, 4);
    for (size_t i = 0; i < order->count; i++)
        wire_add(&keys, wire_packed(order->keys[i]));
    wire_put(&message, "op", wire_text("get_shards"));
    wire_put(&message, "keys", wire_end_array(&keys));
    if (fetch->from != ROW_COUNTS) {
        wire_put(&message, "from", wire_int(fetch->from));
        wire_put(&message, "to", wire_int(fetch->to));
    }
    return wire_end_map(&message);
}

static dk_status prepare(struct attempt *attempt)
{
    const struct fetch *fetch = attempt->fetch;
    struct wire_builder builder = {&attempt->arena, false};
    uint32_t count = attempt->norders = keys_limit(&fetch->addresses);
    attempt->orders = arena_calloc(&attempt->arena, count * sizeof(*attempt->orders));
    attempt->requests = arena_calloc(&attempt->arena, count * sizeof(*attempt->requests));
    if (!attempt->orders || !attempt->requests)
        return DK_ENOMEM;
    DK_TRY(group_by_holder(attempt));
    for (struct order *order = attempt->orders; order < attempt->orders + count; order++) {
        struct wire_bytes bytes = keys_packed(&fetch->addresses, order->holder);
        const char *address = arena_text(&attempt->arena, bytes.data, bytes.nbytes);
        if (!address)
            return DK_ENOMEM;
        if (order->count && strcmp(address, fetch->node->address) == 0) {
            attempt->own = order;
        } else if (order->count) {
            order->request = &attempt->requests[attempt->nrequests++];
            order->request->address = address;
            order->request->message = ask_for_shards(fetch, order, &builder);
        }
    }
    return builder.failed ? DK_ENOMEM : DK_OK;
}

static void look_up_own(void *self)
{
    struct attempt *attempt = self;
    const struct fetch *fetch = attempt->fetch;
    attempt->lookup_status = shard_lookup_open(&attempt->lookup, fetch->node, attempt->own->keys,
                                               attempt->own->count, fetch->from, fetch->to);
}

static dk_status take_own(struct attempt *attempt)
{
    struct fetch *fetch = attempt->fetch;
    executor_call_in_loop(fetch->node->executor, look_up_own, attempt);
    if (attempt->lookup_status != DK_OK)
        return attempt->lookup_status == DK_EKEY ? DK_OK : error_nomem(fetch->err);
    dk_status status = shard_lookup_read(&attempt->lookup, fetch->err);
    if (status != DK_OK)
        return status == DK_EKEY ? DK_OK : status;
    for (size_t i = 0; i < attempt->own->count; i++) {
        fetch->pieces[attempt->own->places[i]] = dk_value_ref(attempt->lookup.pieces[i]);
        fetch->wanted[attempt->own->places[i]].is_there = true;
    }
    return DK_OK;
}

static dk_status take_frames(struct fetch *fetch, const struct order *order,
                             const struct wire_payload *payload)
{
    struct payload_owner owner = held_owner(order->request->answer);
    for (size_t i = 0; i < payload->nframes; i++) {
        struct wire_bytes frame = payload->frames[i];
        owner.ref(owner.self);
        if (value_lent(fetch->node->memory, DK_KIND_BYTES,
                       (struct lent_bytes){frame.data, owner.unref, owner.self}, frame.nbytes,
                       &fetch->pieces[order->places[i]]) != DK_OK)
            return error_nomem(fetch->err);
    }
    for (size_t i = 0; i < order->count; i++)
        fetch->wanted[order->places[i]].is_there = true;
    return DK_OK;
}

/* Only a broken connection is worth another attempt. */
static dk_status take_answer(struct fetch *fetch, const struct order *order)
{
    const struct task_request *request = order->request;
    dk_status status = request->why.status;
    if (status == DK_EIO || status == DK_ETIMEDOUT || status == DK_ECANCELED) {
        (void)error_set(&fetch->obstacle, status, "worker %s: %s", request->address,
                        request->why.message);
        return DK_OK;
    }
    if (status != DK_OK)
        return error_set(fetch->err, status == DK_ETASK ? DK_EIO : status,
                         "cannot fetch the shards of a shuffle from worker %s: %s",
                         request->address, request->why.message);
    const struct wire_value *data = wire_find(&request->answer->message.root, "data");
    if (data && data->kind == WIRE_SERIALIZED &&
        data->as.payload->nframes == (fetch->from == ROW_COUNTS ? 1 : order->count))
        return take_frames(fetch, order, data->as.payload);
    (void)error_set(&fetch->obstacle, DK_EKEY, "worker %s does not have them", request->address);
    return DK_OK;
}

static bool has_moved(const struct attempt *attempt)
{
    for (uint32_t i = 0; i < attempt->norders; i++) {
        const struct order *order = &attempt->orders[i];
        if (order->request && attempt->fetch->wanted[order->places[0]].holder != order->holder)
            return true;
    }
    return false;
}

/* A worker that has retired may neither answer nor refuse. */
static dk_status wait_for_answers(const struct attempt *attempt, struct task_requests *requests)
{
    for (int waited_ms = POLL_MS; !task_requests_wait(requests, POLL_MS); waited_ms += POLL_MS) {
        DK_TRY(check_cancelled(attempt->fetch));
        if (waited_ms < SLOW_MS)
            continue;
        waited_ms = 0;
        DK_TRY(refresh_holders(attempt->fetch));
        if (has_moved(attempt))
            break;
    }
    return DK_OK;
}

static dk_status run_attempt(struct attempt *attempt)
{
    struct task_requests requests;
    if (prepare(attempt) != DK_OK)
        return error_nomem(attempt->fetch->err);
    task_requests_send(&requests, attempt->fetch->node, attempt->requests, attempt->nrequests);
    dk_status status = attempt->own ? take_own(attempt) : DK_OK;
    if (status == DK_OK)
        status = wait_for_answers(attempt, &requests);
    task_requests_end(&requests);
    for (uint32_t i = 0; i < attempt->norders && status == DK_OK; i++)
        if (attempt->orders[i].request)
            status = take_answer(attempt->fetch, &attempt->orders[i]);
    return status;
}

static dk_status try_holders(struct fetch *fetch)
{
    struct attempt attempt = {.fetch = fetch};
    arena_init(&attempt.arena, fetch->node->memory);
    dk_status status = run_attempt(&attempt);
    for (size_t i = 0; i < attempt.nrequests; i++)
        held_unref(attempt.requests[i].answer);
    shard_lookup_close(&attempt.lookup);
    arena_deinit(&attempt.arena);
    return status;
}

/* ---- until all is there ---- */

static bool is_complete(const struct fetch *fetch)
{
    for (size_t i = 0; i < fetch->count; i++)
        if (!fetch->wanted[i].is_there)
            return false;
    return true;
}

static bool is_any_lost(const struct fetch *fetch)
{
    for (size_t i = 0; i < fetch->count; i++)
        if (!fetch->wanted[i].is_there && fetch->wanted[i].holder == KEY_NONE)
            return true;
    return false;
}

/* The map task of a lost output may need this very thread. */
static dk_status fetch_all(struct fetch *fetch)
{
    double begun_s = worker_now_s();
    DK_TRY(try_holders(fetch));
    for (unsigned pause_ms = 0; !is_complete(fetch); pause_ms = PAUSE_MS) {
        if (worker_now_s() - begun_s > GIVE_UP_S)
            return error_set(fetch->err, DK_EIO,
                             "worker %s could not fetch the shards of a shuffle for %d s (%s): "
                             "check that workers can connect to each other",
                             fetch->node->address, GIVE_UP_S, fetch->obstacle.message);
        uv_sleep(pause_ms);
        DK_TRY(check_cancelled(fetch));
        DK_TRY(refresh_holders(fetch));
        if (pause_ms && is_any_lost(fetch)) {
            fetch->task->is_rescheduled = true;
            return error_set(fetch->err, DK_ECANCELED, "a result of a map task was lost");
        }
        DK_TRY(try_holders(fetch));
    }
    return DK_OK;
}

/* To be followed by close_fetch(), also on failure. */
static dk_status open_fetch(struct fetch *fetch)
{
    struct memory *memory = fetch->node->memory;
    keys_init(&fetch->addresses, memory);
    fetch->wanted = memory_calloc(memory, fetch->count * sizeof(*fetch->wanted));
    fetch->pieces = memory_calloc(memory, fetch->count * sizeof(*fetch->pieces));
    return fetch->wanted && fetch->pieces ? DK_OK : error_nomem(fetch->err);
}

static void close_fetch(struct fetch *fetch)
{
    struct memory *memory = fetch->node->memory;
    for (size_t i = 0; fetch->pieces && i < fetch->count; i++)
        dk_value_unref(fetch->pieces[i]);
    memory_free(memory, fetch->wanted, fetch->count * sizeof(*fetch->wanted));
    memory_free(memory, fetch->pieces, fetch->count * sizeof(*fetch->pieces));
    keys_deinit(&fetch->addresses);
}

/* ---- reducers ---- */

static struct wire_bytes location_at(const dk_table *locations, int column, int64_t row)
{
    struct word word = word_at(&locations->columns[column]->view, row);
    return (struct wire_bytes){word.bytes, word.nbytes};
}

dk_status worker_fetch_shards(struct worker_node *node, dk_task *task, const dk_table *locations,
                              const struct shard_range *range, dk_value *out, dk_error *err)
{
    struct fetch fetch = {.node = node,
                          .task = task,
                          .from = range->from,
                          .to = range->to,
                          .count = (size_t)range->nmaps,
                          .err = err};
    dk_status status = open_fetch(&fetch);
    for (size_t i = 0; i < fetch.count && status == DK_OK; i++) {
        int64_t map = range->first_map + (int64_t)i;
        fetch.wanted[i].key = location_at(locations, LOCATION_KEY, map);
        status = set_holder(&fetch, &fetch.wanted[i], location_at(locations, LOCATION_HOLDER, map));
    }
    if (status == DK_OK)
        status = fetch_all(&fetch);
    for (size_t i = 0; i < fetch.count && status == DK_OK; i++)
        out[i] = dk_value_ref(fetch.pieces[i]);
    close_fetch(&fetch);
    return status;
}

/* ---- barriers ---- */

static dk_status list_locations(const struct fetch *fetch, int column, struct column **out)
{
    struct vec texts;
    dk_status status = DK_OK;
    vec_init(&texts, fetch->node->memory, DK_TEXT);
    for (size_t i = 0; i < fetch->count && status == DK_OK; i++) {
        const struct wanted *wanted = &fetch->wanted[i];
        struct wire_bytes text = wanted->key;
        if (column == LOCATION_HOLDER) /* of an output that is on the move, reducers ask again */
            text = keys_packed(&fetch->addresses, wanted->holder == KEY_NONE ? 0 : wanted->holder);
        status = vec_append_text(&texts, text.data, text.nbytes);
    }
    if (status == DK_OK)
        status = vec_freeze(&texts, out);
    vec_deinit(&texts);
    return status;
}

static dk_status make_directory(const struct fetch *fetch, const int64_t *totals, size_t ntotals,
                                dk_value *out)
{
    struct memory *memory = fetch->node->memory;
    struct column *columns[LOCATION_NCOLUMNS] = {NULL};
    dk_table *table = NULL;
    dk_status status = DK_OK;
    for (int i = 0; i < LOCATION_NCOLUMNS && status == DK_OK; i++)
        status = list_locations(fetch, i, &columns[i]);
    if (status == DK_OK)
        status = table_new(memory, (int64_t)fetch->count, LOCATION_NCOLUMNS, NULL, columns, NULL,
                           NULL, false, &table);
    if (status == DK_OK) {
        dk_value locations = dk_value_table(table);
        status = directory_new(memory, totals, (int64_t)ntotals - 1, &locations, 1, out);
    }
    dk_table_unref(table);
    for (int i = 0; i < LOCATION_NCOLUMNS; i++)
        column_unref(columns[i]);
    return status == DK_OK ? DK_OK : error_nomem(fetch->err);
}

/* Adds the row counts of all holders to `totals`, a vector of int64_t. */
static dk_status sum_row_counts(const struct fetch *fetch, struct vector *totals)
{
    for (size_t i = 0; i < fetch->count; i++) {
        size_t nbytes = 0;
        const uint64_t *counts = (const void *)dk_value_data(fetch->pieces[i], &nbytes);
        size_t count = nbytes / sizeof(*counts);
        if (fetch->pieces[i].kind == DK_KIND_NULL)
            continue;
        if (count < 2 || (totals->count && totals->count != count))
            return error_set(fetch->err, DK_EPARSE, "the row counts of a shuffle are damaged");
        for (size_t k = 0; k < totals->count; k++)
            ((uint64_t *)totals->data)[k] += counts[k];
        if (!totals->count && vector_append(totals, counts, count) != DK_OK)
            return error_nomem(fetch->err);
    }
    return DK_OK;
}

dk_status worker_locate_shards(struct worker_node *node, dk_task *task,
                               const struct wire_bytes *keys, size_t nkeys, dk_value *out,
                               dk_error *err)
{
    struct fetch fetch = {
        .node = node, .task = task, .from = ROW_COUNTS, .count = nkeys, .err = err};
    struct vector totals;
    vector_init(&totals, node->memory, sizeof(int64_t));
    dk_status status = open_fetch(&fetch);
    for (size_t i = 0; i < nkeys && status == DK_OK; i++)
        fetch.wanted[i] = (struct wanted){.key = keys[i], .holder = KEY_NONE};
    if (status == DK_OK)
        status = fetch_all(&fetch);
    if (status == DK_OK)
        status = sum_row_counts(&fetch, &totals);
    if (status == DK_OK)
        status = make_directory(&fetch, totals.data, totals.count, out);
    vector_deinit(&totals);
    close_fetch(&fetch);
    return status;
}
