/* Sorting by 64-bit keys. Many are split by the leading bits in which they differ until the parts
 * fit the caches. Of few keys the leading bits and the place of each are packed into one word, and
 * two digits are sorted, which tell most of so few keys apart. What shares these bits is sorted in
 * the same way, run by run. */
#include <string.h>

#include "column/kernels/sort/sort_keys.h"

#define DIGIT_BITS   8
#define DIGIT_VALUES (1 << DIGIT_BITS)
#define DIGITS_MAX   2

/* Fewer are sorted by insertion: counting digits would cost more. */
#define INSERTION_MAX 48

/* More are split first, so that what is sorted stays in the caches. */
#ifndef CACHED_MAX
#define CACHED_MAX 4096
#endif

struct packing {
    uint64_t least;
    int shift;      /* bits of (key - least) that are left out */
    int place_bits; /* below the key's */
    int ndigits;
};

static bool is_sorted(const struct sort_key *keys, int64_t n)
{
    for (int64_t i = 1; i < n; i++)
        if (keys[i].key < keys[i - 1].key)
            return false;
    return true;
}

static void insertion_sort(struct sort_key *keys, int64_t n)
{
    for (int64_t i = 1; i < n; i++) {
        struct sort_key moving = keys[i];
        int64_t at = i;
        for (; at > 0 && keys[at - 1].key > moving.key; at--)
            keys[at] = keys[at - 1];
        keys[at] = moving;
    }
}

static int bits_of(uint64_t value)
{
    return value ? 64 - __builtin_clzll(value) : 0;
}

/* The least key, and the bits of what is between it and the greatest. */
static int range_of(const struct sort_key *keys, int64_t n, uint64_t *out)
{
    uint64_t least = keys[0].key, greatest = keys[0].key;
    for (int64_t i = 1; i < n; i++) {
        least = keys[i].key < least ? keys[i].key : least;
        greatest = keys[i].key > greatest ? keys[i].key : greatest;
    }
    *out = least;
    return bits_of(greatest - least);
}

static struct packing packing_of(const struct sort_key *keys, int64_t n)
{
    struct packing packing = {.place_bits = bits_of((uint64_t)n - 1)};
    int key_bits = range_of(keys, n, &packing.least);
    packing.ndigits = key_bits > DIGIT_BITS ? 2 : 1;
    if (key_bits > packing.ndigits * DIGIT_BITS)
        packing.shift = key_bits - packing.ndigits * DIGIT_BITS;
    return packing;
}

/* Packs the keys into `words` and counts their digits. */
static void pack(const struct packing *packing, const struct sort_key *keys, int64_t n,
                 uint64_t *words, int32_t counts[DIGITS_MAX][DIGIT_VALUES])
{
    for (int64_t i = 0; i < n; i++) {
        uint64_t bits = (keys[i].key - packing->least) >> packing->shift;
        words[i] = bits << packing->place_bits | (uint64_t)i;
        for (int d = 0; d < packing->ndigits; d++)
            counts[d][bits >> (d * DIGIT_BITS) & (DIGIT_VALUES - 1)]++;
    }
}

/* Moves the words to `out` in the order of the digit above `shift`; `counts` becomes the places. */
static void distribute(const uint64_t *words, uint64_t *out, int64_t n, int shift, int32_t *counts)
{
    int32_t start = 0;
    for (int i = 0; i < DIGIT_VALUES; i++) {
        int32_t count = counts[i];
        counts[i] = start;
        start += count;
    }
    for (int64_t i = 0; i < n; i++)
        out[counts[words[i] >> shift & (DIGIT_VALUES - 1)]++] = words[i];
}

/* Sorts by the packed bits, least significant digit first. The words are in the first half of
 * `spare` at the end. */
