/* Data of clients on its way to workers, relayed without being opened or copied. Of data in a
 * client's shared memory, the workers of this machine get only the entry (node/share.h).
 *
 * Source: distributed.scheduler.Scheduler.scatter, distributed.utils_comm.scatter_to_workers. */
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "core/keys.h"
#include "node/scheduler/parts.h"
#include "node/share.h"

/* How long it waits for workers, unless it says so itself. */
#define TIMEOUT_S 2

struct scattering {
    struct scheduler_node *node;
    struct request *request;
    struct message message; /* the question, with the data */
    struct arena arena;
    struct sched_data *data; /* one for each entry */
    uint32_t count;
    const struct wire_value *entries; /* of shared memory, or nil, for each; NULL: there are none */
    struct shared *mapped;            /* the same, for other workers */
    uint32_t nmapped;
    size_t nasked;
    size_t nborrowed; /* questions that still need the message */
    uint32_t client;
    uint32_t holder; /* of results that it sends again */
    uv_timer_t timer;
    struct list link; /* of those that wait for workers; else alone */
    bool has_answered;
    dk_error err;
};

/* What one worker is given. */
struct portion {
    struct scattering *scattering;
    struct node_address address;
    bool maps; /* the worker is sent entries for shared memory */
    uint32_t *entries;
    uint32_t count;
};

/* ---- sizes ---- */

/* Results whose sizes a peer tells: all of `data`, or those that are listed. */
struct sized {
    struct sched_data *data;
    const uint32_t *entries; /* NULL: all, in order */
    uint32_t count;
};

static struct sched_data *nth(const struct sized *sized, uint32_t i)
{
    return &sized->data[sized->entries ? sized->entries[i] : i];
}

static dk_status read_by_key(struct scheduler_node *node, const struct wire_value *sizes,
                             const struct sized *sized, struct keys *index)
{
    uint32_t id;
    bool is_new;
    for (uint32_t i = 0; i < sized->count; i++)
        DK_TRY(keys_add(index, nth(sized, i)->key, &id, &is_new)); /* numbers them as they come */
    for (uint32_t i = 0; i < sizes->count; i++) {
        if (key_pack(&sizes->as.entries[i].key, &node->scratch, NULL) != DK_OK)
            continue;
        id = keys_find(index, (struct wire_bytes){node->scratch.data, node->scratch.count});
        if (id < sized->count)
            nth(sized, id)->nbytes = decode_nbytes(&sizes->as.entries[i].value);
    }
    return DK_OK;
}

/* `sizes`: {key: nbytes}, in whatever order.   Errors: DK_ENOMEM. */
static dk_status read_sizes(struct scheduler_node *node, const struct wire_value *sizes,
                            const struct sized *sized)
{
    struct keys index;
    if (!sizes || sizes->kind != WIRE_MAP)
        return DK_OK;
    keys_init(&index, node->memory);
    dk_status status = read_by_key(node, sizes, sized, &index);
    keys_deinit(&index);
    return status;
}

/* ---- the end ---- */

static void on_timer_closed(uv_handle_t *handle)
{
    struct scattering *scattering = handle->data;
    struct scheduler_node *node = scattering->node;
    for (uint32_t i = 0; i < scattering->nmapped; i++)
        if (scattering->mapped[i].segment)
            shared_close(&scattering->mapped[i]);
    message_deinit(&scattering->message);
    arena_deinit(&scattering->arena);
    memory_free(node->memory, scattering, sizeof(*scattering));
    scheduler_part_closed(node);
}

static void free_when_done(struct scattering *scattering)
{
    if (scattering->has_answered && !scattering->nborrowed)
        uv_close((uv_handle_t *)&scattering->timer, on_timer_closed);
}

static void release(void *self)
{
    struct scattering *scattering = self;
    scattering->nborrowed--;
    free_when_done(scattering);
}

/* After the answer. */
static void end(struct scattering *scattering)
{
    scattering->has_answered = true;
    scheduler_dismiss_holder(scattering->node, scattering->holder);
    free_when_done(scattering);
}

