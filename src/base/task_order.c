#include "base/task_order.h"

#include <string.h>

#include "base/error.h"

#define INSERTION_MAX 16

/* An open task is on the path from the wanted task to the one being looked at. */
enum visit { UNSEEN, OPEN, DONE };

struct walk {
    struct numbered_graph graph;
    uint8_t *visit;        /* by task */
    uint32_t *weight;      /* by task, once done */
    struct vector stack;   /* of uint32_t */
    struct vector scratch; /* of uint32_t */
    struct vector *order;  /* of uint32_t */
    uint32_t culprit;
    bool by_weight;     /* heavier dependencies first, else in the order of the arguments */
    bool order_matters; /* some task has a heavier dependency after a lighter one */
};

static dk_status push_task(struct vector *tasks, uint32_t task)
{
    if (tasks->count == tasks->capacity)
        DK_TRY(vector_reserve(tasks, tasks->count + 1));
    ((uint32_t *)tasks->data)[tasks->count++] = task;
    return DK_OK;
}

static void insertion_sort(uint32_t *tasks, size_t n, const uint32_t *weight)
{
    for (size_t i = 1; i < n; i++) {
        uint32_t task = tasks[i];
        size_t at = i;
        while (at > 0 && weight[tasks[at - 1]] > weight[task]) {
            tasks[at] = tasks[at - 1];
            at--;
        }
        tasks[at] = task;
    }
}

/* Lightest first, and stable. `scratch` has room for half of the tasks. */
static void sort_by_weight(uint32_t *tasks, size_t n, const uint32_t *weight, uint32_t *scratch)
{
    if (n <= INSERTION_MAX) {
        insertion_sort(tasks, n, weight);
        return;
    }
    size_t half = n / 2;
    sort_by_weight(tasks, half, weight, scratch);
    sort_by_weight(tasks + half, n - half, weight, scratch);
    memcpy(scratch, tasks, half * sizeof(*tasks));
    size_t left = 0;
    size_t right = half;
    for (size_t at = 0; left < half; at++) {
        bool take_right = right < n && weight[tasks[right]] < weight[scratch[left]];
        tasks[at] = take_right ? tasks[right++] : scratch[left++];
    }
}

static dk_status list_into_scratch(struct walk *walk, uint32_t task)
{
    walk->scratch.count = 0;
    walk->culprit = task;
    return walk->graph.list_dependencies(walk->graph.self, task, &walk->scratch);
}

/* Pushes the dependencies, so that the one to run first is on top. */
static dk_status open_task(struct walk *walk, uint32_t task)
{
    DK_TRY(list_into_scratch(walk, task));
    walk->visit[task] = OPEN;
    uint32_t *needed = walk->scratch.data;
    size_t first = walk->stack.count;
    for (size_t i = walk->scratch.count; i-- > 0;) {
        if (needed[i] == TASK_OUTSIDE || walk->visit[needed[i]] == DONE)
            continue;
        if (walk->visit[needed[i]] == OPEN) {
            walk->culprit = needed[i];
            return DK_ECYCLE;
        }
        DK_TRY(push_task(&walk->stack, needed[i]));
    }
    if (walk->by_weight)
        sort_by_weight((uint32_t *)walk->stack.data + first, walk->stack.count - first,
                       walk->weight, needed);
    return DK_OK;
}

/* Results held at once: while the k-th dependency is computed, those before it are held. */
static dk_status weigh_task(struct walk *walk, uint32_t task)
{
    DK_TRY(list_into_scratch(walk, task));
    const uint32_t *needed = walk->scratch.data;
    uint32_t count = (uint32_t)walk->scratch.count;
    uint32_t heaviest = 0;
    uint32_t second = 0;
    uint32_t last = UINT32_MAX;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t weight = needed[i] == TASK_OUTSIDE ? 1 : walk->weight[needed[i]];
        if (weight > last)
            walk->order_matters = true;
        last = weight;
        if (weight > heaviest) {
            second = heaviest;
            heaviest = weight;
        } else if (weight > second) {
            second = weight;
        }
    }
    uint32_t held = second + 1 > count ? second + 1 : count;
    walk->weight[task] = heaviest > held ? heaviest : held;
    return DK_OK;
}

static dk_status visit_from(struct walk *walk, uint32_t wanted)
{
    DK_TRY(push_task(&walk->stack, wanted));
    while (walk->stack.count) {
        uint32_t task = ((const uint32_t *)walk->stack.data)[walk->stack.count - 1];
        if (walk->visit[task] == UNSEEN) {
            DK_TRY(open_task(walk, task));
            continue;
        }
        walk->stack.count--;
        if (walk->visit[task] == DONE)
            continue;
        walk->visit[task] = DONE;
        if (!walk->by_weight)
            DK_TRY(weigh_task(walk, task));
        DK_TRY(push_task(walk->order, task));
    }
    return DK_OK;
}

static dk_status visit_all(struct walk *walk, const uint32_t *wanted, size_t nwanted)
{
    for (size_t i = 0; i < nwanted; i++)
        if (wanted[i] != TASK_OUTSIDE)
            DK_TRY(visit_from(walk, wanted[i]));
    return DK_OK;
}

/* The first walk weighs. There is a second one only if another order holds fewer results. */
static dk_status walk_twice(struct walk *walk, const uint32_t *wanted, size_t nwanted)
{
    size_t before = walk->order->count;
    DK_TRY(visit_all(walk, wanted, nwanted));
    if (!walk->order_matters)
        return DK_OK;
    memset(walk->visit, UNSEEN, walk->graph.ntasks);
    walk->order->count = before;
    walk->by_weight = true;
    return visit_all(walk, wanted, nwanted);
}

dk_status task_order(struct numbered_graph graph, const uint32_t *wanted, size_t nwanted,
                     struct vector *order, uint32_t *culprit)
{
    struct memory *memory = order->memory;
    struct walk walk = {.graph = graph, .order = order};
    vector_init(&walk.stack, memory, sizeof(uint32_t));
    vector_init(&walk.scratch, memory, sizeof(uint32_t));
    walk.visit = memory_calloc(memory, graph.ntasks);
    walk.weight = memory_alloc(memory, graph.ntasks * sizeof(*walk.weight));
    dk_status status = walk.visit && walk.weight ? walk_twice(&walk, wanted, nwanted) : DK_ENOMEM;
    *culprit = walk.culprit;
    vector_deinit(&walk.scratch);
    vector_deinit(&walk.stack);
    memory_free(memory, walk.weight, graph.ntasks * sizeof(*walk.weight));
    memory_free(memory, walk.visit, graph.ntasks);
    return status;
}
