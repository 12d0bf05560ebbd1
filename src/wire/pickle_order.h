/* In which order the tasks of a graph can be handed on, so that each comes after what it needs and
 * few results are held at once (base/task_order.h).
 *
 * Thread: any. */
#ifndef WIRE_PICKLE_ORDER_H
#define WIRE_PICKLE_ORDER_H

#include "wire/pickle_graph.h"

/* What has place n in the order. */
struct pickle_place {
    uint32_t task;     /* its number in the graph */
    uint32_t last_use; /* the place of the last task that needs it; its own without */
    uint32_t done;     /* 1 + the first place whose last use is this one; 0: there is none */
    uint32_t next;     /* 1 + the next one with the same last use; 0: there is none */
    bool is_wanted;
};

/* In the arena of the graph. */
struct pickle_order {
    struct pickle_place *places;
    uint32_t nplaces;
    struct wire_value *absent; /* wanted keys that no task of the graph has */
    uint32_t nabsent;
};

/* With `is_given` the tasks keep the order that they have; else those that nobody needs get no
 * place.   Errors: DK_ECYCLE (some task cannot come after all that it needs), DK_ENOMEM. */
dk_status pickle_order_make(struct pickle_order *order, const struct pickle_graph *graph,
                            const struct wire_value *wanted, uint32_t nwanted,
                            bool is_given) DK_NODISCARD;

#endif
