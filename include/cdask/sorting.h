/* Sorting, and setting the index. Results do not depend on how the input is partitioned.
 *
 * Thread: any, for all functions here.
 * Source of names and semantics: pandas and dask.dataframe. */
#ifndef CDASK_SORTING_H
#define CDASK_SORTING_H

#include <cdask/frame.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Options of dk_set_index(). All zero: the defaults. */
typedef struct dk_set_index_options {
    /* The column stays a column, too (pandas' drop=False). */
    bool keep_column;
    /* The rows are sorted already. It is an error if they are not. */
    bool is_sorted;
    /* Only set the index: no row is moved, and the divisions are not known (Dask's sort=False).
     * Nothing is computed then, and dk_set_index() also takes a series. */
    bool no_sort;
    /* How many partitions the result has; it has fewer if there are too few distinct index values.
     * 0: as many as before. */
    int32_t npartitions;
    /* The divisions that the result has to have: a series of index values in ascending order, one
     * more than partitions. Borrowed. NULL: chosen so that partitions have nearly equal numbers of
     * rows. */
    dk_table *divisions;
    /* For the computation that finds the least and greatest index value of each partition; its
     * `error` is not used. */
    const dk_compute_options *compute;
    /* Another run may give other index values, as a function that samples rows does. Their
     * statistics are not cached, and the rows are shuffled even if the partitions are in order now.
     */
    bool keys_may_change;
    /* Nothing is computed now, so `is_sorted` and `divisions` are not checked against the rows.
     * Without `divisions`, each computation chooses the bounds of the partitions: the divisions are
     * not known, and the last partitions may be empty. */
    bool is_lazy;
    uint64_t reserved[15];
} dk_set_index_options;

/* Sorts the rows of `frame` by the series `labels`, which becomes the index. Equal index values
 * keep their order, and rows with a missing one come last.
 *
 * To find the divisions, the index values are computed now; the context caches their statistics. If
 * the partitions are already in order, no row changes its partition later.
 * Blocks: until the index values are computed.
 * Errors (carried): DK_EINVAL (`frame` is not a frame; the rows are not sorted as `is_sorted` says;
 * the divisions do not ascend, or leave rows out), DK_EALIGN (`labels` is not aligned with
 * `frame`), DK_ETYPE (the divisions are of another type), and those of dk_compute().
 * Source: dask.dataframe DataFrame.set_index. */
DK_API dk_frame dk_set_index(dk_frame frame, dk_frame labels, const dk_set_index_options *options);
/* Like dk_set_index(), for the column `name`, which is moved into the index.
 * Errors (carried): also DK_ECOLUMN. */
DK_API dk_frame dk_set_index_column(dk_frame frame, const char *name,
                                    const dk_set_index_options *options);

/* Numbers the rows from 0, over all partitions. The index becomes the first column, called "index"
 * if it has no name, or is dropped.
 * Errors (carried): DK_EINVAL (there is a column of that name).   Source: pandas reset_index. */
DK_API dk_frame dk_reset_index(dk_frame frame, bool drop);

/* How rows are sorted. All zero: ascending, missing values last. */
typedef struct dk_sort_options {
    const bool *descending; /* one for each column; NULL: all ascend */
    bool missing_first;
    bool ignore_index;   /* number the sorted rows from 0 */
    int32_t npartitions; /* 0: as many as before */
    uint64_t reserved[16];
} dk_sort_options;

/* Sorts the rows by the columns `by`, which are compared in that order. For a series, leave `by`
 * empty. Rows that are equal keep their order. `options` may be NULL.
 * Errors (carried): DK_ECOLUMN, DK_EINVAL.
 * Source: pandas sort_values(kind="stable"). */
DK_API dk_frame dk_sort_values(dk_frame frame, dk_names by, const dk_sort_options *options);
/* Sorts the rows by their index. dk_set_index(frame, dk_index(frame), NULL) does so, too, and then
 * the divisions are known.   Source: pandas sort_index(kind="stable"). */
DK_API dk_frame dk_sort_index(dk_frame frame, const dk_sort_options *options);

#ifdef __cplusplus
}
#endif
#endif
