/* The bounds of a sort whose input or result is in pieces. Its partitions end where they would
 * without pieces, since map_partitions() pairs them with those of other plans of the same sort. */
#ifndef FRAME_OPS_SORT_PIECE_SORT_H
#define FRAME_OPS_SORT_PIECE_SORT_H

#include "frame/ops/operator.h"
#include "graph/task.h"

/* The numbers of such a sort. */
enum {
    PIECE_SORT_MODE,  /* SORT_PIECES */
    PIECE_SORT_EACH,  /* how many pieces each partition of the result has */
    PIECE_SORT_FIRSTS /* the first piece of each partition of the input, and then their number */
};

struct sampled_pieces {
    const char *order;
    int64_t nsamples;      /* of a partition */
    const int64_t *firsts; /* of each partition, and then the number of pieces */
    const dk_task_id *tables;
    const dk_task_id *facts; /* of the tables */
};

/* Adds the tasks that give what frame.facts() would of a whole partition. */
dk_status piece_facts_add(struct regroup_job *job, const struct sampled_pieces *pieces,
                          int32_t partition, dk_task_id *out) DK_NODISCARD;
/* As exchange_choose(). */
dk_status piece_sort_choose(struct regroup_job *job, const char *order,
                            dk_task_id *out) DK_NODISCARD;

/* frame.place_samples(order, partition, first piece, samples, facts of its pieces...) -> a table
 * of the ordinals, in the pieces, of the rows that frame.facts() samples from the whole partition
 */
dk_status place_samples(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err) DK_NODISCARD;
/* frame.sample_piece(order, piece, ordinals, table) -> the keys and ordinals of its sampled rows */
dk_status sample_piece(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err) DK_NODISCARD;
/* frame.unite_facts(order, facts of pieces..., their samples...) -> the facts of their partition */
dk_status unite_facts(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                      dk_error *err) DK_NODISCARD;
/* frame.refine_bounds(order, each, bounds, facts...) -> bounds that cut each of their parts into
 * `each` pieces */
dk_status refine_bounds(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err) DK_NODISCARD;

#endif
