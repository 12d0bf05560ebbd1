/* The order of numbers. Their leading bits and the place of each are one word, which is half as
 * much to move as a key and a place. Few keys differ only in bits that had no room. */
#include "column/kernels/sort/argsort_numbers.h"

#include <assert.h>
#include <string.h>

#include "column/kernels/sort/sort_keys.h"
#include "column/kernels/sort/sort_words.h"

#define BLOCK_ROWS 512
/* More that share their leading bits are no exception: then the keys themselves are sorted. */
#define RUN_MAX 64
/* Counters for more keys would miss the caches. */
#define COUNTED_RANGE_MAX (1 << 18)

struct word_packing {
    uint64_t least;
    uint64_t range; /* from there to the greatest key */
    int shift;      /* bits of (key - least) that are left out */
    int place_bits; /* below the key's */
    int top;        /* bits of all */
};

static int bits_of(uint64_t value)
{
    return value ? 64 - __builtin_clzll(value) : 0;
}

/* The keys of some rows, whose places are counted from `start`. */
static int64_t read_block(const struct view *view, int64_t start, struct sort_key *keys)
{
    int64_t left = view->nrows - start;
    struct view block = view_slice(view, start, left < BLOCK_ROWS ? left : BLOCK_ROWS);
    return sort_keys_of(&block, NULL, keys);
}

static struct word_packing choose_packing(const struct view *view)
{
    struct sort_key keys[BLOCK_ROWS + 1];
    uint64_t least = UINT64_MAX, greatest = 0;
    for (int64_t start = 0; start < view->nrows; start += BLOCK_ROWS) {
        int64_t n = read_block(view, start, keys);
        for (int64_t i = 0; i < n; i++) {
            least = keys[i].key < least ? keys[i].key : least;
            greatest = keys[i].key > greatest ? keys[i].key : greatest;
        }
    }
    struct word_packing packing = {.least = least, .place_bits = bits_of((uint64_t)view->nrows)};
    packing.range = greatest > least ? greatest - least : 0;
    int key_bits = bits_of(packing.range);
    if (key_bits + packing.place_bits > 64)
        packing.shift = key_bits + packing.place_bits - 64;
    packing.top = key_bits - packing.shift + packing.place_bits;
    return packing;
}

/* Writes a word for each row that has a value, and returns how many. */
static int64_t pack_words(const struct word_packing *packing, const struct view *view,
                          uint64_t *words)
{
    struct sort_key keys[BLOCK_ROWS + 1];
    int64_t count = 0;
    for (int64_t start = 0; start < view->nrows; start += BLOCK_ROWS) {
        int64_t n = read_block(view, start, keys);
        for (int64_t i = 0; i < n; i++) {
            uint64_t bits = (keys[i].key - packing->least) >> packing->shift;
            words[count++] = bits << packing->place_bits | (uint64_t)(start + keys[i].row);
        }
    }
    return count;
}

/* Sorts rows that share the leading bits of their keys. */
static void sort_run(const struct view *view, int64_t *rows, int64_t n)
{
    for (int64_t i = 1; i < n; i++) {
        int64_t moving = rows[i], at = i;
        uint64_t key = sort_key_at(view, moving);
        for (; at > 0 && sort_key_at(view, rows[at - 1]) > key; at--)
            rows[at] = rows[at - 1];
        rows[at] = moving;
    }
}

/* Writes the rows of sorted words. False: too many share their leading bits. */
static bool unpack_rows(const struct word_packing *packing, const struct view *view,
                        const uint64_t *words, int64_t n, int64_t *rows)
{
    uint64_t places = ((uint64_t)1 << packing->place_bits) - 1;
    for (int64_t i = 0; i < n; i++)
        rows[i] = (int64_t)(words[i] & places);
    for (int64_t start = 0, stop; packing->shift && start < n; start = stop) {
        uint64_t bits = words[start] >> packing->place_bits;
        for (stop = start + 1; stop < n && words[stop] >> packing->place_bits == bits;)
            stop++;
        if (stop - start > RUN_MAX)
            return false;
        if (stop - start > 1)
            sort_run(view, rows + start, stop - start);
    }
    return true;
}

/* A counting sort, for keys whose range is no larger than their number. `starts` has room for it.
 */
static void sort_by_counting(const struct word_packing *packing, const uint64_t *words, int64_t n,
                             uint32_t *starts, int64_t *rows)
{
    const int place_bits = packing->place_bits;
    const uint64_t places = ((uint64_t)1 << place_bits) - 1, range = packing->range;
    uint32_t start = 0;
    memset(starts, 0, (range + 1) * sizeof(*starts));
    for (int64_t i = 0; i < n; i++)
        starts[words[i] >> place_bits]++;
    for (uint64_t key = 0; key <= range; key++) {
        uint32_t count = starts[key];
        starts[key] = start;
        start += count;
    }
    for (int64_t i = 0; i < n; i++)
        rows[starts[words[i] >> place_bits]++] = (int64_t)(words[i] & places);
}

bool argsort_numbers(const struct view *view, uint64_t *words, int64_t *rows, int64_t *count)
{
    struct word_packing packing = choose_packing(view);
    assert(packing.place_bits >= 0 && packing.place_bits < 64);
    *count = pack_words(&packing, view, words);
    if (packing.range < (uint64_t)*count && packing.range < COUNTED_RANGE_MAX &&
        view->nrows <= INT32_MAX) {
        sort_by_counting(&packing, words, *count, (uint32_t *)(words + view->nrows), rows);
        return true;
    }
    sort_words(words, words + view->nrows, *count, packing.top, packing.place_bits);
    return unpack_rows(&packing, view, words, *count, rows);
}
