#include "column/kernels/hash/key_parts.h"

#include <string.h>

#include "column/kernels/sort/sort_keys.h"
#include "column/kernels/hash/text_index.h"

#define BLOCK_ROWS 512

/* The part that a hash falls into. */
static uint32_t part_of(uint64_t hash, uint32_t nparts)
{
    return (uint32_t)((hash >> 32) * nparts >> 32);
}

/* Indexes of texts take the top bits of the mixed words, so that parts need others. */
static void text_parts(const struct view *keys, uint32_t nparts, uint32_t *parts)
{
    const char *pool = keys->data;
    for (int64_t i = 0; i < keys->nrows; i++) {
        int64_t start = keys->offsets[i], stop = keys->offsets[i + 1];
        uint64_t mixed = text_words_mix(text_words_of(pool + start, (size_t)(stop - start)));
        parts[i] = view_is_null(keys, i) ? 0 : part_of(hash_u64(mixed), nparts);
    }
}

static dk_status word_parts(struct memory *memory, const struct view *keys, uint32_t nparts,
                            uint32_t *parts)
{
    const struct view *words = &keys->dictionary->view;
    const int32_t *codes = keys->data;
    size_t nbytes = (size_t)words->nrows * sizeof(*parts);
    uint32_t *of_words = memory_alloc(memory, nbytes);
    if (!of_words)
        return DK_ENOMEM;
    text_parts(words, nparts, of_words);
    for (int64_t i = 0; i < keys->nrows; i++) {
        bool is_there = !view_is_null(keys, i) && codes[i] >= 0 && codes[i] < words->nrows;
        parts[i] = is_there ? of_words[codes[i]] : 0;
    }
    memory_free(memory, of_words, nbytes);
    return DK_OK;
}

dk_status key_parts(struct memory *memory, const struct view *keys, uint32_t nparts,
                    uint32_t *parts)
{
    struct sort_key block[BLOCK_ROWS + 1];
    if (keys->type == DK_CATEGORY)
        return word_parts(memory, keys, nparts, parts);
    if (keys->type == DK_TEXT) {
        text_parts(keys, nparts, parts);
        return DK_OK;
    }
    memset(parts, 0, (size_t)keys->nrows * sizeof(*parts));
    for (int64_t start = 0; start < keys->nrows; start += BLOCK_ROWS) {
        int64_t left = keys->nrows - start;
        struct view rows = view_slice(keys, start, left < BLOCK_ROWS ? left : BLOCK_ROWS);
        int64_t n = sort_keys_of(&rows, NULL, block);
        for (int64_t i = 0; i < n; i++)
            parts[start + block[i].row] = part_of(hash_u64(block[i].key), nparts);
    }
    return DK_OK;
}
