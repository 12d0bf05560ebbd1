/* Words are split by their leading digit until the parts fit the caches. There two digits are
 * sorted, the lower one first, which tell most words apart; those that share them are sorted in the
 * same way. */
#include "column/kernels/sort/sort_words.h"

#include <string.h>

#define DIGIT_BITS    8
#define DIGIT_VALUES  (1 << DIGIT_BITS)
#define INSERTION_MAX 32
#define CACHED_MAX    8192

void sort_few_words(uint64_t *words, int64_t n)
{
    for (int64_t i = 1; i < n; i++) {
        uint64_t moving = words[i];
        int64_t at = i;
        for (; at > 0 && words[at - 1] > moving; at--)
            words[at] = words[at - 1];
        words[at] = moving;
    }
}

static unsigned digit_of(uint64_t word, int shift)
{
    return word >> shift & (DIGIT_VALUES - 1);
}

/* Moves the words in the order of the digit above `shift`. `counts` becomes where each value ends.
 */
static void distribute(const uint64_t *from, uint64_t *to, int64_t n, int shift, int64_t *counts)
{
    int64_t start = 0;
    for (int i = 0; i < DIGIT_VALUES; i++) {
        int64_t count = counts[i];
        counts[i] = start;
        start += count;
    }
    for (int64_t i = 0; i < n; i++)
        to[counts[digit_of(from[i], shift)]++] = from[i];
}

/* Moves sorted words, and sorts those that are equal from bit `low` on. */
static void move_runs(uint64_t *from, uint64_t *to, int64_t n, int low, int place_bits)
{
    for (int64_t start = 0, stop; start < n; start = stop) {
        uint64_t bits = from[start] >> low;
        to[start] = from[start];
        for (stop = start + 1; stop < n && from[stop] >> low == bits; stop++)
            to[stop] = from[stop];
        if (stop - start > 1)
            sort_words(to + start, from + start, stop - start, low, place_bits);
    }
}

/* Sorts `from`, which is overwritten, into `to`. */
static void sort_two_digits(uint64_t *from, uint64_t *to, int64_t n, int top, int place_bits)
{
    int64_t counts[2][DIGIT_VALUES] = {{0}};
    int low = top > 2 * DIGIT_BITS ? top - 2 * DIGIT_BITS : 0;
    for (int64_t i = 0; i < n; i++) {
        counts[0][digit_of(from[i], low)]++;
        counts[1][digit_of(from[i], low + DIGIT_BITS)]++;
    }
    distribute(from, to, n, low, counts[0]);
    distribute(to, from, n, low + DIGIT_BITS, counts[1]);
    move_runs(from, to, n, low, place_bits);
}

static void sort_into(uint64_t *from, uint64_t *to, int64_t n, int top, int place_bits)
{
    if (n > INSERTION_MAX && n <= CACHED_MAX && top > place_bits) {
        sort_two_digits(from, to, n, top, place_bits);
        return;
    }
    memcpy(to, from, (size_t)n * sizeof *to);
    sort_words(to, from, n, top, place_bits);
}

void sort_words(uint64_t *words, uint64_t *spare, int64_t n, int top, int place_bits)
{
    if (top <= place_bits)
        return;
    if (n <= INSERTION_MAX) {
        sort_few_words(words, n);
        return;
    }
    if (n <= CACHED_MAX) {
        memcpy(spare, words, (size_t)n * sizeof *words);
        sort_two_digits(spare, words, n, top, place_bits);
        return;
    }
    int64_t ends[DIGIT_VALUES] = {0};
    int shift = top > DIGIT_BITS ? top - DIGIT_BITS : 0;
    for (int64_t i = 0; i < n; i++)
        ends[digit_of(words[i], shift)]++;
    distribute(words, spare, n, shift, ends);
    for (int64_t i = 0, start = 0; i < DIGIT_VALUES; start = ends[i++])
        sort_into(spare + start, words + start, ends[i] - start, shift, place_bits);
}
