#include "node/worker/profile.h"

#include <math.h>
#include <stdio.h>

#include "base/error.h"
#include "core/call_tree.h"
#include "graph/value.h"
#include "node/aside.h"
#include "node/worker/parts.h"

#define SLICE_S      1.0
#define NSLICES      300
#define NPLACES      2000 /* in a second */
#define NPLACES_ALL  20000
#define LOOK_MS      30
#define NWATCHED_MAX 256  /* threads */
#define UNIT_S       0.01 /* of counts */
#define FIELD        '\x1f'
#define NFIELDS      5
#define DEPTH_MAX    64

struct slice {
    double start_s;
    struct call_tree tree;
};

struct profiler {
    struct worker_node *node;
    uv_timer_t timer;
    const struct function *look; /* of the host; NULL: there is no Python */
    bool is_looking;             /* in a thread */
    bool is_closing;
    uint64_t looked_ms;
    struct slice *slices[NSLICES]; /* number n is at n % NSLICES */
    uint64_t first, end;
};

/* ---- keeping ---- */

static struct slice **slice_at(struct profiler *profiler, uint64_t number)
{
    return &profiler->slices[number % NSLICES];
}

static void drop_oldest(struct profiler *profiler)
{
    struct slice *slice = *slice_at(profiler, profiler->first++);
    call_tree_deinit(&slice->tree);
    memory_free(profiler->node->memory, slice, sizeof(*slice));
}

/* The one of now; NULL when out of memory. */
static struct slice *open_slice(struct profiler *profiler)
{
    double now_s = worker_now_s();
    struct slice *slice =
        profiler->end > profiler->first ? *slice_at(profiler, profiler->end - 1) : NULL;
    if (slice && now_s >= slice->start_s && now_s < slice->start_s + SLICE_S)
        return slice;
    if (profiler->end - profiler->first == NSLICES)
        drop_oldest(profiler);
    slice = memory_alloc(profiler->node->memory, sizeof(*slice));
    if (!slice)
        return NULL;
    slice->start_s = now_s;
    call_tree_init(&slice->tree, profiler->node->memory, NPLACES);
    *slice_at(profiler, profiler->end++) = slice;
    return slice;
}

/* All tasks of a prefix are below it. */
static struct call_node *enter_prefix(struct slice *slice, struct wire_bytes key, double count)
{
    char prefix[256];
    key_prefix(key, prefix, sizeof(prefix));
    struct call_place place = {.id = wire_bytes_of(prefix), .name = wire_bytes_of(prefix)};
    call_tree_count(&slice->tree, count);
    return call_tree_enter(&slice->tree, &slice->tree.root, &place, count);
}

void profiler_note(struct profiler *profiler, struct wire_bytes key, double seconds,
                   const struct wire_value *parts)
{
    struct slice *slice = open_slice(profiler);
    if (!slice)
        return;
    struct call_node *prefix = enter_prefix(slice, key, seconds / UNIT_S);
    for (uint32_t i = 0; parts && i < parts->count; i++) {
        struct call_place place = {.id = {0}};
        double part_s = 0;
        (void)wire_read_text(&parts->as.entries[i].key, &place.id);
        (void)wire_read_float(&parts->as.entries[i].value, &part_s);
        place.name = place.id;
        (void)call_tree_enter(&slice->tree, prefix, &place, part_s / UNIT_S);
    }
}

/* ---- looking at Python's threads ---- */

struct watched {
    uint64_t thread;
    struct wire_bytes key; /* in the look's arena */
};

/* A look at all that run, in a thread, as it may have to wait for the interpreter. */
struct look {
    struct aside aside;
    struct profiler *profiler;
    struct request *request; /* somebody waits for it; NULL: it is for the profile */
    struct arena arena;
    struct watched *watched;
    size_t count;
    dk_value threads;
    dk_value told; /* a text for each */
    dk_status status;
};

static void look_in_thread(void *self)
{
    dk_error err = {0};
    struct look *look = self;
    struct profiler *profiler = look->profiler;
    look->status = worker_call_aside(profiler->node, profiler->look, &look->threads, 1, NULL,
                                     &look->told, &err);
}

/* The next field of a line, up to its end. */
static struct wire_bytes next_field(const char **at, const char *end)
{
    const char *start = *at;
    while (*at < end && **at != FIELD)
        ++*at;
    struct wire_bytes field = {start, (size_t)(*at - start)};
    *at += *at < end;
    return field;
}

