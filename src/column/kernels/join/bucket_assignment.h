/* Which rows each task of a shuffle join takes, once the real sizes of the buckets are known.
 *
 * Tasks get consecutive buckets with about equal work. A skewed bucket gets several tasks, each
 * with some rows of one side and all rows of the other. Buckets that give no rows go to no task. */
#ifndef KERNELS_BUCKET_ASSIGNMENT_H
#define KERNELS_BUCKET_ASSIGNMENT_H

#include "base/vector.h"
#include "column/kernels/join/join.h"

#define BUCKETS_PER_JOIN_TASK 2

enum { SIDE_PROBE, SIDE_BUILD };

struct bucket_sizes {
    enum join_kind kind; /* JOIN_OUTER needs `ordinals` */
    int64_t nbuckets;
    /* Of the bounds between the buckets (bucket_bounds.h). The tasks' results are then in the order
     * of the join.   NULL: the buckets are those of a hash. */
    const int64_t *ordinals;
    /* Of each side: */
    const int64_t *totals[2]; /* the rows before each bucket, and all rows */
    double widths[2];         /* the work for one row */
    bool is_unique[2];        /* tasks have to see it if a key repeats */
};

/* A row among those that one map task has put into a bucket. */
struct shard_row {
    int64_t map;
    int64_t row;
};

/* The rows of one side of a bucket from `first` to `last`, both included. */
struct bucket_cut {
    int64_t is_cut; /* 0: all rows */
    struct shard_row first;
    struct shard_row last;
};

/* A task joins the buckets [from, to). A cell that cuts a side has one bucket. */
struct join_cell {
    int64_t task;
    int64_t from;
    int64_t to;
    struct bucket_cut cuts[2];
};

/* The rows that go into the join of one key, or that come out if they are more. */
double work_of_key(enum join_kind kind, double nleft, double nright);

/* Appends cells in the order of tasks and buckets. Their cuts count rows as if one map task had
 * given all.   Errors: DK_ENOMEM. */
dk_status assign_buckets(const struct bucket_sizes *sizes, int64_t ntasks,
                         struct vector *cells) DK_NODISCARD;
/* Tells a cut how many rows a map task has given its bucket. Called for the maps in their order. */
void bucket_cut_locate(struct bucket_cut *cut, int64_t map, int64_t nrows);
/* Moves located cuts to the ends of shards, and removes the cells that become empty. */
void round_cuts_to_shards(struct vector *cells);
/* Narrows [*start, *stop), the rows of a cell in the output of `map`, to those of its cut. */
void bucket_cut_narrow(const struct bucket_cut *cut, int64_t map, int64_t *start, int64_t *stop);

#endif
