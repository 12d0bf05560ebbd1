/* Time series: values that depend on the rows before them. The results are the same however the
 * rows are cut into partitions, and go with the frame that they were made of: as an operand, a mask
 * or a new column.
 *
 * All functions take a series or a frame, whose columns they treat one by one.
 * Thread: any, for all functions here.
 * Source of names and semantics: pandas. */
#ifndef CDASK_SERIES_H
#define CDASK_SERIES_H

#include <cdask/frame.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The sum, product, greatest or least value of the rows so far. Missing values are skipped and stay
 * missing. Sums and products of bools and small integers are int64.
 * Errors (carried): DK_ETYPE (the column's type has none). */
DK_API dk_frame dk_cumsum(dk_frame x);
DK_API dk_frame dk_cumprod(dk_frame x);
DK_API dk_frame dk_cummax(dk_frame x);
DK_API dk_frame dk_cummin(dk_frame x);

/* Fills missing values with the last value before them, or with the next one behind them. Of more
 * than `limit` missing values in a row only the nearest are filled; 0: all are.
 * Errors (carried): DK_EINVAL (`limit` is negative). */
DK_API dk_frame dk_ffill(dk_frame x, int64_t limit);
DK_API dk_frame dk_bfill(dk_frame x, int64_t limit);

/* The values `periods` rows further down, or up if it is negative; labels stay. What comes in is
 * missing, so integers become float64. */
DK_API dk_frame dk_shift(dk_frame x, int64_t periods);
/* The same values with labels that are `periods` times `freq` later, for example "1D" or "90min";
 * earlier if it is negative.
 * Errors (carried): DK_ETYPE (the index has no times), DK_EINVAL (`freq` is unknown, or not a fixed
 * length of time), DK_EOVERFLOW. */
DK_API dk_frame dk_shift_labels(dk_frame x, int64_t periods, const char *freq);
/* The difference to the value `periods` rows before; of integers a float64.
 * Errors (carried): DK_ETYPE. */
DK_API dk_frame dk_diff(dk_frame x, int64_t periods);
/* The change since the value `periods` rows before, as a fraction of that.
 * Errors (carried): DK_ETYPE. */
DK_API dk_frame dk_pct_change(dk_frame x, int64_t periods);

/* ---- moving windows ---- */

/* Which rows the window of a row has. One of the first two is needed. */
typedef struct dk_window {
    int64_t rows;     /* so many, the last one being the row itself */
    const char *time; /* those of the last "2h", by an index of sorted timestamps */
    /* How many values there have to be; with fewer the result is missing. 0: as many as there are
     * rows, and one in a length of time; -1: none. */
    int64_t min_periods;
    bool center;        /* the row itself is in the middle; not of a length of time */
    const char *closed; /* which ends belong to it: "right" (NULL), "left", "both" or "neither" */
    uint64_t reserved[4];
} dk_window;

/* An aggregate of the window of each row: "sum", "mean", "min", "max", "count", "std" or "var".
 * Results are float64. Missing values and infinities are skipped.
 * Errors (carried): DK_EINVAL (the window or aggregate is none; the index has no times), DK_ETYPE
 * (a column has no numbers). Computing fails if the window is a length of time and the index is not
 * sorted.   Source: pandas DataFrame.rolling. */
DK_API dk_frame dk_rolling(dk_frame x, const dk_window *window, const char *aggregate);
/* The same by `times`, a series with the same rows, instead of the index. They have to be sorted.
 * Errors (carried): also DK_EALIGN (it is no such series).
 * Source: pandas DataFrame.rolling(on=). */
DK_API dk_frame dk_rolling_by(dk_frame x, dk_frame times, const dk_window *window,
                              const char *aggregate);
/* What lies next to the partitions of `x`: partition i has the last `amount` rows before partition
 * i of `x` or, where that is negative, the first ones behind it, in however many partitions they
 * are. `is_time`: the rows of as many nanoseconds, by an index of sorted timestamps. With
 * dk_map_partitions() a function gets a partition and its neighbours.
 * Errors (carried): DK_EINVAL (the index has no times). */
DK_API dk_frame dk_neighbours(dk_frame x, int64_t amount, bool is_time);

/* ---- resampling ---- */

/* How rows are put into bins. All zero: pandas' defaults. */
typedef struct dk_resample_options {
    /* Which edge belongs to a bin, "left" or "right"; NULL: the right one for "W", "ME", "QE" and
     * "YE", else the left one. */
    const char *closed;
    const char *label; /* which edge is the bin's label; NULL: as `closed` */
    /* Where bins of a fixed length are counted from: "start_day" (NULL), the midnight before the
     * first label; "start", "end", "end_day", "epoch", or a timestamp. */
    const char *origin;
    int64_t offset_ns; /* added to the origin */
    const char *on;    /* the column with the times; NULL: the index */
    uint64_t reserved[16];
} dk_resample_options;

/* Groups the rows by the time that they belong to: `rule` is the length of the bins, for example
 * "90min", "1d", "W-MON", "ME", "QS" or "2YE". The result is a groupby, for dk_mean() and the
 * like, which give a row for each bin from the first to the last. Bins without rows have the sum
 * and count 0, and are missing otherwise. Rows need not be sorted; those without a time are
 * dropped. `options` may be NULL.
 * Errors (carried): DK_EINVAL (the rule or an option is none), DK_ENOTSUP (business days),
 * DK_ETYPE (there are no timestamps), DK_ECOLUMN.
 * Source: pandas DataFrame.resample. */
DK_API dk_frame dk_resample(dk_frame frame, const char *rule, const dk_resample_options *options);

#ifdef __cplusplus
}
#endif
#endif
