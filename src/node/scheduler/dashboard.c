/* The scheduler's pages. */
#include "node/dashboard.h"

#include <string.h>

#include "base/error.h"
#include "core/prometheus.h"
#include "core/scheduler/metrics.h"
#include "node/page_files.h"
#include "node/scheduler/api.h"
#include "node/scheduler/coordination.h"
#include "node/scheduler/live_parts.h"
#include "wire/json.h"

/* A value that is made in `arena`, written, and gone. */
static void write_made(struct scheduler_node *node, struct text *out,
                       struct wire_value (*make)(const struct scheduler_node *node,
                                                 struct wire_builder *builder))
{
    struct arena arena;
    arena_init(&arena, node->memory);
    struct wire_builder builder = {&arena, false};
    struct wire_value value = make(node, &builder);
    if (builder.failed)
        out->failed = true;
    else
        wire_write_json(out, &value);
    arena_deinit(&arena);
}

static struct wire_value describe_all(const struct scheduler_node *node,
                                      struct wire_builder *builder)
{
    return scheduler_describe(node, builder, UINT32_MAX);
}

static void write_identity(void *self, struct text *out)
{
    write_made(self, out, describe_all);
}

void scheduler_node_write_identity(struct scheduler_node *node, struct text *out)
{
    write_identity(node, out);
}

static struct wire_value describe_counts(const struct scheduler_node *node,
                                         struct wire_builder *builder)
{
    return sched_describe_counts(node->sched, builder);
}

static void write_counts(void *self, struct text *out)
{
    write_made(self, out, describe_counts);
}

static void write_metrics(void *self, struct text *out)
{
    const struct scheduler_node *node = self;
    sched_write_metrics(node->sched, out);
    coordination_write_metrics(node, out);
    dashboard_write_process_metrics(out, node->started);
}

/* ---- which pages there are ---- */

static void write_plots(void *self, struct text *out);
static void write_sitemap(void *self, struct text *out);

