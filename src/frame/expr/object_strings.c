#include "frame/expr/object_strings.h"

#include <cdask/expressions.h>

#include "frame/expr/build.h"
#include "frame/expr/origins.h"
#include "frame/expr/unset.h"
#include "frame/ops/operator.h"

/* The column of a source keeps its mark when it gets another type. */
static bool is_marked(const struct col *column)
{
    return column && column->type == DK_TEXT && column->has_object_strings;
}

static bool has_object_input(const struct regroup *regroup, int32_t column)
{
    for (int32_t i = 0; i < regroup->ninputs; i++) {
        const struct col *origin = origin_in_input(regroup, column, i);
        if (is_marked(origin))
            return true;
    }
    return false;
}

bool object_strings_derive(const struct col *column)
{
    if (column->type != DK_TEXT)
        return false;
    if (column->string_cast != STRING_CAST_NONE)
        return column->string_cast == STRING_CAST_OBJECT;
    if (column->kind == COL_SOURCE)
        return column->rows->regroup && has_object_input(column->rows->regroup, column->number);
    const struct col *input = column->kind == COL_CALL ? column->inputs[0] : column->a;
    return is_marked(input);
}

bool dk_has_object_strings(dk_frame series)
{
    return dk_frame_column_dtype(series, 0) == DK_TEXT && is_series(series) &&
           series.expression->columns[0]->has_object_strings;
}

dk_frame dk_with_object_strings(dk_frame series, bool are_objects)
{
    NEED_FRAMES(series);
    building_begin(series.dk);
    if (dk_frame_column_dtype(series, 0) != DK_TEXT || series.expression->shape != SHAPE_SERIES ||
        dk_has_object_strings(series) == are_objects)
        return hand_out(series);
    struct col wanted = *series.expression->columns[0];
    wanted.node = (struct node){0};
    wanted.string_cast = are_objects ? STRING_CAST_OBJECT : STRING_CAST_STR;
    wanted.has_object_strings = are_objects;
    if (wanted.literal)
        column_ref(wanted.literal);
    const struct col *cast = col_intern(series.dk->expressions, &wanted);
    return hand_out_like(series, frame_series(series.dk, series.expression->rows,
                                              series.expression->names[0], cast));
}
