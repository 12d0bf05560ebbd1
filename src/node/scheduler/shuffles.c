/* What workers ask of P2P shuffles: core/scheduler/shuffles.h decides, here it is put into Dask's
 * words.
 *
 * Source: distributed.shuffle._scheduler_plugin, _core (ShuffleRunSpec). */
#include <stdio.h>

#include "base/error.h"
#include "core/scheduler/queries.h"
#include "node/scheduler/survey.h"
#include "wire/pack.h"
#include "wire/pickle.h"
#include "wire/pickler.h"

/* How often workers that cannot be reached are asked again, and after how long: when one has gone,
 * the shuffle is repeated as soon as that is known. */
#define ROUNDS   100
#define PAUSE_MS 100

struct asking {
    struct decoding decoding;
    struct sched_event event;
    struct wire_bytes task;
    dk_error err;
};

/* ---- questions as events ---- */

/* The key "shuffle-barrier-ID". */
static dk_status name_barrier(struct asking *asking, const struct wire_value *id,
                              struct wire_bytes *out)
{
    static const char prefix[] = "shuffle-barrier-";
    const size_t nprefix = sizeof(prefix) - 1;
    struct wire_bytes name;
    if (!wire_read_text(id, &name))
        return error_set(&asking->err, DK_EINVAL, "a shuffle without an id");
    char *text = arena_alloc(&asking->decoding.arena, nprefix + name.nbytes);
    if (!text)
        return error_nomem(&asking->err);
    memcpy(text, prefix, nprefix);
    memcpy(text + nprefix, name.data, name.nbytes);
    struct wire_value key = {WIRE_TEXT, (uint32_t)(nprefix + name.nbytes), {.bytes = text}};
    return decode_key(&asking->decoding.decoder, &key, out);
}

static dk_status read_question(struct asking *asking, struct scheduler_node *node,
                               const struct wire_value *message)
{
    struct sched_shuffling *shuffle = &asking->event.as.shuffle;
    const struct wire_value *id = wire_find(message, "shuffle_id");
    const struct wire_value *task = wire_find(message, "key");
    asking->event.worker = scheduler_find_worker(node, wire_find(message, "worker"));
    asking->event.client = SCHED_NOBODY;
    (void)wire_read_int(wire_find(message, "run_id"), &shuffle->run_id);
    DK_TRY(name_barrier(asking, id ? id : wire_find(message, "id"), &shuffle->barrier));
    if (!task || task->kind == WIRE_NIL)
        return DK_OK;
    shuffle->task = &asking->task;
    return decode_key(&asking->decoding.decoder, task, &asking->task);
}

static dk_status ask_core(struct asking *asking, struct scheduler_node *node,
                          enum sched_event_kind kind, const struct wire_value *message)
{
    *asking = (struct asking){.event = {.kind = kind, .stimulus = "p2p"}};
    decoding_init(&asking->decoding, node, &asking->err);
    DK_TRY(read_question(asking, node, message));
    return scheduler_take(node, &asking->event, &asking->err);
}

/* ---- answers ---- */

/* An error of Dask's own kind, for which the worker has a remedy. */
static void reply_inconsistent(struct request *request, struct scheduler_node *node,
                               const char *text)
{
    struct vector exception;
    vector_init(&exception, node->memory, 1);
    if (pickle_exception(&exception, "distributed.shuffle._exceptions", "P2PConsistencyError",
                         (struct wire_bytes){text, strlen(text)}) == DK_OK) {
        struct wire_entry fields[] = {
            {wire_text("status"), wire_text("error")},
            {wire_text("exception"),
             wire_bin((struct wire_bytes){exception.data, exception.count})},
            {wire_text("traceback"), wire_nil()},
            {wire_text("exception_text"), wire_text(text)},
            {wire_text("traceback_text"), wire_text("")},
        };
        struct wire_value reply = wire_map(fields, 5);
        request_reply(request, &reply);
    } else {
        request_raise(request, "MemoryError", "out of memory");
    }
    vector_deinit(&exception);
}

/* {part: address, ...} */
static dk_status put_homes(struct pickler *pickler, const struct sched *sched,
                           const struct sched_shuffle_run *run)
{
    pickler_ops(pickler, OP_EMPTY_DICT, OP_MARK);
    for (uint32_t i = 0; i < run->nhomes; i++) {
        const char *address = sched_worker_address(sched, run->homes[i]);
        DK_TRY(pickler_key(pickler, &run->outputs[i].as.items[0]));
        pickler_text(pickler, address ? address : "");
    }
    pickler_op(pickler, OP_SETITEMS);
    return DK_OK;
}

