/* The live page of a process that computes without a cluster: a server in a thread of its own,
 * which shows what local schedulers run in a context. */
#include <cdask/diagnostics.h>

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/thread.h"
#include "base/time.h"
#include "core/prometheus.h"
#include "graph/context.h"
#include "node/dashboard.h"
#include "node/local_record.h"
#include "node/page_files.h"
#include "node/scheduler/live_past.h"

#define TICK_MS      100
#define SECOND_TICKS 10
#define SILENT_TICKS 50

struct local_page {
    struct run_watcher watcher; /* the first: the context has it */
    struct memory *memory;
    struct local_record record;
    struct live_past past;
    uint64_t nticks;
    char link[DASHBOARD_LINE_MAX];
    bool is_open;
    pthread_t thread;
    uv_loop_t loop;
    uv_async_t stop;
    uv_timer_t tick;
    struct http_server *server;
    struct access access;
    double started_s;
};

/* ---- the page ---- */

static void follow(void *self, struct http_place *place, struct text *out)
{
    struct local_page *page = self;
    if (!place->seen++) {
        text_printf(out,
                    "event: about\ndata: {\"id\":\"%p\",\"version\":\"%s"
                    "\",\"started\":%.3f,\"address\":\"this process\",\"process\":%d,"
                    "\"isLocal\":true}\n\n",
                    self, dk_version(), page->started_s, (int)getpid());
        text_puts(out, "event: past\ndata: ");
        live_past_write(&page->past, out);
        text_puts(out, "\n\n");
    }
    text_printf(out, "event: overview\ndata: {\"now\":%.3f,\"cluster\":", time_wall_s());
    local_record_write_overview(&page->record, out);
    text_puts(out, "}\n\n");
    struct text tasks;
    text_init(&tasks, page->memory);
    if (local_record_write_history(&page->record, &place->at, &tasks)) {
        text_printf(out, "id: %" PRIu64 "\nevent: tasks\ndata: ", place->at);
        text_append(out, tasks.data, tasks.length);
        text_puts(out, "\n\n");
    }
    out->failed |= tasks.failed;
    text_deinit(&tasks);
}

/* What the scheduler's feed of that name has, as far as a process has it. */
static void follow_extras(void *self, struct http_place *place, struct text *out)
{
    struct local_page *page = self;
    struct text errors;
    text_init(&errors, page->memory);
    if (local_record_write_errors(&page->record, &place->seen, &errors)) {
        text_puts(out, "event: extras\ndata: {");
        text_append(out, errors.data, errors.length);
        text_puts(out, "}\n\n");
    } else if (++place->at % SILENT_TICKS == 0) {
        text_puts(out, ":\n\n"); /* so that it is seen who has gone */
    }
    out->failed |= errors.failed;
    text_deinit(&errors);
}

static void write_metrics(void *self, struct text *out)
{
    struct local_page *page = self;
    local_record_write_metrics(&page->record, out);
    dashboard_write_process_metrics(out, page->started_s);
}

static void write_plots(void *self, struct text *out);
static void write_sitemap(void *self, struct text *out);

static const struct http_page pages[] = {
    {.path = "/", .to = "status"},
    LIVE_PAGE("/status"),
    LIVE_PAGE("/tasks"),
    LIVE_PAGE("/system"),
    LIVE_PAGE("/info"),
    LIVE_PAGE("/info/main/exceptions.html"),
    LIVE_PAGE("/individual-aggregate-time-per-action"),
    LIVE_PAGE("/individual-cluster-memory"),
    LIVE_PAGE("/individual-compute-time-per-key"),
    LIVE_PAGE("/individual-cpu"),
    LIVE_PAGE("/individual-exceptions"),
    LIVE_PAGE("/individual-fine-performance-metrics"),
    LIVE_PAGE("/individual-group-progress"),
    LIVE_PAGE("/individual-progress"),
    LIVE_PAGE("/individual-task-stream"),
    LIVE_PAGE("/individual-workers-cpu-timeseries"),
    LIVE_PAGE("/individual-workers-memory-timeseries"),
    {.path = "/individual-plots.json", .type = DASHBOARD_JSON, .write = write_plots},
    {.path = "/sitemap.json", .type = DASHBOARD_JSON, .write = write_sitemap},
    {.path = "/feed", .type = "text/event-stream", .follow = follow},
    {.path = "/feed-extras", .type = "text/event-stream", .follow = follow_extras},
    {.path = "/health", .type = "text/plain; charset=utf-8", .write = dashboard_write_health},
    {.path = "/metrics", .type = PROMETHEUS_TYPE, .write = write_metrics},
};

#define NPAGES (sizeof(pages) / sizeof(*pages))

static void write_plots(void *self, struct text *out)
{
    (void)self;
    dashboard_write_plots(pages, NPAGES, out);
}

static void write_sitemap(void *self, struct text *out)
{
    (void)self;
    dashboard_write_sitemap(pages, NPAGES, out);
}

/* ---- its thread ---- */

