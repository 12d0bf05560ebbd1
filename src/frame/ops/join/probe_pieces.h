/* Cuts each partition of a join's probe side into pieces that have about equally many matches. The
 * number of pieces is planned, and the rows fill as few of them as their real matches need.
 *
 * Joins by divisions and sorted joins make such pieces in their own tasks (join_pieces_each()). */
#ifndef FRAME_OPS_JOIN_PROBE_PIECES_H
#define FRAME_OPS_JOIN_PROBE_PIECES_H

#include "frame/ops/operator.h"
#include "graph/task.h"

/* Its inputs are the probe side, and the key of the build side. */
extern const struct row_operator probe_pieces_operator;

/* Its numbers. */
enum {
    PROBE_NPIECES,       /* of each partition */
    PROBE_PIECE_MATCHES, /* that fill a piece; 0: all pieces are used */
    PROBE_NNUMBERS
};

/* How many pieces so many matches fill. `args` begin with those numbers.   0: they do not. */
int64_t count_used_pieces(const dk_value *args, double nmatches);

/* frame.match_bounds(numbers..., table, build side) -> a table of the first row of each piece, and
 * the number of rows */
dk_status find_match_bounds(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err) DK_NODISCARD;
/* frame.probe_piece(piece, bounds, table) -> its rows, without the key */
dk_status take_probe_piece(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err) DK_NODISCARD;
/* frame.join_piece(piece, bounds, table, plan, build side, ...) -> frame.join() of its rows */
dk_status join_probe_piece(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err) DK_NODISCARD;

/* ---- of sorted joins, which can also end a piece within the matches of a row (join_tasks.c) ----
 */

/* frame.count_sorted(plan, table, others) -> how many rows frame.join_sorted() gives */
dk_status count_sorted_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err) DK_NODISCARD;
/* frame.sorted_piece(numbers..., piece, that count, plan, table, others, ...) -> its rows */
dk_status join_sorted_piece(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err) DK_NODISCARD;

#endif
