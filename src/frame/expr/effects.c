#include "frame/expr/effects.h"

#include "frame/expr/build.h"

bool call_has_effects(const struct call *call)
{
    for (size_t i = 0; call && i < call->nargs; i++) {
        const struct dk_expression *list = value_lazy(call->args[i]);
        if (list && list->node.has_effects)
            return true;
    }
    return call && call->function->has_effects;
}

bool dk_frame_has_effects(dk_frame frame)
{
    return frame.expression && frame.expression->node.has_effects;
}
