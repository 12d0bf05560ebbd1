/* Gives types to the calls that translated functions make with lists (column/functions/items.h).
 *
 * The body of a comprehension is an ordinary expression of the placeholder "nested.each".
 * "nested.map" lifts it to lists: each call that depends on the placeholder becomes a
 * "nested.call", which runs the same kernel on the items of a whole morsel. */
#ifndef FRAME_EXPR_ITEMS_H
#define FRAME_EXPR_ITEMS_H

#include "frame/expr/nested.h"

/* Leaves `*out` as it is for any other call.   Errors: DK_ETYPE, DK_ENOMEM. */
dk_status items_lower(const struct logical_call *call, const struct col **out) DK_NODISCARD;

#endif