static void sort_words(const struct packing *packing, const struct sort_key *keys, uint64_t *spare,
                       int64_t n)
{
    int32_t counts[DIGITS_MAX][DIGIT_VALUES] = {{0}};
    uint64_t *from = spare, *to = spare + n;
    pack(packing, keys, n, from, counts);
    for (int d = 0; d < packing->ndigits; d++) {
        int shift = packing->place_bits + d * DIGIT_BITS;
        /* A digit that is the same everywhere orders nothing. */
        if (counts[d][from[0] >> shift & (DIGIT_VALUES - 1)] == n)
            continue;
        distribute(from, to, n, shift, counts[d]);
        uint64_t *swap = from;
        from = to;
        to = swap;
    }
    if (from != spare)
        memcpy(spare, from, (size_t)n * sizeof *from);
}

/* Sorts the runs that share the packed bits. */
static void sort_runs(const struct packing *packing, struct sort_key *keys, struct sort_key *spare,
                      int64_t n)
{
    for (int64_t start = 0, stop; start < n; start = stop) {
        uint64_t bits = (keys[start].key - packing->least) >> packing->shift;
        for (stop = start + 1;
             stop < n && (keys[stop].key - packing->least) >> packing->shift == bits;)
            stop++;
        if (stop - start > 1)
            sort_keys_radix(keys + start, spare + start, stop - start);
    }
}

/* Sorts `from` by the packed bits into `to`, whose room is also that of 2 n words: the sorted words
 * are at its beginning, and from its end the keys that they stand for take their place. */
static void sort_packed(const struct packing *packing, const struct sort_key *from,
                        struct sort_key *to, int64_t n)
{
    uint64_t places = ((uint64_t)1 << packing->place_bits) - 1;
    uint64_t *words = (uint64_t *)(void *)to;
    sort_words(packing, from, words, n);
    for (int64_t i = n - 1; i >= 0; i--) {
        struct sort_key key = from[words[i] & places];
        memcpy(words + 2 * i, &key, sizeof key);
    }
}

/* Moves `from` to `to` in the order of the leading digit, and writes where each of its values ends.
 * False: there are no digits behind it. */
static bool split_by_digit(const struct sort_key *from, struct sort_key *to, int64_t n,
                           int64_t *ends)
{
    uint64_t least = 0;
    int key_bits = range_of(from, n, &least);
    int shift = key_bits > DIGIT_BITS ? key_bits - DIGIT_BITS : 0;
    memset(ends, 0, DIGIT_VALUES * sizeof *ends);
    for (int64_t i = 0; i < n; i++)
        ends[(from[i].key - least) >> shift]++;
    int64_t start = 0;
    for (int i = 0; i < DIGIT_VALUES; i++) {
        int64_t count = ends[i];
        ends[i] = start;
        start += count;
    }
    for (int64_t i = 0; i < n; i++)
        to[ends[(from[i].key - least) >> shift]++] = from[i];
    return shift > 0;
}

/* Sorts `from`, which is overwritten, into `to`. */
static void sort_into(struct sort_key *from, struct sort_key *to, int64_t n)
{
    if (n <= INSERTION_MAX || n > CACHED_MAX || is_sorted(from, n)) {
        memcpy(to, from, (size_t)n * sizeof *from);
        sort_keys_radix(to, from, n);
        return;
    }
    struct packing packing = packing_of(from, n);
    sort_packed(&packing, from, to, n);
    if (packing.shift)
        sort_runs(&packing, to, from, n);
}

void sort_keys_radix(struct sort_key *keys, struct sort_key *spare, int64_t n)
{
    int64_t ends[DIGIT_VALUES];
    if (is_sorted(keys, n))
        return;
    if (n <= INSERTION_MAX) {
        insertion_sort(keys, n);
    } else if (n <= CACHED_MAX) {
        memcpy(spare, keys, (size_t)n * sizeof *keys);
        sort_into(spare, keys, n);
    } else if (split_by_digit(keys, spare, n, ends)) {
        for (int64_t i = 0, start = 0; i < DIGIT_VALUES; start = ends[i++])
            sort_into(spare + start, keys + start, ends[i] - start);
    } else {
        memcpy(keys, spare, (size_t)n * sizeof *keys);
    }
}