/* "id, name, file, line number, line": a line for each call, the outermost first. */
static bool next_place(const char **at, const char *end, struct call_place *out)
{
    struct wire_bytes fields[NFIELDS];
    const char *line_end = *at < end ? memchr(*at, '\n', (size_t)(end - *at)) : NULL;
    if (*at >= end)
        return false;
    if (!line_end)
        line_end = end;
    for (size_t i = 0; i < NFIELDS; i++)
        fields[i] = next_field(at, line_end);
    *at = line_end + 1;
    *out = (struct call_place){fields[0], fields[1], fields[2], fields[4], 0};
    for (size_t i = 0; i < fields[3].nbytes && i < 9; i++)
        out->line = 10 * out->line + (fields[3].data[i] - '0');
    return true;
}

static struct wire_bytes told_of(const struct look *look, size_t i)
{
    size_t count = 0, nbytes = 0;
    const dk_value *items = look->status == DK_OK ? dk_value_items(look->told, &count) : NULL;
    const char *text = i < count ? dk_value_data(items[i], &nbytes) : NULL;
    return (struct wire_bytes){text ? text : "", text ? nbytes : 0};
}

static void count_stack(struct slice *slice, const struct watched *watched, struct wire_bytes told,
                        double count)
{
    struct call_place place;
    const char *at = told.data, *end = told.data + told.nbytes;
    if (!told.nbytes)
        return; /* nothing of Python's: it says itself what it does */
    struct call_node *node = enter_prefix(slice, watched->key, count);
    for (int depth = 0; depth < DEPTH_MAX && next_place(&at, end, &place); depth++)
        node = call_tree_enter(&slice->tree, node, &place, count);
}

static void count_look(struct look *look)
{
    struct profiler *profiler = look->profiler;
    struct slice *slice = open_slice(profiler);
    double since_s = (double)(uv_now(profiler->node->loop) - profiler->looked_ms) / 1e3;
    for (size_t i = 0; slice && i < look->count; i++)
        count_stack(slice, &look->watched[i], told_of(look, i), since_s / UNIT_S);
    profiler->looked_ms = uv_now(profiler->node->loop);
}

/* {key: [line, ...]}, as Dask shows frames; of a native task its function. */
static void answer_look(struct look *look);

static void on_looked(void *self)
{
    struct look *look = self;
    struct profiler *profiler = look->profiler;
    if (look->request)
        answer_look(look);
    else
        count_look(look);
    profiler->is_looking &= look->request != NULL;
    dk_value_unref(look->threads);
    dk_value_unref(look->told);
    arena_deinit(&look->arena);
    memory_free(profiler->node->memory, look, sizeof(*look));
    worker_part_closed(profiler->node);
}

/* False: out of memory. */
static bool list_threads(struct look *look)
{
    struct worker_node *node = look->profiler->node;
    struct running *running = arena_alloc(&look->arena, NWATCHED_MAX * sizeof(*running));
    look->watched = arena_alloc(&look->arena, NWATCHED_MAX * sizeof(*look->watched));
    dk_value *threads = arena_alloc(&look->arena, NWATCHED_MAX * sizeof(*threads));
    if (!running || !look->watched || !threads)
        return false;
    look->count = worker_list_running(node, running, NWATCHED_MAX);
    for (size_t i = 0; i < look->count; i++) {
        char *key = arena_text(&look->arena, running[i].key.data, running[i].key.nbytes);
        if (!key)
            return false;
        look->watched[i] = (struct watched){running[i].thread, {key, running[i].key.nbytes}};
        threads[i] = dk_value_int((int64_t)running[i].thread);
    }
    return value_list(node->memory, threads, look->count, &look->threads) == DK_OK;
}

/* False: it was not begun; the request is still to be answered. */
static bool begin_look(struct profiler *profiler, struct request *request)
{
    struct worker_node *node = profiler->node;
    struct look *look = memory_calloc(node->memory, sizeof(*look));
    if (!look)
        return false;
    look->profiler = profiler;
    look->request = request;
    look->threads = look->told = dk_value_null();
    arena_init(&look->arena, node->memory);
    if (list_threads(look) &&
        aside_start(&look->aside, node->loop, look_in_thread, on_looked, look) == 0) {
        node->nopen++;
        return true;
    }
    dk_value_unref(look->threads);
    arena_deinit(&look->arena);
    memory_free(node->memory, look, sizeof(*look));
    return false;
}

static bool needs_look(const struct running *running, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (running[i].is_sampled)
            return true;
    return false;
}

