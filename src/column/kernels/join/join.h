/* Which rows of two sides meet, by their keys.
 *
 * The keys of both sides are of one type, which is none but DK_CATEGORY. Missing ones meet one
 * another, as in pandas. */
#ifndef KERNELS_JOIN_H
#define KERNELS_JOIN_H

#include "column/column.h"

/* The rows of a side by their keys: a hash table. Its parts are columns, so that it travels as
 * tables do. */
struct join_index {
    struct column *keys;
    struct column *slots;  /* int64: pairs of a word and an entry, see join.c */
    struct column *places; /* int64; NULL: no key is there twice */
};

/* Errors: DK_ENOMEM.   Ownership: `keys` get a reference of the index's own. */
dk_status join_index_build(struct memory *memory, struct column *keys,
                           struct join_index *out) DK_NODISCARD;
void join_index_deinit(struct join_index *index);
/* False when the parts do not fit together, which only a stranger can have sent. What else may be
 * wrong with them is found when rows are joined. */
bool join_index_fits(const struct join_index *index);

/* Writes the first row with the key of each of `keys`, or -1. */
void join_index_find(const struct join_index *index, const struct view *keys, int64_t *first);
/* Whether all rows of groups are there; looks at each of them. */
bool join_index_names_rows(const struct join_index *index);
/* The rows with the same key as the one at `*first`, which are none for -1. They may point there.
 * False when the index has no such group. */
bool join_index_group(const struct join_index *index, const int64_t *first, const int64_t **rows,
                      int64_t *count);

/* Which rows are joined, in this order:
 *  JOIN_INNER  each row of ours with each that it meets
 *  JOIN_KEEP   the same, and rows of ours that meet none
 *  JOIN_SEMI   rows of ours that meet one, once
 *  JOIN_ANTI   rows of ours that meet none
 *  JOIN_OUTER  as JOIN_KEEP, and rows of theirs that meet none; only of sorted sides */
enum join_kind { JOIN_INNER, JOIN_KEEP, JOIN_SEMI, JOIN_ANTI, JOIN_OUTER };

/* Row i of a join is made of row ours[i] and row theirs[i]; -1: of none. `ours` NULL: row i is made
 * of row i of ours. */
struct joined {
    struct memory *memory;
    int64_t nrows;
    int64_t *ours;
    int64_t *theirs;
};

/* Joins rows with `keys` to those of the index.
 * Errors: DK_ENOMEM, also for more rows than there can be; `err` says how many. DK_EPARSE (the
 * index names rows that it has not got). */
dk_status join_probe(const struct join_index *index, const struct view *keys, enum join_kind kind,
                     struct joined *out, dk_error *err) DK_NODISCARD;
/* Joins two sides whose keys ascend, missing ones last. So do those of the result. */
dk_status join_sorted(struct memory *memory, struct column *ours, struct column *theirs,
                      enum join_kind kind, struct joined *out, dk_error *err) DK_NODISCARD;
/* Room for so many rows, which are not written yet.   Errors: DK_ENOMEM; `err` says how many. */
dk_status joined_init(struct joined *out, struct memory *memory, int64_t nrows,
                      dk_error *err) DK_NODISCARD;
void joined_deinit(struct joined *joined);

#endif
