/* The scheduler crashes and is restarted. Workers keep their results, and clients resubmit
 * the lineage of their futures. */
#include "core/worker/inventory.h"
#include "sim/cluster.h"
#include "sim/must.h"

#define DOWNTIME_US ((int64_t)500000)
#define RETRY_US    ((int64_t)100000)
/* As node/scheduler/recovery.c: so long a returning client waits for the workers. */
#define GRACE_US ((int64_t)10000000)

void sim_start_scheduler(struct cluster *cluster)
{
    struct sched_options options = {.worker_ttl_us = (int64_t)(cluster->options->ttl_s * 1e6)};
    cluster->sched = must(sched_new(cluster->scheduler_memory, &options));
    cluster->tick_us = INT64_MAX;
}

/* ---- the crash ---- */

static void disconnect_worker(struct cluster *cluster, struct sim_worker *worker)
{
    struct occasion end = {
        .kind = SIM_LETTER_TO_WORKER, .who = worker->number, .life = worker->life};
    sim_clear_channel(cluster, &worker->up);
    if (worker->status == SIM_CONNECTED && !worker->is_stream_closed) {
        sim_tear_channel(cluster, &worker->down);
        sim_post_end(cluster, &worker->down, end, worker->latency_us);
    }
    worker->is_stream_closed = true;
    worker->known_as = SCHED_NOBODY;
}

static void disconnect_client(struct cluster *cluster, struct sim_client *client)
{
    struct occasion end = {.kind = SIM_LETTER_TO_CLIENT, .who = client->number};
    if (client->known_as == SCHED_NOBODY)
        return;
    sim_clear_channel(cluster, &client->up);
    sim_tear_channel(cluster, &client->down);
    sim_post_end(cluster, &client->down, end, (int64_t)(cluster->options->latency_s * 1e6));
    client->known_as = SCHED_NOBODY;
}

void sim_restart_scheduler(struct cluster *cluster)
{
    diary_note(&cluster->diary, (struct diary_line){cluster->now_us, 0, SIM_NO_KEY, 0, 's', ""},
               (struct wire_bytes){"(restarts)", 10});
    for (uint32_t i = 0; i < cluster->options->workers; i++)
        disconnect_worker(cluster, &cluster->workers[i]);
    for (uint32_t i = 0; i < cluster->options->clients; i++)
        disconnect_client(cluster, &cluster->clients[i]);
    cluster->by_known.count = 0;
    sched_free(cluster->sched);
    sim_start_scheduler(cluster);
    cluster->nrestarts++;
    cluster->started_us = cluster->now_us + chance_around(&cluster->chance, DOWNTIME_US);
    cluster->progress_us = cluster->now_us;
}

/* ---- workers ---- */

static struct wkr_type type_of(void *self, struct wkr_task_id task)
{
    (void)self;
    (void)task;
    return (struct wkr_type){"int", {"\x80\x04I.", 4}, wire_nil()};
}

void sim_send_inventory(struct cluster *cluster, struct sim_worker *worker)
{
    struct arena arena;
    sim_worker_step(cluster, worker, &(struct wkr_event){.kind = WKR_REJOIN},
                    (struct wire_bytes){"rejoin", 6});
    arena_init(&arena, cluster->memory);
    struct wire_builder builder = {&arena, false};
    struct wire_value message = wkr_inventory(&builder, worker->core, type_of, NULL);
    sim_worker_tell(cluster, worker, &message);
    arena_deinit(&arena);
}

/* ---- clients ---- */

void sim_client_reconnect_later(struct cluster *cluster, struct sim_client *client)
{
    client->is_reconnecting = true;
    agenda_put(&cluster->agenda, (struct occasion){.at_us = cluster->now_us + RETRY_US,
                                                   .kind = SIM_CLIENT_CONNECT,
                                                   .who = client->number});
}

static bool has_reported(const struct sim_worker *worker)
{
    return worker->status == SIM_GONE || (worker->known_as != SCHED_NOBODY && !worker->up.first);
}

/* With an outdated count of workers, a client is admitted before all have reported. */
static bool is_admitted(struct cluster *cluster)
{
    bool have_all = true;
    for (uint32_t i = 0; i < cluster->options->workers; i++)
        have_all &= has_reported(&cluster->workers[i]);
    if (cluster->now_us < cluster->started_us)
        return false;
    return have_all || cluster->now_us >= cluster->started_us + GRACE_US ||
           chance_hits(&cluster->chance, cluster->options->early_clients);
}

void sim_client_reconnect(struct cluster *cluster, struct sim_client *client)
{
    if (!is_admitted(cluster)) {
        sim_client_reconnect_later(cluster, client);
        return;
    }
    struct arena arena;
    client->is_reconnecting = false;
    cluster->progress_us = cluster->now_us;
    sim_clear_channel(cluster, &client->up);
    sim_client_register(cluster, client);
    arena_init(&arena, cluster->memory);
    struct wire_builder builder = {&arena, false};
    struct wire_value graph = lineage_resubmission(&client->lineage, &builder);
    sim_client_post(cluster, client, &graph);
    arena_deinit(&arena);
}
