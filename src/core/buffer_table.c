#include "core/buffer_table.h"

#include "base/error.h"

void buffer_table_init(struct buffer_table *table, struct memory *memory)
{
    keys_init(&table->names, memory);
    vector_init(&table->entries, memory, sizeof(struct buffer_entry));
}

static struct buffer_entry *entry_at(const struct buffer_table *table, uint32_t id)
{
    return &((struct buffer_entry *)table->entries.data)[id];
}

void buffer_table_deinit(struct buffer_table *table)
{
    for (uint32_t id = 0; id < table->entries.count; id++)
        wire_box_unref(entry_at(table, id)->box);
    vector_deinit(&table->entries);
    keys_deinit(&table->names);
}

static uint32_t find_id(const struct buffer_table *table, const struct wire_value *name)
{
    struct wire_bytes text;
    return wire_read_text(name, &text) ? keys_find(&table->names, text) : KEY_NONE;
}

struct buffer_entry *buffer_table_find(const struct buffer_table *table,
                                       const struct wire_value *name)
{
    uint32_t id = find_id(table, name);
    return id == KEY_NONE ? NULL : entry_at(table, id);
}

static dk_status add_name(struct buffer_table *table, const struct wire_value *name, uint32_t *id)
{
    struct wire_bytes text;
    bool is_new;
    if (!wire_read_text(name, &text) || !text.nbytes)
        return DK_EPARSE;
    DK_TRY(keys_add(&table->names, text, id, &is_new));
    if (*id < table->entries.count || vector_push(&table->entries))
        return DK_OK;
    keys_remove(&table->names, *id);
    return DK_ENOMEM;
}

dk_status buffer_table_add(struct buffer_table *table, const struct wire_value *name,
                           struct wire_box *box)
{
    uint32_t id = 0;
    dk_status status = box ? add_name(table, name, &id) : DK_ENOMEM;
    if (status == DK_OK && entry_at(table, id)->nusers++ == 0)
        entry_at(table, id)->box = box;
    else
        wire_box_unref(box);
    return status;
}

void buffer_table_release(struct buffer_table *table, const struct wire_value *name)
{
    uint32_t id = find_id(table, name);
    if (id == KEY_NONE || --entry_at(table, id)->nusers)
        return;
    struct wire_box *box = entry_at(table, id)->box;
    *entry_at(table, id) = (struct buffer_entry){0};
    keys_remove(&table->names, id);
    wire_box_unref(box);
}

bool buffer_table_hold_all(struct buffer_table *table, const struct wire_value *names)
{
    if (names->kind != WIRE_ARRAY)
        return false;
    for (uint32_t i = 0; i < names->count; i++)
        if (find_id(table, &names->as.items[i]) == KEY_NONE)
            return false;
    for (uint32_t i = 0; i < names->count; i++)
        entry_at(table, find_id(table, &names->as.items[i]))->nusers++;
    return true;
}

void buffer_table_release_all(struct buffer_table *table, const struct wire_value *names)
{
    for (uint32_t i = 0; i < names->count; i++)
        buffer_table_release(table, &names->as.items[i]);
}
