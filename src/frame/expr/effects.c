#include "frame/expr/effects.h"

#include <string.h>

#include "frame/expr/build.h"

/* Pickled calls and Dask's graphs keep only a function's name, so the name has to say it. */
static bool is_commit_function(const struct function *function)
{
    const char *dot = strchr(function->name, '.');
    return dot &&
           (strcmp(dot, ".commit") == 0 || strncmp(dot, ".commit-", strlen(".commit-")) == 0);
}

bool call_has_effects(const struct call *call)
{
    for (size_t i = 0; call && i < call->nargs; i++) {
        const struct dk_expression *list = value_lazy(call->args[i]);
        if (list && list->node.has_effects)
            return true;
    }
    return call && is_commit_function(call->function);
}

bool dk_frame_has_effects(dk_frame frame)
{
    return frame.expression && frame.expression->node.has_effects;
}
