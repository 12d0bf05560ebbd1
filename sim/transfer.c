/* Data between workers: a question, and an answer that may be lost, late or unreadable. */
#include <string.h>

#include "base/error.h"
#include "core/worker/decode.h"
#include "core/worker/messages.h"
#include "sim/cluster.h"
#include "sim/must.h"
#include "wire/build.h"
#include "wire/pack.h"
#include "wire/unpack.h"

/* ---- packing ---- */

static void pack(struct cluster *cluster, struct transfer *transfer,
                 const struct wire_value *message)
{
    cluster->frames.count = 0;
    transfer->bytes.count = 0;
    must_do(wire_pack(&transfer->bytes, &cluster->frames, message, &cluster->err));
}

static struct wire_value unpack(struct cluster *cluster, const struct transfer *transfer,
                                struct arena *arena)
{
    struct wire_value message;
    struct wire_bytes bytes = {transfer->bytes.data, transfer->bytes.count};
    must_do(wire_unpack(arena, bytes, &message, &cluster->err));
    return message;
}

/* ---- the question ---- */

static void address_to(struct cluster *cluster, struct transfer *transfer,
                       struct wire_bytes address)
{
    uint32_t id = keys_find(&cluster->addresses, address);
    transfer->of = id == KEY_NONE ? SCHED_NOBODY : ((uint32_t *)cluster->by_address.data)[id];
    transfer->of_life = id == KEY_NONE ? 0 : cluster->workers[transfer->of].life;
}

static struct transfer *new_transfer(struct cluster *cluster, const struct sim_worker *worker,
                                     struct wkr_peer_id peer)
{
    struct transfer *transfer = must(memory_calloc(cluster->memory, sizeof(*transfer)));
    transfer->from = worker->number;
    transfer->from_life = worker->life;
    transfer->peer = peer;
    transfer->outcome = WKR_GATHER_NETWORK_FAILED;
    vector_init(&transfer->bytes, cluster->memory, 1);
    address_to(cluster, transfer, wkr_peer_address(worker->core, peer));
    return transfer;
}

void sim_free_transfer(struct cluster *cluster, struct transfer *transfer)
{
    vector_deinit(&transfer->bytes);
    memory_free(cluster->memory, transfer, sizeof(*transfer));
}

static void send(struct cluster *cluster, struct transfer *transfer, enum sim_kind kind,
                 int64_t takes_us)
{
    bool is_question = kind == SIM_DATA_ASKED;
    agenda_put(&cluster->agenda,
               (struct occasion){.at_us = cluster->now_us + takes_us,
                                 .kind = kind,
                                 .who = is_question ? transfer->of : transfer->from,
                                 .life = is_question ? transfer->of_life : transfer->from_life,
                                 .transfer = transfer});
}

void sim_gather(struct cluster *cluster, struct sim_worker *worker,
                const struct wkr_instruction *instruction)
{
    struct transfer *transfer = new_transfer(cluster, worker, instruction->peer);
    struct arena arena;
    arena_init(&arena, cluster->memory);
    struct wire_builder builder = {&arena, false};
    const struct wkr_task_id *tasks = wkr_instruction_tasks(&worker->out, instruction);
    struct wire_filling keys = wire_begin_array(&builder, instruction->ntasks);
    for (uint32_t i = 0; i < instruction->ntasks; i++)
        wire_add(&keys, wire_packed(wkr_task_key(worker->core, tasks[i])));
    struct wire_value message = wire_end_array(&keys);
    pack(cluster, transfer, &message);
    arena_deinit(&arena);
    send(cluster, transfer, transfer->of == SCHED_NOBODY ? SIM_DATA_COMES : SIM_DATA_ASKED,
         worker->latency_us);
}

/* ---- referrals ---- */

