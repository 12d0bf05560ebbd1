/* Which string columns have the dtype `object` in pandas. They are stored and computed like all
 * strings, so the type does not tell. A new node gets this from its direct inputs. */
#ifndef FRAME_EXPR_OBJECT_STRINGS_H
#define FRAME_EXPR_OBJECT_STRINGS_H

#include "frame/expr/expression.h"

/* `has_object_strings` of a column that is not that of a source. */
bool object_strings_derive(const struct col *column);

#endif
