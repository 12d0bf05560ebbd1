/* Rows numbered from 0 over all partitions; what they were labelled with becomes a column. */
#include <cdask/sorting.h>

#include <stdio.h>
#include <string.h>

#include "column/kernels/sort/row_key.h"
#include "frame/expr/build.h"
#include "frame/ops/materialize.h"
#include "frame/expr/unset.h"

/* What pandas calls the column of an unnamed level. */
static const char *name_level(dk_frame frame, int32_t i, int32_t nlevels, char name[24])
{
    if (nlevels == 1 && column_find(frame, "index") < 0)
        return "index";
    snprintf(name, 24, "level_%d", (int)i);
    return name;
}

static dk_frame put_labels_first(dk_frame frame, int32_t nlevels, struct columns *columns)
{
    const struct dk_expression *expression = frame.expression;
    for (int32_t i = 0; i < nlevels; i++) {
        dk_frame level = index_level(frame, i);
        char room[24];
        if (!level.expression->error && !level.expression->names[0])
            level = frame_series(frame.dk, level.expression->rows,
                                 name_level(frame, i, nlevels, room), level.expression->columns[0]);
        if (level.expression->error)
            return level;
        columns->names[i] = level.expression->names[0];
        columns->columns[i] = level.expression->columns[0];
        if (expression->shape == SHAPE_FRAME && column_find(frame, columns->names[i]) >= 0)
            return frame_fail(frame.dk, DK_EINVAL,
                              "reset_index: there is a column '%s' already: rename it, or drop the "
                              "index",
                              columns->names[i]);
    }
    size_t n = (size_t)expression->ncolumns;
    memcpy(columns->names + nlevels, expression->names, n * sizeof(*columns->names));
    memcpy(columns->columns + nlevels, expression->columns, n * sizeof(*columns->columns));
    if (n && !columns->names[nlevels])
        columns->names[nlevels] = "0"; /* an unnamed series */
    return frame_new(frame.dk, SHAPE_FRAME, expression->rows, (int32_t)n + nlevels, columns->names,
                     columns->columns);
}

/* The frame with its labels as the first columns. */
static dk_frame with_labels(dk_frame frame)
{
    struct columns columns;
    int32_t nlevels = dk_frame_index_nlevels(frame);
    dk_status status =
        columns_init(&columns, frame.dk->memory, frame.expression->ncolumns + nlevels);
    frame = status == DK_OK ? put_labels_first(frame, nlevels, &columns) : frame_nomem(frame.dk);
    columns_deinit(&columns);
    return frame;
}

static dk_frame reset_index(dk_frame frame, bool drop)
{
    const struct dk_expression *expression = frame.expression;
    if (expression->error)
        return frame;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "reset_index: only frames and series have an index");
    dk_frame input = drop ? frame : with_labels(frame);
    if (input.expression->error)
        return input;
    struct regroup regroup = {
        .operator= & reset_index_operator, .inputs = &input.expression, .ninputs = 1};
    struct rowset wanted = {
        .npartitions = expression->rows->npartitions,
        .index_type = DK_INT64,
        .regroup = &regroup,
    };
    return regroup_frame(frame.dk, &wanted, input.expression);
}

dk_frame dk_reset_index(dk_frame frame, bool drop)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, reset_index(frame, drop));
}
