#include "node/client/answer.h"

#include "base/error.h"
#include "graph/context.h"
#include "graph/value_items.h"
#include "payload/value.h"
#include "wire/unpack.h"

struct container {
    dk_context *dk;
    const struct wire_value *from;
    dk_error *err;
};

static dk_status read_item(void *self, size_t index, dk_value *out)
{
    const struct container *array = self;
    return answer_value(array->dk, &array->from->as.items[index], out, array->err);
}

static dk_status read_key_or_value(void *self, size_t index, dk_value *out)
{
    const struct container *map = self;
    const struct wire_entry *entry = &map->from->as.entries[index / 2];
    return answer_value(map->dk, index % 2 ? &entry->value : &entry->key, out, map->err);
}

static dk_status read_pair(void *self, size_t index, dk_value *out)
{
    const struct container *map = self;
    const struct wire_entry *entry = &map->from->as.entries[index];
    struct wire_value pair = wire_array((struct wire_value[]){entry->key, entry->value}, 2);
    return answer_value(map->dk, &pair, out, map->err);
}

static bool has_text_keys(const struct wire_value *map)
{
    for (uint32_t i = 0; i < map->count; i++)
        if (map->as.entries[i].key.kind != WIRE_TEXT)
            return false;
    return true;
}

dk_status answer_value(dk_context *dk, const struct wire_value *from, dk_value *out, dk_error *err)
{
    struct container container = {dk, from, err};
    bool is_map = from->kind == WIRE_MAP;
    if (!is_map && from->kind != WIRE_ARRAY && from->kind != WIRE_SET)
        return payload_unpack_value(dk, from, NULL, out, err);
    if (is_map && has_text_keys(from)) {
        struct item_source entries = {read_key_or_value, &container, 2 * (size_t)from->count};
        return value_collect(dk->memory, DK_KIND_MAP, entries, out, err);
    }
    struct item_source items = {is_map ? read_pair : read_item, &container, from->count};
    return value_collect(dk->memory, DK_KIND_LIST, items, out, err);
}

/* A key's bytes are msgpack. */
dk_status key_value(dk_context *dk, struct wire_bytes key, dk_value *out)
{
    struct arena arena;
    struct wire_value unpacked;
    arena_init(&arena, dk->memory);
    dk_status status = wire_unpack(&arena, key, &unpacked, NULL);
    if (status == DK_OK)
        status = answer_value(dk, &unpacked, out, NULL);
    arena_deinit(&arena);
    return status;
}
