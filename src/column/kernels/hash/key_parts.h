/* Keys to parts: equal ones to equal parts, wherever and in whatever column they are. */
#ifndef KERNELS_KEY_PARTS_H
#define KERNELS_KEY_PARTS_H

#include "column/column.h"

/* Writes the part, of `nparts`, that each key falls into. The keys are no categories; missing ones
 * have part 0. */
void key_parts(const struct view *keys, uint32_t nparts, uint32_t *parts);

#endif
