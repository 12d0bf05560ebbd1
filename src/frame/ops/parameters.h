/* The parameters of the relational operators, which the optimizer reads and rewrites. A
 * `struct regroup` holds those of its operator. */
#ifndef FRAME_OPS_PARAMETERS_H
#define FRAME_OPS_PARAMETERS_H

#include <cdask/distinct.h>

#include "column/kernels/sort/ordering.h"

enum join_how {
    HOW_INNER,
    HOW_LEFT,
    HOW_RIGHT,
    HOW_OUTER,
    HOW_LEFT_SEMI,
    HOW_LEFT_ANTI,
    HOW_RIGHT_ANTI,
    HOW_COUNT
};

/* The index of a join's result. */
enum join_labels {
    LABELS_NUMBERS, /* from 0, over all partitions */
    LABELS_LEFT,    /* the index value of the left row */
    LABELS_RIGHT,
    LABELS_KEY
};

/* The size of a join's output on a cluster (optimize/join_sizes.c). All zero: it is not planned. */
struct join_output {
    int64_t task_nrows; /* that fill a task */
    /* Of a join that may multiply rows: */
    int32_t ntasks;
    int64_t nrows;   /* 0: statistics do not show that it does */
    bool may_spread; /* over more partitions than it was built with */
};

struct join_parameters {
    enum join_how how;
    enum join_labels labels;
    bool is_unique[2]; /* a duplicate key on the left or right side is an error */
    bool is_lookup;    /* each left row gives one row, so the result is beside the left side */
    bool is_shuffled;  /* else the build side is broadcast */
    bool is_pipelined; /* it probes in the pass of its probe side, and has no tables of its own */
    struct join_output output;
    /* The most that a build side may take which is a stage (plan/stages.h); 0: it is none. */
    int64_t stage_nbytes;
    /* The tasks of a join by hash. Of a join by divisions or a sorted join, those that divide
     * each partition; 0: it stays whole. */
    int32_t ntasks;
    int32_t widths[2]; /* of a join by hash: the estimated bytes of a left and a right row */
};

struct sort_parameters {
    struct ordering ordering;
    bool ignores_index;
    bool keeps_groups; /* rows with equal keys end in one partition */
};

struct top_k_parameters {
    struct ordering ordering;
    int64_t limit;
    dk_keep keep; /* which of equal rows */
    bool ignores_index;
};

struct limit_parameters {
    int64_t nrows;
    int32_t npartitions; /* the first ones of the input, which have the rows; INT32_MAX: all */
    bool stops_early;    /* the pass of the input may end with `nrows` rows of each partition */
};

struct distinct_parameters {
    dk_keep keep;
    int32_t count_column; /* of the result: how many rows each stands for; -1: none */
    bool ignores_index;
    /* Of partitioned distinct rows: */
    bool keeps_order; /* by a second shuffle */
    int32_t nbuckets;
};

struct group_key_parameters {
    bool is_row_key;    /* the index is its columns as one (row_key.h); else it has one column */
    bool keeps_missing; /* else rows with a null in it belong to no group */
};

struct concat_parameters {
    bool ignores_index;
    bool has_index_column; /* the key of each input is its new index */
};

struct quantile_parameters {
    double part; /* from 0 to 1 */
    bool is_median;
};

#endif
