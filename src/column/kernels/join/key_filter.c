#include "column/kernels/join/key_filter.h"

#include "column/kernels/sort/sort_keys.h"
#include "column/kernels/strings/words.h"

#define BLOCK_ROWS   512
#define BITS_PER_KEY 16
/* An exact bitmap is worth more room: it has no false positives, and sorted keys walk through it.
 */
#define EXACT_BITS_PER_KEY 256
#define EXACT_BITS_ALWAYS  ((uint64_t)1 << 23)
#define BITS_MAX           ((uint64_t)1 << 28)

/* The bitmap follows it. Keys are those of sort_keys.h. */
struct header {
    uint64_t min;
    uint64_t span;  /* the greatest key less `min` */
    uint64_t shift; /* of a hash, which leaves the number of a bit; 0: the bitmap is exact */
    uint64_t has_null;
};

static uint64_t bit_of(const struct header *header, uint64_t offset)
{
    return header->shift ? offset * 0x9e3779b97f4a7c15 >> header->shift : offset;
}

static uint64_t count_bytes(const struct header *header)
{
    return (header->shift ? UINT64_MAX >> header->shift : header->span) / 8 + 1;
}

/* Returns how many keys of the block at `start` are not null. */
static int64_t read_block(const struct view *view, int64_t start, struct sort_key *keys)
{
    int64_t left = view->nrows - start;
    struct view block = view_slice(view, start, left < BLOCK_ROWS ? left : BLOCK_ROWS);
    return sort_keys_of(&block, NULL, keys);
}

static struct header measure_keys(const struct view *views, size_t nviews)
{
    struct sort_key keys[BLOCK_ROWS + 1];
    uint64_t min = UINT64_MAX, max = 0, nvalid = 0, nrows = 0;
    for (const struct view *view = views; view < views + nviews; view++) {
        nrows += (uint64_t)view->nrows;
        for (int64_t start = 0; start < view->nrows; start += BLOCK_ROWS) {
            int64_t count = read_block(view, start, keys);
            for (int64_t i = 0; i < count; i++) {
                min = keys[i].key < min ? keys[i].key : min;
                max = keys[i].key > max ? keys[i].key : max;
            }
            nvalid += (uint64_t)count;
        }
    }
    struct header header = {.min = min, .span = nvalid ? max - min : 0, .has_null = nvalid < nrows};
    if (header.span < EXACT_BITS_ALWAYS ||
        (header.span < BITS_MAX && header.span / EXACT_BITS_PER_KEY < nvalid))
        return header;
    header.shift = 64 - 10;
    while (count_bytes(&header) * 8 < BITS_MAX && count_bytes(&header) * 8 / BITS_PER_KEY < nvalid)
        header.shift--;
    return header;
}

static void set_bits(const struct header *header, const struct view *view, uint8_t *bits)
{
    struct sort_key keys[BLOCK_ROWS + 1];
    for (int64_t start = 0; start < view->nrows; start += BLOCK_ROWS) {
        int64_t count = read_block(view, start, keys);
        for (int64_t i = 0; i < count; i++) {
            uint64_t bit = bit_of(header, keys[i].key - header->min);
            bits[bit / 8] |= (uint8_t)(1U << bit % 8);
        }
    }
}

dk_status key_filter_build(struct memory *memory, const struct view *keys, size_t nviews,
                           struct column **out)
{
    struct header header = measure_keys(keys, nviews);
    size_t nbytes = sizeof(header) + count_bytes(&header);
    uint8_t *bytes = memory_calloc(memory, nbytes);
    if (!bytes)
        return DK_ENOMEM;
    memcpy(bytes, &header, sizeof(header));
    for (size_t i = 0; i < nviews; i++)
        set_bits(&header, &keys[i], bytes + sizeof(header));
    const int64_t offsets[] = {0, (int64_t)nbytes};
    struct view filter = {.type = DK_TEXT, .nrows = 1, .data = bytes, .offsets = offsets};
    dk_status status = column_copy(memory, &filter, out, NULL);
    memory_free(memory, bytes, nbytes);
    return status;
}

/* NULL: `filter` is none. */
static const uint8_t *read_filter(const struct view *filter, struct header *header)
{
    struct word word = filter->nrows == 1 ? word_at(filter, 0) : (struct word){0};
    if (word.nbytes <= sizeof(*header))
        return NULL;
    memcpy(header, word.bytes, sizeof(*header));
    bool fits = header->shift < 64 && count_bytes(header) == word.nbytes - sizeof(*header);
    return fits ? (const uint8_t *)word.bytes + sizeof(*header) : NULL;
}

dk_status key_filter_apply(const struct view *keys, const struct view *filter, struct vec *out,
                           dk_error *err)
{
    struct sort_key block[BLOCK_ROWS + 1];
    struct header header;
    const uint8_t *bits = read_filter(filter, &header);
    if (!bits)
        return error_set(err, DK_EINVAL, "runtime_filter: only the optimizer makes such filters");
    if (vec_reset(out, keys->nrows) != DK_OK)
        return error_nomem(err);
    if (keys->nrows)
        memset(out->data, header.has_null != 0, (size_t)keys->nrows);
    for (int64_t start = 0; start < keys->nrows; start += BLOCK_ROWS) {
        uint8_t *passes = (uint8_t *)out->data + start;
        int64_t count = read_block(keys, start, block);
        for (int64_t i = 0; i < count; i++) {
            uint64_t offset = block[i].key - header.min;
            bool is_in_range = offset <= header.span;
            uint64_t bit = bit_of(&header, is_in_range ? offset : 0);
            passes[block[i].row] = (uint8_t)(is_in_range & bits[bit / 8] >> bit % 8);
        }
    }
    return DK_OK;
}