/* False: the worker lacks some of the results. */
static bool describe_request(struct cluster *cluster, const struct sim_worker *worker,
                             const struct transfer *transfer, struct data_request *out)
{
    struct arena arena;
    struct key_list keys;
    arena_init(&arena, cluster->memory);
    struct decoder decoder = {&arena, &cluster->scratch, &cluster->err, NULL};
    struct wire_value question = unpack(cluster, transfer, &arena);
    must_do(decode_keys(&decoder, &question, &keys));
    bool has_all = worker->life == transfer->of_life;
    for (size_t i = 0; i < keys.count && has_all; i++) {
        struct wkr_task_id id;
        uint32_t number = sim_number(cluster, keys.list[i]);
        has_all = wkr_find(worker->core, keys.list[i], &id) && sim_worker_holds(worker, id);
        out->signature += hash_u64((uint64_t)number + 1);
        out->nbytes += sim_task_at(&cluster->work, number)->nbytes;
    }
    arena_deinit(&arena);
    return has_all;
}

static void insist(struct cluster *cluster, const struct sim_worker *asker,
                   struct transfer *transfer)
{
    transfer->nhops = 0;
    transfer->insists = true;
    address_to(cluster, transfer, wkr_peer_address(asker->core, transfer->peer));
    send(cluster, transfer, transfer->of == SCHED_NOBODY ? SIM_DATA_COMES : SIM_DATA_ASKED,
         2 * asker->latency_us);
}

/* False: `worker` answers the question itself. */
static bool refer(struct cluster *cluster, struct sim_worker *worker, struct transfer *transfer)
{
    const struct sim_worker *asker = &cluster->workers[transfer->from];
    struct data_request request = {.peer = asker->address, .insists = transfer->insists};
    bool has_all = describe_request(cluster, worker, transfer, &request);
    if (asker->life != transfer->from_life ||
        (has_all ? request.nbytes < REFERRAL_NBYTES_MIN : !transfer->nhops))
        return false;
    if (has_all) {
        if (!worker->referrals)
            worker->referrals = must(memory_calloc(cluster->memory, sizeof(*worker->referrals)));
        const char *holder = referrals_choose(worker->referrals, &request);
        if (!holder)
            return false;
        address_to(cluster, transfer, wire_bytes_of(holder));
    }
    if (!has_all || transfer->of == SCHED_NOBODY || transfer->nhops++ == REFERRAL_HOPS_MAX) {
        insist(cluster, asker, transfer);
        return true;
    }
    int64_t wait_us = cluster->workers[transfer->of].receives_until_us - cluster->now_us;
    send(cluster, transfer, SIM_DATA_ASKED, (wait_us > 0 ? wait_us : 0) + 2 * asker->latency_us);
    return true;
}

/* ---- the answer ---- */

/* {key: nbytes} of what is here; and how many bytes that are. */
static int64_t answer(struct cluster *cluster, struct sim_worker *worker, struct transfer *transfer)
{
    int64_t nbytes = 0;
    struct arena arena;
    struct key_list keys;
    arena_init(&arena, cluster->memory);
    struct decoder decoder = {&arena, &cluster->scratch, &cluster->err, NULL};
    struct wire_builder builder = {&arena, false};
    struct wire_value question = unpack(cluster, transfer, &arena);
    must_do(decode_keys(&decoder, &question, &keys));
    struct wire_filling data = wire_begin_map(&builder, keys.count);
    for (size_t i = 0; i < keys.count; i++) {
        struct wkr_task_id id;
        if (!wkr_find(worker->core, keys.list[i], &id) || !sim_worker_holds(worker, id))
            continue;
        int64_t size = sim_task_at(&cluster->work, sim_number(cluster, keys.list[i]))->nbytes;
        wire_put_key(&data, wire_packed(keys.list[i]), wire_int(size));
        nbytes += size;
    }
    struct wire_value message = wire_end_map(&data);
    pack(cluster, transfer, &message);
    arena_deinit(&arena);
    return nbytes;
}

static enum wkr_event_kind draw_outcome(struct cluster *cluster)
{
    if (chance_hits(&cluster->chance, cluster->options->busy))
        return WKR_GATHER_BUSY;
    if (chance_hits(&cluster->chance, cluster->options->lost))
        return WKR_GATHER_NETWORK_FAILED;
    if (!chance_hits(&cluster->chance, cluster->options->garbled))
        return WKR_GATHER_SUCCEEDED;
    cluster->ngarbled++;
    return WKR_GATHER_FAILED;
}

