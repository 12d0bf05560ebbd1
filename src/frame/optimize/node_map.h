/* A hash map from a node and a number to a pointer. Nodes are interned, so their address identifies
 * them. */
#ifndef FRAME_OPTIMIZE_NODE_MAP_H
#define FRAME_OPTIMIZE_NODE_MAP_H

#include "base/error.h"
#include "base/memory.h"

struct node_map_entry;

struct node_map {
    struct memory *memory;
    struct node_map_entry *entries;
    size_t capacity; /* 0, or a power of two */
    size_t count;
};

void node_map_init(struct node_map *map, struct memory *memory);
/* Leaves an empty map, which may be used again. */
void node_map_deinit(struct node_map *map);
/* NULL: there is no such entry. */
const void *node_map_get(const struct node_map *map, const void *node, uint64_t number);
/* Adds or replaces an entry.   Errors: DK_ENOMEM. */
dk_status node_map_put(struct node_map *map, const void *node, uint64_t number,
                       const void *value) DK_NODISCARD;

#endif
