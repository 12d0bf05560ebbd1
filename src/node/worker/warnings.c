/* Warnings go to clients as events of Dask's topic "warn". A task's is a map: "message" is a pickle
 * for Dask's clients, and "text" and "classes" are for cdask's (client/warnings.c). */
#include <string.h>

#include <cdask/distributed.h>

#include "graph/task_warn.h"
#include "node/worker/parts.h"
#include "wire/pickle.h"

/* A task that has warned so much, for example once for each row, has made its point. */
#define TASK_NBYTES_MAX 65536

/* With a `key`, cdask's scheduler tells only the clients that wait for that task. */
static void send_event(struct worker_node *node, struct wire_value event, struct wire_bytes key)
{
    struct wire_entry fields[] = {{wire_text("op"), wire_text("log-event")},
                                  {wire_text("topic"), wire_text("warn")},
                                  {wire_text("msg"), event},
                                  {wire_text("key"), wire_packed(key)}};
    struct wire_value message = wire_map(fields, key.nbytes && node->has_native_scheduler ? 4 : 3);
    if (node->status != WORKER_CLOSING)
        worker_tell(node, &message);
}

void worker_warn_all(struct worker_node *node, const char *text)
{
    worker_log(node, "WARNING", "%s", text);
    send_event(node, wire_text(text), (struct wire_bytes){0});
}

bool dk_worker_warn(const char *text, const char *classes)
{
    return text && warning_sink_take(text, classes);
}

/* Each is two terminated strings: its text and its classes. */
static const char *next_string(const char *string)
{
    return string + strlen(string) + 1;
}

void worker_keep_warning(struct vector *warnings, const char *text, const char *classes)
{
    size_t before = warnings->count, nbytes = strlen(text) + 1;
    classes = classes ? classes : "";
    if (before < TASK_NBYTES_MAX &&
        (vector_append(warnings, text, nbytes) != DK_OK ||
         vector_append(warnings, classes, strlen(classes) + 1) != DK_OK))
        warnings->count = before;
}

static void send_warning(struct worker_node *node, struct wire_bytes key, const char *text)
{
    struct vector pickle;
    vector_init(&pickle, node->memory, 1);
    logs_add_lines(&node->logs, "WARNING", "distributed.worker", text);
    if (pickle_exception(&pickle, "builtins", "str", wire_bytes_of(text)) == DK_OK) {
        /* The text is sent as bytes, because the name of a file need not be UTF-8. */
        struct wire_entry fields[] = {
            {wire_text("message"), {WIRE_BIN, (uint32_t)pickle.count, {.bytes = pickle.data}}},
            {wire_text("text"), {WIRE_BIN, (uint32_t)strlen(text), {.bytes = text}}},
            {wire_text("classes"), wire_text(next_string(text))}};
        send_event(node, wire_map(fields, *next_string(text) ? 3 : 2), key);
    }
    vector_deinit(&pickle);
}

void worker_send_warnings(struct worker_node *node, struct wkr_task_id task,
                          const struct vector *warnings)
{
    const char *first = warnings->data;
    for (const char *at = first; at && at < first + warnings->count;
         at = next_string(next_string(at)))
        send_warning(node, wkr_task_key(node->core, task), at);
}
