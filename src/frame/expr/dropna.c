/* dk_dropna(): a filter on which values are missing. */
#include <cdask/expressions.h>

#include <string.h>

#include "frame/expr/build.h"
#include "frame/expr/unheld.h"
#include "frame/expr/unset.h"

/* Combines `notna` of the columns from `first` up to `end` with the function "and", "or" or "add".
 * The tree is balanced, so that thousands of columns stay within the limit on nesting. */
static dk_frame combine_notna(dk_frame frame, int32_t first, int32_t end, const char *function)
{
    if (end - first > 1) {
        int32_t middle = first + (end - first) / 2;
        const dk_frame halves[] = {combine_notna(frame, first, middle, function),
                                   combine_notna(frame, middle, end, function)};
        return call_function(function, halves, 2);
    }
    const struct dk_expression *all = frame.expression;
    dk_frame column = frame_series(frame.dk, all->rows, all->names[first], all->columns[first]);
    dk_frame is_there = call_function("notna", &column, 1);
    return strcmp(function, "add") == 0 ? as_type(is_there, DK_INT32) : is_there;
}

/* Whether at least `least` columns of `frame`, which has some, have a value. */
static dk_frame has_values(dk_frame frame, int64_t least)
{
    int32_t ncolumns = frame.expression->ncolumns;
    if (least == ncolumns || least == 1)
        return combine_notna(frame, 0, ncolumns, least == 1 ? "or" : "and");
    const dk_frame sides[] = {combine_notna(frame, 0, ncolumns, "add"),
                              int_literal(frame.dk, least > ncolumns ? ncolumns + 1 : least)};
    return call_function("ge", sides, 2);
}

static dk_frame drop_missing(dk_frame frame, const dk_dropna_options *options)
{
    dk_frame subset = options->subset.count ? pick_columns(frame, options->subset) : frame;
    const struct dk_expression *columns = subset.expression;
    bool is_all = options->how && strcmp(options->how, "all") == 0;
    if (columns->error)
        return subset;
    if (columns->shape != SHAPE_FRAME && columns->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "dropna works on frames and series");
    if (options->how && !is_all && strcmp(options->how, "any") != 0)
        return frame_fail(frame.dk, DK_EINVAL, "dropna: how must be 'any' or 'all', not '%s'",
                          options->how);
    if (options->how && options->thresh)
        return frame_fail(frame.dk, DK_EINVAL, "dropna takes how or thresh, not both");
    int64_t least = options->thresh ? options->thresh : is_all ? 1 : columns->ncolumns;
    if (least <= 0)
        return frame;
    if (!columns->ncolumns)
        return frame_fail(frame.dk, DK_EINVAL, "dropna: the frame has no columns to look at");
    return unheld(dk_filter(frame, has_values(subset, least)));
}

dk_frame dk_dropna(dk_frame frame, const dk_dropna_options *options)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1,
                         drop_missing(frame, options ? options : &(dk_dropna_options){0}));
}
