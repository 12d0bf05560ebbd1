/* Splitting the rows of a partition into parts by bounds, and gathering the parts of many. */
#ifndef KERNELS_SPLIT_H
#define KERNELS_SPLIT_H

#include "column/collect.h"
#include "column/kernels/sort/ordering.h"

/* Rows of all partitions have an ordinal, which is their place before they were sorted. Bounds can
 * have one too: so rows with equal keys are told apart. */
#define ORDINAL_BITS            40
#define ORDINAL(partition, row) ((int64_t)(partition) << ORDINAL_BITS | (row))

/* Part i has the rows from bound i - 1 on up to, and without, bound i. */
struct bounds {
    int64_t count; /* one less than there are parts */
    struct column *const *keys;
    const int64_t *ordinals; /* NULL: rows that are equal to a bound are behind it */
};

/* Writes where each part begins, and behind these the number of rows. `*rows` are all part after
 * part, each in its order; NULL: they are so already. parts[i] is that of row i, below `nparts`.
 * Ownership: `*rows`, int64, is the caller's.   Errors: DK_ENOMEM. */
dk_status order_by_part(struct memory *memory, const int32_t *parts, int64_t nrows, int64_t nparts,
                        int64_t *starts, struct column **rows) DK_NODISCARD;

/* Writes where each of the count + 1 parts begins, as order_by_part() does. The table's first
 * columns are the keys; `ordinal` is that of its first row. */
dk_status split_rows(const struct ordering *ordering, const dk_table *table,
                     const struct bounds *bounds, int64_t ordinal, int64_t *starts,
                     struct column **rows, dk_error *err) DK_NODISCARD;
/* The same with the rows themselves: `table` when they are in order. Rows that are only numbered
 * are numbered anew. */
dk_status split_table(const struct ordering *ordering, dk_table *table, const struct bounds *bounds,
                      int64_t ordinal, int64_t *starts, dk_table **out, dk_error *err) DK_NODISCARD;

/* What the rows of a sorted table are labelled with. */
enum sorted_labels {
    SORTED_LABELS,   /* those that they had */
    SORTED_NUMBERED, /* numbers from 0 */
    SORTED_KEY       /* the first key */
};

/* Sorts the rows of all parts, which are alike, by the first columns, the keys, and leaves these
 * out. There is at least one part. */
dk_status sort_rows(const struct ordering *ordering, struct memory *memory,
                    const struct table_rows *parts, size_t nparts, enum sorted_labels labels,
                    dk_table **out, dk_error *err) DK_NODISCARD;
/* The same of a table. */
dk_status sort_table(const struct ordering *ordering, dk_table *table, enum sorted_labels labels,
                     dk_table **out, dk_error *err) DK_NODISCARD;

#endif