static void on_tick(uv_timer_t *timer)
{
    struct local_page *page = timer->data;
    if (page->nticks++ % SECOND_TICKS == 0) {
        int64_t *row = page->past.rows[page->past.count++ % PAST_NKEPT];
        local_record_sum_up(&page->record, &row[PAST_NNUMBERS - SUMS_NNUMBERS]);
    }
    (void)http_server_wake(page->server);
}

static void on_stop(uv_async_t *stop)
{
    struct local_page *page = stop->data;
    http_server_close(page->server);
    uv_close((uv_handle_t *)&page->tick, NULL);
    uv_close((uv_handle_t *)&page->stop, NULL);
}

static void *serve(void *self)
{
    struct local_page *page = self;
    uv_run(&page->loop, UV_RUN_DEFAULT);
    return NULL;
}

static dk_status open_server(struct local_page *page, const char *address, dk_error *err)
{
    char warning[DASHBOARD_LINE_MAX];
    struct dashboard_place place = {.port = DASHBOARD_PORT};
    struct http_options http = {.host = "127.0.0.1",
                                .pages = pages,
                                .npages = NPAGES,
                                .files = page_files,
                                .nfiles = page_nfiles,
                                .access = &page->access,
                                .self = page};
    if (address)
        DK_TRY(dashboard_place_parse(address, &place, err));
    DK_TRY(access_configure(&page->access, err));
    DK_TRY(dashboard_open(&page->loop, page->memory, &place, &http, &page->server, warning, err));
    dashboard_link(page->server, NULL, page->link);
    return DK_OK;
}

static void close_loop(struct local_page *page)
{
    uv_run(&page->loop, UV_RUN_DEFAULT);
    uv_loop_close(&page->loop);
}

static dk_status open_page(struct local_page *page, const char *address, dk_error *err)
{
    if (uv_loop_init(&page->loop) != 0)
        return error_nomem(err);
    dk_status status = open_server(page, address, err);
    if (status != DK_OK) {
        close_loop(page);
        return status;
    }
    uv_async_init(&page->loop, &page->stop, on_stop);
    uv_timer_init(&page->loop, &page->tick);
    page->stop.data = page->tick.data = page;
    uv_timer_start(&page->tick, on_tick, TICK_MS, TICK_MS);
    page->started_s = time_wall_s();
    if (thread_start(&page->thread, serve, page) == 0) {
        page->is_open = true;
        return DK_OK;
    }
    on_stop(&page->stop);
    close_loop(page);
    return error_set(err, DK_EIO, "cannot start a thread");
}

static void close_page(struct local_page *page)
{
    if (!page->is_open)
        return;
    page->is_open = false;
    page->link[0] = '\0';
    uv_async_send(&page->stop);
    pthread_join(page->thread, NULL);
    uv_loop_close(&page->loop);
}

/* ---- what the context tells ---- */

static struct local_page *page_of(struct run_watcher *watcher)
{
    return (struct local_page *)watcher;
}

static void on_started(struct run_watcher *watcher, const dk_graph *graph, int32_t num_workers)
{
    local_record_start(&page_of(watcher)->record, graph, num_workers);
}

static void on_begun(struct run_watcher *watcher, const dk_task_event *event)
{
    local_record_begin(&page_of(watcher)->record, event);
}

static void on_ended(struct run_watcher *watcher, const dk_task_event *event,
                     const struct task_end *end)
{
    local_record_end(&page_of(watcher)->record, event, end);
}

static void on_finished(struct run_watcher *watcher, const dk_graph *graph)
{
    (void)graph;
    local_record_finish(&page_of(watcher)->record);
}

static void free_page(struct run_watcher *watcher)
{
    struct local_page *page = page_of(watcher);
    close_page(page);
    local_record_deinit(&page->record);
    memory_free(page->memory, page, sizeof(*page));
}

static struct local_page *get_page(dk_context *dk)
{
    struct local_page *page = (struct local_page *)atomic_load(&dk->watcher);
    if (page)
        return page;
    page = memory_calloc(dk->memory, sizeof(*page));
    if (!page)
        return NULL;
    page->watcher = (struct run_watcher){on_started, on_begun, on_ended, on_finished, free_page};
    page->memory = dk->memory;
    local_record_init(&page->record, dk->memory);
    atomic_store(&dk->watcher, &page->watcher);
    return page;
}

/* ---- for programs ---- */

dk_status dk_serve_dashboard(dk_context *dk, const char *address, dk_error *err)
{
    DK_TRY(context_check(dk, err));
    struct local_page *page = get_page(dk);
    if (!page)
        return error_nomem(err);
    close_page(page);
    bool is_wanted = !address || *address;
    dk_status status = is_wanted ? open_page(page, address, err) : DK_OK;
    local_record_keep(&page->record, page->is_open);
    return status;
}

const char *dk_dashboard_link(const dk_context *dk)
{
    const struct local_page *page =
        dk ? (const struct local_page *)atomic_load(&dk->watcher) : NULL;
    return page && page->is_open ? page->link : NULL;
}
