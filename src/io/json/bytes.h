/* Looks at 16 bytes of a line at once, which may reach into the reader's slack. Most keys and
 * values are shorter, so that no branch depends on their length. */
#ifndef IO_JSON_BYTES_H
#define IO_JSON_BYTES_H

#include <stdint.h>
#include <string.h>
#if defined(__SSE2__)
#include <emmintrin.h>
#endif

typedef signed char json_bytes __attribute__((vector_size(16)));

static inline json_bytes json_load(const char *at)
{
    json_bytes bytes;
    memcpy(&bytes, at, sizeof(bytes));
    return bytes;
}

/* A bit for each byte that has its high bit set, as a true comparison has. */
static inline unsigned json_bits(json_bytes bytes)
{
#if defined(__SSE2__)
    return (unsigned)_mm_movemask_epi8((__m128i)bytes);
#else
    uint64_t halves[2];
    memcpy(halves, &bytes, sizeof(halves));
    for (int i = 0; i < 2; i++)
        halves[i] = (halves[i] & UINT64_C(0x8080808080808080)) * UINT64_C(0x0002040810204081) >> 56;
    return (unsigned)(halves[0] | halves[1] << 8);
#endif
}

/* The first byte from `at` on that is not between `least` and '9'; `end` or later: there is none.
 */
static inline const char *json_skip_up_to_nine(const char *at, const char *end, signed char least)
{
    for (; at < end; at += sizeof(json_bytes)) {
        json_bytes bytes = json_load(at);
        unsigned others = json_bits((json_bytes)((bytes < least) | (bytes > '9')));
        if (others)
            return at + __builtin_ctz(others);
    }
    return at;
}

#endif