/* A ShuffleRunSpec: what makes a dataclass new, and its attributes. */
static dk_status pickle_run(struct vector *out, const struct sched *sched,
                            const struct sched_shuffle_run *run)
{
    struct pickler pickler = {.out = out};
    pickler_begin(&pickler, 5);
    pickler_global(&pickler, "distributed.shuffle._core", "ShuffleRunSpec");
    pickler_ops(&pickler, OP_EMPTY_TUPLE, OP_NEWOBJ);
    pickler_ops(&pickler, OP_EMPTY_DICT, OP_MARK);
    pickler_text(&pickler, "run_id");
    pickler_int(&pickler, run->id, false);
    pickler_text(&pickler, "spec");
    pickler_global(&pickler, "pickle", "loads");
    pickler_string(&pickler, OP_BINBYTES, run->spec);
    pickler_ops(&pickler, OP_TUPLE1, OP_REDUCE);
    pickler_text(&pickler, "worker_for");
    DK_TRY(put_homes(&pickler, sched, run));
    pickler_text(&pickler, "span_id");
    pickler_op(&pickler, OP_NONE);
    pickler_ops(&pickler, OP_SETITEMS, OP_BUILD);
    return pickler_end(&pickler);
}

static dk_status reply_run(struct request *request, struct scheduler_node *node,
                           const struct sched_shuffle_run *run)
{
    struct vector code, header;
    vector_init(&code, node->memory, 1);
    vector_init(&header, node->memory, 1);
    dk_status status = pickle_run(&code, node->sched, run);
    struct wire_entry parts[] = {
        {wire_text("pickled-obj"), wire_bin((struct wire_bytes){code.data, code.count})},
        {wire_text("num-sub-frames"), wire_int(0)},
    };
    struct wire_value map = wire_map(parts, 2);
    if (status == DK_OK)
        status = wire_pack(&header, NULL, &map, NULL);
    struct wire_payload payload = {{header.data, header.count}, NULL, 0};
    struct wire_entry fields[] = {
        {wire_text("status"), wire_text("OK")},
        {wire_text("run_spec"), {.kind = WIRE_PICKLED, .as.payload = &payload}},
    };
    struct wire_value reply = wire_map(fields, 2);
    if (status == DK_OK)
        request_reply(request, &reply);
    vector_deinit(&header);
    vector_deinit(&code);
    return status;
}

/* "shuffle_get" and "shuffle_get_or_create": the latter names the task that asks. */
void scheduler_join_shuffle(void *self, struct request *request)
{
    struct asking asking;
    struct sched_shuffle_run run;
    struct scheduler_node *node = self;
    dk_status status = ask_core(&asking, node, SCHED_JOIN_SHUFFLE, request_message(request));
    if (status == DK_OK) {
        sched_shuffle_describe(node->sched, asking.event.as.shuffle.barrier, &run);
        if (reply_run(request, node, &run) != DK_OK)
            request_raise(request, "MemoryError", "out of memory");
    } else {
        reply_inconsistent(request, node, asking.err.message);
    }
    decoding_deinit(&asking.decoding);
}

void scheduler_bind_task(void *self, struct request *request)
{
    struct asking asking;
    struct wire_entry field = {wire_text("status"), wire_text("OK")};
    struct wire_value reply = wire_map(&field, 1);
    if (ask_core(&asking, self, SCHED_BIND_TASK, request_message(request)) == DK_OK)
        request_reply(request, &reply);
    else
        reply_inconsistent(request, self, asking.err.message);
    decoding_deinit(&asking.decoding);
}

/* ---- the barrier ---- */

/* All that take part are told that everything was sent, and have to say that they know. */
struct barrier {
    struct list link;      /* in the node's list, until it is answered */
    struct survey *survey; /* its request is NULL once it is answered */
    int64_t run_id;
    uv_timer_t pause;
    int nrounds;
};

static void ask_round(struct barrier *barrier);

static void on_barrier_closed(uv_handle_t *handle)
{
    struct barrier *barrier = handle->data;
    struct scheduler_node *node = barrier->survey->node;
    struct wire_value nothing = wire_nil();
    const struct survey *survey = barrier->survey;
    const struct survey_answer *failed = NULL;
    for (uint32_t i = 0; i < survey->count && !failed; i++)
        if (survey->answers[i].why.status != DK_OK || !survey_has_answer(&survey->answers[i]))
            failed = &survey->answers[i];
    list_remove(&barrier->link);
    if (!survey->request)
        survey_free(barrier->survey);
    else if (failed)
        survey_fail(barrier->survey, failed);
    else
        survey_reply(barrier->survey, &nothing);
    memory_free(node->memory, barrier, sizeof(*barrier));
}

