/* How often values are there, and which are there most often. */
#include <cdask/sorting.h>

#include "frame/expr/build.h"
#include "frame/expr/unheld.h"
#include "frame/ops/distinct/distinct.h"
#include "frame/expr/unset.h"

/* Each value in the order in which it comes first, as column "value", and how many rows have it, as
 * column "count". */
static dk_frame count_values(dk_frame series, bool keep_missing)
{
    if (!keep_missing)
        series = unheld(dk_filter(series, unheld(dk_notna(series))));
    const dk_frame both[] = {series, unheld(dk_int(series.dk, 1))};
    dk_frame counted = unheld(dk_to_frame(both, DK_NAMES("value", "count")));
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
    dk_frame labels = unheld(dk_rename(unheld(dk_col(counted, "value")), name));
    return unheld(dk_col(unheld(dk_set_index(counted, labels, &only_label)), "count"));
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
        counts = unheld(dk_sort_values(counts, (dk_names){0}, &sorting));
    if (!options->normalize)
        return counts;
    return unheld(dk_rename(unheld(dk_div(counts, unheld(dk_sum(counts)))), "proportion"));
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
    dk_frame counts = unheld(dk_col(counted, "count"));
    dk_frame is_most = unheld(dk_eq(counts, unheld(dk_max(counts))));
    dk_frame values = unheld(dk_col(unheld(dk_filter(counted, is_most)), "value"));
    values = unheld(dk_sort_values(values, (dk_names){0}, &sorting));
    return unheld(dk_rename(values, series.expression->names[0]));
}

dk_frame dk_mode(dk_frame series, bool keep_missing)
{
    NEED_FRAMES(series);
    building_begin(series.dk);
    return hand_out(mode(series, keep_missing));
}
