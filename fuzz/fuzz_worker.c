/* Any bytes, read as what a scheduler says to a worker, and as what becomes of its runs and
 * gathers: the worker takes each in, or says that it contradicts what it was told before. */
#include "any_message.h"
#include "core/worker/decode.h"
#include "core/worker/worker.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

#define NFIELDS      4
#define NPENDING_MAX 64

static const char *const words[] = {"a", "b", "c", "d", "tcp://w0:1", "tcp://w1:1", "R", NULL};
static const char *const names[] = {"key",      "keys",     "who_has", "nbytes",
                                    "priority", "run_id",   "actor",   "resource_restrictions",
                                    "worker",   "run_spec", "after",   "after_run_id",
                                    "inputs",   NULL};
static const char *const ops[] = {"compute-task",      "compute-task",  "compute-task",
                                  "compute-successor", "free-keys",     "remove-replicas",
                                  "acquire-replicas",  "steal-request", "refresh-who-has",
                                  "cancel-compute",    "remove-worker", NULL};

struct world {
    struct any_input input;
    struct memory *memory;
    struct wkr *worker;
    struct wkr_instructions out;
    struct wire_box *box;
    int64_t now_us;
    struct wkr_instruction pending[NPENDING_MAX]; /* runs and gathers that have not ended */
    struct wkr_task_id gathered[NPENDING_MAX];    /* the first task of each gather */
    uint32_t npending;
    bool is_broken;
};

static void step(struct world *world, struct wkr_event *event)
{
    event->now_us = world->now_us;
    wkr_instructions_clear(&world->out);
    dk_status status = wkr_step(world->worker, event, &world->out, NULL);
    if (status != DK_OK && status != DK_EINVAL)
        abort();
    if (wkr_validate(world->worker, NULL) != DK_OK) {
        world->is_broken = status == DK_EINVAL;
        if (!world->is_broken)
            abort();
        return;
    }
    for (size_t i = 0; i < world->out.list.count; i++) {
        const struct wkr_instruction *said = wkr_instruction_at(&world->out, i);
        if (said->kind != WKR_EXECUTE && said->kind != WKR_GATHER)
            continue;
        if (world->npending == NPENDING_MAX)
            abort();
        if (said->kind == WKR_GATHER)
            world->gathered[world->npending] = *wkr_instruction_tasks(&world->out, said);
        world->pending[world->npending++] = *said;
    }
}

static void take(struct world *world, struct wire_value message)
{
    struct vector scratch;
    struct wkr_event event;
    vector_init(&scratch, world->memory, sizeof(char));
    struct decoder decoder = {&world->input.arena, &scratch, NULL, NULL};
    dk_status status = wkr_decode(&decoder, &message, &event);
    if (status == DK_OK)
        step(world, &event);
    else if (status != DK_EPARSE)
        abort();
    if (status == DK_OK)
        wkr_decoded_deinit(&event);
    vector_deinit(&scratch);
}

/* {key: [address ...]} */
static struct wire_value some_replicas(struct any_input *input)
{
    uint32_t count = any_byte(input) % (ANY_ITEMS_MAX + 1);
    struct wire_entry *entries = any_room(input, ANY_ITEMS_MAX * sizeof(*entries));
    struct wire_value *addresses = any_room(input, ANY_ITEMS_MAX * sizeof(*addresses));
    for (uint32_t i = 0; i < count; i++) {
        addresses[i] = wire_text(any_of(input, words));
        entries[i].key = wire_text(any_of(input, words));
        entries[i].value = any_instead(input, wire_array(&addresses[i], 1));
    }
    return wire_map(entries, count);
}

static struct wire_value some_order(struct any_input *input)
{
    struct wire_value *keys = any_room(input, 2 * sizeof(*keys));
    keys[0] = wire_text(any_of(input, words));
    keys[1] = wire_text(any_of(input, words));
    struct wire_entry given[] = {{wire_text("key"), wire_text(any_of(input, words))},
                                 {wire_text("keys"), wire_array(keys, 2)},
                                 {wire_text("who_has"), some_replicas(input)},
                                 {wire_text("run_spec"), wire_int(1)},
                                 {wire_text("run_id"), wire_int(any_byte(input) % 4)},
                                 {wire_text("after"), wire_text(any_of(input, words))},
                                 {wire_text("after_run_id"), wire_int(any_byte(input) % 4)},
                                 {wire_text("inputs"), wire_array(keys, any_byte(input) % 3)},
                                 {wire_text("worker"), wire_text("tcp://w0:1")}};
    return any_message(input, any_of(input, ops), given, 9, names, NFIELDS);
}

