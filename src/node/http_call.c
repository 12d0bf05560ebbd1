#include "node/http_call.h"

#include "wire/json.h"

#define BODY_NBYTES_MAX ((size_t)1 << 20)

struct http_call *http_call_new(struct memory *memory, struct MHD_Connection *connection,
                                void (*wake)(void *server), void *server)
{
    struct http_call *call = memory_alloc(memory, sizeof(*call));
    if (!call)
        return NULL;
    *call = (struct http_call){
        .connection = connection, .wake = wake, .server = server, .memory = memory};
    list_init(&call->link);
    text_init(&call->text, memory);
    return call;
}

static void free_call(struct http_call *call)
{
    text_deinit(&call->text);
    memory_free(call->memory, call, sizeof(*call));
}

void http_call_receive(struct http_call *call, const char *bytes, size_t nbytes)
{
    if (!call->status && call->text.length + nbytes > BODY_NBYTES_MAX)
        http_call_fail(call, 413, "the request is larger than 1 MiB");
    if (!call->status)
        text_append(&call->text, bytes, nbytes);
}

/* Any web page can make a browser post to a local port; browsers then say which one it was. */
static bool is_from_browser(const struct http_call *call)
{
    return MHD_lookup_connection_value(call->connection, MHD_HEADER_KIND, MHD_HTTP_HEADER_ORIGIN);
}

bool http_call_run(struct http_call *call, const struct http_page *page, void *self)
{
    if (!call->status && is_from_browser(call))
        http_call_fail(call, MHD_HTTP_FORBIDDEN, "web pages may not call this; omit Origin");
    if (call->status || call->text.failed)
        return true;
    if (!call->is_pending) {
        call->is_pending = true;
        page->post(self, (struct wire_bytes){call->text.data, call->text.length}, call);
    }
    call->is_suspended = call->is_pending;
    if (call->is_suspended)
        MHD_suspend_connection(call->connection);
    return !call->is_pending;
}

void http_call_resume(struct http_call *call)
{
    if (call->is_suspended)
        MHD_resume_connection(call->connection);
    call->is_suspended = false;
}

void http_call_end(struct http_call *call)
{
    list_remove(&call->link);
    call->connection = NULL;
    if (!call->is_pending)
        free_call(call);
}

void http_call_reply(struct http_call *call, unsigned status, const struct wire_value *json)
{
    if (!call->connection) {
        free_call(call);
        return;
    }
    call->is_pending = false;
    call->status = status;
    call->text.length = 0;
    wire_write_json(&call->text, json);
    if (call->is_suspended)
        call->wake(call->server);
    http_call_resume(call);
}

void http_call_fail(struct http_call *call, unsigned status, const char *message)
{
    struct wire_entry field = {wire_text("Error"), wire_text(message)};
    struct wire_value json = wire_map(&field, 1);
    http_call_reply(call, status, &json);
}
