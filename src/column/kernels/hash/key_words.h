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
 * are different keys; equal ones are equal keys but of texts and 16-byte values, whose words are
 * hashes. Not of categories. */
void key_words_read(const struct view *keys, int64_t start, int64_t nrows, struct key_words *out);

/* Both ends of the result depend on all bits of `word`. */
static inline uint64_t key_word_mix(uint64_t word)
{
    __extension__ unsigned __int128 product = word ^ UINT64_C(0x2d358dccaa6c78a5);
    product *= UINT64_C(0x9e3779b97f4a7c15);
    return (uint64_t)product ^ (uint64_t)(product >> 64);
}

/* Zeros of both signs are one key, which is the positive one. Nobody shares `keys` yet. */
void key_zeros_make_positive(struct column *keys);

#endif
