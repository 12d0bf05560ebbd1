/* The rows of a partition, grouped by the columns of partition_on. */
#ifndef FRAME_WRITE_KEY_GROUPS_H
#define FRAME_WRITE_KEY_GROUPS_H

#include "base/arena.h"
#include "base/error.h"
#include "column/table.h"

struct key_groups {
    int64_t count;
    const int64_t *rows; /* group after group, each in the order of the table */
    const int64_t *ends; /* of each group in `rows` */
};

/* Groups by the last `nkeys` columns, in the order of first rows. Missing values are a key, too.
 * The arrays live in `arena`.   Errors: DK_ENOMEM, DK_EOVERFLOW. */
dk_status key_groups_find(const dk_table *table, int32_t nkeys, struct arena *arena,
                          struct key_groups *out, dk_error *err) DK_NODISCARD;

#endif
