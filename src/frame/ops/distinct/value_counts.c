/* How often values are there, and which are there most often. */
#include <cdask/sorting.h>

#include "frame/expr/build.h"
#include "frame/ops/distinct/distinct.h"
#include "frame/expr/unset.h"

/* A frame on the way to another: it is not freed before that is built. */
static dk_frame passing(dk_frame frame)
{
    dk_forget(frame);
    return frame;
}

/* Each value in the order in which it comes first, as column "value", and how many rows have it, as
 * column "count". */
static dk_frame count_values(dk_frame series, bool keep_missing)
{
    if (!keep_missing)
        series = passing(dk_filter(series, passing(dk_notna(series))));
    const dk_frame both[] = {series, passing(dk_int(series.dk, 1))};
    dk_frame counted = passing(dk_to_frame(both, DK_NAMES("value", "count")));
    if (counted.expression->error)
        return counted;
    return distinct_frame(counted, counted.expression->columns[0], DK_KEEP_FIRST, true, 1);
}

static dk_frame check_series(dk_frame frame, const char *what)
{
    if (frame.expression->error || frame.expression->shape == SHAPE_SERIES)
        return frame;
    return frame_fail(frame.dk, DK_EINVAL, "%s works on series", what);
}

/* ---- dk_value_counts() ---- */

/* The counts, labelled with the values. */
static dk_frame label_counts(dk_frame counted, const char *name)
{
    const dk_set_index_options only_label = {.no_sort = true};
    dk_frame labels = passing(dk_rename(passing(dk_col(counted, "value")), name));
    return passing(dk_col(passing(dk_set_index(counted, labels, &only_label)), "count"));
}

static dk_frame value_counts(dk_frame series, const dk_value_counts_options *options)
{
    series = check_series(series, "value_counts");
    if (series.expression->error)
        return series;
    const bool descending = !options->ascending;
    const dk_sort_options sorting = {.descending = &descending, .npartitions = 1};
    dk_frame counts =
        label_counts(count_values(series, options->keep_missing), series.expression->names[0]);
    if (!options->no_sort)
        counts = passing(dk_sort_values(counts, (dk_names){0}, &sorting));
    if (!options->normalize)
        return counts;
    return passing(dk_rename(passing(dk_div(counts, passing(dk_sum(counts)))), "proportion"));
}

dk_frame dk_value_counts(dk_frame series, const dk_value_counts_options *options)
{
    NEED_FRAMES(series);
    static const dk_value_counts_options defaults;
    building_begin(series.dk);
    return hand_out(value_counts(series, options ? options : &defaults));
}

/* ---- dk_mode() ---- */

static dk_frame mode(dk_frame series, bool keep_missing)
{
    series = check_series(series, "mode");
    if (series.expression->error)
        return series;
    const dk_sort_options sorting = {.ignore_index = true, .npartitions = 1};
    dk_frame counted = count_values(series, keep_missing);
    dk_frame counts = passing(dk_col(counted, "count"));
    dk_frame is_most = passing(dk_eq(counts, passing(dk_max(counts))));
    dk_frame values = passing(dk_col(passing(dk_filter(counted, is_most)), "value"));
    values = passing(dk_sort_values(values, (dk_names){0}, &sorting));
    return passing(dk_rename(values, series.expression->names[0]));
}

dk_frame dk_mode(dk_frame series, bool keep_missing)
{
    NEED_FRAMES(series);
    building_begin(series.dk);
    return hand_out(mode(series, keep_missing));
}