static void reply_keys(struct scattering *scattering)
{
    struct wire_builder builder = {.arena = &scattering->arena};
    struct wire_filling keys = wire_begin_array(&builder, scattering->count);
    for (uint32_t i = 0; i < scattering->count; i++)
        wire_add(&keys, wire_packed(scattering->data[i].key));
    struct wire_value reply = wire_end_array(&keys);
    request_reply(scattering->request, &reply);
}

static void finish(struct scattering *scattering)
{
    struct sched_event event = {.kind = SCHED_UPDATE_DATA, .stimulus = "scatter"};
    event.client = scattering->client;
    event.as.data.list = scattering->data;
    event.as.data.count = scattering->count;
    dk_error *err = &scattering->err;
    if (err->status == DK_OK && scheduler_take(scattering->node, &event, err) == DK_OK)
        reply_keys(scattering);
    else
        request_fail(scattering->request, err);
    end(scattering);
}

/* ---- answers ---- */

static void take_sizes(struct portion *portion, const struct wire_value *answer)
{
    struct scattering *scattering = portion->scattering;
    struct sized sized = {scattering->data, portion->entries, portion->count};
    if (read_sizes(scattering->node, wire_find(answer, "nbytes"), &sized) != DK_OK)
        error_nomem(&scattering->err);
}

static dk_status send_portion(struct portion *portion);

static void send_again(struct portion *portion)
{
    portion->maps = false;
    portion->scattering->nasked += send_portion(portion) == DK_OK;
}

static void on_answer(void *self, struct message *answer, const dk_error *why)
{
    struct portion *portion = self;
    struct scattering *scattering = portion->scattering;
    if (answer && !why)
        take_sizes(portion, &answer->root);
    else if (answer && portion->maps) /* it may be unable to open the shared memory */
        send_again(portion);
    else if (scattering->err.status == DK_OK)
        scattering->err = *why;
    if (answer)
        message_deinit(answer);
    if (--scattering->nasked == 0)
        finish(scattering);
}

/* ---- sending ---- */

static dk_status send_portion(struct portion *portion)
{
    struct scattering *scattering = portion->scattering;
    const struct wire_value *data = wire_find(&scattering->message.root, "data");
    struct wire_builder builder = {.arena = &scattering->arena};
    struct wire_filling map = wire_begin_map(&builder, 4);
    struct wire_filling given = wire_begin_map(&builder, portion->count);
    struct wire_filling shared = wire_begin_array(&builder, portion->count);
    for (uint32_t i = 0; i < portion->count; i++) {
        uint32_t at = portion->entries[i];
        bool is_sent = scattering->entries && scattering->mapped[at].segment && !portion->maps;
        wire_put_key(&given, data->as.entries[at].key,
                     is_sent ? shared_value(&scattering->mapped[at]) : data->as.entries[at].value);
        wire_add(&shared, scattering->entries ? scattering->entries[at] : wire_nil());
    }
    wire_put(&map, "op", wire_text("update_data"));
    wire_put(&map, "data", wire_end_map(&given));
    if (portion->maps)
        wire_put(&map, "shared", wire_end_array(&shared));
    wire_put(&map, "stimulus_id", wire_text("scatter"));
    struct wire_value *message = arena_alloc(&scattering->arena, sizeof(*message));
    if (builder.failed || !message)
        return error_nomem(&scattering->err);
    *message = wire_end_map(&map);
    struct pool_question question = {.address = portion->address,
                                     .message = message,
                                     .loan = {release, scattering},
                                     .answered = on_answer,
                                     .self = portion};
    scattering->nborrowed++;
    return pool_ask(scattering->node->pool, &question, NULL, &scattering->err);
}

/* ---- who gets what ---- */

/* Numbers of workers with their addresses, to be sorted by these. */
struct taker {
    const char *address;
    uint32_t worker;
};

static int by_address(const void *a, const void *b)
{
    return strcmp(((const struct taker *)a)->address, ((const struct taker *)b)->address);
}