static void on_pause_over(uv_timer_t *timer)
{
    struct barrier *barrier = timer->data;
    survey_again(barrier->survey);
    ask_round(barrier);
}

/* Who cannot be reached is asked again, with all others: they do not mind. */
static void finish_round(struct survey *survey)
{
    struct barrier *barrier = survey->self;
    bool is_missing = false;
    for (uint32_t i = 0; i < survey->count; i++)
        is_missing |= !survey->answers[i].has_message;
    if (is_missing && survey->request && --barrier->nrounds > 0 && !survey->node->is_closing)
        uv_timer_start(&barrier->pause, on_pause_over, PAUSE_MS, 0);
    else
        uv_close((uv_handle_t *)&barrier->pause, on_barrier_closed);
}

/* The questions that are open end with their connections. */
static void fail_barrier(struct barrier *barrier, const char *why)
{
    struct request *request = barrier->survey->request;
    barrier->survey->request = NULL;
    list_remove(&barrier->link);
    if (request)
        request_raise(request, "RuntimeError", why);
}

static struct barrier *find_barrier(struct scheduler_node *node, int64_t run_id)
{
    LIST_EACH (at, &node->barriers)
        if (LIST_ENTRY(at, struct barrier, link)->run_id == run_id)
            return LIST_ENTRY(at, struct barrier, link);
    return NULL;
}

void scheduler_fail_barrier(struct scheduler_node *node, const struct wire_value *message)
{
    char why[400];
    struct wire_bytes text = {"", 0};
    int64_t run_id = 0;
    (void)wire_read_int(wire_find(message, "shuffle_run"), &run_id);
    (void)wire_read_text(wire_find(message, "message"), &text);
    snprintf(why, sizeof(why), "%.*s", (int)text.nbytes, text.data);
    for (struct barrier *barrier; (barrier = find_barrier(node, run_id));)
        fail_barrier(barrier, why);
}

static void ask_round(struct barrier *barrier)
{
    struct asking asking = {0};
    struct sched_shuffle_run run = {0};
    struct survey *survey = barrier->survey;
    const struct sched *sched = survey->node->sched;
    const struct wire_value *message = &survey->question.root;
    const struct wire_value *id = wire_find(message, "id"), *run_id = wire_find(message, "run_id");
    struct wire_entry fields[] = {
        {wire_text("op"), wire_text("shuffle_inputs_done")},
        {wire_text("shuffle_id"), id ? *id : wire_nil()},
        {wire_text("run_id"), run_id ? *run_id : wire_nil()},
    };
    struct wire_value question = wire_map(fields, 3);
    decoding_init(&asking.decoding, survey->node, &asking.err);
    if (read_question(&asking, survey->node, message) == DK_OK)
        sched_shuffle_describe(sched, asking.event.as.shuffle.barrier, &run);
    if (!run.id || run.id != barrier->run_id)
        fail_barrier(barrier, "this run of the shuffle is over");
    for (size_t i = 0; survey->request && i < run.nworkers; i++) {
        const char *address = sched_worker_address(sched, run.workers[i]);
        if (address && survey->count < survey->capacity)
            survey_ask(survey, address, address, &question);
    }
    decoding_deinit(&asking.decoding);
    survey_wait(survey);
}

static void pass_barrier(struct scheduler_node *node, struct request *request)
{
    struct barrier *barrier = memory_calloc(node->memory, sizeof(*barrier));
    if (!barrier) {
        request_raise(request, "MemoryError", "out of memory");
        return;
    }
    barrier->survey = survey_new(node, request, sched_worker_limit(node->sched) + 1, finish_round);
    if (!barrier->survey) {
        memory_free(node->memory, barrier, sizeof(*barrier));
        return;
    }
    barrier->survey->self = barrier;
    barrier->nrounds = ROUNDS;
    (void)wire_read_int(wire_find(&barrier->survey->question.root, "run_id"), &barrier->run_id);
    list_append(&node->barriers, &barrier->link);
    uv_timer_init(node->loop, &barrier->pause);
    barrier->pause.data = barrier;
    ask_round(barrier);
}

void scheduler_shuffle_barrier(void *self, struct request *request)
{
    struct asking asking;
    struct wire_value nothing = wire_nil();
    if (scheduler_read_flag(wire_find(request_message(request), "consistent"), true)) {
        pass_barrier(self, request);
        return;
    }
    scheduler_log(self, "WARNING", "Restarting a P2P shuffle: its data is not consistent");
    if (ask_core(&asking, self, SCHED_REPEAT_SHUFFLE, request_message(request)) == DK_OK)
        request_reply(request, &nothing);
    else
        request_raise(request, "ValueError", asking.err.message);
    decoding_deinit(&asking.decoding);
}
