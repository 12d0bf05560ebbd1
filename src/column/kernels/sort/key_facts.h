/* What is known of the keys of each partition, and the bounds that follow from it. */
#ifndef KERNELS_KEY_FACTS_H
#define KERNELS_KEY_FACTS_H

#include "column/kernels/sort/split.h"

/* The first rows of `marks`; behind them is a sample. */
enum key_mark {
    MARK_FIRST,   /* the row that is first when sorted */
    MARK_LAST,    /* the last one */
    MARK_PRESENT, /* the last one whose first key is not missing, if there is one */
    MARK_COUNT
};

/*  marks  the keys of some rows and, as the last column, their ordinals; no rows: there are none
 *  nrows  of the partition
 *  nmissing  of them without a first key
 *  is_sorted  the rows are in order */
struct key_facts {
    dk_table *marks;
    int64_t nrows;
    int64_t nmissing;
    bool is_sorted;
};

/* Learns the facts of a partition, whose first columns are the keys. The sample has up to
 * `nsamples` rows, always the same ones.   Ownership: `out->marks` is the caller's. */
dk_status key_facts_learn(const struct ordering *ordering, dk_table *table, int64_t partition,
                          int64_t nsamples, struct key_facts *out, dk_error *err) DK_NODISCARD;

/* Brings the marks of all partitions under the same dictionaries, so that categories compare. The
 * marks in `facts`, which were borrowed, are the caller's afterwards, for key_facts_drop(); on
 * failure there is nothing to drop. */
dk_status key_facts_unite(struct memory *memory, struct key_facts *facts, int64_t count,
                          dk_error *err) DK_NODISCARD;
void key_facts_drop(struct key_facts *facts, int64_t count);

/* True when each partition's rows are before those of the next ones, sorted inside or not.
 * `distinct`: no two partitions have rows with equal keys, either. */
bool key_facts_ascend(const struct ordering *ordering, const struct key_facts *facts, int64_t count,
                      bool distinct);

/* Chooses the bounds of `nparts` parts, as a table like `marks`. There may be fewer than nparts -
 * 1: the last parts are empty then. Partitions that ascend and are as many as the parts stay as
 * they are; otherwise the parts have nearly equal numbers of rows. `distinct`: no two bounds are
 * equal, rows without a first key are in the last part, and ordinals are to be ignored. Ownership:
 * `*out` is the caller's; there is at least one partition. */
dk_status key_facts_bounds(struct memory *memory, const struct ordering *ordering,
                           const struct key_facts *facts, int64_t count, int64_t nparts,
                           bool distinct, dk_table **out, dk_error *err) DK_NODISCARD;

/* The row of sample `i` of `count` that key_facts_learn() takes from a partition. */
int64_t key_facts_sampled_row(int64_t partition, int64_t nrows, int64_t count, int64_t i);

#endif