/* The running workers among those that were asked for, by address; perhaps none. */
static dk_status choose_workers(struct scattering *scattering, struct arena *arena,
                                struct sched_workers *out)
{
    struct sched_workers found;
    const struct sched *sched = scattering->node->sched;
    DK_TRY(scheduler_find_workers(scattering->node, wire_find(&scattering->message.root, "workers"),
                                  arena, &found, &scattering->err));
    uint32_t *list = arena_alloc(arena, (found.count + 1) * sizeof(*list));
    struct taker *takers = arena_alloc(arena, (found.count + 1) * sizeof(*takers));
    if (!list || !takers)
        return error_nomem(&scattering->err);
    *out = (struct sched_workers){.list = list};
    for (size_t i = 0; i < found.count; i++)
        if (sched_is_running(sched, found.list[i]))
            takers[out->count++] =
                (struct taker){sched_worker_address(sched, found.list[i]), found.list[i]};
    qsort(takers, out->count, sizeof(*takers), by_address);
    for (size_t i = 0; i < out->count; i++)
        list[i] = takers[i].worker;
    return DK_OK;
}

/* How many workers get each entry: 1, all of them, or as many as were asked for. */
static uint32_t count_copies(const struct wire_value *broadcast, uint32_t nworkers)
{
    int64_t wanted;
    if (wire_is_true(broadcast))
        return nworkers;
    if (wire_read_int(broadcast, &wanted) && wanted > 1)
        return wanted < nworkers ? (uint32_t)wanted : nworkers;
    return 1;
}

static dk_status read_entry(struct scattering *scattering, uint32_t i, const uint32_t *workers,
                            uint32_t nworkers, uint32_t ncopies)
{
    struct decoder decoder = {&scattering->arena, &scattering->node->scratch, &scattering->err,
                              NULL};
    const struct wire_value *data = wire_find(&scattering->message.root, "data");
    struct sched_data *entry = &scattering->data[i];
    uint32_t *chosen = arena_alloc(&scattering->arena, ncopies * sizeof(*chosen));
    if (!chosen)
        return error_nomem(&scattering->err);
    for (uint32_t j = 0; j < ncopies; j++)
        chosen[j] = workers[(scattering->node->nscattered + j) % nworkers];
    scattering->node->nscattered++;
    *entry = (struct sched_data){.workers = chosen, .nworkers = ncopies, .nbytes = -1};
    return decode_key(&decoder, &data->as.entries[i].key, &entry->key);
}

static bool is_given(const struct sched_data *data, uint32_t worker)
{
    for (size_t i = 0; i < data->nworkers; i++)
        if (data->workers[i] == worker)
            return true;
    return false;
}

static dk_status give(struct scattering *scattering, uint32_t worker)
{
    struct portion *portion = arena_alloc(&scattering->arena, sizeof(*portion));
    uint32_t *entries = arena_alloc(&scattering->arena, scattering->count * sizeof(*entries));
    if (!portion || !entries)
        return error_nomem(&scattering->err);
    const struct peer *peer = scheduler_peer_of_worker(scattering->node, worker);
    *portion = (struct portion){.scattering = scattering, .entries = entries};
    portion->maps = scattering->entries && peer && comm_shares_machine(peer->stream.comm);
    for (uint32_t i = 0; i < scattering->count; i++)
        if (is_given(&scattering->data[i], worker))
            entries[portion->count++] = i;
    if (!portion->count)
        return DK_OK;
    DK_TRY(node_address_parse(sched_worker_address(scattering->node->sched, worker),
                              &portion->address, &scattering->err));
    DK_TRY(send_portion(portion));
    scattering->nasked++;
    return DK_OK;
}

