/* Cuts each partition of a join's probe side into pieces that have about equally many matches. The
 * number of pieces is planned, and the rows fill as few of them as their real matches need. */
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

/* frame.match_bounds(numbers..., table, build side) -> a table of the first row of each piece, and
 * the number of rows */
dk_status find_match_bounds(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err) DK_NODISCARD;
/* frame.probe_piece(piece, bounds, table) -> its rows, without the key */
dk_status take_probe_piece(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err) DK_NODISCARD;

#endif
