#include "node/listener.h"

#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/error.h"
#include "base/list.h"
#include "node/comm_parts.h"
#include "node/listening.h"

#define FILES_LEFT 32

/* An accepted comm. */
struct guest {
    struct listener *listener;
    struct comm *comm;
    struct list link; /* of those that have not shaken hands; then alone */
    bool is_brief;
};

struct listener {
    uv_loop_t *loop;
    struct memory *memory;
    struct listener_options options;
    struct listener_events events;
    struct node_address address;
    uv_tcp_t socket;
    uv_tcp_t spare; /* takes connections that are closed at once */
    bool is_turning_away;
    bool has_more; /* a connection waits until `spare` is free, or a brief one ends */
    bool is_closing;
    struct list guests; /* that have not shaken hands */
    size_t ncomms;      /* accepted ones that are alive */
    size_t nbrief;      /* of these */
    unsigned nusers;    /* until `closed`: the handles, and the guests in the list */
};

/* ---- the end ---- */

/* The block stays until the last comm has left, wherever it is. */
static void free_if_left(struct listener *listener)
{
    if (listener->nusers == 0 && listener->ncomms == 0)
        memory_free(listener->memory, listener, sizeof(*listener));
}

static void leave(struct listener *listener)
{
    if (--listener->nusers)
        return;
    listener->events.closed(listener->events.self);
    free_if_left(listener);
}

static void on_socket_closed(uv_handle_t *handle)
{
    leave(handle->data);
}

void listener_close(struct listener *listener)
{
    if (listener->is_closing)
        return;
    listener->is_closing = true;
    uv_close((uv_handle_t *)&listener->socket, on_socket_closed);
    LIST_EACH (at, &listener->guests)
        comm_close(LIST_ENTRY(at, struct guest, link)->comm);
}

/* ---- guests ---- */

static void take_connection(struct listener *listener);

static void take_waiting_connection(struct listener *listener)
{
    bool has_more = listener->has_more;
    listener->has_more = false;
    if (has_more && !listener->is_closing)
        take_connection(listener);
}

static void on_opened(void *self)
{
    struct guest *guest = self;
    struct listener *listener = guest->listener;
    list_remove(&guest->link);
    if (guest->is_brief && !guest->comm->has_worker) { /* which may stay for ever */
        guest->is_brief = false;
        listener->nbrief--;
        take_waiting_connection(listener);
    }
    listener->events.accepted(listener->events.self, guest->comm);
    leave(listener);
}

static void on_closed(void *self, const dk_error *why)
{
    struct guest *guest = self;
    struct listener *listener = guest->listener;
    if (why && listener->events.refused)
        listener->events.refused(listener->events.self, why);
}

/* The comm is gone, whoever had it. */
static void on_left(void *self)
{
    struct guest *guest = self;
    struct listener *listener = guest->listener;
    bool was_listed = !list_is_empty(&guest->link);
    list_remove(&guest->link);
    listener->nbrief -= guest->is_brief;
    memory_free(listener->memory, guest, sizeof(*guest));
    listener->ncomms--;
    take_waiting_connection(listener);
    if (was_listed)
        leave(listener);
    else
        free_if_left(listener);
}

/* NULL when out of memory. */
static struct guest *guest_new(struct listener *listener)
{
    struct guest *guest = memory_calloc(listener->memory, sizeof(*guest));
    struct comm_events events = {.self = guest, .opened = on_opened, .closed = on_closed};
    struct comm *comm = comm_new(listener->loop, listener->memory, &listener->options.comm, events);
    if (guest && comm) {
        guest->listener = listener;
        guest->comm = comm;
        comm->left = on_left;
        comm->left_self = guest;
        return guest;
    }
    if (comm)
        comm_free(comm);
    memory_free(listener->memory, guest, sizeof(*guest));
    return NULL;
}

static int find_peer(struct comm *comm, enum node_protocol protocol)
{
    struct sockaddr_storage end;
    int length = sizeof(end);
    int status = uv_tcp_getpeername(&comm->tcp, (struct sockaddr *)&end, &length);
    if (status == 0 &&
        node_address_of(protocol, (struct sockaddr *)&end, &comm->peer, NULL) != DK_OK)
        status = UV_EINVAL;
    return status;
}

/* The lowest number that is free is taken, so that one near the limit says that few are left. Those
 * stay for what connected peers ask for; libuv closes connections beyond the last without a word.
 */
static bool is_nearly_last(const struct comm *comm)
{
    struct rlimit limit;
    uv_os_fd_t fd = 0;
    return uv_fileno((const uv_handle_t *)&comm->tcp, &fd) == 0 &&
           getrlimit(RLIMIT_NOFILE, &limit) == 0 && (rlim_t)fd + FILES_LEFT >= limit.rlim_cur;
}