static const struct http_page pages[] = {
    {.path = "/", .to = "status"},
    LIVE_PAGE("/status"),
    LIVE_PAGE("/workers"),
    LIVE_PAGE("/tasks"),
    LIVE_PAGE("/graph"),
    LIVE_PAGE("/groups"),
    LIVE_PAGE("/profile"),
    LIVE_PAGE("/system"),
    LIVE_PAGE("/info"),
    LIVE_PAGE("/info/main/workers.html"),
    LIVE_PAGE("/info/main/exceptions.html"),
    LIVE_PAGE("/info/main/logs.html"),
    LIVE_PAGE("/info/worker/"),
    LIVE_PAGE("/info/task/"),
    LIVE_PAGE("/info/logs/"),
    LIVE_PAGE("/info/call-stacks/"),
    LIVE_PAGE("/info/call-stack/"),
    {.path = "/exceptions", .to = "individual-exceptions"},
    {.path = "/gpu", .to = "individual-gpu-utilization"},
    {.path = "/profile-server", .to = "individual-profile-server"},
    LIVE_PAGE("/individual-aggregate-time-per-action"),
    LIVE_PAGE("/individual-bandwidth-types"),
    LIVE_PAGE("/individual-bandwidth-workers"),
    LIVE_PAGE("/individual-cluster-memory"),
    LIVE_PAGE("/individual-compute-time-per-key"),
    LIVE_PAGE("/individual-contention"),
    LIVE_PAGE("/individual-cpu"),
    LIVE_PAGE("/individual-exceptions"),
    LIVE_PAGE("/individual-fine-performance-metrics"),
    LIVE_PAGE("/individual-gpu-memory"),
    LIVE_PAGE("/individual-gpu-utilization"),
    LIVE_PAGE("/individual-graph"),
    LIVE_PAGE("/individual-group-progress"),
    LIVE_PAGE("/individual-groups"),
    LIVE_PAGE("/individual-memory-by-key"),
    LIVE_PAGE("/individual-nprocessing"),
    LIVE_PAGE("/individual-occupancy"),
    LIVE_PAGE("/individual-profile"),
    LIVE_PAGE("/individual-profile-server"),
    LIVE_PAGE("/individual-progress"),
    LIVE_PAGE("/individual-rmm-memory"),
    LIVE_PAGE("/individual-scheduler-system"),
    LIVE_PAGE("/individual-task-stream"),
    LIVE_PAGE("/individual-workers"),
    LIVE_PAGE("/individual-workers-cpu-timeseries"),
    LIVE_PAGE("/individual-workers-disk"),
    LIVE_PAGE("/individual-workers-disk-timeseries"),
    LIVE_PAGE("/individual-workers-memory"),
    LIVE_PAGE("/individual-workers-memory-timeseries"),
    LIVE_PAGE("/individual-workers-network"),
    LIVE_PAGE("/individual-workers-network-timeseries"),
    LIVE_PAGE("/individual-workers-transfer-bytes"),
    {.path = "/individual-plots.json", .type = DASHBOARD_JSON, .write = write_plots},
    {.path = "/sitemap.json", .type = DASHBOARD_JSON, .write = write_sitemap},
    {.path = "/feed", .type = "text/event-stream", .follow = live_follow},
    {.path = "/feed-extras", .type = "text/event-stream", .follow = live_follow_extras},
    {.path = "/feed-log", .type = "text/event-stream", .follow = live_follow_log},
    {.path = "/feed-task", .type = "text/event-stream", .follow = live_follow_task},
    {.path = "/feed-worker", .type = "text/event-stream", .follow = live_follow_worker},
    {.path = "/feed-graph", .type = "text/event-stream", .follow = live_follow_picture},
    {.path = "/feed-profile", .type = "text/event-stream", .follow = live_follow_profile},
    {.path = "/health", .type = "text/plain; charset=utf-8", .write = dashboard_write_health},
    {.path = "/json/counts.json", .type = DASHBOARD_JSON, .write = write_counts},
    {.path = "/json/identity.json", .type = DASHBOARD_JSON, .write = write_identity},
    {.path = "/metrics", .type = PROMETHEUS_TYPE, .write = write_metrics},
    /* The API comes last, so that it can be left out. */
    {.path = "/api/v1", .type = "text/plain; charset=utf-8", .write = api_write_version},
    {.path = "/api/v1/adaptive_target", .type = DASHBOARD_JSON, .write = api_write_adaptive_target},
    {.path = "/api/v1/check_idle", .type = DASHBOARD_JSON, .write = api_write_idleness},
    {.path = "/api/v1/get_workers", .type = DASHBOARD_JSON, .write = api_write_workers},
    {.path = "/api/v1/retire_workers", .type = DASHBOARD_JSON, .post = api_retire_workers},
};

static size_t count_pages(const struct scheduler_node *node)
{
    size_t count = 0;
    while (count < sizeof(pages) / sizeof(*pages) &&
           (node->options.has_http_api || pages[count].write != api_write_version))
        count++;
    return count;
}

static void write_plots(void *self, struct text *out)
{
    dashboard_write_plots(pages, count_pages(self), out);
}

static void write_sitemap(void *self, struct text *out)
{
    dashboard_write_sitemap(pages, count_pages(self), out);
}

static void on_closed(void *self)
{
    scheduler_part_closed(self);
}

dk_status scheduler_open_dashboard(struct scheduler_node *node, dk_error *err)
{
    struct http_options http = {.host = node->options.host,
                                .access = &node->access,
                                .pages = pages,
                                .npages = count_pages(node),
                                .files = page_files,
                                .nfiles = page_nfiles,
                                .tls = node->options.tls_files,
                                .self = node,
                                .closed = on_closed};
    char line[DASHBOARD_LINE_MAX];
    if (!node->options.dashboard)
        return DK_OK;
    node->live = live_new(node);
    if (!node->live)
        return error_nomem(err);
    DK_TRY(dashboard_open(node->loop, node->memory, node->options.dashboard, &http,
                          &node->dashboard, line, err));
    node->nclosing++;
    if (line[0])
        scheduler_log(node, "WARNING", "%s", line);
    return DK_OK;
}
