#include "column/kernels/hash/key_parts.h"

#include <string.h>

#include "column/kernels/hash/hash_table.h"
#include "column/kernels/sort/sort_keys.h"
#include "column/kernels/hash/text_index.h"

#define BLOCK_ROWS 512

/* Indexes of texts take the top bits of the mixed words, so that parts need others. */
static void text_parts(const struct view *keys, uint32_t nparts, uint32_t *parts)
{
    const char *pool = keys->data;
    for (int64_t i = 0; i < keys->nrows; i++) {
        int64_t start = keys->offsets[i], stop = keys->offsets[i + 1];
        uint64_t mixed = text_words_mix(text_words_of(pool + start, (size_t)(stop - start)));
        parts[i] = view_is_null(keys, i) ? 0 : hash_partition_of(hash_u64(mixed), nparts);
    }
}

void key_parts(const struct view *keys, uint32_t nparts, uint32_t *parts)
{
    struct sort_key block[BLOCK_ROWS + 1];
    if (keys->type == DK_TEXT) {
        text_parts(keys, nparts, parts);
        return;
    }
    memset(parts, 0, (size_t)keys->nrows * sizeof(*parts));
    for (int64_t start = 0; start < keys->nrows; start += BLOCK_ROWS) {
        int64_t left = keys->nrows - start;
        struct view rows = view_slice(keys, start, left < BLOCK_ROWS ? left : BLOCK_ROWS);
        int64_t n = sort_keys_of(&rows, NULL, block);
        for (int64_t i = 0; i < n; i++)
            parts[start + block[i].row] = hash_partition_of(hash_u64(block[i].key), nparts);
    }
}
