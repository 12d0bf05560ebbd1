/* Joins: how their rows are told, and what their tasks are told.
 *
 * Of a join that keeps the order of one side, that side is ours: its partitions stay as they are,
 * and each finds its rows in theirs, the whole other side, of which one task makes an index. The
 * rows of an outer join are sorted by their keys, so both sides are shuffled (shuffle_join.h). */
#ifndef FRAME_OPS_JOIN_JOIN_H
#define FRAME_OPS_JOIN_JOIN_H

#include "frame/ops/operator.h"

/* The inputs of the operator are the left and the right side; places that are NOT_OF_INPUT for both
 * are the indicator column. Where partitions are paired by their divisions, its `numbers` are the
 * first and last partition of the build side that each one of the probe side can match. A range
 * join has one number instead, the conditions on its keys (column/kernels/join/range_table.h). */

/* A join as the optimizer sees it. */
struct join {
    enum join_how how;
    enum join_labels labels;
    int32_t probe;         /* the input whose order the rows keep; the other is the build side */
    bool validates;        /* duplicate keys are an error */
    bool is_shuffled;      /* else the build side is broadcast */
    bool has_ranges;       /* partitions are paired by their divisions */
    bool only_tests_keys;  /* a semi-join or an anti-join */
    unsigned inequalities; /* the conditions of a range join; 0: its keys are equal */
    int32_t nkeys;
    const struct col *const *keys[2]; /* of each input; pairs have the same type */
};

/* `regroup` is of kind OPERATOR_JOIN. */
struct join join_of(const struct regroup *regroup);
/* The probe side of a pipelined join; -1 for any other operator, or for NULL. */
int32_t join_pipelined_input(const struct regroup *regroup);

/* Whether the rows are those of a join with `may_spread`. */
bool join_may_spread(const struct rowset *rows);
/* How many pieces a join by divisions or a sorted join makes of each partition that it was built
 * with. They are its `ntasks`, and the divisions are then its `table`. 1 for all other joins. */
int32_t join_pieces_each(const struct regroup *regroup);

/* A probe side of no more partitions may be the small one; only its rows tell. It is if the build
 * side has so many rows for each of them. */
#define FEW_PARTITIONS 4
#define FEW_TIMES      4

/* A plan is a text: the kind of the join, the labels, and where each column is from. Each table has
 * a key, and then the columns that are taken, in this order. */
#define PLAN_INNER 'i'
#define PLAN_KEEP  'k'
#define PLAN_SEMI  's'
#define PLAN_ANTI  'a'
#define PLAN_OUTER 'o' /* only of sorted tables */
/* Labels and columns. */
#define FROM_OURS   'o'
#define FROM_THEIRS 't'
#define FROM_BOTH   'b' /* of ours where there is such a row */
#define FROM_NONE   '-' /* labels: none */
/* The column that tells where rows are from, ours being the left or the right side. */
#define TELLS_LEFT  'l'
#define TELLS_RIGHT 'r'

/* The plan of a job, whose operator has the parameters of a join.
 * Ownership: the caller's. */
dk_status join_plan(const struct regroup_job *job, dk_value *out) DK_NODISCARD;

/* Adds the tasks of all partitions that a join was built with, and of their pieces. */
typedef dk_status join_adder(struct regroup_job *job, dk_value plan);
/* The `emit` of a join, which also numbers its rows. */
dk_status join_emit(struct regroup_job *job, join_adder *add) DK_NODISCARD;
/* Adds the numbers of probe_pieces.h as arguments. */
dk_status join_push_piece_sizes(struct regroup_job *job) DK_NODISCARD;

void join_explain(const struct regroup *regroup, struct text *text);
bool join_numbers_rows(const struct regroup *regroup);
struct token join_token(const struct regroup *regroup);

extern const struct row_operator join_operator;
/* Gives one row with the runtime filter of its one key. (key_filter.c) */
extern const struct row_operator key_filter_operator;

#endif