static bool is_admitted(const struct listener *listener, const struct comm *comm)
{
    uv_os_fd_t fd = -1;
    (void)uv_fileno((const uv_handle_t *)&comm->tcp, &fd);
    return access_admits(listener->options.access, fd, listener->options.protocol == NODE_TLS);
}

static void welcome(struct guest *guest)
{
    struct listener *listener = guest->listener;
    struct comm *comm = guest->comm;
    list_append(&listener->guests, &guest->link);
    listener->nusers++;
    size_t kept_max = listener->options.kept_max;
    guest->is_brief = comm->is_brief = kept_max && listener->ncomms - listener->nbrief >= kept_max;
    listener->nbrief += guest->is_brief;
    listener->ncomms++;
    comm_begin(comm);
    int status = uv_tcp_init(listener->loop, &comm->tcp);
    if (status == 0) {
        comm->has_tcp = true;
        comm->nusers++;
        status = uv_accept((uv_stream_t *)&listener->socket, (uv_stream_t *)&comm->tcp);
    }
    if (status == 0)
        status = find_peer(comm, listener->options.protocol);
    if (status == 0 && is_nearly_last(comm))
        status = UV_EMFILE;
    if (status == 0 && !is_admitted(listener, comm))
        comm_close(comm);
    else if (status == 0)
        status = comm_start(comm, true);
    if (status < 0)
        comm_fail(comm, comm_status_of(status), "not accepted: %s%s", uv_strerror(status),
                  status == UV_EMFILE ? ", see `ulimit -n`" : "");
}

/* ---- connections ---- */

static void on_turned_away(uv_handle_t *handle)
{
    struct listener *listener = handle->data;
    listener->is_turning_away = false;
    take_waiting_connection(listener);
    leave(listener);
}

/* Accepts and closes: a connection that is left alone would stop those behind it. */
static void turn_away(struct listener *listener)
{
    listener->is_turning_away = true;
    listener->nusers++;
    uv_tcp_init(listener->loop, &listener->spare);
    uv_accept((uv_stream_t *)&listener->socket, (uv_stream_t *)&listener->spare);
    uv_close((uv_handle_t *)&listener->spare, on_turned_away);
}

static void tell_refused(const struct listener *listener, dk_status status, const char *why)
{
    dk_error err = {0};
    error_set(&err, status, "%s: a connection is closed at once: %s", listener->address.text, why);
    if (listener->events.refused)
        listener->events.refused(listener->events.self, &err);
}

static void take_connection(struct listener *listener)
{
    if (listener->is_turning_away ||
        (listener->nbrief && listener->nbrief >= listener->options.kept_max)) {
        listener->has_more = true;
        return;
    }
    size_t max = listener->options.comms_max;
    bool is_full = max && listener->ncomms >= max;
    struct guest *guest = is_full ? NULL : guest_new(listener);
    if (guest) {
        welcome(guest);
        return;
    }
    if (is_full)
        tell_refused(listener, DK_EIO, "the connection limit is reached");
    else
        tell_refused(listener, DK_ENOMEM, dk_status_text(DK_ENOMEM));
    turn_away(listener);
}

/* What fails before there is a connection, libuv has dropped. */
static void on_connection(uv_stream_t *socket, int status)
{
    if (status == 0)
        take_connection(socket->data);
}

/* ---- listening ---- */

/* *Takes* `fd`. */
static void start(struct listener *listener, int fd)
{
    uv_tcp_init(listener->loop, &listener->socket);
    listener->socket.data = listener->spare.data = listener;
    listener->nusers = 1;
    uv_tcp_open(&listener->socket, fd);
    uv_listen((uv_stream_t *)&listener->socket, LISTENING_BACKLOG, on_connection);
}

dk_status listener_new(uv_loop_t *loop, struct memory *memory,
                       const struct listener_options *options, struct listener_events events,
                       struct listener **out, dk_error *err)
{
    struct listening where = {options->host, options->ports, options->protocol};
    struct node_address address;
    int fd;
    if (options->protocol == NODE_TLS && !options->comm.tls)
        return error_set(err, DK_ENOTSUP, "TLS needs certificates");
    DK_TRY(listening_open(loop, &where, &fd, &address, err));
    struct listener *listener = memory_calloc(memory, sizeof(*listener));
    if (!listener) {
        close(fd);
        return error_nomem(err);
    }
    *listener = (struct listener){
        .loop = loop, .memory = memory, .options = *options, .events = events, .address = address};
    list_init(&listener->guests);
    start(listener, fd);
    *out = listener;
    return DK_OK;
}

const struct node_address *listener_address(const struct listener *listener)
{
    return &listener->address;
}
