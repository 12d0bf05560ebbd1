/* Sorting numbers that have the place of a row in their low bits, and its key above. */
#ifndef KERNELS_SORT_WORDS_H
#define KERNELS_SORT_WORDS_H

#include <stdint.h>

/* Sorts words below 2^top. Those of equal keys are in the order of their places, which take
 * `place_bits`. `spare` has the same room. */
void sort_words(uint64_t *words, uint64_t *spare, int64_t n, int top, int place_bits);
/* The same for so few that counting their digits would take longer. */
void sort_few_words(uint64_t *words, int64_t n);

#endif
