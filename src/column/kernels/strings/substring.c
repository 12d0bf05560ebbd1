#include "column/kernels/strings/substring.h"

#include "platform/cpu.h"

#if CPU_X86
#include <immintrin.h>

/* memmem() is linear in the worst case, so it takes over after so many false candidates. */
#define MISSES_MAX 256

/* Tests 32 positions at a time for the pattern's first, middle and last byte. Returns a position
 * before which there is no match. */
CPU_AVX2 static const char *skip_avx2(const char *at, const char *end, struct word pattern)
{
    size_t last = pattern.nbytes - 1, middle = last / 2;
    __m256i firsts = _mm256_set1_epi8(pattern.bytes[0]);
    __m256i middles = _mm256_set1_epi8(pattern.bytes[middle]);
    __m256i lasts = _mm256_set1_epi8(pattern.bytes[last]);
    for (int nmisses = 0; (size_t)(end - at) >= last + 32 && nmisses < MISSES_MAX; at += 32) {
        __m256i ends = _mm256_and_si256(
            _mm256_cmpeq_epi8(firsts, _mm256_loadu_si256((const void *)at)),
            _mm256_cmpeq_epi8(lasts, _mm256_loadu_si256((const void *)(at + last))));
        __m256i inside =
            _mm256_cmpeq_epi8(middles, _mm256_loadu_si256((const void *)(at + middle)));
        uint32_t candidates = (uint32_t)_mm256_movemask_epi8(_mm256_and_si256(ends, inside));
        for (; candidates; candidates &= candidates - 1, nmisses++) {
            const char *candidate = at + __builtin_ctz(candidates);
            if (memcmp(candidate, pattern.bytes, pattern.nbytes) == 0)
                return candidate;
        }
    }
    return at;
}
#endif

/* NULL: there is none. */
static const char *next_match(const char *at, const char *end, struct word pattern)
{
#if CPU_X86
    if (cpu_has_avx2())
        at = skip_avx2(at, end, pattern);
#endif
    if ((size_t)(end - at) >= pattern.nbytes && memcmp(at, pattern.bytes, pattern.nbytes) == 0)
        return at;
    return memmem(at, (size_t)(end - at), pattern.bytes, pattern.nbytes);
}

/* Searches all strings as one, so that those without the pattern are not looked at one by one. */
void substring_find(const struct view *strings, struct word pattern, uint8_t *found)
{
    const char *pool = strings->data;
    const int64_t *offsets = strings->offsets;
    int64_t row = 0, at = offsets[0], end = offsets[strings->nrows], n = (int64_t)pattern.nbytes;
    memset(found, 0, (size_t)strings->nrows);
    while (end - at >= n) {
        const char *match = next_match(pool + at, pool + end, pattern);
        if (!match)
            return;
        at = match - pool;
        while (offsets[row + 1] <= at)
            row++;
        found[row] = at + n <= offsets[row + 1]; /* else it ends in another string */
        at = offsets[row + 1];
    }
}
