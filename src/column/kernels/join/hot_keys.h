/* Keys that many rows of a join have, which would fill one part of it: their rows are spread.
 *
 * What comes of such a key is cut into cells. A cell is some rows of the left side beside some of
 * the right side, in one part; each pair of rows is in one cell, so rows can be in several parts.
 * Parts and cells one after another are in the order of the join. */
#ifndef KERNELS_HOT_KEYS_H
#define KERNELS_HOT_KEYS_H

#include "column/kernels/join/join.h"
#include "column/kernels/sort/key_facts.h"

struct hot_join {
    enum join_kind kind;
    int ours;      /* the side whose rows come first in the order: 0 left, 1 right */
    int64_t nleft; /* of the partitions: those of the left side, which are the first ones */
    int64_t count; /* of all partitions */
    int64_t nparts;
};

/* The rows [from, to) of each side that have the key, counted through its partitions. */
struct hot_cell {
    int64_t key; /* its number */
    int64_t part;
    int64_t from[2];
    int64_t to[2];
};
#define HOT_CELL_NUMBERS (int64_t)(sizeof(struct hot_cell) / sizeof(int64_t))

/* Finds the keys that may be hot, in their order, as the samples of all partitions tell.
 * Ownership: `*out` is the caller's. */
dk_status hot_keys_find(const struct hot_join *join, const struct key_facts *facts,
                        struct column **out, struct memory *memory, dk_error *err) DK_NODISCARD;
/* Writes how many rows have each of the hot keys.   Errors: DK_ENOMEM. */
dk_status hot_keys_count(struct column *hot, struct column *keys, int64_t *counts) DK_NODISCARD;
/* Cuts them. counts[i * n + k] rows of partition i have key k of `n`. `*bounds` are those of the
 * parts, for keys that are not hot, and `*cells`, int64, are struct hot_cell by key and part. Hot
 * keys of which nothing comes have none.   Ownership: both are the caller's. */
dk_status hot_keys_cut(const struct hot_join *join, const struct key_facts *facts,
                       struct column *hot, const int64_t *counts, dk_table **bounds,
                       struct column **cells, dk_error *err) DK_NODISCARD;

/* How the rows of a partition are spread. */
struct hot_spread {
    struct column *hot;
    const struct hot_cell *cells;
    int64_t ncells;
    int side;
    const int64_t *firsts; /* for each key, how many rows the partitions before have */
};

/* Moves the rows with hot keys to the parts of their cells. `starts` and `*rows` are what
 * split_rows() wrote for `nparts` parts; afterwards rows can be there several times, or not at all.
 * Errors: DK_ENOMEM; DK_EPARSE (the cells are none, which only a stranger can have sent). */
dk_status hot_keys_spread(const struct hot_spread *spread, struct column *keys, int64_t nparts,
                          int64_t *starts, struct column **rows) DK_NODISCARD;

#endif
