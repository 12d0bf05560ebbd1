/* The structural scan with NEON, which every aarch64 processor has. */
#include "io/csv/structure.h"

#if defined(__aarch64__)

#include <arm_neon.h>

#define TARGET
#define SCAN csv_structure_neon
/* One instruction less than a test for 0, where __builtin_ctzll() is undefined. */
#define LOWEST(bits) __builtin_ctzll((bits) | UINT64_C(1) << 63)

struct masks {
    uint64_t separators;
    uint64_t newlines;
    uint64_t returns;
    uint64_t quotes;
};

/* Byte i of the 64 is lane i / 4 of vector i % 4. */
static inline uint8x16x4_t load_block(const char *bytes)
{
    return vld4q_u8((const uint8_t *)bytes);
}

static inline uint8x16x4_t compare_block(uint8x16x4_t block, uint8x16_t wanted)
{
    return (uint8x16x4_t){{vceqq_u8(block.val[0], wanted), vceqq_u8(block.val[1], wanted),
                           vceqq_u8(block.val[2], wanted), vceqq_u8(block.val[3], wanted)}};
}

static inline uint8x16_t any_vector(uint8x16x4_t matches)
{
    return vorrq_u8(vorrq_u8(matches.val[0], matches.val[1]),
                    vorrq_u8(matches.val[2], matches.val[3]));
}

/* NEON has no movemask. Shifts with insertion put the four matches of a lane into both of its
 * nibbles, and a narrowing shift keeps one nibble of each lane. */
static inline uint64_t match_bits(uint8x16x4_t matches)
{
    uint8x16_t low = vsriq_n_u8(matches.val[1], matches.val[0], 1);
    uint8x16_t high = vsriq_n_u8(matches.val[3], matches.val[2], 1);
    uint8x16_t nibbles = vsriq_n_u8(high, low, 2);
    nibbles = vsriq_n_u8(nibbles, nibbles, 4);
    return vget_lane_u64(vreinterpret_u64_u8(vshrn_n_u16(vreinterpretq_u16_u8(nibbles), 4)), 0);
}

static inline uint64_t equal_bits(uint8x16x4_t block, char c)
{
    return match_bits(compare_block(block, vdupq_n_u8((uint8_t)c)));
}

static inline struct masks find_masks(const char *bytes, char separator)
{
    uint8x16x4_t block = load_block(bytes);
    return (struct masks){equal_bits(block, separator), equal_bits(block, '\n'),
                          equal_bits(block, '\r'), equal_bits(block, '"')};
}

struct plain {
    uint8x16_t separator;
};

static inline struct plain plain_of(char separator)
{
    return (struct plain){vdupq_n_u8((uint8_t)separator)};
}

static inline bool find_plain(const char *bytes, struct plain plain, uint64_t *all, uint64_t *lines)
{
    uint8x16x4_t block = load_block(bytes);
    uint8x16_t others = vorrq_u8(any_vector(compare_block(block, vdupq_n_u8('"'))),
                                 any_vector(compare_block(block, vdupq_n_u8('\r'))));
    *lines = equal_bits(block, '\n');
    *all = *lines | match_bits(compare_block(block, plain.separator));
    return vmaxvq_u32(vreinterpretq_u32_u8(others)) == 0;
}

/* Carry-less multiplication is optional on aarch64, and a shifted XOR is one instruction. */
static inline uint64_t prefix_xor(uint64_t bits)
{
    for (int shift = 1; shift < 64; shift *= 2)
        bits ^= bits << shift;
    return bits;
}

#include "io/csv/structure.inc.h"

#endif
