#include "node/worker/handover.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/error.h"
#include "core/decode.h"
#include "graph/host_thread.h"
#include "node/aside.h"
#include "node/worker/gil_watch.h"
#include "wire/build.h"

/* The file of the list. No result gets that number. */
#define LIST_NUMBER UINT64_MAX
/* A result that takes longer than this to be written is taken to hang. */
#define RESULT_S          20.0
#define RESULT_NBYTES_A_S 1e7
/* A process that is still there after so long has been spared, and goes on with its work. */
#define BEFORE_KILL_NS 500000000
#define LARGE_NBYTES   1000000

/* ---- writing results ---- */

struct saved {
    struct wkr_task_id task;
    uint64_t serial;
    uint64_t number;
    struct content content;
    struct spilled *file; /* NULL: it could not be written */
    bool has_disk_failed;
};

struct saving {
    struct aside aside;
    struct worker_node *node;
    uint32_t epoch;
    bool pickles;
    struct vector results; /* of struct saved */
    dk_error err;          /* of the last result that could not be written */
};

static struct stored *stored_at(const struct worker_node *node, size_t number)
{
    struct stored *stored = ((struct stored **)node->store.list.data)[number];
    return stored && stored->state == STORED_KEPT ? stored : NULL;
}

static struct spilled *file_of(const struct stored *stored)
{
    return stored->content.spilled ? stored->content.spilled : stored->copy;
}

static bool needs_interpreter(dk_value value)
{
    size_t count = 0;
    const dk_value *items = dk_value_items(value, &count);
    for (size_t i = 0; i < count; i++)
        if (needs_interpreter(items[i]))
            return true;
    return payload_is_pickle(value);
}

static void write_results(void *self)
{
    struct saving *saving = self;
    struct saved *results = saving->results.data;
    for (struct saved *one = results; one < results + saving->results.count; one++) {
        dk_error err = {0};
        if (saving->pickles)
            gil_watch_expect_progress(saving->node,
                                      RESULT_S + (double)one->content.nbytes / RESULT_NBYTES_A_S);
        dk_status status = worker_pack_and_write(saving->node, one->number, one->content.value,
                                                 one->content.box, &one->file, &err);
        one->has_disk_failed = status == DK_EIO || status == DK_ENOFILE;
        if (status != DK_OK)
            saving->err = err;
    }
}

static void run_saving(void *self)
{
    struct saving *saving = self;
    host_thread_run(saving->pickles ? saving->node->options.context : NULL, write_results, saving);
}

static void take_file(struct saving *saving, struct saved *result)
{
    struct worker_node *node = saving->node;
    struct stored *stored = store_find(&node->store, result->task);
    if (!stored || stored->serial != result->serial || file_of(stored))
        return;
    if (result->file)
        store_set_copy(&node->store, stored, spilled_ref(result->file));
    else if (result->has_disk_failed && !saving->pickles)
        node->handover.has_disk_failed = true;
    else
        stored->is_left_out = true;
}

static void free_saving(struct saving *saving)
{
    struct saved *results = saving->results.data;
    for (size_t i = 0; i < saving->results.count; i++) {
        content_deinit(&results[i].content);
        spilled_unref(results[i].file);
    }
    vector_deinit(&saving->results);
    memory_free(saving->node->memory, saving, sizeof(*saving));
}

static void end_saving(void *self)
{
    struct saving *saving = self;
    struct worker_node *node = saving->node;
    node->handover.is_saving = false;
    if (saving->epoch == node->epoch && node->status != WORKER_CLOSING)
        for (size_t i = 0; i < saving->results.count; i++)
            take_file(saving, &((struct saved *)saving->results.data)[i]);
    if (saving->err.status != DK_OK)
        worker_log(node, "WARNING", "cannot keep a result for the next process: %s",
                   saving->err.message);
    free_saving(saving);
    worker_part_closed(node);
}

static dk_status choose_results(struct saving *saving)
{
    struct worker_node *node = saving->node;
    for (size_t i = 0; i < node->store.list.count; i++) {
        const struct stored *stored = stored_at(node, i);
        if (!stored || file_of(stored) || stored->is_left_out ||
            (!saving->pickles && !stored->content.box && needs_interpreter(stored->content.value)))
            continue;
        struct saved *result = vector_push(&saving->results);
        if (!result)
            return DK_ENOMEM;
        *result = (struct saved){.task = stored->task,
                                 .serial = stored->serial,
                                 .number = node->nspilled++,
                                 .content = content_ref(&stored->content)};
    }
    return DK_OK;
}

