/* The unscaled integers of decimals: how they are stored, printed and parsed.
 *
 * Up to 18 digits they are an int64 column. Wider ones are a string column, in an encoding whose
 * byte order is their order. Most values of a wide type are small, and these take 8 bytes:
 *
 *     -2^62 <= v < 2^62   v + 2^63, big-endian; the first byte is 0x40 to 0xbf
 *     others              0x00 if negative, else 0xff; then v as 16 bytes, big-endian
 *
 * So a block of small values is a dense array of words, with which kernels compute in 64 bits. */
#ifndef COLUMN_LOGICAL_DECIMAL_H
#define COLUMN_LOGICAL_DECIMAL_H

#include "column/kernels/strings/words.h"
#include "column/logical/types.h"

__extension__ typedef __int128 int128;
__extension__ typedef unsigned __int128 uint128;

#define DECIMAL_SMALL        (INT64_C(1) << 62)
#define DECIMAL_SMALL_NBYTES 8
#define DECIMAL_LARGE_NBYTES 17

static inline uint128 decimal_magnitude(int128 value)
{
    return value < 0 ? 0 - (uint128)value : (uint128)value;
}

/* `magnitude` is below 2^127. */
static inline int128 decimal_with_sign(uint128 magnitude, bool is_negative)
{
    return is_negative ? -(int128)magnitude : (int128)magnitude;
}

/* 10^exponent, for 0 to 38. */
uint128 decimal_power(int exponent);

static inline bool decimal_fits(int128 value, dk_type type)
{
    return decimal_magnitude(value) < decimal_power(decimal_precision(type));
}

static inline void decimal_store_small(char *to, int64_t value)
{
    uint64_t word = __builtin_bswap64((uint64_t)value ^ UINT64_C(1) << 63);
    memcpy(to, &word, sizeof(word));
}

static inline int64_t decimal_load_small(const char *from)
{
    uint64_t word;
    memcpy(&word, from, sizeof(word));
    return (int64_t)(__builtin_bswap64(word) ^ UINT64_C(1) << 63);
}

/* Two's complement of at most 16 bytes, the highest first. */
int128 decimal_from_big_endian(const char *bytes, size_t nbytes);
/* Writes the wide encoding, and returns its length. */
size_t decimal_encode(int128 value, char out[DECIMAL_LARGE_NBYTES]);

/* The value in a row of wide decimals, or of any type that is stored as an integer. Malformed
 * strings give 0. */
int128 decimal_at(const struct view *view, int64_t row);
/* Appends a value to a vec of strings, or of an 8-byte type that holds it.   Errors: DK_ENOMEM. */
dk_status decimal_append(struct vec *out, int128 value) DK_NODISCARD;
/* The same for `n` values between -2^62 and 2^62. */
dk_status decimal_append_small(struct vec *out, const int64_t *values, int64_t n) DK_NODISCARD;

/* value * 10^(to - from). False: that loses digits, or has more than 38. */
bool decimal_rescale(int128 value, int from, int to, int128 *out);

#define DECIMAL_TEXT_MAX 48
/* "-12.50", terminated and without an exponent. Returns its length. */
size_t decimal_format(int128 value, int scale, char out[DECIMAL_TEXT_MAX]);
/* Reads "-12.50" or "1.25e1" with the digits that it shows: 1250 and 2, 125 and 1. False: it is no
 * number, or its precision or scale would be above 38. */
bool decimal_parse(struct word text, int128 *value, int *scale);
/* The least precision that holds the value. */
int decimal_count_digits(int128 value);

/* The nearest double. */
double decimal_to_double(int128 value, int scale);
/* The nearest decimal of that scale. False: it has more than 38 digits, or `real` is not finite. */
bool decimal_from_double(double real, int scale, int128 *out);

#endif
