#include "node/scheduler/large_graph.h"

#include "base/error.h"
#include "node/aside.h"
#include "node/scheduler/graph_parts.h"
#include "node/scheduler/graph_reading.h"
#include "wire/pickle_order.h"

/* Smaller pickles are read in less than 10 ms. */
#define LARGE_NBYTES ((size_t)64 << 10)
#define PART_NTASKS  500

struct large_graph {
    struct scheduler_node *node;
    struct wire_box *message;
    struct graph_reading reading;
    struct pickle_order order;
    struct graph_parts parts;
    struct aside aside; /* that reads it */
    uv_idle_t turns;    /* of the loop, each of which takes a part in */
    dk_status status;   /* of reading it */
    uint32_t at;        /* the place from which on tasks are still to come */
    bool is_reading;
};

/* ---- the end ---- */

static void on_turns_closed(uv_handle_t *handle)
{
    struct large_graph *large = handle->data;
    struct scheduler_node *node = large->node;
    memory_free(node->memory, large, sizeof(*large));
    scheduler_part_closed(node);
}

/* Its client may say more now. */
static void end(struct large_graph *large)
{
    struct peer *peer = large->reading.intake.peer;
    large->node->nlarge--;
    graph_parts_end(&large->parts, large->node);
    graph_reading_deinit(&large->reading);
    wire_box_unref(large->message);
    uv_close((uv_handle_t *)&large->turns, on_turns_closed);
    if (!peer)
        return;
    peer->large = NULL;
    scheduler_take_held(peer);
}

/* The thread goes on with what nobody will look at: it cannot be stopped. */
void large_graph_forget_peer(struct peer *peer)
{
    struct large_graph *large = peer->large;
    peer->large = NULL;
    if (!large)
        return;
    large->reading.intake.peer = NULL;
    if (!large->is_reading)
        end(large);
}

/* ---- parts ---- */

struct portion {
    struct intake intake;
    struct vector tasks;  /* of struct sched_new_task */
    struct vector wanted; /* of struct wire_bytes: keys, as graph_parts.h has them */
    struct vector kept;
    struct vector done;
};

static void portion_init(struct portion *portion, struct large_graph *large)
{
    struct memory *memory = large->node->memory;
    graph_parts_begin(&large->parts, &large->reading.intake, &portion->intake);
    portion->intake.event.is_unordered = false;
    vector_init(&portion->tasks, memory, sizeof(struct sched_new_task));
    vector_init(&portion->wanted, memory, sizeof(struct wire_bytes));
    vector_init(&portion->kept, memory, sizeof(struct wire_bytes));
    vector_init(&portion->done, memory, sizeof(struct wire_bytes));
}

static void portion_deinit(struct portion *portion)
{
    vector_deinit(&portion->done);
    vector_deinit(&portion->kept);
    vector_deinit(&portion->wanted);
    vector_deinit(&portion->tasks);
    intake_deinit(&portion->intake);
}

static dk_status add_key(struct intake *intake, const struct wire_value *key, struct vector *out)
{
    struct wire_bytes packed;
    DK_TRY(decode_key(&intake->decoding.decoder, key, &packed));
    return vector_append(out, &packed, 1) == DK_OK ? DK_OK : error_nomem(&intake->err);
}

static const struct wire_value *key_at(const struct large_graph *large, uint32_t place)
{
    return &large->reading.graph.tasks[large->order.places[place].task].key;
}

/* What was kept for the task at `place` and for none behind it. */
static dk_status end_uses(struct large_graph *large, struct portion *portion, uint32_t place)
{
    const struct pickle_place *places = large->order.places;
    for (uint32_t next = places[place].done; next; next = places[next - 1].next)
        if (next - 1 < large->at || places[next - 1].is_wanted)
            DK_TRY(add_key(&portion->intake, key_at(large, next - 1), &portion->done));
    return DK_OK;
}

/* `end` is where the part ends. */
static dk_status add_task(struct large_graph *large, struct portion *portion, uint32_t place,
                          uint32_t end)
{
    const struct pickle_place *at = &large->order.places[place];
    struct sched_new_task *task = vector_push(&portion->tasks);
    if (!task)
        return error_nomem(&portion->intake.err);
    DK_TRY(graph_reading_make(&large->reading, &portion->intake, at->task, task));
    if (large->reading.intake.event.is_unordered)
        task->order = (int32_t)place;
    if (at->is_wanted && vector_append(&portion->wanted, &task->key, 1) != DK_OK)
        return error_nomem(&portion->intake.err);
    if ((at->is_wanted || at->last_use >= end) &&
        vector_append(&portion->kept, &task->key, 1) != DK_OK)
        return error_nomem(&portion->intake.err);
    return end_uses(large, portion, place);
}