bool handover_save(struct worker_node *node, bool pickles)
{
    struct saving *saving = memory_calloc(node->memory, sizeof(*saving));
    if (!saving) {
        node->handover.has_disk_failed = true;
        return false;
    }
    *saving = (struct saving){.node = node, .epoch = node->epoch, .pickles = pickles};
    vector_init(&saving->results, node->memory, sizeof(struct saved));
    bool has_failed = choose_results(saving) != DK_OK;
    if (!has_failed && saving->results.count)
        has_failed = aside_start(&saving->aside, node->loop, run_saving, end_saving, saving) != 0;
    node->handover.has_disk_failed |= has_failed;
    if (has_failed || !saving->results.count) {
        free_saving(saving);
        return false;
    }
    node->handover.is_saving = true;
    node->nopen++;
    return true;
}

/* ---- the list: {"address", "port", "results": [[key, nbytes, file number], ...]} ---- */

static struct wire_value build_list(struct worker_node *node, struct wire_builder *builder)
{
    struct wire_filling results = wire_begin_array(builder, node->store.count);
    for (size_t i = 0; i < node->store.list.count; i++) {
        const struct stored *stored = stored_at(node, i);
        if (!stored || !file_of(stored))
            continue;
        struct wire_filling one = wire_begin_array(builder, 3);
        wire_add(&one, wire_packed(wkr_task_key(node->core, stored->task)));
        wire_add(&one, wire_int(stored->content.nbytes));
        wire_add(&one, wire_int((int64_t)spilled_number(file_of(stored))));
        wire_add(&results, wire_end_array(&one));
    }
    struct wire_filling list = wire_begin_map(builder, 3);
    wire_put(&list, "address", wire_text(node->address));
    wire_put(&list, "port", wire_int(strtol(server_address(node->server)->port, NULL, 10)));
    wire_put(&list, "results", wire_end_array(&results));
    return wire_end_map(&list);
}

dk_status handover_write_list(struct worker_node *node, dk_error *err)
{
    const char *folder = node->spill_folder.path;
    struct spilled *file = NULL;
    struct arena arena;
    arena_init(&arena, node->memory);
    struct wire_builder builder = {&arena, false};
    struct wire_value list = build_list(node, &builder);
    dk_status status = builder.failed
                           ? error_nomem(err)
                           : spilled_new(node->memory, folder, node->nspilled++, &list, &file, err);
    if (status == DK_OK)
        status = spilled_leave_as(file, folder, LIST_NUMBER, err);
    spilled_unref(file);
    arena_deinit(&arena);
    return status;
}

/* ---- before a kill for memory ---- */

void handover_remove_list(struct worker_node *node)
{
    struct spilled *file = NULL;
    if (spilled_adopt(node->memory, node->spill_folder.path, LIST_NUMBER, &file, NULL) == DK_OK)
        spilled_unref(file);
}

static int compare_sizes(const void *a, const void *b)
{
    int64_t left = ((const struct saved *)a)->content.nbytes;
    int64_t right = ((const struct saved *)b)->content.nbytes;
    return (left > right) - (left < right);
}

/* A new list follows once the files have taken as long as the last list did, and before each large
 * result. */
static dk_status save_and_list(struct saving *saving, dk_error *err)
{
    struct worker_node *node = saving->node;
    struct saved *results = saving->results.data;
    size_t count = saving->results.count;
    uint64_t end_ns = uv_hrtime() + BEFORE_KILL_NS, due_ns = 0;
    if (count)
        qsort(results, count, sizeof(*results), compare_sizes);
    for (size_t i = 0; i < count && uv_hrtime() < end_ns; i++) {
        struct saved *one = &results[i];
        uint64_t now_ns = uv_hrtime();
        if (now_ns >= due_ns || one->content.nbytes > LARGE_NBYTES) {
            DK_TRY(handover_write_list(node, err));
            due_ns = 2 * uv_hrtime() - now_ns;
        }
        if (worker_pack_and_write(node, one->number, one->content.value, one->content.box,
                                  &one->file, err) == DK_OK)
            take_file(saving, one);
    }
    return handover_write_list(node, err);
}

/* In the loop's thread, so that no result changes between the announcement and the lists. */
void handover_before_kill(struct worker_node *node)
{
    dk_error err = {0};
    struct saving *saving = memory_calloc(node->memory, sizeof(*saving));
    if (!saving)
        return;
    saving->node = node;
    vector_init(&saving->results, node->memory, sizeof(struct saved));
    node->options.renews(node->options.self, node->spill_folder.fd);
    dk_status status =
        choose_results(saving) == DK_OK ? save_and_list(saving, &err) : error_nomem(&err);
    if (status != DK_OK)
        worker_log(node, "WARNING", "cannot keep results for the next process: %s", err.message);
    free_saving(saving);
}

