/* dk_idxmax() and dk_idxmin(): the first index value among the rows that equal the extreme. */
#include <cdask/groups.h>
#include <cdask/statistics.h>

#include <math.h>

#include "frame/expr/unset.h"
#include "frame/ops/tables/by_column.h"

/* The index where `values` equals `extreme`, and missing elsewhere. */
static dk_frame index_where_equal(dk_frame values, dk_frame extreme)
{
    const dk_frame inputs[] = {index_series(values), call_binary("eq", values, extreme),
                               float_literal(values.dk, NAN)};
    return call_function("where", inputs, 3);
}

static dk_frame candidates_of_column(dk_frame x, int32_t i, const void *aggregate)
{
    dk_frame values = series_at(x, i);
    return index_where_equal(values, unheld(dk_aggregate(values, aggregate)));
}

static dk_frame candidates_in_groups(dk_frame groups, int32_t i, const void *extremes)
{
    return index_where_equal(series_at(groups, i), series_at(*(const dk_frame *)extremes, i));
}

static dk_frame find_in_groups(dk_frame groups, const char *aggregate)
{
    const struct dk_expression *expression = groups.expression;
    dk_frame extremes = unheld(dk_transform(groups, unheld(dk_aggregate(groups, aggregate))));
    dk_frame key =
        frame_of_key(groups.dk, expression->rows, expression->key_fields, expression->key);
    dk_frame candidates = map_columns(groups, candidates_in_groups, &extremes);
    return unheld(dk_first(group_rows_by(candidates, key)));
}

/* `aggregate` is "max" or "min". */
static dk_frame find_extreme(dk_frame x, const char *aggregate)
{
    const struct dk_expression *expression = x.expression;
    if (expression->error)
        return x;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES &&
        expression->shape != SHAPE_GROUPBY)
        return frame_fail(x.dk, DK_EINVAL, "idx%s works on groupbys, series and frames", aggregate);
    if (dk_frame_index_nlevels(x) > 1)
        return frame_fail(x.dk, DK_ENOTSUP,
                          "idx%s: the index has several levels, so its values are not scalars; "
                          "dk_nlargest() and dk_nsmallest() give the row",
                          aggregate);
    if (expression->bins.step)
        return frame_fail(x.dk, DK_ENOTSUP,
                          "idx%s does not take resampled rows: group by dk_dt_floor()", aggregate);
    if (expression->shape == SHAPE_GROUPBY)
        return find_in_groups(x, aggregate);
    return unheld(dk_first(map_columns(x, candidates_of_column, aggregate)));
}

dk_frame dk_idxmax(dk_frame x)
{
    NEED_FRAMES(x);
    building_begin(x.dk);
    return hand_out_from(&x, 1, find_extreme(x, "max"));
}

dk_frame dk_idxmin(dk_frame x)
{
    NEED_FRAMES(x);
    building_begin(x.dk);
    return hand_out_from(&x, 1, find_extreme(x, "min"));
}
