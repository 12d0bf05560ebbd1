/* The join of two sides that are both shuffled by their keys.
 *
 * 1. Map tasks put rows into buckets: by hash, or by ranges of the key for a sorted result.
 * 2. One task assigns the buckets by their real sizes (column/kernels/join/bucket_assignment.h).
 * 3. Each join task gets the rows of its *share*. It fetches them if the shuffle has a directory.
 *    Otherwise map tasks only count at first, and route their rows once there is an assignment.
 *
 * Arguments that come in pairs are those of the probe side and of the build side. */
#ifndef FRAME_OPS_JOIN_SHUFFLE_JOIN_H
#define FRAME_OPS_JOIN_SHUFFLE_JOIN_H

#include "column/kernels/join/bucket_assignment.h"
#include "column/kernels/sort/split.h"
#include "frame/ops/operator.h"
#include "graph/task.h"

/* It needs a directory, and does no outer joins. */
extern const struct row_operator hash_shuffle_join_operator;
/* Its inputs have the key twice, since sorting takes one away. */
extern const struct row_operator range_shuffle_join_operator;

/* ---- 1. buckets (shuffle_join_map.c) ---- */

/* A map output ends with a shard without rows, for the schema and the categories, and with one
 * that has its *counts*: their number, then each bucket that has rows and how many, all int64. */
enum { SCHEMA_SHARD, COUNTS_SHARD, NEXTRA_SHARDS };

enum join_side_flag {
    SIDE_KEEPS_INDEX = 1,
    SIDE_DISTINCT_KEYS = 2, /* one row of each key is enough */
    SIDE_FLAGS_END = 4
};

/* frame.join_bounds(kind, ntasks, left stride, right stride, nleft, facts...) -> the bounds of the
 * buckets. The first `nleft` facts are of the left side. Each stands for `stride` partitions. */
dk_status choose_join_bounds(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                             dk_error *err) DK_NODISCARD;
/* Borrows from such a result. False: it is none. */
bool join_bounds_read(dk_value value, struct bounds *out);

/* frame.shard_join(buckets, nkeys, flags, map, table) -> a map output. `buckets` are bounds, or how
 * many a hash has. The table may come as by regroup_push_pass(). */
dk_status shard_join_side(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err) DK_NODISCARD;
/* frame.count_buckets(bounds, table) -> its counts. Bounds without ordinals need none, so the table
 * may then be null. */
dk_status count_join_buckets(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                             dk_error *err) DK_NODISCARD;
/* frame.route_join(bounds, assignment, side, labels, ntasks, width, map, table) -> as frame.split()
 */
dk_status route_join_side(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err) DK_NODISCARD;

/* ---- 2. the assignment (shuffle_join_assign.c) ---- */

/* The arguments of frame.assign_buckets(). */
enum {
    ASSIGN_BUCKETS, /* as for frame.shard_join() */
    ASSIGN_KIND,
    ASSIGN_NTASKS,
    ASSIGN_WIDTHS,                        /* a pair */
    ASSIGN_IS_UNIQUE = ASSIGN_WIDTHS + 2, /* a pair */
    ASSIGN_NPROBE = ASSIGN_IS_UNIQUE + 2, /* how many sources are of the probe side */
    ASSIGN_SOURCES /* of each side: its directory, or the counts of all maps */
};

/* frame.assign_buckets(...) -> an assignment. It is null if task i takes bucket i. */
dk_status assign_join_buckets(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                              dk_error *err) DK_NODISCARD;

struct assignment {
    const struct join_cell *cells;
    int64_t count;
};

/* Borrows from an assignment that is not null. False: it is none for so many buckets. */
bool assignment_read(dk_value value, int64_t nbuckets, struct assignment *out);

/* ---- 3. tasks that fetch their shares (shuffle_join_reduce.c) ---- */

/* The arguments of frame.join_share(). The results of checks may follow. */
enum {
    SHARE_NUMBER,
    SHARE_ASSIGNMENT,
    SHARE_DIRECTORIES, /* a pair */
    SHARE_PLAN = SHARE_DIRECTORIES + 2,
    SHARE_NKEYS, /* of a hash join; 0: both sides are sorted and merged */
    SHARE_PROBE_IS_LEFT,
    SHARE_IS_UNIQUE, /* a pair, which a hash join checks */
    SHARE_NARGS = SHARE_IS_UNIQUE + 2
};

/* frame.join_share(...) -> the joined rows */
dk_status join_share(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err) DK_NODISCARD;
/* frame.sort_share(number, assignment, directory, side) -> the sorted rows of that side */
dk_status sort_share(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err) DK_NODISCARD;
/* frame.check_shares(number, assignment, directory, side, is_left, count) -> frame.once() of that
 * side of `count` shares from `number` on */
dk_status check_shares(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err) DK_NODISCARD;

#endif
