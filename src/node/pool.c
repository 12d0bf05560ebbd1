#include "node/pool.h"

#include "base/error.h"
#include "base/hash.h"
#include "base/list.h"
#include "node/reply.h"
#include "wire/box.h"

#define COMMS_MAX 512
#define NBUCKETS  256
/* How long a worker that has left may take for its last answers. */
#define FAREWELL_MS 1000

/* A connection: either it has a question, or it is idle. */
struct line {
    struct pool *pool;
    struct comm *comm;
    struct node_address address;
    struct pool_call *call;
    bool is_open;
    struct list link; /* of all lines; those that were used last come last */
    struct list idle; /* of its bucket; alone while it has a question */
};

struct pool_call {
    struct pool *pool;
    struct pool_question question;
    struct wire_box *box; /* holds the message, unless it is lent */
    struct line *line;    /* NULL while it waits for one */
    struct list waiting;  /* of those that wait; else alone */
    uv_timer_t timer;
};

struct pool {
    uv_loop_t *loop;
    struct memory *memory;
    struct pool_options options;
    struct list idle[NBUCKETS]; /* lines, by the address; those that were used last come first */
    struct list lines;
    struct list waiting; /* calls */
    size_t nlines;
    size_t nidle;
    size_t ncalls; /* whose blocks are not freed */
    bool is_closing;
    void (*closed)(void *self);
    void *closed_self;
};

static void end_if_left(struct pool *pool)
{
    if (!pool->is_closing || pool->nlines || pool->ncalls)
        return;
    void (*closed)(void *self) = pool->closed;
    void *self = pool->closed_self;
    memory_free(pool->memory, pool, sizeof(*pool));
    closed(self);
}

/* ---- lines ---- */

static struct list *bucket_of(struct pool *pool, const char *address)
{
    return &pool->idle[hash_bytes(address, strlen(address)) % NBUCKETS];
}

static bool is_idle(const struct line *line)
{
    return !list_is_empty(&line->idle);
}

static void make_idle(struct line *line)
{
    list_prepend(bucket_of(line->pool, line->address.text), &line->idle);
    line->pool->nidle++;
}

static void make_busy(struct line *line)
{
    line->pool->nidle -= is_idle(line);
    list_remove(&line->idle);
}

static struct line *find_idle(struct pool *pool, const char *address)
{
    LIST_EACH (at, bucket_of(pool, address)) {
        struct line *line = LIST_ENTRY(at, struct line, idle);
        if (strcmp(line->address.text, address) == 0)
            return line;
    }
    return NULL;
}

static void close_line(struct line *line)
{
    make_busy(line);
    comm_close(line->comm);
}

/* ---- calls ---- */

/* Of those that wait; NULL: nobody does. */
static struct pool_call *first_waiting(const struct pool *pool)
{
    return list_is_empty(&pool->waiting)
               ? NULL
               : LIST_ENTRY(pool->waiting.next, struct pool_call, waiting);
}

static void on_timer_closed(uv_handle_t *handle)
{
    struct pool_call *call = handle->data;
    struct pool *pool = call->pool;
    memory_free(pool->memory, call, sizeof(*call));
    pool->ncalls--;
    end_if_left(pool);
}

/* Neither waits nor has a line any more. */
static void call_free(struct pool_call *call)
{
    wire_box_unref(call->box);
    if (call->question.loan.release)
        call->question.loan.release(call->question.loan.self);
    uv_close((uv_handle_t *)&call->timer, on_timer_closed);
}

/* Tells the end of the call; `answer` is NULL when there is none. */
static void end_call(struct pool_call *call, struct message *answer, const dk_error *why)
{
    list_remove(&call->waiting);
    call->question.answered(call->question.self, answer, why);
    call_free(call);
}

/* Its connection cannot be used for another question: an answer may still come. */
static void leave_line(struct pool_call *call)
{
    if (!call->line)
        return;
    call->line->call = NULL;
    close_line(call->line);
    call->line = NULL;
}

void pool_cancel(struct pool_call *call)
{
    leave_line(call);
    list_remove(&call->waiting);
    call_free(call);
}

static void on_timeout(uv_timer_t *timer)
{
    struct pool_call *call = timer->data;
    const char *missing = "no reply";
    dk_error why = {0};
    if (!call->line)
        missing = "no connection of the pool was free";
    else if (!call->line->is_open)
        missing = "not connected";
    error_set(&why, DK_ETIMEDOUT, "%s: %s within %g s", call->question.address.text, missing,
              (double)call->question.timeout_ms / 1e3);
    leave_line(call);
    end_call(call, NULL, &why);
}

