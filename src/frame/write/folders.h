/* The rows of a partition, split into the Hive folders of the plan's keys. */
#ifndef FRAME_WRITE_FOLDERS_H
#define FRAME_WRITE_FOLDERS_H

#include "frame/write/tasks.h"

/* `rows` lack the keys. `folder` is relative, such as "year=2024/". */
typedef dk_status folder_writer(void *self, dk_table *rows, const char *folder, dk_error *err);

/* Whether the last columns of `table` are the plan's keys.   Errors: DK_ETYPE. */
dk_status folders_check_keys(const struct write_plan *plan, const dk_table *table,
                             dk_error *err) DK_NODISCARD;
const struct view *folders_key(const struct write_plan *plan, const dk_table *table, size_t key);
/* Calls `write` for each folder that gets rows.
 * Errors: those of `write` and hive_put_folder(), DK_EOVERFLOW, DK_ENOMEM. */
dk_status folders_write(struct write_job *job, dk_table *table, folder_writer *write, void *self,
                        dk_error *err) DK_NODISCARD;

/* The type that a column has as a key. */
dk_type folders_key_type(const struct col *key);

/* Whether a key of this type may come as the strings that name its folders. */
bool folders_may_spell(dk_type type);

#endif
