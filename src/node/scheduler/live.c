#include "node/scheduler/live.h"

#include <inttypes.h>
#include <string.h>
#include <sys/resource.h>

#include "base/time.h"
#include "core/scheduler/overview.h"
#include "node/scheduler/live_past.h"
#include "node/scheduler/parts.h"
#include "platform/usage.h"
#include "wire/json.h"

#define TICK_MS        100
#define SECOND_MS      1000
#define TICKS_A_SECOND 10
#define OWN_US         500000
#define OF_A_WORKER_US 200 /* so long between overviews for each worker: of many more rarely */
#define SILENT_TICKS   50  /* after so many a sign of life is sent, and it is seen who has gone */

struct live {
    struct scheduler_node *node;
    uv_timer_t timer;
    uv_timer_t second; /* when `past` is told something */
    struct live_past past;
    uint64_t nticks;
    int64_t ticked_us; /* the last time; 0: nobody looked before */
    int64_t late_us;   /* at most, in the last second; */
    int64_t latest_us; /* and since it began */
    struct text overview, next;
    uint64_t version; /* of the overview; from 1 */
    int64_t written_us;
    int64_t own_us;
    double cpu_s; /* of the scheduler itself, as seen at `own_us` */
    int64_t nbytes;
    struct text tasks;   /* the last that was written of the history, */
    uint64_t from, till; /* which is what lies between these */
};

static void on_second(uv_timer_t *timer)
{
    struct live *live = timer->data;
    live_past_note(&live->past, live->node);
}

struct live *live_new(struct scheduler_node *node)
{
    struct live *live = memory_calloc(node->memory, sizeof(*live));
    if (!live)
        return NULL;
    live->node = node;
    text_init(&live->overview, node->memory);
    text_init(&live->next, node->memory);
    text_init(&live->tasks, node->memory);
    uv_timer_init(node->loop, &live->timer);
    uv_timer_init(node->loop, &live->second);
    live->timer.data = live->second.data = live;
    node->nclosing += 2;
    uv_timer_start(&live->second, on_second, SECOND_MS, SECOND_MS);
    return live;
}

static void on_timer_closed(uv_handle_t *handle)
{
    scheduler_part_closed(((struct live *)handle->data)->node);
}

void live_close(struct live *live)
{
    uv_close((uv_handle_t *)&live->timer, on_timer_closed);
    uv_close((uv_handle_t *)&live->second, on_timer_closed);
}

void live_free(struct live *live)
{
    if (!live)
        return;
    struct memory *memory = live->node->memory;
    text_deinit(&live->overview);
    text_deinit(&live->next);
    text_deinit(&live->tasks);
    memory_free(memory, live, sizeof(*live));
}

/* ---- what is told ---- */

static void look_at_oneself(struct live *live)
{
    struct rusage usage;
    int64_t now_us = scheduler_now_us();
    if (live->own_us && now_us - live->own_us < OWN_US)
        return;
    live->own_us = now_us;
    live->nbytes = process_memory_nbytes(0);
    if (getrusage(RUSAGE_SELF, &usage) == 0)
        live->cpu_s = (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
                      (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

static void renew_overview(struct live *live)
{
    int64_t now_us = scheduler_now_us();
    if (live->version &&
        now_us - live->written_us < OF_A_WORKER_US * (int64_t)sched_nworkers(live->node->sched))
        return;
    live->written_us = now_us;
    live->next.length = 0;
    sched_write_overview(live->node->sched, &live->next);
    if (live->version && live->next.length == live->overview.length &&
        memcmp(live->next.data, live->overview.data, live->next.length) == 0)
        return;
    struct text before = live->overview;
    live->overview = live->next;
    live->next = before;
    live->version++;
}

void live_write_about(const struct scheduler_node *node, struct text *out)
{
    struct wire_value address = wire_text(scheduler_node_address(node));
    text_printf(out, "{\"id\":\"%s\",\"version\":\"%s\",\"started\":%.3f,", node->id, dk_version(),
                node->started);
    text_puts(out, "\"address\":");
    wire_write_json(out, &address);
    text_putc(out, '}');
}

void live_write_overview(const struct scheduler_node *node, struct text *out)
{
    text_printf(out, "{\"now\":%.3f,\"cluster\":", time_wall_s());
    sched_write_overview(node->sched, out);
    text_putc(out, '}');
}

static void tell_about(const struct scheduler_node *node, struct text *out)
{
    text_puts(out, "event: about\ndata: ");
    live_write_about(node, out);
    text_puts(out, "\n\nevent: past\ndata: ");
    live_past_write(&node->live->past, out);
    text_puts(out, "\n\nevent: gone\ndata: ");
    sched_write_gone(node->sched, out);
    text_puts(out, "\n\n");
}

static void tell_overview(const struct live *live, struct text *out)
{
    text_printf(out,
                "event: overview\ndata: {\"now\":%.3f,\"own\":[%.3f,%" PRId64 ",%" PRId64
                "],\"cluster\":",
                time_wall_s(), live->cpu_s, live->nbytes, sched_history_count(live->node->sched));
    text_append(out, live->overview.data, live->overview.length);
    text_puts(out, "}\n\n");
    out->failed |= live->overview.failed;
}

static void tell_tasks(struct live *live, struct http_place *place, struct text *out)
{
    if (place->at != live->from || live->from == live->till) {
        uint64_t till = place->at;
        live->tasks.length = 0;
        live->from = live->till = till;
        if (!sched_write_history(live->node->sched, &till, &live->tasks))
            return;
        live->from = place->at;
        live->till = till;
    }
    place->at = live->till;
    text_printf(out, "id: %" PRIu64 "\nevent: tasks\ndata: ", live->till);
    text_append(out, live->tasks.data, live->tasks.length);
    text_puts(out, "\n\n");
    out->failed |= live->tasks.failed;
}

static void stop_ticking(struct live *live)
{
    uv_timer_stop(&live->timer);
    live->ticked_us = 0;
    live->node->is_timed = false;
}

static void on_tick(uv_timer_t *timer)
{
    struct live *live = timer->data;
    int64_t now_us = scheduler_now_us(), late_us = now_us - live->ticked_us - TICK_MS * 1000;
    live->nticks++;
    if (live->nticks % TICKS_A_SECOND == 0) {
        live->late_us = live->latest_us;
        live->latest_us = 0;
    }
    if (live->ticked_us && late_us > live->latest_us)
        live->latest_us = late_us;
    live->ticked_us = now_us;
    look_at_oneself(live);
    renew_overview(live);
    if (!live->node->dashboard || !http_server_wake(live->node->dashboard))
        stop_ticking(live);
}

double live_lateness_s(const struct live *live)
{
    return (double)live->late_us / 1e6;
}

void live_wake(struct live *live)
{
    if (!uv_is_active((uv_handle_t *)&live->timer))
        uv_timer_start(&live->timer, on_tick, TICK_MS, TICK_MS);
}

void live_follow(void *self, struct http_place *place, struct text *out)
{
    struct live *live = ((struct scheduler_node *)self)->live;
    if (!uv_is_active((uv_handle_t *)&live->timer)) { /* nobody else looks */
        uv_timer_start(&live->timer, on_tick, TICK_MS, TICK_MS);
        live->written_us = 0;
        renew_overview(live);
    }
    if (!place->seen)
        tell_about(live->node, out);
    if (place->seen != live->version)
        tell_overview(live, out);
    place->seen = live->version;
    tell_tasks(live, place, out);
    if (!out->length && live->nticks % SILENT_TICKS == 0)
        text_puts(out, ":\n\n");
}