static dk_status send_question(struct line *line, dk_error *err)
{
    struct pool_question *question = &line->call->question;
    struct loan loan = question->loan;
    question->loan = (struct loan){NULL, NULL}; /* is the comm's now */
    return comm_send_lent(line->comm, question->message, loan, err);
}

/* ---- what lines tell ---- */

static void serve_next(struct pool *pool);

static void fail_call(struct line *line, const dk_error *why)
{
    struct pool_call *call = line->call;
    leave_line(call);
    end_call(call, NULL, why);
}

static void ask_now(struct line *line)
{
    dk_error err = {0};
    if (send_question(line, &err) != DK_OK)
        fail_call(line, &err);
}

static void on_opened(void *self)
{
    struct line *line = self;
    line->is_open = true;
    if (line->call)
        ask_now(line);
}

/* Whoever asked for data says that it has come. */
static void say_ok(struct line *line)
{
    struct wire_value ok = wire_text("OK");
    if (comm_send(line->comm, &ok, NULL) != DK_OK)
        close_line(line);
}

static void on_received(void *self, struct message *message)
{
    struct line *line = self;
    struct pool_call *call = line->call;
    dk_error why = {0};
    if (!call) {
        message_deinit(message);
        close_line(line);
        return;
    }
    line->call = NULL;
    call->line = NULL;
    make_idle(line);
    if (call->question.confirms && wire_text_is(wire_find(&message->root, "status"), "OK"))
        say_ok(line);
    if (comm_is_brief(line->comm)) {
        make_busy(line);
        comm_finish(line->comm);
    }
    dk_status status = reply_check(&message->root, line->address.text, &why);
    struct pool *pool = line->pool;
    serve_next(pool);
    end_call(call, message, status == DK_OK ? NULL : &why);
}

static void on_closed(void *self, const dk_error *why)
{
    struct line *line = self;
    struct pool *pool = line->pool;
    struct pool_call *call = line->call;
    make_busy(line);
    list_remove(&line->link);
    memory_free(pool->memory, line, sizeof(*line));
    if (call) {
        call->line = NULL;
        end_call(call, NULL, why);
    }
    pool->nlines--;
    serve_next(pool);
    end_if_left(pool);
}

/* ---- finding a line ---- */

static dk_status open_line(struct pool_call *call, dk_error *err)
{
    struct pool *pool = call->pool;
    struct line *line = memory_calloc(pool->memory, sizeof(*line));
    if (!line)
        return error_nomem(err);
    line->pool = pool;
    line->address = call->question.address;
    struct comm_events events = {
        .self = line, .opened = on_opened, .received = on_received, .closed = on_closed};
    dk_status status = comm_connect(pool->loop, pool->memory, &line->address, &pool->options.comm,
                                    events, &line->comm, err);
    if (status != DK_OK) {
        memory_free(pool->memory, line, sizeof(*line));
        return status;
    }
    list_init(&line->idle);
    list_append(&pool->lines, &line->link);
    pool->nlines++;
    line->call = call;
    call->line = line;
    return DK_OK;
}

static dk_status reuse_line(struct pool_call *call, struct line *line, dk_error *err)
{
    make_busy(line);
    list_remove(&line->link);
    list_append(&line->pool->lines, &line->link);
    line->call = call;
    call->line = line;
    dk_status status = send_question(line, err);
    if (status != DK_OK)
        leave_line(call);
    return status;
}

/* Makes room for a connection to another address. */
static void close_oldest_idle(struct pool *pool)
{
    if (!pool->nidle)
        return;
    LIST_EACH (at, &pool->lines) {
        struct line *line = LIST_ENTRY(at, struct line, link);
        if (is_idle(line)) {
            close_line(line);
            return;
        }
    }
}

/* Gives the call a line, or lets it wait for one. */
static dk_status place(struct pool_call *call, dk_error *err)
{
    struct pool *pool = call->pool;
    struct line *line = find_idle(pool, call->question.address.text);
    if (line)
        return reuse_line(call, line, err);
    if (pool->nlines < pool->options.comms_max)
        return open_line(call, err);
    list_append(&pool->waiting, &call->waiting);
    close_oldest_idle(pool);
    return DK_OK;
}

static bool can_be_placed(struct pool *pool, const struct pool_call *call)
{
    return pool->nlines < pool->options.comms_max || find_idle(pool, call->question.address.text);
}

/* Those that wait, in the order in which they came. */
static void serve_next(struct pool *pool)
{
    struct pool_call *call;
    while ((call = first_waiting(pool)) && can_be_placed(pool, call)) {
        dk_error err = {0};
        list_remove(&call->waiting);
        if (place(call, &err) != DK_OK)
            end_call(call, NULL, &err);
    }
    if (call)
        close_oldest_idle(pool);
}

