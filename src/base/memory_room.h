/* When results leave memory, so that tasks find room there. */
#ifndef BASE_MEMORY_ROOM_H
#define BASE_MEMORY_ROOM_H

#include "base/memory.h"

/* Tasks get half of a budget, of a large one not more than this. */
#define ROOM_OF_TASKS ((long long)1 << 30)

/* Whether results should go to disk. If they stayed until nothing is left of the budget, what tasks
 * need for a moment would be there instead. */
static inline bool memory_wants_room(const struct memory *memory)
{
    long long budget = atomic_load_explicit(&memory->budget, memory_order_relaxed);
    long long room = budget / 2 < ROOM_OF_TASKS ? budget / 2 : ROOM_OF_TASKS;
    long long now = atomic_load_explicit(&memory->current, memory_order_relaxed);
    return memory_is_short(memory) || now > budget - room;
}

/* The bytes of freed blocks that are kept for others. */
static inline long long memory_unused(const struct memory *memory)
{
    return atomic_load_explicit(&memory->bulk.unused, memory_order_relaxed);
}

#endif
