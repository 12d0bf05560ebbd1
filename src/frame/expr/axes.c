/* What a frame knows of its axes beside their labels, and how results inherit that. */
#include <string.h>

#include "column/types/label.h"
#include "frame/expr/expression.h"
#include "frame/expr/unset.h"

static bool has_column_axis(const struct dk_expression *frame)
{
    return frame->shape == SHAPE_FRAME || (frame->shape == SHAPE_GROUPBY && !frame->one_column);
}

/* Whether `result` has the axis of `input` that `property` describes. */
static bool shares_axis(const struct dk_expression *result, const struct dk_expression *input,
                        dk_axis_property property)
{
    if (!result->rows || !input->rows)
        return false;
    if (property == DK_COLUMNS_NAMES || property == DK_COLUMNS_DTYPE)
        return has_column_axis(result) && has_column_axis(input);
    return !input->rows->is_reduced && result->rows->index_type == input->rows->index_type &&
           result->rows->index_origin == input->rows->index_origin;
}

/* The value on which the inputs with that axis agree; else NULL. */
static const char *inherited(const struct dk_expression *result, const dk_frame *inputs,
                             size_t ninputs, dk_axis_property property)
{
    const char *value = NULL;
    for (size_t i = 0; i < ninputs; i++) {
        if (!shares_axis(result, inputs[i].expression, property))
            continue;
        const char *own = inputs[i].expression->axes[property];
        if (!own || (value && strcmp(value, own) != 0))
            return NULL;
        value = own;
    }
    return value;
}

static dk_frame with_property(dk_frame frame, dk_axis_property property, const char *value)
{
    if (!frame.expression->rows || label_equal(frame.expression->axes[property], value))
        return frame;
    struct dk_expression wanted = frame_draft(frame.expression);
    wanted.axes[property] = value;
    return frame_intern_like(frame.dk, &wanted, frame.expression);
}

static dk_frame with_key_fields(dk_frame result, const struct dk_expression *first)
{
    const struct dk_expression *made = result.expression;
    if (first->shape == SHAPE_SERIES && first->key_fields.nlevels && made->shape == SHAPE_SERIES &&
        made->rows != first->rows &&
        made->columns[0]->type == DK_TEXT) /* row keys that were filtered or moved */
        return frame_of_key(result.dk, made->rows, first->key_fields, made->columns[0]);
    return result;
}

dk_frame hand_out_like(dk_frame input, dk_frame result)
{
    result = with_key_fields(result, input.expression);
    for (dk_axis_property property = 0; property < NAXIS_PROPERTIES; property++)
        result = with_property(result, property, input.expression->axes[property]);
    return hand_out(result);
}

dk_frame hand_out_from(const dk_frame *inputs, size_t ninputs, dk_frame result)
{
    result = with_key_fields(result, inputs[0].expression);
    for (dk_axis_property property = 0; property < NAXIS_PROPERTIES; property++)
        result = with_property(result, property,
                               inherited(result.expression, inputs, ninputs, property));
    return hand_out(result);
}

dk_frame dk_with_axis_property(dk_frame frame, dk_axis_property property, const char *value)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    if ((unsigned)property >= NAXIS_PROPERTIES)
        return hand_out(frame_fail(frame.dk, DK_EINVAL, "no axis property %d", (int)property));
    return hand_out(with_property(frame, property, value));
}

const char *dk_frame_axis_property(dk_frame frame, dk_axis_property property)
{
    bool is_there = frame.expression && (unsigned)property < NAXIS_PROPERTIES;
    return is_there ? frame.expression->axes[property] : NULL;
}
