/* Whether bytes are a text, and where it may be cut. */
#ifndef BASE_UTF8_H
#define BASE_UTF8_H

#include <stdbool.h>

#include "base/text.h"

static inline bool text_is_utf8(const char *bytes, size_t nbytes)
{
    for (size_t i = 0; i < nbytes;) {
        size_t length = (signed char)bytes[i] >= 0 ? 1 : text_utf8_nbytes(bytes + i, nbytes - i);
        if (!length)
            return false;
        i += length;
    }
    return true;
}

/* How many of the bytes are kept so that they are at most `max`, and end with a whole character. */
static inline size_t text_cut_nbytes(const char *bytes, size_t nbytes, size_t max)
{
    if (nbytes <= max)
        return nbytes;
    while (max > 0 && ((unsigned char)bytes[max] & 0xc0) == 0x80)
        max--;
    return max;
}

#endif
