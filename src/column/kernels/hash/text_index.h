/* Texts to dense numbers, in the order in which they are first met. */
#ifndef KERNELS_TEXT_INDEX_H
#define KERNELS_TEXT_INDEX_H

#include <string.h>

#include "base/hash.h"
#include "column/vec.h"

/* A text as two words: up to 15 bytes are there as they are, with their number at the top, so that
 * equal words are equal texts. Longer ones have their hash and their length, and no number of short
 * ones. */
#define TEXT_SHORT 15
struct text_words {
    uint64_t low, high;
};

static inline struct text_words text_words_of(const char *bytes, size_t nbytes)
{
    struct text_words words = {0, (uint64_t)nbytes << 56};
    if (nbytes > TEXT_SHORT)
        return (struct text_words){hash_bytes(bytes, nbytes), UINT64_C(0xff) << 56 | nbytes};
    if (nbytes >= 8) { /* both words, which may share bytes */
        uint64_t last;
        memcpy(&words.low, bytes, 8);
        memcpy(&last, bytes + nbytes - 8, 8);
        words.high |= nbytes > 8 ? last >> 8 * (16 - nbytes) : 0;
    } else if (nbytes >= 4) {
        uint32_t first, last;
        memcpy(&first, bytes, 4);
        memcpy(&last, bytes + nbytes - 4, 4);
        words.low = (uint64_t)last << 8 * (nbytes - 4) | first;
    } else {
        for (size_t i = 0; i < nbytes; i++)
            words.low |= (uint64_t)(unsigned char)bytes[i] << 8 * i;
    }
    return words;
}

/* The same of rows [start, start + n). */
void text_words_read(const struct view *texts, int64_t start, int64_t n, struct text_words *words);

/* One number for both words, whose top bits are the good ones. */
static inline uint64_t text_words_mix(struct text_words words)
{
    uint64_t mixed = words.low ^ words.high * UINT64_C(0xbf58476d1ce4e5b9);
    return (mixed ^ mixed >> 32) * UINT64_C(0x9e3779b97f4a7c15);
}

/* A slot of the open-addressing table; `number` UINT32_MAX: free. */
struct text_slot {
    struct text_words words;
    uint32_t number;
};

struct text_index {
    struct memory *memory;
    uint32_t count;
    uint64_t mask; /* slots - 1 */
    int shift;     /* 64 - log2(slots) */
    struct text_slot *slots;
    struct vec texts; /* by number */
};

/* Also on failure the index is for text_index_deinit(). */
dk_status text_index_init(struct text_index *index, struct memory *memory) DK_NODISCARD;
void text_index_deinit(struct text_index *index);
/* Makes room for so many texts. */
dk_status text_index_reserve(struct text_index *index, uint32_t ntexts) DK_NODISCARD;
/* Numbers a few hundred `rows` of `texts`, none of which is null.
 * Errors: DK_ENOMEM, DK_EOVERFLOW (too many texts). */
dk_status text_index_number_rows(struct text_index *index, const struct view *texts,
                                 const int32_t *rows, int64_t nrows,
                                 uint32_t *numbers) DK_NODISCARD;
/* Numbers rows; UINT32_MAX where a text is missing or `keep[i]` is UINT32_MAX (NULL: keep all). */
dk_status text_index_scatter(struct text_index *index, const struct view *texts,
                             const uint32_t *keep, uint32_t *numbers) DK_NODISCARD;

#endif