static void end_run(struct world *world, const struct wkr_instruction *run)
{
    static const enum wkr_event_kind ends[] = {WKR_EXECUTE_SUCCEEDED, WKR_EXECUTE_SUCCEEDED,
                                               WKR_EXECUTE_FAILED, WKR_EXECUTE_RESCHEDULED};
    struct wkr_event event = {.kind = ends[any_byte(&world->input) % 4]};
    event.as.executed = (struct wkr_executed){
        .task = run->task, .run_id = run->run_id, .nbytes = 8, .start = 1, .stop = 2};
    if (event.kind == WKR_EXECUTE_FAILED)
        event.as.executed.error = world->box;
    step(world, &event);
}

static void end_gather(struct world *world, const struct wkr_instruction *gather,
                       struct wkr_task_id task)
{
    static const enum wkr_event_kind ends[] = {WKR_GATHER_SUCCEEDED, WKR_GATHER_BUSY,
                                               WKR_GATHER_NETWORK_FAILED, WKR_GATHER_FAILED};
    struct wkr_event event = {.kind = ends[any_byte(&world->input) % 4]};
    struct wkr_gathered_task came = {task, 8};
    event.as.gathered = (struct wkr_gathered){.peer = gather->peer};
    if (event.kind == WKR_GATHER_SUCCEEDED) {
        event.as.gathered.tasks = &came;
        event.as.gathered.ntasks = any_byte(&world->input) & 1;
    }
    if (event.kind == WKR_GATHER_FAILED)
        event.as.gathered.error = world->box;
    step(world, &event);
}

static void end_something(struct world *world)
{
    if (!world->npending)
        return;
    uint32_t at = any_byte(&world->input) % world->npending;
    struct wkr_instruction ended = world->pending[at];
    struct wkr_task_id task = world->gathered[at];
    world->npending--;
    world->pending[at] = world->pending[world->npending];
    world->gathered[at] = world->gathered[world->npending];
    if (ended.kind == WKR_EXECUTE)
        end_run(world, &ended);
    else
        end_gather(world, &ended, task);
}

static void let_happen(struct world *world)
{
    struct wkr_event event = {.kind = WKR_DEADLINE};
    switch (any_byte(&world->input) % 8) {
    case 0:
        world->now_us += (int64_t)any_byte(&world->input) * 10000;
        if (world->now_us >= wkr_deadline_us(world->worker))
            step(world, &event);
        break;
    case 1:
        event.kind = any_byte(&world->input) & 1 ? WKR_PAUSE : WKR_UNPAUSE;
        step(world, &event);
        break;
    case 2:
    case 3:
        end_something(world);
        break;
    default:
        take(world, some_order(&world->input));
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    struct world world = {.input = {bytes, bytes + nbytes, {0}, words}};
    struct wkr_resource resource = {{"R", 1}, 2};
    struct wkr_options options = {
        .address = {"tcp://w1:1", 10}, .nthreads = 2, .resources = &resource, .nresources = 1};
    struct wire_value error = wire_int(1);
    world.memory = memory_new(NULL, 0);
    world.box = world.memory ? wire_box_new(world.memory, &error) : NULL;
    if (!world.box || wkr_new(world.memory, &options, &world.worker) != DK_OK)
        abort();
    wkr_instructions_init(&world.out, world.memory);
    while (world.input.at < world.input.end && !world.is_broken) {
        arena_init(&world.input.arena, world.memory);
        let_happen(&world);
        arena_deinit(&world.input.arena);
    }
    wkr_instructions_deinit(&world.out);
    wkr_free(world.worker);
    wire_box_unref(world.box);
    if (memory_use(world.memory).current != 0)
        abort();
    memory_close(world.memory);
    return 0;
}
