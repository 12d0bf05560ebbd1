#include "frame/ops/tables/by_column.h"

#include <cdask/joins.h>

dk_frame check_has_rows(dk_frame x, const char *what)
{
    const struct dk_expression *expression = x.expression;
    if (expression->error || expression->shape == SHAPE_FRAME || expression->shape == SHAPE_SERIES)
        return x;
    return frame_fail(x.dk, DK_EINVAL, "%s works on frames and series", what);
}

dk_frame series_at(dk_frame x, int32_t i)
{
    const struct dk_expression *expression = x.expression;
    if (expression->error)
        return x;
    return frame_series(x.dk, expression->rows, expression->names[i], expression->columns[i]);
}

dk_frame map_columns(dk_frame x, series_maker *make, const void *self)
{
    const struct dk_expression *expression = x.expression;
    if (expression->error)
        return x;
    if (expression->shape == SHAPE_SERIES || expression->one_column)
        return unheld(dk_rename(make(x, 0, self), expression->names[0]));
    size_t count = (size_t)expression->ncolumns;
    if (!count)
        return frame_new(x.dk, SHAPE_FRAME, expression->rows, 0, NULL, NULL);
    dk_frame *columns = memory_alloc(x.dk->memory, count * sizeof(*columns));
    if (!columns)
        return frame_nomem(x.dk);
    for (size_t i = 0; i < count; i++)
        columns[i] = make(x, (int32_t)i, self);
    dk_frame made = unheld(dk_to_frame(columns, (dk_names){expression->names, count}));
    memory_free(x.dk->memory, columns, count * sizeof(*columns));
    return made;
}

dk_frame stack_parts(dk_context *dk, size_t count, part_maker *make, const void *self)
{
    dk_frame *parts = memory_alloc(dk->memory, count * sizeof(*parts));
    if (!parts)
        return frame_nomem(dk);
    for (size_t i = 0; i < count; i++)
        parts[i] = make(i, self);
    dk_frame made = unheld(dk_concat(parts, count, &(dk_concat_options){.ignore_index = true}));
    memory_free(dk->memory, parts, count * sizeof(*parts));
    return made;
}
