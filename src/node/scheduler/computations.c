/* What has been computed: a computation is all that clients ask for until nothing is left to do.
 *
 * Source: distributed.scheduler.Computation. */
#include "base/time.h"
#include "node/scheduler/asking.h"

#define NKEPT  100 /* Dask's default */
#define NCODES 16  /* of different pieces that one has */

struct computation {
    struct list link;
    double start; /* seconds since 1970 */
    uint32_t ncodes;
    struct wire_box *codes[NCODES]; /* pickles of what the clients' programs looked like there */
};

static void drop_first(struct scheduler_node *node)
{
    struct computation *first = LIST_ENTRY(node->computations.next, struct computation, link);
    list_remove(&first->link);
    for (uint32_t i = 0; i < first->ncodes; i++)
        wire_box_unref(first->codes[i]);
    memory_free(node->memory, first, sizeof(*first));
    node->ncomputations--;
}

void scheduler_forget_computations(struct scheduler_node *node)
{
    while (!list_is_empty(&node->computations))
        drop_first(node);
}

static struct computation *add(struct scheduler_node *node)
{
    struct computation *added = memory_calloc(node->memory, sizeof(*added));
    if (!added)
        return NULL;
    if (node->ncomputations == NKEPT)
        drop_first(node);
    added->start = time_wall_s();
    list_append(&node->computations, &added->link);
    node->ncomputations++;
    return added;
}

static struct computation *current(struct scheduler_node *node)
{
    if (list_is_empty(&node->computations) || scheduler_is_idle(node))
        return add(node);
    return LIST_ENTRY(node->computations.prev, struct computation, link);
}

/* The pickle of an empty tuple, as a value of the header: clients send no code unless told to. */
static bool is_empty(const struct wire_payload *payload)
{
    static const char nothing[] = "\xc4\x04\x80\x05).";
    return memmem(payload->header.data, payload->header.nbytes, nothing, sizeof(nothing) - 1);
}

static bool has(const struct computation *computation, const struct wire_payload *payload)
{
    for (uint32_t i = 0; i < computation->ncodes; i++) {
        struct wire_bytes known = computation->codes[i]->value.as.payload->header;
        if (known.nbytes == payload->header.nbytes &&
            memcmp(known.data, payload->header.data, known.nbytes) == 0)
            return true;
    }
    return false;
}

/* Without memory there is a record less. */
void scheduler_note_computation(struct scheduler_node *node, const struct wire_value *graph)
{
    struct computation *computation = current(node);
    const struct wire_value *code = wire_find(graph, "code");
    if (!computation || computation->ncodes == NCODES || !code || code->kind != WIRE_PICKLED ||
        is_empty(code->as.payload) || has(computation, code->as.payload))
        return;
    struct wire_box *box = wire_box_new(node->memory, code);
    if (box)
        computation->codes[computation->ncodes++] = box;
}

static struct wire_value describe(struct asking *asking, const struct computation *computation)
{
    struct wire_filling map = wire_begin_map(&asking->builder, 2);
    struct wire_filling codes = wire_begin_array(&asking->builder, computation->ncodes);
    for (uint32_t i = 0; i < computation->ncodes; i++)
        wire_add(&codes, computation->codes[i]->value);
    wire_put(&map, "start", wire_float(computation->start));
    wire_put(&map, "code", wire_end_array(&codes));
    return wire_end_map(&map);
}

void scheduler_computations(void *self, struct request *request)
{
    struct asking asking;
    struct scheduler_node *node = self;
    asking_begin(&asking, node, request);
    struct wire_filling array = wire_begin_array(&asking.builder, node->ncomputations);
    LIST_EACH (at, &node->computations)
        wire_add(&array, describe(&asking, LIST_ENTRY(at, struct computation, link)));
    asking_answer(&asking, wire_end_array(&array));
}