static dk_status share_out(struct scattering *scattering, struct sched_workers workers)
{
    const struct wire_value *data = wire_find(&scattering->message.root, "data");
    uint32_t nworkers = (uint32_t)workers.count;
    if (!data || data->kind != WIRE_MAP)
        return error_set(&scattering->err, DK_EPARSE, "scatter: \"data\" is not a map");
    uint32_t ncopies = count_copies(wire_find(&scattering->message.root, "broadcast"), nworkers);
    scattering->count = data->count;
    scattering->data = arena_calloc(&scattering->arena, data->count * sizeof(*scattering->data));
    if (!scattering->data)
        return error_nomem(&scattering->err);
    for (uint32_t i = 0; i < data->count; i++)
        DK_TRY(read_entry(scattering, i, workers.list, nworkers, ncopies));
    for (uint32_t i = 0; i < nworkers; i++)
        DK_TRY(give(scattering, workers.list[i]));
    return DK_OK;
}

static uint32_t find_client(struct scattering *scattering, const struct wire_value *message)
{
    struct decoder decoder = {&scattering->arena, NULL, &scattering->err, NULL};
    const char *name = NULL;
    (void)!decode_text(&decoder, wire_find(message, "client"), &name);
    return name ? sched_find_client(scattering->node->sched, name) : SCHED_NOBODY;
}

/* ---- waiting for workers ---- */

static void wait_no_more(struct scattering *scattering)
{
    list_remove(&scattering->link);
    uv_timer_stop(&scattering->timer);
}

static void on_timeout(uv_timer_t *timer)
{
    struct scattering *scattering = timer->data;
    wait_no_more(scattering);
    request_raise(scattering->request, "TimeoutError", "No valid workers found");
    end(scattering);
}

static void await_workers(struct scattering *scattering)
{
    const struct wire_value *timeout = wire_find(&scattering->message.root, "timeout");
    list_append(&scattering->node->scatterings, &scattering->link);
    uv_timer_start(&scattering->timer, on_timeout,
                   (uint64_t)scheduler_read_timeout_ms(timeout, TIMEOUT_S), 0);
}

static void start(struct scattering *scattering, struct sched_workers workers)
{
    wait_no_more(scattering);
    scattering->nasked = 1; /* until everybody was asked */
    if (workers.count)      /* else it has failed */
        (void)!share_out(scattering, workers);
    if (--scattering->nasked == 0)
        finish(scattering);
}

/* Begins when there are workers, or when it is clear that it never will; false: not yet. */
static bool look(struct scattering *scattering)
{
    struct arena arena;
    struct sched_workers workers = {0};
    arena_init(&arena, scattering->node->memory);
    dk_status status = choose_workers(scattering, &arena, &workers);
    bool starts = status != DK_OK || workers.count;
    if (starts)
        start(scattering, workers);
    arena_deinit(&arena);
    return starts;
}

/* An answer may bring the next question at once, and with it another look: from the first again. */
void scheduler_scatterings_look(struct scheduler_node *node)
{
    struct list *at = node->scatterings.next;
    while (at != &node->scatterings)
        at = look(LIST_ENTRY(at, struct scattering, link)) ? node->scatterings.next : at->next;
}

void scheduler_scatterings_close(struct scheduler_node *node)
{
    while (!list_is_empty(&node->scatterings))
        on_timeout(&LIST_ENTRY(node->scatterings.next, struct scattering, link)->timer);
}

/* False: the client has to send the bytes. */
static bool map_shared(struct scattering *scattering)
{
    const struct wire_value *data = wire_find(&scattering->message.root, "data");
    const struct wire_value *shared = wire_find(&scattering->message.root, "shared");
    if (!shared)
        return true;
    if (!request_shares_machine(scattering->request) || shared->kind != WIRE_ARRAY || !data ||
        data->count != shared->count)
        return false;
    scattering->mapped = arena_calloc(&scattering->arena, shared->count * sizeof(struct shared));
    if (!scattering->mapped)
        return false;
    scattering->entries = shared->as.items;
    scattering->nmapped = shared->count;
    for (uint32_t i = 0; i < shared->count; i++)
        if (shared->as.items[i].kind != WIRE_NIL &&
            shared_open(scattering->node->memory, &shared->as.items[i], &scattering->mapped[i],
                        NULL) != DK_OK)
            return false;
    return true;
}

