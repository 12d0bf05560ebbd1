/* Rows that differ, how often values are there, and the greatest and least rows. The results have
 * one partition, and are the same however the rows were cut into partitions.
 *
 * Thread: any, for all functions here.
 * Source of names and semantics: pandas. */
#ifndef CDASK_DISTINCT_H
#define CDASK_DISTINCT_H

#include <cdask/frame.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Which of the rows that are equal are kept. */
typedef enum dk_keep {
    DK_KEEP_FIRST,
    DK_KEEP_LAST,
    DK_KEEP_NONE, /* not for dk_nlargest(): rows that have an equal one are dropped */
    DK_KEEP_ALL   /* for dk_nlargest() alone: all that are equal to the last one that fits */
} dk_keep;

/* The rows of `frame` that differ in the columns `by`, in their order; no names mean all columns,
 * or the values of a series. Missing values are equal. `ignore_index` numbers the rows that are
 * left. Errors (carried): DK_ECOLUMN, DK_EINVAL.   Source: pandas drop_duplicates. */
DK_API dk_frame dk_drop_duplicates(dk_frame frame, dk_names by, dk_keep keep, bool ignore_index);
/* Whether dk_drop_duplicates() drops each row, as a series of bools beside `frame`.
 * Source: pandas duplicated. */
DK_API dk_frame dk_duplicated(dk_frame frame, dk_names by, dk_keep keep);

/* All zero: the defaults. */
typedef struct dk_value_counts_options {
    bool keep_missing; /* missing values are counted, too */
    bool no_sort;      /* in the order in which the values come first, not by how often they do */
    bool ascending;    /* the rarest value first */
    bool normalize;    /* which part of all rows has the value, instead of how many */
    uint64_t reserved[16];
} dk_value_counts_options;

/* How often each value of a series is there: a series "count" (or "proportion") that is labelled
 * with the values. `options` may be NULL.
 * Errors (carried): DK_EINVAL (it is no series).   Source: pandas Series.value_counts. */
DK_API dk_frame dk_value_counts(dk_frame series, const dk_value_counts_options *options);
/* The values that are there most often, in ascending order and numbered from 0. With `keep_missing`
 * a missing one can be among them.   Source: pandas Series.mode. */
DK_API dk_frame dk_mode(dk_frame series, bool keep_missing);

/* The `n` rows with the greatest, or least, values in the columns `by`, the first of which matters
 * most; a series by its values, with no names. The greatest, or least, comes first. Missing values
 * come last in both cases. `keep` says which of equal rows are taken where not all fit.
 * Errors (carried): DK_ECOLUMN, DK_ETYPE (a column has no numbers or times), DK_EINVAL.
 * Source: pandas nlargest, nsmallest. */
DK_API dk_frame dk_nlargest(dk_frame frame, int64_t n, dk_names by, dk_keep keep);
DK_API dk_frame dk_nsmallest(dk_frame frame, int64_t n, dk_names by, dk_keep keep);

#ifdef __cplusplus
}
#endif
#endif
