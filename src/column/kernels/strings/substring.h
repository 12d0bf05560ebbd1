/* Searches the strings of a column for a substring. */
#ifndef KERNELS_STRINGS_SUBSTRING_H
#define KERNELS_STRINGS_SUBSTRING_H

#include "column/kernels/strings/words.h"

/* Sets `found[row]` to whether a string of the DK_TEXT view has `pattern`, which is not empty.
 * Rows that are null get either value. */
void substring_find(const struct view *strings, struct word pattern, uint8_t *found);

/* The first and the last match of `pattern`, which is not empty, in one string; NULL: none. */
static inline const char *substring_first(struct word word, struct word pattern)
{
    if (word.nbytes < pattern.nbytes)
        return NULL;
    return pattern.nbytes == 1 ? memchr(word.bytes, pattern.bytes[0], word.nbytes)
                               : memmem(word.bytes, word.nbytes, pattern.bytes, pattern.nbytes);
}

static inline const char *substring_last(struct word word, struct word pattern)
{
    for (size_t end = word.nbytes; end >= pattern.nbytes; end--) {
        const char *at = word.bytes + end - pattern.nbytes;
        if (*at == pattern.bytes[0] &&
            (pattern.nbytes == 1 || memcmp(at, pattern.bytes, pattern.nbytes) == 0))
            return at;
    }
    return NULL;
}

#endif
