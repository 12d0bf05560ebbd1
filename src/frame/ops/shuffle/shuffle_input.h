/* The reduce side of a shuffle: a task reads its shards, wherever they are. */
#ifndef FRAME_OPS_SHUFFLE_SHUFFLE_INPUT_H
#define FRAME_OPS_SHUFFLE_SHUFFLE_INPUT_H

#include "column/table.h"
#include "graph/shards.h"

/* Borrows the task's arguments. */
struct shuffle_input {
    dk_task *task;
    int64_t nmaps;
    const dk_value *outputs;   /* NULL: they are elsewhere, */
    const dk_table *locations; /* and this says where */
    const int64_t *totals;     /* the rows before each bucket; NULL: there is no directory */
    int64_t nbuckets;          /* of `totals` */
};

/* Whether the arguments are one directory, or slices of map outputs. */
bool shuffle_input_open(dk_task *task, const dk_value *args, size_t nargs,
                        struct shuffle_input *out);

/* The buckets [from, to) of all outputs. */
static inline struct shard_range shuffle_buckets(const struct shuffle_input *input, int64_t from,
                                                 int64_t to)
{
    return (struct shard_range){from, to, 0, input->nmaps};
}

/* The rows of all buckets before one that was read. */
int64_t shuffle_rows_before(const struct shuffle_input *input, int64_t bucket);

/* Writes the shards as a bytes value for each map output. A store gives those of all as the first,
 * and leaves the others as they are. */
dk_status shuffle_read_bytes(const struct shuffle_input *input, const struct shard_range *range,
                             dk_value *out, dk_error *err) DK_NODISCARD;
/* Appends the tables of the shards to `tables`, a vector of dk_value, in the order of their map
 * tasks. If it would stay empty, it gets tables without rows, for the schema and the categories.
 * Errors: DK_ETYPE (there are no such buckets), DK_EPARSE, DK_EIO, DK_ECANCELED, DK_ENOMEM. */
dk_status shuffle_read(const struct shuffle_input *input, struct shard_range range,
                       struct vector *tables, dk_error *err) DK_NODISCARD;

/* Every `step`-th of `count` tables from the first on, as one. Only tables with rows or categories
 * count, unless none has any.   Errors: DK_ETYPE (they are not alike), DK_ENOMEM. */
dk_status concat_shards(const dk_value *tables, size_t count, size_t step, dk_table **out,
                        dk_error *err) DK_NODISCARD;
/* Frees a vector of dk_value. */
void drop_values(struct vector *values);

#endif