/* ---- the next process ---- */

void handover_open(struct worker_node *node)
{
    struct handover *handover = &node->handover;
    struct spilled *file = NULL;
    struct wire_bytes address = {"", 0};
    int64_t port = 0;
    dk_error err = {0};
    if (node->options.handover_fd <= 0 ||
        !spill_folder_adopt(&node->spill_folder, node->options.local_directory,
                            node->options.handover_fd))
        return;
    if (spilled_adopt(node->memory, node->spill_folder.path, LIST_NUMBER, &file, &err) != DK_OK ||
        spilled_read(file, &handover->list, &err) != DK_OK) {
        worker_log(node, "WARNING", "the results of the last process are lost: %s", err.message);
        spill_folder_remove(&node->spill_folder);
    } else {
        (void)wire_read_text(wire_find(&handover->list->message.root, "address"), &address);
        (void)wire_read_int(wire_find(&handover->list->message.root, "port"), &port);
    }
    snprintf(handover->address, sizeof(handover->address), "%.*s", (int)address.nbytes,
             address.data);
    handover->port = (uint16_t)port;
    spilled_unref(file);
}

/* False: its file is gone, because the result was released after the list was written. */
static bool restore_result(struct worker_node *node, struct decoder *decoder,
                           const struct wire_value *entry, int64_t *number)
{
    struct brought brought = {.content = {.value = dk_value_null(), .type = dk_value_null()}};
    if (!wire_is_list(entry) || entry->count != 3 ||
        decode_key(decoder, &entry->as.items[0], &brought.key) != DK_OK ||
        !wire_read_int(&entry->as.items[1], &brought.content.nbytes) ||
        !wire_read_int(&entry->as.items[2], number) ||
        spilled_adopt(node->memory, node->spill_folder.path, (uint64_t)*number,
                      &brought.content.spilled, NULL) != DK_OK)
        return false;
    struct wkr_scattered result = {brought.key, brought.content.nbytes};
    struct wkr_event event = {.kind = WKR_UPDATE_DATA, .as.scattered = {&result, 1}};
    worker_happen(node, &event, "worker-renewed", &brought, 1);
    return true;
}

static int compare_numbers(const void *a, const void *b)
{
    int64_t left = *(const int64_t *)a, right = *(const int64_t *)b;
    return (left > right) - (left < right);
}

/* Spill files that the last process had not listed. The numbers of new ones start after all. */
static void remove_unlisted(struct worker_node *node, int64_t *listed, size_t count)
{
    DIR *entries = opendir(node->spill_folder.path);
    qsort(listed, count, sizeof(*listed), compare_numbers);
    node->nspilled = count ? (uint64_t)listed[count - 1] + 1 : 0;
    if (!entries)
        return;
    for (struct dirent *entry; (entry = readdir(entries));) {
        char *end;
        int64_t number = strtoll(entry->d_name, &end, 10);
        if (!*end && !bsearch(&number, listed, count, sizeof(*listed), compare_numbers))
            /* NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): dirfd() does not fail. */
            (void)unlinkat(dirfd(entries), entry->d_name, 0);
    }
    closedir(entries);
}

void handover_restore(struct worker_node *node)
{
    if (!node->handover.list)
        return;
    const struct wire_value *results = wire_find(&node->handover.list->message.root, "results");
    size_t count = wire_is_list(results) ? results->count : 0, nrestored = 0;
    struct arena arena;
    struct vector scratch;
    dk_error err = {0};
    struct decoder decoder = {&arena, &scratch, &err, NULL};
    arena_init(&arena, node->memory);
    vector_init(&scratch, node->memory, 1);
    int64_t *numbers = arena_alloc(&arena, (count + 1) * sizeof(*numbers)), none = 0;
    for (size_t i = 0; numbers && i < count && node->status != WORKER_CLOSING; i++)
        nrestored += restore_result(node, &decoder, &results->as.items[i], &numbers[nrestored]);
    remove_unlisted(node, numbers ? numbers : &none, nrestored);
    worker_log(node, "INFO", "Results of the last process: %zu", nrestored);
    vector_deinit(&scratch);
    arena_deinit(&arena);
    held_unref(node->handover.list);
    node->handover.list = NULL;
}