/* ---- asking ---- */

dk_status pool_ask(struct pool *pool, const struct pool_question *question, struct pool_call **out,
                   dk_error *err)
{
    struct pool_call *call = memory_calloc(pool->memory, sizeof(*call));
    if (!call) {
        if (question->loan.release)
            question->loan.release(question->loan.self);
        return error_nomem(err);
    }
    call->pool = pool;
    call->question = *question;
    list_init(&call->waiting);
    pool->ncalls++;
    uv_timer_init(pool->loop, &call->timer);
    call->timer.data = call;
    dk_status status = DK_OK;
    if (!question->loan.release) {
        call->box = wire_box_new(pool->memory, question->message);
        status = call->box ? DK_OK : error_nomem(err);
        call->question.message = call->box ? &call->box->value : NULL;
    }
    if (status == DK_OK && pool->is_closing)
        status = error_set(err, DK_ECANCELED, "%s: the pool is closed", question->address.text);
    if (status == DK_OK)
        status = place(call, err);
    if (status != DK_OK) {
        call_free(call);
        return status;
    }
    if (question->timeout_ms) {
        uv_update_time(pool->loop);
        uv_timer_start(&call->timer, on_timeout, (uint64_t)question->timeout_ms, 0);
    }
    if (out)
        *out = call;
    return DK_OK;
}

/* ---- peers that have left ---- */

static void on_aborted(uv_timer_t *timer)
{
    struct pool_call *call = timer->data;
    dk_error why = {0};
    error_set(&why, DK_EIO, "%s has left the cluster", call->question.address.text);
    leave_line(call);
    end_call(call, NULL, &why);
}

/* By its timer, since the caller may be in the middle of an event. */
static void abort_if_asking(struct pool_call *call, const char *address)
{
    uint64_t after_ms = call->question.confirms ? 0 : FAREWELL_MS;
    bool ends_sooner =
        uv_is_active((uv_handle_t *)&call->timer) && uv_timer_get_due_in(&call->timer) < after_ms;
    if (!ends_sooner && strcmp(call->question.address.text, address) == 0)
        uv_timer_start(&call->timer, on_aborted, after_ms, 0);
}

void pool_abort_questions(struct pool *pool, struct wire_bytes address)
{
    char text[ADDRESS_TEXT_MAX] = {0};
    struct node_address parsed;
    if (!address.nbytes || address.nbytes >= sizeof(text))
        return;
    memcpy(text, address.data, address.nbytes);
    if (node_address_parse(text, &parsed, NULL) != DK_OK)
        return;
    LIST_EACH (at, &pool->waiting)
        abort_if_asking(LIST_ENTRY(at, struct pool_call, waiting), parsed.text);
    LIST_EACH (at, &pool->lines) {
        struct line *line = LIST_ENTRY(at, struct line, link);
        if (line->call)
            abort_if_asking(line->call, parsed.text);
        else if (is_idle(line) && strcmp(line->address.text, parsed.text) == 0)
            close_line(line);
    }
}

/* ---- beginning and end ---- */

dk_status pool_new(uv_loop_t *loop, struct memory *memory, const struct pool_options *options,
                   struct pool **out, dk_error *err)
{
    struct pool *pool = memory_calloc(memory, sizeof(*pool));
    if (!pool)
        return error_nomem(err);
    pool->loop = loop;
    pool->memory = memory;
    pool->options = *options;
    list_init(&pool->lines);
    list_init(&pool->waiting);
    for (size_t i = 0; i < NBUCKETS; i++)
        list_init(&pool->idle[i]);
    if (!pool->options.comms_max || pool->options.comms_max > COMMS_MAX)
        pool->options.comms_max = COMMS_MAX;
    *out = pool;
    return DK_OK;
}

static void cancel_call(struct pool_call *call)
{
    dk_error why = {0};
    error_set(&why, DK_ECANCELED, "%s: the pool is closed", call->question.address.text);
    leave_line(call);
    end_call(call, NULL, &why);
}

void pool_close(struct pool *pool, void (*closed)(void *self), void *self)
{
    pool->is_closing = true;
    pool->closed = closed;
    pool->closed_self = self;
    for (struct pool_call *call = first_waiting(pool); call; call = first_waiting(pool))
        cancel_call(call);
    LIST_EACH (at, &pool->lines) {
        struct line *line = LIST_ENTRY(at, struct line, link);
        if (line->call)
            cancel_call(line->call);
        else
            close_line(line);
    }
    end_if_left(pool);
}

size_t pool_ncomms(const struct pool *pool)
{
    return pool->nlines;
}

size_t pool_nidle(const struct pool *pool)
{
    return pool->nidle;
}