static void on_timer(uv_timer_t *timer)
{
    struct running running[NWATCHED_MAX];
    struct profiler *profiler = timer->data;
    size_t count = worker_list_running(profiler->node, running, NWATCHED_MAX);
    if (!count)
        uv_timer_stop(timer);
    else if (!profiler->is_looking && !needs_look(running, count))
        profiler->looked_ms = uv_now(profiler->node->loop);
    else if (!profiler->is_looking)
        profiler->is_looking = begin_look(profiler, NULL);
}

void profiler_watch(struct profiler *profiler)
{
    if (!profiler->look || profiler->is_closing || uv_is_active((uv_handle_t *)&profiler->timer))
        return;
    profiler->looked_ms = uv_now(profiler->node->loop);
    uv_timer_start(&profiler->timer, on_timer, LOOK_MS, LOOK_MS);
}

/* ---- opening and closing ---- */

static void on_timer_closed(uv_handle_t *handle)
{
    worker_part_closed(((struct profiler *)handle->data)->node);
}

struct profiler *profiler_new(struct worker_node *node)
{
    struct profiler *profiler = memory_calloc(node->memory, sizeof(*profiler));
    if (!profiler)
        return NULL;
    profiler->node = node;
    profiler->look = registry_find(&node->options.context->registry, "python.frames");
    uv_timer_init(node->loop, &profiler->timer);
    profiler->timer.data = profiler;
    node->nopen++;
    return profiler;
}

void profiler_close(struct profiler *profiler)
{
    if (!profiler || profiler->is_closing)
        return;
    profiler->is_closing = true;
    uv_close((uv_handle_t *)&profiler->timer, on_timer_closed);
}

void profiler_free(struct profiler *profiler)
{
    if (!profiler)
        return;
    while (profiler->first < profiler->end)
        drop_oldest(profiler);
    memory_free(profiler->node->memory, profiler, sizeof(*profiler));
}

/* ---- questions ---- */

static void answer(struct worker_node *node, struct request *request, struct arena *arena,
                   const struct wire_builder *builder, struct wire_value value)
{
    (void)node;
    if (builder->failed)
        request_raise(request, "MemoryError", "out of memory");
    else
        request_reply(request, &value);
    arena_deinit(arena);
}

/* What is below one prefix, or all of it. */
static void merge_slice(struct call_tree *into, const struct slice *slice, struct wire_bytes prefix)
{
    if (!prefix.nbytes) {
        call_tree_count(into, slice->tree.root.count);
        call_tree_merge(into, &into->root, &slice->tree.root);
        return;
    }
    for (const struct call_node *node = slice->tree.root.child; node; node = node->next) {
        if (node->place.id.nbytes != prefix.nbytes ||
            memcmp(node->place.id.data, prefix.data, prefix.nbytes) != 0)
            continue;
        call_tree_count(into, node->count);
        call_tree_merge(into, &into->root, node);
    }
}

/* {start, stop, key: a prefix, server}: of its own threads a worker has no profile. */
void worker_profile(void *self, struct request *request)
{
    struct arena arena;
    struct call_tree tree;
    struct worker_node *node = self;
    struct profiler *profiler = node->profiler;
    const struct wire_value *message = request_message(request);
    double start_s = 0, stop_s = INFINITY;
    struct wire_bytes prefix = {0};
    (void)wire_read_float(wire_find(message, "start"), &start_s);
    (void)wire_read_float(wire_find(message, "stop"), &stop_s);
    (void)wire_read_text(wire_find(message, "key"), &prefix);
    arena_init(&arena, node->memory);
    struct wire_builder builder = {&arena, false};
    call_tree_init(&tree, node->memory, NPLACES_ALL);
    for (uint64_t n = profiler->first; n < profiler->end; n++) {
        const struct slice *slice = *slice_at(profiler, n);
        if (slice->start_s + SLICE_S >= start_s && slice->start_s <= stop_s &&
            !wire_is_true(wire_find(message, "server")))
            merge_slice(&tree, slice, prefix);
    }
    answer(node, request, &arena, &builder, call_tree_describe(&tree, &builder));
    call_tree_deinit(&tree);
}

/* {after: a number that was told before, start}: {"next": number, "slices": [[start, tree], ...]}
 * of the seconds that are over. */
