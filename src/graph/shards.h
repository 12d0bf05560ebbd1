/* The results of the map tasks of a shuffle, and how reducers get at them.
 *
 * A *map output* is a bytes value with one *shard* for each bucket, next to each other. The shards
 * of neighbouring buckets, or those of one bucket from several outputs, can be concatenated.
 *
 *     first bucket, count | count + 1 times: offset, rows before | shards          int64, native
 *
 * A *barrier* task takes all outputs of a shuffle and gives their *directory*, which is a list. It
 * begins with a table of the rows before each bucket, summed over all outputs. Then follow either
 * the outputs themselves, or a table of their locations: the key of each, and the address of a
 * worker that holds it. cdask's scheduler and workers make the second form, so that a shard crosses
 * the network once, from its map task to its reducer (core/scheduler/barriers.h). */
#ifndef GRAPH_SHARDS_H
#define GRAPH_SHARDS_H

#include "graph/task.h"

#define BARRIER_TASK "frame.barrier"
/* Of map tasks that may give other rows when they run again. */
#define RESTARTING_BARRIER_TASK "frame.barrier.restarting"

/* The columns of a table of locations, both strings. */
enum { LOCATION_KEY, LOCATION_HOLDER, LOCATION_NCOLUMNS };

/* A map output, borrowed from its value. */
struct map_output {
    int64_t first;
    int64_t count;
    const char *entries;
    const char *shards;
    size_t nbytes; /* of `shards` */
};

/* False: the value is none. */
bool map_output_read(dk_value value, struct map_output *out);
/* The shards of the buckets [from, to). False: it does not have them, or is damaged. */
bool map_output_range(const struct map_output *output, int64_t from, int64_t to, const char **data,
                      size_t *nbytes);
/* `bucket` is one of its own, or the one after its last. */
int64_t map_output_rows_before(const struct map_output *output, int64_t bucket);
/* Adds the rows before each of its buckets, and all its rows, to `totals[count + 1]`. */
void map_output_add_rows(const struct map_output *output, int64_t *totals);

/* Fills a new map output, bucket by bucket. */
struct map_output_writer {
    char *entry;
    char *shards;
    char *at; /* where the next bytes of the current shard belong */
};

/* `*out` is the caller's, and has room for `nbytes` of shards.   Errors: DK_ENOMEM. */
dk_status map_output_new(struct memory *memory, int64_t first, int64_t count, size_t nbytes,
                         struct map_output_writer *writer, dk_value *out) DK_NODISCARD;
/* Called before each shard, and after the last. */
void map_output_mark(struct map_output_writer *writer, int64_t rows_before);

/* A bytes value that lies within `whole` and keeps it.   Errors: DK_ENOMEM. */
dk_status bytes_within(struct memory *memory, dk_value whole, const char *data, size_t nbytes,
                       dk_value *out) DK_NODISCARD;

/* Makes a directory of `totals[nbuckets + 1]` and the items after them, which it borrows.
 * Errors: DK_ENOMEM. */
dk_status directory_new(struct memory *memory, const int64_t *totals, int64_t nbuckets,
                        const dk_value *items, size_t nitems, dk_value *out) DK_NODISCARD;

/* The buckets [from, to) of `nmaps` outputs from `first_map` on. */
struct shard_range {
    int64_t from;
    int64_t to;
    int64_t first_map;
    int64_t nmaps;
};

/* What a worker offers the tasks that it runs. */
struct shard_reader {
    /* Writes a bytes value for each output of `range`, or none on failure. Blocks. */
    dk_status (*read)(void *self, dk_task *task, const dk_table *locations,
                      const struct shard_range *range, dk_value *out, dk_error *err);
    void *self;
};

#endif
