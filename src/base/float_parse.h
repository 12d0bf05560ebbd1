/* Reading decimal numbers as doubles, always the nearest one (what strtod gives in the C locale).
 *
 * A number is taken apart into a decimal mantissa of up to 19 digits and a power of ten; the
 * product is computed in 128 bits with a table of powers, which is enough to round correctly.
 * Longer numbers are tried with their first 19 digits and the next number above; where these
 * differ, strtod decides. Source: Lemire, "Number parsing at a gigabyte per second" (2021); Mushtak
 * and Lemire, "Fast number parsing without fallback" (2023). */
#ifndef BASE_FLOAT_PARSE_H
#define BASE_FLOAT_PARSE_H

#include <math.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

/* Each reads all bytes up to `end`, and allows no blanks. A decimal is [sign] digits [. digits]
 * [e [sign] digits], an infinity is [sign] "inf" or "infinity" in any case, and float_parse() reads
 * both. */
bool float_parse_decimal(const char *text, const char *end, double *out);
bool float_parse_infinity(const char *text, const char *end, double *out);
bool float_parse(const char *text, const char *end, double *out);

/* Outside these powers every mantissa gives 0 or infinity. */
#define FLOAT_MIN_POWER (-342)
#define FLOAT_MAX_POWER 308

/* The table goes on to 10^324, which printing subnormals needs. */
#define FLOAT_POWERS (324 - FLOAT_MIN_POWER + 1)

extern const uint64_t float_powers[FLOAT_POWERS][2];

/* The powers of ten that a double holds exactly. */
extern const double float_exact_powers[23];

__extension__ typedef unsigned __int128 uint128;

/* mantissa * 5^power: the leading bits, from bit 54 or 55 down to one behind those a double keeps;
 * `low` has the next 64 bits, `top` is 1 when the product filled its highest bit, and `exponent` is
 * a double's. */
struct float_product {
    uint64_t bits;
    uint64_t low;
    uint64_t high;
    int top;
    int exponent;
};

/* 217706 / 2^16 is log2(10), near enough to give the exponent of every power in the table. */
static inline struct float_product float_multiply(uint64_t mantissa, int power)
{
    const uint64_t *factor = float_powers[power - FLOAT_MIN_POWER];
    int shift = __builtin_clzll(mantissa);
    uint128 first = (uint128)(mantissa << shift) * factor[0];
    uint64_t high = (uint64_t)(first >> 64);
    uint64_t low = (uint64_t)first;
    if (__builtin_expect((high & 0x1ff) == 0x1ff, 0)) {
        uint64_t more = (uint64_t)((uint128)(mantissa << shift) * factor[1] >> 64);
        low += more;
        high += low < more;
    }
    int top = (int)(high >> 63);
    return (struct float_product){high >> (top + 9), low, high, top,
                                  ((217706 * power) >> 16) + 63 + top - shift + 1023};
}

/* mantissa * 10^power for a mantissa other than 0 and a power of the table; false when the result
 * is subnormal or infinite. */
static inline bool float_scale_normal(uint64_t mantissa, int power, double *out)
{
    struct float_product product = float_multiply(mantissa, power);
    uint64_t bits = product.bits;
    if (__builtin_expect(product.exponent <= 0 || product.exponent >= 2047, 0))
        return false;
    /* Half way between two doubles, exactly: round to even. Only small powers can be exact. */
    if (__builtin_expect(product.low <= 1 && power >= -4 && power <= 23 && (bits & 3) == 1 &&
                             bits << (product.top + 9) == product.high,
                         0))
        bits &= ~UINT64_C(1);
    bits = (bits + (bits & 1)) >> 1;
    /* The leading bit is not stored; added, it makes the exponent one more, and so does a carry. */
    bits += (uint64_t)(product.exponent - 1) << 52;
    memcpy(out, &bits, 8);
    return true;
}

/* Below this a mantissa is exact as a double, and one division by an exact power rounds once. */
#define FLOAT_EXACT_MANTISSA (UINT64_C(1) << 53)

static inline double float_divide(uint64_t mantissa, size_t ndecimals)
{
    return (double)(int64_t)mantissa / float_exact_powers[ndecimals];
}

#endif
