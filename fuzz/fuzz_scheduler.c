/* Any bytes, read as messages of workers and clients that come, lie and go: the scheduler takes
 * each in or refuses it, and stays valid. */
#include "any_message.h"
#include "core/scheduler/decode.h"
#include "core/scheduler/scheduler.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

#define NPEERS     4
#define NFIELDS    4
#define NTASKS_MAX 6
#define NTOLD      8

static const char *const words[] = {"a",     "b",          "c",       "d-1",   "w0",
                                    "w1",    "tcp://w2:1", "GPU",     "ready", "executing",
                                    "error", "paused",     "running", "",      NULL};
static const char *const names[] = {"key",
                                    "keys",
                                    "run_id",
                                    "nbytes",
                                    "status",
                                    "state",
                                    "startstops",
                                    "resources",
                                    "workers",
                                    "priority",
                                    "retries",
                                    "name",
                                    "nthreads",
                                    "address",
                                    "extra",
                                    "force",
                                    "reason",
                                    "exception",
                                    "traceback",
                                    "stimulus_id",
                                    "memory_limit",
                                    "actor",
                                    "nanny",
                                    "type",
                                    "msg",
                                    "fifo_timeout",
                                    "compute_duration",
                                    "allow_other_workers",
                                    NULL};
static const char *const worker_ops[] = {
    "task-finished",  "task-finished",        "task-erred", "release-worker-data",
    "add-keys",       "long-running",         "reschedule", "request-refresh-who-has",
    "steal-response", "worker-status-change", NULL};
static const char *const client_ops[] = {"client-desires-keys", "client-releases-keys",
                                         "report-key", "cancel-keys", NULL};

/* What a worker was told to run. */
struct told {
    uint32_t worker;
    char key;
    int64_t run_id;
};

struct world {
    struct any_input input;
    struct memory *memory;
    struct sched *sched;
    struct sched_outbox out;
    int64_t now_us;
    struct told told[NTOLD];
    uint32_t ntold;
};

/* ---- what the scheduler says ---- */

static void remember(struct world *world, const struct sched_message *message)
{
    struct told *told = &world->told[world->ntold % NTOLD];
    if (message->target != SCHED_TO_WORKER ||
        !wire_text_is(wire_find(&message->value, "op"), "compute-task"))
        return;
    const struct wire_value *key = wire_find(&message->value, "key");
    told->worker = message->id;
    told->key = key->as.bytes[key->count - 1]; /* its text's last, which tells most of them apart */
    if (!wire_read_int(wire_find(&message->value, "run_id"), &told->run_id))
        abort();
    world->ntold++;
}

static void step(struct world *world, struct sched_event *event)
{
    event->now_us = world->now_us;
    dk_status status = sched_step(world->sched, event, &world->out, NULL);
    if ((status != DK_OK && status != DK_EINVAL) || !sched_validate(world->sched, NULL))
        abort();
    const struct sched_message *messages = sched_outbox_messages(&world->out);
    for (size_t i = 0; i < world->out.messages.count; i++)
        remember(world, &messages[i]);
    sched_outbox_clear(&world->out);
}

/* ---- what it is told ---- */

static struct wire_value some_keys(struct any_input *input)
{
    uint32_t count = any_byte(input) % (ANY_ITEMS_MAX + 1);
    struct wire_value *keys = any_room(input, ANY_ITEMS_MAX * sizeof(*keys));
    for (uint32_t i = 0; i < count; i++)
        keys[i] = wire_text(any_of(input, words));
    return wire_array(keys, count);
}

/* [key, dependencies, order, code, wishes, whether it needs Python] */
static struct wire_value some_task(struct any_input *input)
{
    struct wire_value *parts = any_room(input, 6 * sizeof(*parts));
    parts[0] = wire_text(any_of(input, words));
    parts[1] = some_keys(input);
    parts[2] = wire_int(any_byte(input));
    parts[3] = any_instead(input, wire_bin((struct wire_bytes){"code", 4}));
    parts[4] = any_instead(input, wire_nil());
    parts[5] = wire_bool(any_byte(input) & 1);
    return wire_array(parts, 4 + any_byte(input) % 3);
}

static struct wire_value some_graph(struct any_input *input)
{
    uint32_t count = any_byte(input) % (NTASKS_MAX + 1);
    struct wire_value *tasks = any_room(input, NTASKS_MAX * sizeof(*tasks));
    for (uint32_t i = 0; i < count; i++)
        tasks[i] = any_instead(input, some_task(input));
    struct wire_entry given[] = {{wire_text("tasks"), wire_array(tasks, count)},
                                 {wire_text("keys"), some_keys(input)},
                                 {wire_text("resubmitted"), wire_bool(any_byte(input) % 4 == 1)}};
    return any_message(input, "update-graph-native", given, 3, names, NFIELDS);
}

/* Its results are [key, nbytes, type, type name]. */
static struct wire_value some_inventory(struct any_input *input)
{
    struct wire_value results = some_keys(input);
    for (uint32_t i = 0; i < results.count; i++) {
        struct wire_value *parts = any_room(input, 4 * sizeof(*parts));
        parts[0] = results.as.items[i];
        for (int j = 1; j < 4; j++)
            parts[j] = any_instead(input, wire_int(any_byte(input)));
        results.as.items[i] = any_instead(input, wire_array(parts, 4));
    }
    struct wire_entry given[] = {{wire_text("results"), results},
                                 {wire_text("running"), some_keys(input)}};
    return any_message(input, "worker-inventory", given, 2, names, NFIELDS);
}

