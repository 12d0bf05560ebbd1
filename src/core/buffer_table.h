/* The large buffers of tasks (payload/task.h), by name. Tasks share them, and the last one frees
 * them. A graph has those that its tasks list:
 *
 *     {"op": "update-graph-native", "buffers": {name: payload}, "tasks": [[..., [name, ...]], ...]}
 *
 * Thread: one at a time. */
#ifndef CORE_BUFFER_TABLE_H
#define CORE_BUFFER_TABLE_H

#include "core/keys.h"
#include "wire/box.h"

/* Where a task has its list of names. */
#define TASK_PART_BUFFERS 6

struct buffer_entry {
    struct wire_box *box;
    size_t nusers;
    bool is_marked; /* for the caller */
};

struct buffer_table {
    struct keys names;
    struct vector entries; /* of struct buffer_entry, by the number of the name */
};

void buffer_table_init(struct buffer_table *table, struct memory *memory);
void buffer_table_deinit(struct buffer_table *table);

/* NULL: there is none, or `name` is no string.   Ownership: borrowed until the next addition. */
struct buffer_entry *buffer_table_find(const struct buffer_table *table,
                                       const struct wire_value *name);
/* Adds a buffer with one user, or a user to the one that has this name. *Takes* `box`, which is
 * NULL if there was no memory for it.   Errors: DK_EPARSE (`name` is no string), DK_ENOMEM. */
dk_status buffer_table_add(struct buffer_table *table, const struct wire_value *name,
                           struct wire_box *box) DK_NODISCARD;
void buffer_table_release(struct buffer_table *table, const struct wire_value *name);

/* Adds a user to each buffer of a list. False: one is unknown, and nothing has changed. */
bool buffer_table_hold_all(struct buffer_table *table, const struct wire_value *names);
void buffer_table_release_all(struct buffer_table *table, const struct wire_value *names);

#endif
