/* Reading the usual decimal numbers eight bytes at a time, from cells with padding after them. */
#ifndef IO_CSV_FLOAT_H
#define IO_CSV_FLOAT_H

#include "base/float_parse.h"

static const uint64_t csv_int_powers[17] = {1,
                                            10,
                                            100,
                                            1000,
                                            10000,
                                            100000,
                                            1000000,
                                            10000000,
                                            100000000,
                                            1000000000,
                                            10000000000,
                                            100000000000,
                                            1000000000000,
                                            10000000000000,
                                            100000000000000,
                                            1000000000000000,
                                            10000000000000000};

static inline uint64_t csv_load8(const char *bytes)
{
    uint64_t word;
    memcpy(&word, bytes, 8);
    return word;
}

#define CSV_EACH_BYTE UINT64_C(0x0101010101010101)

/* Nonzero if one of eight bytes is `c`. Its lowest bit is then in the first such byte. */
static inline uint64_t csv_find_byte(uint64_t bytes, char c)
{
    bytes ^= CSV_EACH_BYTE * (unsigned char)c;
    return (bytes - CSV_EACH_BYTE) & ~bytes & CSV_EACH_BYTE * 0x80;
}

/* True when all bytes of a word of digit values are 0 to 9. */
static inline bool csv_are_digits(uint64_t values)
{
    return (((values + CSV_EACH_BYTE * 0x76) | values) & CSV_EACH_BYTE * 0x80) == 0;
}

/* The number that eight digit values make, the first in the lowest byte. */
static inline uint64_t csv_eight_digits(uint64_t values)
{
    const uint64_t low_pairs = UINT64_C(0x000000ff000000ff);
    values = values * 10 + (values >> 8);
    return ((values & low_pairs) * UINT64_C(0x000f424000000064) +
            ((values >> 16) & low_pairs) * UINT64_C(0x0000271000000001)) >>
           32;
}

/* The first `n` (1 to 8) bytes at `text` as digit values, moved up so that zeros lead. */
static inline uint64_t csv_digit_values(const char *text, size_t n)
{
    return (csv_load8(text) ^ CSV_EACH_BYTE * '0') << (64 - 8 * n);
}

/* Up to 8 decimals behind a `whole` of up to 7 digits: always exact. */
static inline bool csv_float_short(const char *decimals, size_t ndecimals, uint64_t whole,
                                   double *out)
{
    uint64_t values = csv_digit_values(decimals, ndecimals);
    uint64_t mantissa = whole * csv_int_powers[ndecimals] + csv_eight_digits(values);
    *out = float_divide(mantissa, ndecimals);
    return csv_are_digits(values);
}

/* 9 to 16 decimals, 19 digits at most. */
static inline bool csv_float_long(const char *decimals, size_t ndecimals, uint64_t whole,
                                  double *out)
{
    uint64_t first = csv_load8(decimals) ^ CSV_EACH_BYTE * '0';
    uint64_t last = csv_digit_values(decimals + 8, ndecimals - 8);
    uint64_t mantissa =
        csv_eight_digits(first) * csv_int_powers[ndecimals - 8] + csv_eight_digits(last);
    mantissa += whole * csv_int_powers[ndecimals];
    if (!csv_are_digits(first) || !csv_are_digits(last))
        return false;
    if (__builtin_expect(mantissa >= FLOAT_EXACT_MANTISSA, 0))
        return float_scale_normal(mantissa, -(int)ndecimals, out);
    *out = float_divide(mantissa, ndecimals);
    return true;
}

/* The usual number: 1 to 7 digits, the `point`, 1 to 16 digits. False when it is another, or none:
 * then float_parse() tells. */
static inline bool csv_float_fast(const char *text, const char *end, char point, double *out)
{
    bool minus = *text == '-';
    text += minus;
    uint64_t points = csv_load8(text) ^ CSV_EACH_BYTE * (unsigned char)point;
    points = (points - CSV_EACH_BYTE) & ~points & CSV_EACH_BYTE * 0x80;
    if (points == 0)
        return false;
    size_t nwhole = (size_t)__builtin_ctzll(points) >> 3;
    size_t ndecimals = (size_t)(end - text) - nwhole - 1;
    if (nwhole == 0 || ndecimals - 1 > 15 || nwhole + ndecimals > 19)
        return false;

    uint64_t values = csv_digit_values(text, nwhole);
    uint64_t whole = csv_eight_digits(values);
    const char *decimals = text + nwhole + 1;
    double result;
    if (!csv_are_digits(values) ||
        !(ndecimals <= 8 ? csv_float_short(decimals, ndecimals, whole, &result)
                         : csv_float_long(decimals, ndecimals, whole, &result)))
        return false;
    *out = minus ? -result : result;
    return true;
}

#endif
