/* dk_melt(): the concatenation of one projection for each stacked column. */
#include <cdask/reshaping.h>

#include "column/types/label.h"
#include "frame/expr/unset.h"
#include "frame/ops/tables/by_column.h"

struct melting {
    dk_frame ids;
    dk_frame values;
    const char *var_name;
    const char *value_name;
};

static dk_frame melt_column(size_t i, const void *self)
{
    const struct melting *melting = self;
    dk_context *dk = melting->ids.dk;
    struct arena arena;
    arena_init(&arena, dk->memory);
    const char *name = label_whole(&arena, melting->values.expression->names[i]);
    dk_frame literal = name ? text_literal(dk, name) : frame_nomem(dk);
    arena_deinit(&arena);
    dk_frame named = unheld(dk_assign(melting->ids, melting->var_name, literal));
    return unheld(dk_assign(named, melting->value_name, series_at(melting->values, (int32_t)i)));
}

static dk_frame pick_values(dk_frame frame, dk_frame ids, dk_names names)
{
    if (names.count)
        return pick_columns(frame, names);
    for (int32_t i = 0; i < ids.expression->ncolumns && !frame.expression->error; i++)
        frame = pick_other_columns(frame, ids.expression->names[i]);
    return frame;
}

static dk_frame melt(dk_frame frame, const dk_melt_options *options)
{
    struct melting melting = {.ids = pick_columns(frame, options->id_vars),
                              .var_name = options->var_name ? options->var_name : "variable",
                              .value_name = options->value_name ? options->value_name : "value"};
    if (!frame.expression->error && frame.expression->shape != SHAPE_FRAME)
        return frame_fail(frame.dk, DK_EINVAL, "melt works on frames");
    if (melting.ids.expression->error)
        return melting.ids;
    melting.values = pick_values(frame, melting.ids, options->value_vars);
    if (melting.values.expression->error)
        return melting.values;
    if (!melting.values.expression->ncolumns)
        return frame_fail(frame.dk, DK_EINVAL, "melt: all columns are id_vars; leave one to stack");
    dk_frame made =
        stack_parts(frame.dk, (size_t)melting.values.expression->ncolumns, melt_column, &melting);
    if (!made.expression->error &&
        made.expression->ncolumns != melting.ids.expression->ncolumns + 2)
        return frame_fail(frame.dk, DK_EINVAL,
                          "melt: id_vars, var_name ('%s') and value_name ('%s') must all differ",
                          melting.var_name, melting.value_name);
    int32_t npartitions = frame.expression->rows->npartitions;
    return unheld(npartitions == 1 ? dk_coalesce(made) : dk_repartition(made, npartitions));
}

dk_frame dk_melt(dk_frame frame, const dk_melt_options *options)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out(melt(frame, options ? options : &(dk_melt_options){0}));
}
