/* The bins of resampled time series: from the groups that have rows to a range without gaps.
 * Source: pandas resample. */
#ifndef KERNELS_BINS_H
#define KERNELS_BINS_H

#include "column/vec.h"

/* What the keys of groups are, and the steps between them. */
enum bins_unit {
    BINS_TIMES,        /* timestamps */
    BINS_MONTHS,       /* 12 * year + month */
    BINS_BUSINESS_DAYS /* those from Monday to Friday, from Monday 1970-01-05 on */
};

/* Bins follow each other, each as long as the one before. The key of a group is the beginning of
 * its bin. All zero: there are no bins. */
struct bins {
    int64_t type;          /* of the labels, a dk_type of timestamps */
    int64_t step;          /* from one bin to the next */
    int64_t label;         /* how far behind its beginning a bin's label is */
    int64_t unit;          /* of both: enum bins_unit */
    int64_t is_day_before; /* labels are the days before these */
    int64_t is_clock;      /* keys are what clocks of the labels' zone show */
    /* Between which labels all are, as far as it is known before anything is computed. */
    int64_t has_ends;
    int64_t ends[2];
};

/* The label of the bin that begins at `key`. False: it is outside of what timestamps can say. */
bool bins_label(const struct bins *bins, int64_t key, int64_t *out);

/* Replaces labels that are what clocks show by the times at which they do. */
dk_status bins_find_times(const struct bins *bins, int64_t nbins, int64_t *labels, dk_error *err);
/* The key at a row of a column of keys. */
int64_t bins_key_at(const struct view *keys, int64_t row);

/* The labels of all bins from the first to the last of the sorted `keys`, and for each the row of
 * `keys` that has it, or -1. With the key `before` them, or else NULL, they begin right behind
 * that. Ownership: `*labels` and the `(*labels)->view.nrows` numbers at `*rows` are the caller's.
 * Errors: DK_ENOMEM, DK_EOVERFLOW (there are too many bins, or a label is no timestamp). */
dk_status bins_complete(struct memory *memory, const struct bins *bins, const struct view *keys,
                        const int64_t *before, struct column **labels, int64_t **rows,
                        dk_error *err) DK_NODISCARD;

/* What a bin without rows has: sums and counts are 0 there, and products 1. */
enum bins_gap { GAP_MISSING, GAP_ZERO, GAP_ONE };

/* The values of `column` at `rows`, of which -1 gives that of a gap. */
dk_status bins_take(struct memory *memory, struct column *column, const int64_t *rows,
                    int64_t nrows, enum bins_gap gap, struct column **out,
                    dk_error *err) DK_NODISCARD;

#endif
