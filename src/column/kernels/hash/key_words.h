/* Keys as words of 64 bits. */
#ifndef KERNELS_KEY_WORDS_H
#define KERNELS_KEY_WORDS_H

#include "column/column.h"

#define KEY_BLOCK 1024

struct key_words {
    uint64_t words[KEY_BLOCK];
    bool missing[KEY_BLOCK]; /* meaningful only while has_missing */
    bool has_missing;
};

/* Reads at most KEY_BLOCK rows from `start` on. Equal keys have equal words, and different words
 * are different keys; equal ones are equal keys but of texts, whose words are hashes. Not of
 * categories. */
void key_words_read(const struct view *keys, int64_t start, int64_t nrows, struct key_words *out);

#endif
