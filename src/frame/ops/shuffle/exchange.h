/* The exchange by ranges: rows change their partition, so that all partitions together are in the
 * order of some keys. One task for each source splits it into parts, one for each target gathers
 * its parts and sorts them. */
#ifndef FRAME_OPS_SHUFFLE_EXCHANGE_H
#define FRAME_OPS_SHUFFLE_EXCHANGE_H

#include "column/kernels/sort/key_facts.h"
#include "frame/ops/operator.h"
#include "graph/task.h"

/* An order as tasks are told of it: 'f' or 'l' for missing values first or last, then '+' or '-'
 * for each key, ascending or descending. */
struct order_text {
    char text[ORDERING_MAX + 2];
};
struct order_text order_text_of(const struct ordering *ordering);
dk_status exchange_push_order(struct regroup_job *job, const char *order) DK_NODISCARD;

/* A sample of so many rows of each partition gives the bounds; of fewer where a worker could not
 * hold all samples. */
#define FACTS_SAMPLE     512
#define FACTS_SAMPLE_MIN 32
int64_t exchange_count_samples(const struct regroup_job *job, int32_t nkeys, int32_t npartitions);

/* Adds the tasks that sort the rows of an input by its keys; out[i] gives part i of as many as the
 * result has partitions. `bounds` gives those of the parts: a table or a task.
 * Ownership: *takes* `bounds`. */
dk_status exchange_emit(struct regroup_job *job, int32_t input, const char *order,
                        enum sorted_labels labels, dk_value bounds, dk_task_id *out) DK_NODISCARD;
/* The same of the first input, as the job's result, whose index counts the rows of all parts. */
dk_status exchange_emit_numbered(struct regroup_job *job, const char *order,
                                 dk_value bounds) DK_NODISCARD;
/* The rest of exchange_emit(), after the tasks that split the partitions. */
dk_status exchange_move_sorted(struct regroup_job *job, int32_t input, const dk_task_id *splits,
                               const char *order, enum sorted_labels labels,
                               dk_task_id *out) DK_NODISCARD;
/* Adds tasks that learn the facts of each partition of all inputs, and one that chooses bounds from
 * them. `nparts` is an integer or a task. `distinct`: rows with equal keys are in one part. */
dk_status exchange_choose(struct regroup_job *job, const char *order, dk_value nparts,
                          bool distinct, dk_task_id *out) DK_NODISCARD;
/* Adds the tasks that learn the facts of all partitions, which are numbered through all inputs.
 * Ownership: `*facts` are the emission's. */
dk_status exchange_learn(struct regroup_job *job, const char *order, dk_task_id **facts,
                         int32_t *count) DK_NODISCARD;
/* Adds one of them. */
dk_status exchange_add_facts(struct regroup_job *job, const char *order, int64_t nsamples,
                             int32_t input, int32_t partition, dk_task_id *out) DK_NODISCARD;
/* Adds a task that sorts a partition by its keys. */
dk_status exchange_sort(struct regroup_job *job, const char *order, enum sorted_labels labels,
                        int32_t partition, dk_task_id *out) DK_NODISCARD;

/* ---- how rows get to their parts, whatever tells which these are ---- */

/* The task that makes a part of its shares. */
struct exchange_end {
    const char *name; /* of its key */
    const char *function;
    /* Adds the arguments in front of the number of the share and the splits. */
    dk_status (*push)(struct regroup_job *job, const void *self, int32_t part);
    const void *self;
};

/* How many parts a share has that the partitions of an input are split into: more than one where
 * there would be too many shares. On a cluster they are split into shards instead. */
#define WIDTH_OF_SHARDS 0
int32_t exchange_width(const struct regroup_job *job, int32_t input);
/* Adds the tasks that bring the rows of an input to their parts, of which there are as many as the
 * result has partitions. splits[i] gives shares of `width` parts (shares.h) of partition i. */
dk_status exchange_move(struct regroup_job *job, int32_t input, const dk_task_id *splits,
                        int32_t width, const struct exchange_end *end,
                        dk_task_id *out) DK_NODISCARD;

/* How one partition is split. */
struct exchange_split {
    struct ordering ordering;
    struct bounds bounds;
    int64_t ordinal; /* of its first row */
    enum sorted_labels labels;
    int64_t nparts;
    int64_t width;
    bool is_first; /* of its input */
    /* Takes the place of split_rows(), and may list a row in several parts or in none; or NULL. */
    dk_status (*list_rows)(const struct exchange_split *split, const dk_table *table,
                           int64_t *starts, struct column **rows, dk_error *err);
};

/* What frame.split() gives.   Errors: DK_ENOMEM. */
dk_status exchange_split_table(const struct exchange_split *split, dk_table *table,
                               dk_value *result, dk_error *err) DK_NODISCARD;
/* What frame.gather() gives of the tables that shuffle_read() has appended, with their index if
 * they have one. */
dk_status exchange_sort_shards(const dk_task *task, const struct ordering *ordering,
                               const struct vector *tables, dk_table **out,
                               dk_error *err) DK_NODISCARD;
/* The rows of a part, from `count` such lists or from the shards of a shuffle.
 * Errors: DK_ETYPE (they are others), those of table_concat(). */
dk_status exchange_join(dk_task *task, const dk_value *splits, size_t count, int64_t part,
                        dk_table **out, dk_error *err) DK_NODISCARD;

/* What frame.facts() gave of a partition. Borrows the table.   Errors: DK_ETYPE (it is something
 * else). */
dk_status exchange_facts(dk_value value, int32_t nkeys, struct key_facts *out,
                         dk_error *err) DK_NODISCARD;
/* What frame.bounds() gives for `count` such values.   Ownership: the caller's. */
dk_status exchange_bounds(dk_task *task, const struct ordering *ordering, const dk_value *values,
                          size_t count, int64_t nparts, bool distinct, dk_table **out,
                          dk_error *err) DK_NODISCARD;

#endif
