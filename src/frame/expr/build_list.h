/* The two lists of a function that takes keys and values. */
#ifndef FRAME_BUILD_LIST_H
#define FRAME_BUILD_LIST_H

#include "frame/expr/build.h"

/* The keys (`side` 0) or the values (1) as one literal. `pairs` are literals, a key and its value
 * in turn, or two columns of a table in memory. */
dk_frame list_of_pairs(dk_context *dk, const dk_frame *pairs, size_t count, size_t side);

#endif