void sim_data_asked(struct cluster *cluster, struct transfer *transfer)
{
    struct sim_worker *worker = &cluster->workers[transfer->of];
    struct sim_worker *to = &cluster->workers[transfer->from];
    double bandwidth = worker->bandwidth < to->bandwidth ? worker->bandwidth : to->bandwidth;
    double part = 1;
    int64_t nbytes = 0;
    if (refer(cluster, worker, transfer))
        return;
    if (worker->life == transfer->of_life)
        transfer->outcome = draw_outcome(cluster);
    if (transfer->outcome == WKR_GATHER_NETWORK_FAILED)
        part = chance_unit(&cluster->chance);
    if (transfer->outcome != WKR_GATHER_BUSY && worker->life == transfer->of_life)
        nbytes = answer(cluster, worker, transfer);
    int64_t takes_us = worker->latency_us + (int64_t)(part * (double)nbytes / bandwidth * 1e6);
    worker->traffic.sent_nbytes += part * (double)nbytes;
    to->traffic.received_nbytes += part * (double)nbytes;
    if (to->receives_until_us < cluster->now_us + takes_us)
        to->receives_until_us = cluster->now_us + takes_us;
    send(cluster, transfer, SIM_DATA_COMES, takes_us);
}

/* ---- its arrival ---- */

static void take_data(struct cluster *cluster, struct sim_worker *worker,
                      const struct transfer *transfer, struct arena *arena, struct wkr_event *event)
{
    struct wire_value data = unpack(cluster, transfer, arena);
    struct wkr_gathered_task *tasks = must(arena_alloc(arena, data.count * sizeof(*tasks)));
    struct wkr_gathered *gathered = &event->as.gathered;
    gathered->tasks = tasks;
    for (uint32_t i = 0; i < data.count; i++) {
        struct wkr_gathered_task *task = &tasks[gathered->ntasks];
        must_do(key_pack(&data.as.entries[i].key, &cluster->scratch, &cluster->err));
        struct wire_bytes key = {cluster->scratch.data, cluster->scratch.count};
        (void)wire_read_int(&data.as.entries[i].value, &task->nbytes);
        gathered->ntasks += wkr_find(worker->core, key, &task->task);
        diary_note(&cluster->diary,
                   (struct diary_line){cluster->now_us, worker->number, sim_number(cluster, key),
                                       transfer->of, 'w', ""},
                   (struct wire_bytes){"(data comes)", 12});
    }
}

/* Whoever died on the way has not sent it all. */
void sim_data_comes(struct cluster *cluster, struct transfer *transfer)
{
    struct sim_worker *worker = &cluster->workers[transfer->from];
    struct wkr_event event = {.kind = transfer->outcome};
    struct arena arena;
    arena_init(&arena, cluster->memory);
    event.as.gathered = (struct wkr_gathered){.peer = transfer->peer};
    if (transfer->of == SCHED_NOBODY || cluster->workers[transfer->of].life != transfer->of_life)
        event.kind = WKR_GATHER_NETWORK_FAILED;
    if (event.kind == WKR_GATHER_SUCCEEDED) {
        take_data(cluster, worker, transfer, &arena, &event);
        cluster->nmoved += event.as.gathered.ntasks;
        cluster->progress_us = cluster->now_us;
    } else if (event.kind == WKR_GATHER_FAILED) {
        event.as.gathered.error =
            must(wkr_error_new(cluster->worker_memory, (struct wire_bytes){"\x80\x04N.", 4},
                               (struct wire_bytes){0}, (struct wire_bytes){0}, "garbled"));
    }
    sim_worker_step(cluster, worker, &event, (struct wire_bytes){"gather", 6});
    wire_box_unref(event.as.gathered.error);
    arena_deinit(&arena);
}
