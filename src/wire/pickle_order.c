#include "wire/pickle_order.h"

#include "base/error.h"
#include "base/task_order.h"
#include "wire/pickle_keys.h"

#define NONE PICKLE_KEY_NONE
_Static_assert(NONE == TASK_OUTSIDE, "an unknown key belongs to another graph");

struct walk {
    const struct pickle_graph *graph;
    struct pickle_keys keys; /* the n-th is that of task n */
    uint32_t *first;         /* by task: its first dependency in `from`; one more at the end */
    uint32_t *from;          /* tasks; NONE: one that the graph does not have */
    uint32_t *place_of;      /* by task */
    struct pickle_order *order;
};

/* ---- the edges ---- */

static void *take(const struct walk *walk, size_t count, size_t nbytes)
{
    return arena_calloc(walk->graph->tree.arena, count * nbytes);
}

/* Of tasks with the same key the first counts, and the others are not there. */
static dk_status name_tasks(struct walk *walk)
{
    for (uint32_t i = 0; i < walk->graph->ntasks; i++) {
        DK_TRY(pickle_keys_add(&walk->keys, walk->graph->tasks[i].key));
        if (walk->keys.packed.count != (size_t)i + 1)
            return DK_ECYCLE;
    }
    return DK_OK;
}

static dk_status find_edges(struct walk *walk)
{
    const struct pickle_graph *graph = walk->graph;
    uint32_t nedges = 0;
    for (uint32_t i = 0; i < graph->ntasks; i++)
        nedges += graph->tasks[i].ndependencies;
    walk->first = take(walk, (size_t)graph->ntasks + 1, sizeof(*walk->first));
    walk->from = take(walk, nedges, sizeof(*walk->from));
    if (!walk->first || !walk->from)
        return DK_ENOMEM;
    for (uint32_t i = 0, at = 0; i < graph->ntasks; i++) {
        const struct pickle_graph_task *task = &graph->tasks[i];
        for (uint32_t j = 0; j < task->ndependencies; j++)
            walk->from[at++] = pickle_keys_find(&walk->keys, task->dependencies[j]);
        walk->first[i + 1] = at;
    }
    return DK_OK;
}

static dk_status list_edges(const void *self, uint32_t task, struct vector *out)
{
    const struct walk *walk = self;
    uint32_t first = walk->first[task];
    return vector_append(out, walk->from + first, walk->first[task + 1] - first);
}

/* ---- the order ---- */

static void put(struct walk *walk, uint32_t task)
{
    uint32_t place = walk->order->nplaces++;
    walk->place_of[task] = place;
    walk->order->places[place] = (struct pickle_place){.task = task, .last_use = place};
}

static dk_status put_needed(struct walk *walk, const uint32_t *wanted, uint32_t nwanted)
{
    struct numbered_graph graph = {walk, walk->graph->ntasks, list_edges};
    struct vector tasks;
    uint32_t culprit;
    vector_init(&tasks, walk->graph->tree.arena->memory, sizeof(uint32_t));
    dk_status status = task_order(graph, wanted, nwanted, &tasks, &culprit);
    for (size_t i = 0; i < tasks.count; i++)
        put(walk, ((const uint32_t *)tasks.data)[i]);
    vector_deinit(&tasks);
    return status;
}

static dk_status find_uses(struct walk *walk)
{
    struct pickle_place *places = walk->order->places;
    for (uint32_t place = 0; place < walk->order->nplaces; place++) {
        uint32_t task = places[place].task;
        for (uint32_t i = walk->first[task]; i < walk->first[task + 1]; i++) {
            uint32_t from = walk->from[i];
            if (from == NONE)
                continue;
            if (walk->place_of[from] >= place)
                return DK_ECYCLE;
            places[walk->place_of[from]].last_use = place;
        }
    }
    return DK_OK;
}

static void link_uses(struct pickle_order *order)
{
    struct pickle_place *places = order->places;
    for (uint32_t place = 0; place < order->nplaces; place++) {
        struct pickle_place *last = &places[places[place].last_use];
        places[place].next = last->done;
        last->done = place + 1;
    }
}

/* The numbers of the wanted tasks, NONE for those that are absent. */
static uint32_t *find_wanted(struct walk *walk, const struct wire_value *wanted, uint32_t nwanted)
{
    struct pickle_order *order = walk->order;
    uint32_t *numbers = take(walk, nwanted, sizeof(*numbers));
    order->absent = take(walk, nwanted, sizeof(*order->absent));
    if (!numbers || !order->absent)
        return NULL;
    for (uint32_t i = 0; i < nwanted; i++) {
        numbers[i] = pickle_keys_find(&walk->keys, wanted[i]);
        if (numbers[i] == NONE)
            order->absent[order->nabsent++] = wanted[i];
    }
    return numbers;
}

static dk_status make(struct walk *walk, const struct wire_value *wanted, uint32_t nwanted,
                      bool is_given)
{
    uint32_t ntasks = walk->graph->ntasks;
    walk->place_of = take(walk, ntasks, sizeof(*walk->place_of));
    walk->order->places = take(walk, ntasks, sizeof(*walk->order->places));
    if (!walk->place_of || !walk->order->places)
        return DK_ENOMEM;
    DK_TRY(name_tasks(walk));
    DK_TRY(find_edges(walk));
    const uint32_t *numbers = find_wanted(walk, wanted, nwanted);
    if (!numbers)
        return DK_ENOMEM;
    if (!is_given)
        DK_TRY(put_needed(walk, numbers, nwanted));
    for (uint32_t i = 0; is_given && i < ntasks; i++)
        put(walk, i);
    for (uint32_t i = 0; i < nwanted; i++)
        if (numbers[i] != NONE)
            walk->order->places[walk->place_of[numbers[i]]].is_wanted = true;
    DK_TRY(find_uses(walk));
    link_uses(walk->order);
    return DK_OK;
}

dk_status pickle_order_make(struct pickle_order *order, const struct pickle_graph *graph,
                            const struct wire_value *wanted, uint32_t nwanted, bool is_given)
{
    struct walk walk = {.graph = graph, .order = order};
    *order = (struct pickle_order){0};
    pickle_keys_init(&walk.keys, graph->tree.arena);
    dk_status status = make(&walk, wanted, nwanted, is_given);
    pickle_keys_deinit(&walk.keys);
    return status;
}