/* Mostly about something that the worker was told to run. */
static struct wire_value some_report(struct world *world, uint32_t *worker)
{
    struct any_input *input = &world->input;
    const struct told *told = &world->told[any_byte(input) % NTOLD];
    const char *key = words[0];
    for (size_t i = 0; told->key && words[i]; i++)
        if (*words[i] && words[i][strlen(words[i]) - 1] == told->key)
            key = words[i];
    struct wire_entry given[] = {{wire_text("key"), wire_text(key)},
                                 {wire_text("run_id"), wire_int(told->run_id)},
                                 {wire_text("keys"), some_keys(input)}};
    if (told->key)
        *worker = told->worker;
    return any_message(input, any_of(input, worker_ops), given, 3, names, NFIELDS);
}

static struct wire_value some_registration(struct any_input *input)
{
    struct wire_entry given[] = {{wire_text("address"), wire_text(any_of(input, words))},
                                 {wire_text("nthreads"), wire_int(1 + any_byte(input) % 3)},
                                 {wire_text("status"), wire_text("running")}};
    return any_message(input, "register-worker", given, 3, names, NFIELDS);
}

typedef dk_status decode_fn(struct decoder *decoder, const struct wire_value *message,
                            struct sched_event *event);

static void take(struct world *world, decode_fn *decode, struct wire_value message, uint32_t worker,
                 uint32_t client)
{
    struct vector scratch, boxes;
    struct sched_event event;
    vector_init(&scratch, world->memory, sizeof(char));
    vector_init(&boxes, world->memory, sizeof(struct wire_box *));
    struct decoder decoder = {&world->input.arena, &scratch, NULL, &boxes};
    dk_status status = decode(&decoder, &message, &event);
    event.worker = worker;
    event.client = client;
    if (event.kind == SCHED_ADD_WORKER)
        event.as.add_worker.host = "host";
    if (status == DK_OK)
        step(world, &event);
    else if (status != DK_EPARSE)
        abort();
    for (size_t i = 0; i < boxes.count; i++)
        wire_box_unref(((struct wire_box **)boxes.data)[i]);
    vector_deinit(&boxes);
    vector_deinit(&scratch);
}

/* A number of somebody who is there, if there is anybody. */
static uint32_t some_worker(struct world *world)
{
    uint32_t limit = sched_worker_limit(world->sched);
    uint32_t worker = limit ? any_byte(&world->input) % limit : SCHED_NOBODY;
    return limit && sched_worker_address(world->sched, worker) ? worker : SCHED_NOBODY;
}

static void come_or_go(struct world *world)
{
    static const char *const clients[] = {"c0", "c1", NULL};
    struct sched_event event = {.stimulus = "fuzz", .worker = SCHED_NOBODY, .client = SCHED_NOBODY};
    const char *name = any_of(&world->input, clients);
    event.client = sched_find_client(world->sched, name);
    event.kind = event.client == SCHED_NOBODY ? SCHED_ADD_CLIENT : SCHED_REMOVE_CLIENT;
    if (event.kind == SCHED_ADD_CLIENT)
        event.as.add_client = (struct sched_add_client){.name = name, .is_native = true};
    if (any_byte(&world->input) & 1) {
        event.worker = some_worker(world);
        event.kind = event.worker == SCHED_NOBODY ? SCHED_TICK : SCHED_REMOVE_WORKER;
        event.as.is_expected = any_byte(&world->input) & 1;
    }
    step(world, &event);
}

static void let_happen(struct world *world)
{
    struct any_input *input = &world->input;
    struct sched_event tick = {.kind = SCHED_TICK, .stimulus = "tick"};
    uint32_t worker = some_worker(world), client = sched_find_client(world->sched, "c0");
    struct wire_value message;
    switch (any_byte(input) % 8) {
    case 0:
        come_or_go(world);
        break;
    case 1:
        take(world, sched_decode_registration, some_registration(input), SCHED_NOBODY,
             SCHED_NOBODY);
        break;
    case 2:
        world->now_us += (int64_t)any_byte(input) * any_byte(input) * 10000;
        step(world, &tick);
        break;
    case 3:
    case 4:
        if (client != SCHED_NOBODY)
            take(world, sched_decode_client, some_graph(input), SCHED_NOBODY, client);
        break;
    case 5:
        message = any_message(input, any_of(input, client_ops), NULL, 0, names, NFIELDS);
        if (client != SCHED_NOBODY)
            take(world, sched_decode_client, message, SCHED_NOBODY, client);
        break;
    default:
        message = any_byte(input) % 4 == 1 ? some_inventory(input) : some_report(world, &worker);
        if (worker != SCHED_NOBODY && sched_worker_address(world->sched, worker))
            take(world, sched_decode_worker, message, worker, SCHED_NOBODY);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    struct world world = {.input = {bytes, bytes + nbytes, {0}, words}};
    struct sched_options options = {.worker_ttl_us = 20 * 1000000};
    world.memory = memory_new(NULL, 0);
    world.sched = world.memory ? sched_new(world.memory, &options) : NULL;
    if (!world.sched)
        abort();
    sched_outbox_init(&world.out, world.memory);
    while (world.input.at < world.input.end) {
        arena_init(&world.input.arena, world.memory);
        let_happen(&world);
        arena_deinit(&world.input.arena);
        world.now_us += 1000;
    }
    sched_outbox_deinit(&world.out);
    sched_free(world.sched);
    if (memory_use(world.memory).current != 0)
        abort();
    memory_close(world.memory);
    return 0;
}
