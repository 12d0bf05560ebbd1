/* Aggregates of windows that move over the rows.
 *
 * Sums are exact and rounded once, so a value depends on its window alone: not on the rows that
 * were in the window before, nor on where a partition begins. Missing values and infinities are
 * left out.   Source: pandas Series.rolling. */
#ifndef KERNELS_ROLLING_H
#define KERNELS_ROLLING_H

#include "column/kernels/aggregate/exact_sum.h"
#include "column/kernels/aggregate/groups.h"

/* Which rows the window of a row has: the last `length` ones up to it, or those up to it that are
 * less than `length` nanoseconds away, whether times rise or fall. */
struct window {
    int64_t length;
    bool is_time;
    bool is_centered; /* the row is in the middle; not of times */
    bool has_first;   /* also what is `length` away */
    bool lacks_last;  /* not the row itself, nor those of its time */
    bool has_way;     /* also so many rows that one has another time; for window_rows_since() */
};

/* The rows [begin, end) that each row's window has. */
struct span {
    int64_t begin, end;
};

/* How many rows before and behind a partition its windows may have; not of times. */
int64_t window_rows_before(const struct window *window);
int64_t window_rows_behind(const struct window *window);
/* The same of times: how many of the last of these rows the windows of later ones may have. */
int64_t window_rows_since(const struct window *window, const struct view *labels);
/* How many of the first ones are less than the window's length behind the very first. */
int64_t window_rows_until(const struct window *window, const struct view *labels);

/* The windows of the rows [first, first + nrows) among `total` ones. `labels` are the times of all
 * of these, NULL for windows of rows.
 * Errors: DK_EINVAL (times are missing, or neither rise nor fall). */
dk_status window_spans(const struct window *window, const struct view *labels, int64_t first,
                       int64_t nrows, int64_t total, struct span *out, dk_error *err) DK_NODISCARD;

/* The same of times, for the rows of `run` from `first` on: their windows have no row of another
 * run. No time is missing. False: they neither rise nor fall. */
bool window_spans_of_run(const struct window *window, const int64_t *times, struct span run,
                         int64_t first, struct span *out);

/* The same of a number of rows, for some `rows` of `run`. */
void window_row_spans_of_run(const struct window *window, struct span run, struct span rows,
                             struct span *out);

/* The rows that any of these spans has. Here and below, neither end of a span is before that of the
 * one above. */
static inline struct span spans_cover(const struct span *spans, int64_t nrows)
{
    return nrows ? (struct span){spans[0].begin, spans[nrows - 1].end} : (struct span){0, 0};
}

/* How many rows are in a window at most, while it moves; at least 1. */
int64_t spans_most_rows(const struct span *spans, int64_t nrows);

/* The sums of the spans of the float64 `view`, or those sums divided by their counts.
 * False: these values need more than two doubles for an exact sum, and nothing is said of `out`. */
bool rolling_sums(const struct view *view, const struct span *spans, int64_t nrows,
                  int64_t min_periods, bool is_mean, double *out);

/* The same for variances. False: the values differ by too many bits. */
bool rolling_variances(const struct view *view, const struct span *spans, int64_t nrows,
                       int64_t min_periods, double *out);
/* One such variance, to the same bits, of any `count` values with these sums. */
dk_status rolling_variance(const struct exact_sum *sum, const struct exact_sum *squares,
                           int64_t count, struct memory *memory, double *out) DK_NODISCARD;

/* The minima or maxima of the spans of a float64 `view`.   Errors: DK_ENOMEM. */
dk_status rolling_extremes(struct memory *memory, const struct view *view, const struct span *spans,
                           int64_t nrows, int64_t min_periods, bool is_min,
                           double *out) DK_NODISCARD;

/* A quantile moves a part of its window for each row, which longer ones would make slow. */
#define QUANTILE_WINDOW_MAX 10000

/* The same for AGG_MEDIAN, or for AGG_QUANTILE with linear interpolation.   Errors: DK_ENOMEM. */
dk_status rolling_quantiles(struct memory *memory, enum agg agg, double quantile,
                            const struct view *view, const struct span *spans, int64_t nrows,
                            int64_t min_periods, double *out) DK_NODISCARD;

/* The aggregate of each span of the float64 `values`; missing where fewer than `min_periods` of
 * them are there. sum, mean, min, max, median, std and var.
 * Errors: DK_ENOMEM. */
dk_status rolling_apply(struct memory *memory, enum agg agg, const struct view *values,
                        const struct span *spans, int64_t nrows, int64_t min_periods,
                        struct column **out, dk_error *err) DK_NODISCARD;
/* The same into `out[nrows]`. */
dk_status rolling_write(struct memory *memory, enum agg agg, const struct view *values,
                        const struct span *spans, int64_t nrows, int64_t min_periods,
                        double *out) DK_NODISCARD;

#endif