static void scatter(struct scheduler_node *node, struct request *request, uint32_t holder)
{
    struct scattering *scattering = memory_calloc(node->memory, sizeof(*scattering));
    if (!scattering) {
        request_fail(request, &(dk_error){.status = DK_ENOMEM, .message = "out of memory"});
        scheduler_dismiss_holder(node, holder);
        return;
    }
    scattering->node = node;
    scattering->holder = holder;
    scattering->request = request;
    list_init(&scattering->link);
    arena_init(&scattering->arena, node->memory);
    uv_timer_init(node->loop, &scattering->timer);
    scattering->timer.data = scattering;
    request_take_message(request, &scattering->message);
    scattering->client = find_client(scattering, &scattering->message.root);
    node->nclosing++;
    if (!map_shared(scattering)) {
        request_reply(request, &(struct wire_value){.kind = WIRE_NIL});
        end(scattering);
    } else if (!look(scattering)) {
        await_workers(scattering);
    }
}

void scheduler_scatter(void *self, struct request *request)
{
    scheduler_settle(self, request, "data", scatter);
}

/* ---- data that clients have put on workers themselves ---- */

static dk_status read_holders(struct decoder *decoder, struct scheduler_node *node,
                              const struct wire_value *list, struct sched_data *data)
{
    uint32_t count = wire_is_list(list) ? list->count : 0;
    uint32_t *workers = arena_alloc(decoder->arena, count * sizeof(*workers));
    if (!workers)
        return error_nomem(decoder->err);
    data->workers = workers;
    for (uint32_t i = 0; i < count; i++) {
        const char *address;
        DK_TRY(decode_text(decoder, &list->as.items[i], &address));
        uint32_t worker = address ? sched_find_worker(node->sched, address) : SCHED_NOBODY;
        if (worker != SCHED_NOBODY)
            workers[data->nworkers++] = worker;
    }
    return DK_OK;
}

static dk_status read_data(struct decoder *decoder, struct scheduler_node *node,
                           const struct wire_value *message, struct sched_event *event)
{
    const struct wire_value *who_has = wire_find(message, "who_has");
    uint32_t count = who_has && who_has->kind == WIRE_MAP ? who_has->count : 0;
    struct sched_data *list = arena_calloc(decoder->arena, count * sizeof(*list));
    if (!list)
        return error_nomem(decoder->err);
    for (uint32_t i = 0; i < count; i++) {
        list[i].nbytes = -1;
        DK_TRY(decode_key(decoder, &who_has->as.entries[i].key, &list[i].key));
        DK_TRY(read_holders(decoder, node, &who_has->as.entries[i].value, &list[i]));
    }
    if (read_sizes(node, wire_find(message, "nbytes"), &(struct sized){list, NULL, count}) != DK_OK)
        return error_nomem(decoder->err);
    event->as.data.list = list;
    event->as.data.count = count;
    return DK_OK;
}

static void update_data(struct scheduler_node *node, struct request *request, uint32_t holder)
{
    struct decoding decoding;
    dk_error err = {0};
    const char *client = NULL;
    const struct wire_value *message = request_message(request);
    struct sched_event event = {.kind = SCHED_UPDATE_DATA, .stimulus = "update-data"};
    decoding_init(&decoding, node, &err);
    dk_status status = read_data(&decoding.decoder, node, message, &event);
    if (status == DK_OK)
        status = decode_text(&decoding.decoder, wire_find(message, "client"), &client);
    event.client = client ? sched_find_client(node->sched, client) : SCHED_NOBODY;
    if (status == DK_OK)
        status = scheduler_take(node, &event, &err);
    struct wire_value nothing = wire_nil();
    if (status == DK_OK)
        request_reply(request, &nothing);
    else
        request_fail(request, &err);
    decoding_deinit(&decoding);
    scheduler_dismiss_holder(node, holder);
}

void scheduler_update_data(void *self, struct request *request)
{
    scheduler_settle(self, request, "who_has", update_data);
}