void worker_profile_since(void *self, struct request *request)
{
    struct arena arena;
    struct worker_node *node = self;
    struct profiler *profiler = node->profiler;
    const struct wire_value *message = request_message(request);
    int64_t after = 0;
    double start_s = 0;
    (void)wire_read_int(wire_find(message, "after"), &after);
    (void)wire_read_float(wire_find(message, "start"), &start_s);
    arena_init(&arena, node->memory);
    struct wire_builder builder = {&arena, false};
    uint64_t n = (uint64_t)after > profiler->first ? (uint64_t)after : profiler->first;
    struct wire_filling slices = wire_begin_array(&builder, NSLICES);
    for (; n < profiler->end; n++) {
        const struct slice *slice = *slice_at(profiler, n);
        if (worker_now_s() < slice->start_s + SLICE_S && start_s <= 0)
            break;
        if (slice->start_s + SLICE_S < start_s)
            continue;
        struct wire_filling pair = wire_begin_array(&builder, 2);
        wire_add(&pair, wire_float(slice->start_s));
        wire_add(&pair, call_tree_describe(&slice->tree, &builder));
        wire_add(&slices, wire_end_array(&pair));
    }
    struct wire_filling map = wire_begin_map(&builder, 2);
    wire_put(&map, "next", wire_int((int64_t)n));
    wire_put(&map, "slices", wire_end_array(&slices));
    answer(node, request, &arena, &builder, wire_end_map(&map));
}

/* ---- what runs now ---- */

static bool is_asked(const struct wire_value *keys, struct wire_bytes key, struct vector *scratch)
{
    if (!keys || !wire_is_list(keys))
        return true;
    for (uint32_t i = 0; i < keys->count; i++)
        if (key_is(key, &keys->as.items[i], scratch))
            return true;
    return false;
}

/* '  File "tasks.py", line 12, in inc', a line end, a tab, and the line. */
static struct wire_value list_frames(struct wire_bytes told, struct wire_builder *builder)
{
    struct call_place place;
    const char *at = told.data, *end = told.data + told.nbytes;
    struct wire_filling frames = wire_begin_array(builder, DEPTH_MAX);
    while (frames.count < DEPTH_MAX && next_place(&at, end, &place)) {
        char shown[1024];
        snprintf(shown, sizeof(shown), "  File \"%.*s\", line %lld, in %.*s\n\t%.*s",
                 (int)place.file.nbytes, place.file.data, (long long)place.line,
                 (int)place.name.nbytes, place.name.data, (int)place.text.nbytes, place.text.data);
        wire_add(&frames, wire_copy_text(builder, shown));
    }
    return wire_end_array(&frames);
}

static struct wire_value list_function(const struct running *running, struct wire_builder *builder)
{
    char shown[256];
    struct wire_filling frames = wire_begin_array(builder, 1);
    snprintf(shown, sizeof(shown), "  %s, a native function, for %.3f s",
             running->function ? running->function : "not begun", running->seconds);
    wire_add(&frames, wire_copy_text(builder, shown));
    return wire_end_array(&frames);
}

static struct wire_bytes find_told(const struct look *look, uint64_t thread)
{
    for (size_t i = 0; look && i < look->count; i++)
        if (look->watched[i].thread == thread)
            return told_of(look, i);
    return (struct wire_bytes){0};
}

static void answer_stacks(struct worker_node *node, struct request *request,
                          const struct look *look)
{
    struct arena arena;
    struct vector scratch;
    struct running running[NWATCHED_MAX];
    const struct wire_value *keys = wire_find(request_message(request), "keys");
    size_t count = worker_list_running(node, running, NWATCHED_MAX);
    arena_init(&arena, node->memory);
    vector_init(&scratch, node->memory, 1);
    struct wire_builder builder = {&arena, false};
    struct wire_filling map = wire_begin_map(&builder, count);
    for (size_t i = 0; i < count; i++) {
        struct wire_bytes told = find_told(look, running[i].thread);
        if (is_asked(keys, running[i].key, &scratch))
            wire_put_key(&map, wire_packed(running[i].key),
                         told.nbytes ? list_frames(told, &builder)
                                     : list_function(&running[i], &builder));
    }
    vector_deinit(&scratch);
    answer(node, request, &arena, &builder, wire_end_map(&map));
}

static void answer_look(struct look *look)
{
    answer_stacks(look->profiler->node, look->request, look);
}

void worker_call_stack(void *self, struct request *request)
{
    struct worker_node *node = self;
    if (!node->profiler->look || !begin_look(node->profiler, request))
        answer_stacks(node, request, NULL);
}
