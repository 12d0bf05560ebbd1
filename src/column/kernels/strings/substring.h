/* Searches the strings of a column for a substring. */
#ifndef KERNELS_STRINGS_SUBSTRING_H
#define KERNELS_STRINGS_SUBSTRING_H

#include "column/kernels/strings/words.h"

/* Sets `found[row]` to whether a string of the DK_TEXT view has `pattern`, which is not empty.
 * Rows that are null get either value. */
void substring_find(const struct view *strings, struct word pattern, uint8_t *found);

#endif