static struct key_list list_of(const struct vector *keys)
{
    return (struct key_list){keys->data, keys->count};
}

static dk_status take_part(struct large_graph *large)
{
    struct portion portion;
    dk_status status = DK_OK;
    uint32_t left = large->order.nplaces - large->at;
    uint32_t end = large->at + (left < PART_NTASKS ? left : PART_NTASKS);
    portion_init(&portion, large);
    for (uint32_t place = large->at; place < end && status == DK_OK; place++)
        status = add_task(large, &portion, place, end);
    if (status == DK_OK) {
        struct graph_part part = {portion.tasks.data, portion.tasks.count, list_of(&portion.wanted),
                                  list_of(&portion.kept), list_of(&portion.done)};
        graph_parts_take(&large->parts, &portion.intake, &part);
        large->at = end;
    } else {
        large->reading.intake.err = portion.intake.err;
    }
    portion_deinit(&portion);
    return status;
}

static dk_status want_absent(struct large_graph *large)
{
    struct vector keys;
    dk_status status = DK_OK;
    struct intake *intake = &large->reading.intake;
    vector_init(&keys, large->node->memory, sizeof(struct wire_bytes));
    for (uint32_t i = 0; i < large->order.nabsent && status == DK_OK; i++)
        status = add_key(intake, &large->order.absent[i], &keys);
    if (status == DK_OK)
        graph_parts_want(intake, list_of(&keys));
    vector_deinit(&keys);
    return status;
}

/* Somebody waits for it. */
static bool is_wanted(const struct large_graph *large)
{
    return large->reading.intake.peer && !large->node->is_closing;
}

static void on_turn(uv_idle_t *turns)
{
    struct large_graph *large = turns->data;
    if (!is_wanted(large)) {
        end(large);
        return;
    }
    bool is_last = large->at == large->order.nplaces;
    dk_status status = is_last ? want_absent(large) : take_part(large);
    if (status != DK_OK) {
        graph_parts_refuse(&large->parts, &large->reading.intake);
        graph_reading_refuse(&large->reading, status);
    }
    if (status != DK_OK || is_last)
        end(large);
}

/* ---- reading ---- */

static void read_in_thread(void *self)
{
    struct large_graph *large = self;
    struct graph_reading *reading = &large->reading;
    const struct wire_value *keys = wire_find(&large->message->value, "keys");
    uint32_t nkeys = wire_is_list(keys) ? keys->count : 0;
    large->status = graph_reading_parse(reading);
    if (large->status == DK_OK && reading->graph.ntasks > PART_NTASKS)
        large->status =
            pickle_order_make(&large->order, &reading->graph, nkeys ? keys->as.items : NULL, nkeys,
                              !reading->intake.event.is_unordered);
}

/* Few tasks with much to say are taken in at once, and so are those that depend on each other in a
 * ring, of which the core knows what to say. */
static void on_read(void *self)
{
    struct large_graph *large = self;
    struct graph_reading *reading = &large->reading;
    large->is_reading = false;
    if (is_wanted(large) && large->status == DK_OK && large->order.nplaces) {
        uv_idle_start(&large->turns, on_turn);
        return;
    }
    if (is_wanted(large) && (large->status == DK_OK || large->status == DK_ECYCLE))
        graph_reading_finish(reading);
    else if (is_wanted(large))
        graph_reading_refuse(reading, large->status);
    end(large);
}

static bool is_large(const struct wire_value *message)
{
    const struct wire_value *expression = wire_find(message, "expr_ser");
    return expression && expression->kind == WIRE_SERIALIZED && expression->as.payload->nframes &&
           expression->as.payload->frames[0].nbytes >= LARGE_NBYTES;
}

static struct large_graph *new_graph(struct peer *peer, const struct wire_value *message)
{
    struct scheduler_node *node = peer->node;
    struct large_graph *large = memory_calloc(node->memory, sizeof(*large));
    if (!large || !(large->message = wire_box_new(node->memory, message))) {
        memory_free(node->memory, large, sizeof(*large));
        return NULL;
    }
    large->node = node;
    large->turns.data = large;
    graph_reading_init(&large->reading, peer, &large->message->value);
    uv_idle_init(node->loop, &large->turns);
    node->nclosing++;
    node->nlarge++;
    peer->large = large;
    return large;
}

bool large_graph_take(struct peer *peer, const struct wire_value *message)
{
    struct large_graph *large = is_large(message) ? new_graph(peer, message) : NULL;
    if (!large)
        return false;
    dk_status status = graph_reading_open(&large->reading);
    if (status == DK_OK &&
        aside_start(&large->aside, peer->node->loop, read_in_thread, on_read, large) == 0) {
        large->is_reading = true;
        return true;
    }
    graph_reading_refuse(&large->reading, status == DK_OK ? DK_ENOMEM : status);
    end(large);
    return true;
}
