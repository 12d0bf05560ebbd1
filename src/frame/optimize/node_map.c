#include "frame/optimize/node_map.h"

struct node_map_entry {
    const void *node; /* NULL: free */
    uint64_t number;
    const void *value;
};

void node_map_init(struct node_map *map, struct memory *memory)
{
    *map = (struct node_map){.memory = memory};
}

void node_map_deinit(struct node_map *map)
{
    memory_free(map->memory, map->entries, map->capacity * sizeof(*map->entries));
    node_map_init(map, map->memory);
}

static struct node_map_entry *find_entry(const struct node_map *map, const void *node,
                                         uint64_t number)
{
    uint64_t hash = ((uint64_t)(uintptr_t)node + number * 0x10001) * 0x9e3779b97f4a7c15;
    for (size_t i = (size_t)(hash >> 32);; i++) {
        struct node_map_entry *entry = &map->entries[i & (map->capacity - 1)];
        if (!entry->node || (entry->node == node && entry->number == number))
            return entry;
    }
}

const void *node_map_get(const struct node_map *map, const void *node, uint64_t number)
{
    return map->count ? find_entry(map, node, number)->value : NULL;
}

static dk_status grow_map(struct node_map *map)
{
    struct node_map grown = *map;
    grown.capacity = map->capacity ? 4 * map->capacity : 64;
    grown.entries = memory_calloc(map->memory, grown.capacity * sizeof(*grown.entries));
    if (!grown.entries)
        return DK_ENOMEM;
    for (size_t i = 0; i < map->capacity; i++) {
        const struct node_map_entry *entry = &map->entries[i];
        if (entry->node)
            *find_entry(&grown, entry->node, entry->number) = *entry;
    }
    node_map_deinit(map);
    *map = grown;
    return DK_OK;
}

dk_status node_map_put(struct node_map *map, const void *node, uint64_t number, const void *value)
{
    if (2 * map->count >= map->capacity)
        DK_TRY(grow_map(map));
    struct node_map_entry *entry = find_entry(map, node, number);
    map->count += !entry->node;
    *entry = (struct node_map_entry){node, number, value};
    return DK_OK;
}
