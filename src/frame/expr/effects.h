/* The calls that change stored data. Every node above one inherits `has_effects` (nodes.h). */
#ifndef FRAME_EXPR_EFFECTS_H
#define FRAME_EXPR_EFFECTS_H

#include "frame/expr/expression.h"

/* Whether it commits a write, or has a list of delayed calls that does. `call` may be NULL. */
bool call_has_effects(const struct call *call);

#endif
