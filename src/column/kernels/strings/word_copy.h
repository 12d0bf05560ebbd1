/* Copies many short strings, one behind the other. A copy of a fixed size has no branch on the
 * length, which would be mispredicted for every other string. */
#ifndef KERNELS_WORD_COPY_H
#define KERNELS_WORD_COPY_H

#include "column/kernels/strings/words.h"

#define WORD_COPY_NBYTES 32

/* `room` bytes can be written at `to`, and those behind the string are overwritten later.
 * `nreadable` bytes can be read at the start of the string. */
static inline void word_copy(char *to, size_t room, struct word word, size_t nreadable)
{
    if (word.nbytes <= WORD_COPY_NBYTES && room >= WORD_COPY_NBYTES &&
        nreadable >= WORD_COPY_NBYTES)
        memcpy(to, word.bytes, WORD_COPY_NBYTES);
    else if (word.nbytes)
        memcpy(to, word.bytes, word.nbytes);
}

/* How many bytes can be read at the start of row `row` of strings. */
static inline size_t word_nreadable(const struct view *strings, int64_t row)
{
    return (size_t)(strings->offsets[strings->nrows] - strings->offsets[row]);
}

#endif
