/* Which rows of two sides meet, by their keys.
 *
 * The keys of both sides are of one type, which is none but DK_CATEGORY. Missing ones meet one
 * another, as in pandas. */
#ifndef KERNELS_JOIN_H
#define KERNELS_JOIN_H

#include "column/kernels/join/join_table.h"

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

/* Joins the rows with `keys`, which the table accepts, to those of its build side.
 * Errors: DK_ENOMEM, also for more rows than there can be; `err` says how many. */
dk_status join_probe(const struct join_table *table, const struct view *keys, enum join_kind kind,
                     struct joined *out, dk_error *err) DK_NODISCARD;
/* Joins two sides whose keys ascend, missing ones last. So do those of the result. */
dk_status join_sorted(struct memory *memory, struct column *ours, struct column *theirs,
                      enum join_kind kind, struct joined *out, dk_error *err) DK_NODISCARD;
/* How many rows that gives; INT64_MAX: more. */
int64_t join_sorted_count(struct column *ours, struct column *theirs, enum join_kind kind);
/* Only `nrows` of them, from `first` on.   Errors: also DK_EINVAL (there are fewer). */
dk_status join_sorted_range(struct memory *memory, struct column *ours, struct column *theirs,
                            enum join_kind kind, int64_t first, int64_t nrows, struct joined *out,
                            dk_error *err) DK_NODISCARD;
/* Errors: DK_ENOMEM (a partition of so many joined rows is refused; `err` says why). */
dk_status joined_check_nrows(const struct memory *memory, int64_t nrows,
                             dk_error *err) DK_NODISCARD;
/* Room for so many rows, which are not written yet.   Errors: DK_ENOMEM; `err` says how many. */
dk_status joined_init(struct joined *out, struct memory *memory, int64_t nrows,
                      dk_error *err) DK_NODISCARD;
void joined_deinit(struct joined *joined);

#endif
