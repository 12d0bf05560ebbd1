/* Joins: frames side by side, row by row where their keys are equal, and under one another.
 *
 * Thread: any, for all functions here.
 * Source of names and semantics: pandas and dask.dataframe. */
#ifndef CDASK_JOINS_H
#define CDASK_JOINS_H

#include <cdask/frame.h>

#ifdef __cplusplus
extern "C" {
#endif

/* How dk_merge() joins two frames. All zero: an inner join on the columns that both have. */
typedef struct dk_merge_options {
    /* "inner" (NULL), "left", "right" or "outer"; "leftsemi": the rows of the left frame that have
     * a partner, once and without its columns; "left_anti", "right_anti": the rows of that frame
     * that have none. */
    const char *how;
    /* The columns whose values are compared, or names of indexes and their levels: `on` if they
     * have the same names in both frames. */
    dk_names on;
    dk_names left_on;
    dk_names right_on;
    /* The labels are compared, of one frame or of both. Beside columns, each of these is compared
     * with one level of the index. */
    bool left_index;
    bool right_index;
    /* What is added to the names of other columns that both frames have. NULL: "_x" and "_y"; "":
     * nothing, which only one of them may be. */
    const char *left_suffix;
    const char *right_suffix;
    /* The name of a column that tells of each row where it is from: "left_only", "right_only" or
     * "both". NULL: none. */
    const char *indicator;
    /* "one_to_one", "one_to_many" or "many_to_one", also "1:1", "1:m", "m:1": computing fails if
     * the keys of a side that says "one" are not unique. NULL: any. */
    const char *validate;
    /* Neither frame is put into memory as a whole: the rows of both change their partition, as they
     * always do for "outer", and the result is sorted by the key. Rows with one key can be in
     * several partitions. For two large frames whose order does not matter. */
    bool exchange;
    int32_t npartitions; /* of what is exchanged; 0: as many as the frame that has more */
    uint64_t reserved[16];
} dk_merge_options;

/* Joins two frames. Rows are in the order of the left frame, for "right" and "right_anti" of the
 * right one, and keep its partitions; those of an outer join are sorted by the key. Rows without a
 * key meet one another. Values that are not there are missing. The other frame is put into memory
 * as a whole, or, where the labels of both are joined and their divisions known, only the
 * partitions with the same labels. If it would take more than half of the memory budget, as far as
 * is known before rows are read, the rows of both change their partition and go back.
 *
 * Rows joined on columns are numbered from 0, others keep their labels. `options` may be NULL.
 * Errors (carried): DK_ECOLUMN, DK_EINVAL (keys that cannot be compared; two columns would have one
 * name; options that exclude each other).
 * Source: pandas DataFrame.merge. */
DK_API dk_frame dk_merge(dk_frame left, dk_frame right, const dk_merge_options *options);

/* How dk_merge_asof() joins two frames: the times, or numbers, that are compared are `on`, or
 * `left_on` and `right_on`, or the labels of a frame. */
typedef struct dk_merge_asof_options {
    const char *on;
    const char *left_on;
    const char *right_on;
    bool left_index;
    bool right_index;
    /* Columns that have to be equal as well. */
    dk_names by;
    dk_names left_by;
    dk_names right_by;
    const char *left_suffix; /* as in dk_merge_options */
    const char *right_suffix;
    /* Which row of the right frame is taken: "backward" (NULL), the last one that is not behind the
     * left row; "forward", the first one that is not before it; "nearest", the nearer of both. */
    const char *direction;
    bool no_exact_matches; /* rows with the very same key are not taken */
    /* The most that keys may be apart: a length of time, "10min", or a number. NULL: any. */
    const char *tolerance;
    uint64_t reserved[16];
} dk_merge_asof_options;

/* Joins each row of the left frame with one of the right frame, the nearest by time or number. Both
 * are sorted by it. Rows and partitions are those of the left frame, which keep its labels if
 * labels are compared and are numbered from 0 otherwise. The right frame is in memory as a whole,
 * unless it is too large for the workers of a cluster, where both are shuffled.
 *
 * Errors (carried): DK_ECOLUMN, DK_EINVAL (keys that cannot be compared, options that exclude each
 * other). Computing fails with DK_EINVAL if keys are missing or not sorted.
 * Source: pandas.merge_asof. */
DK_API dk_frame dk_merge_asof(dk_frame left, dk_frame right, const dk_merge_asof_options *options);

/* How dk_concat() puts frames together. All zero: under one another, with the columns of all. */
typedef struct dk_concat_options {
    bool side_by_side; /* pandas' axis=1: rows with the same label are one */
    bool inner;        /* only the columns, or labels, that all have */
    bool ignore_index; /* number the rows from 0; not for frames side by side */
    uint64_t reserved[16];
} dk_concat_options;

/* Puts `count` frames, at least one, under one another: the partitions of each stay as they are,
 * and values of columns that a frame has not got are missing. Series give a series. `options` may
 * be NULL.
 *
 * Side by side, rows of other frames meet by their labels, which have to be unique, and are sorted
 * by them; with `inner` they are in the order of the first frame.
 * Errors (carried): DK_ETYPE (columns of one name have types that do not go together), DK_EINVAL
 * (side by side, two columns have one name).
 * Source: pandas.concat. */
DK_API dk_frame dk_concat(const dk_frame *frames, size_t count, const dk_concat_options *options);

#ifdef __cplusplus
}
#endif
#endif
