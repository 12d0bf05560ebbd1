/* Distinct rows where there are many. The keys of each table are radix-partitioned, and each
 * partition goes through a hash table of its own, so that idle threads can help. */
#ifndef FRAME_OPS_DISTINCT_HASH_DISTINCT_H
#define FRAME_OPS_DISTINCT_HASH_DISTINCT_H

#include "column/table.h"
#include "column/vec.h"
#include "graph/task.h"

/* Tables that are alike, and whose rows count as one after another. */
struct distinct_input {
    dk_table *const *tables;
    size_t ntables;
    int32_t nkeys;   /* the first columns; missing values are equal */
    int32_t counted; /* an int64 column: how many rows each stands for; -1: none */
    bool keeps_last;
};

/* The rows that are kept of one table. */
struct kept_rows {
    struct vec rows; /* int64, ascending */
    struct vec sums; /* int64: of `counted` over all rows with their key; empty without one */
};

/* Fills out[ntables], which are initialized.   Errors: DK_ENOMEM, DK_EOVERFLOW, DK_ECANCELED. */
dk_status hash_distinct(const dk_task *task, const struct distinct_input *input,
                        struct kept_rows *out) DK_NODISCARD;

#endif
