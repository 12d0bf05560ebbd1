#include "column/kernels/cast/number_text.h"

#include <stdio.h>
#include <string.h>

/* The values of the eight digits of a number below 10^8, the first in the lowest byte. All halves
 * of one size are divided at once. */
static uint64_t eight_digits(uint64_t value)
{
    uint64_t fours = value / 10000 | value % 10000 << 32;
    uint64_t hundreds = fours * 10486 >> 20 & UINT64_C(0x0000007f0000007f);
    uint64_t twos = hundreds | (fours - hundreds * 100) << 16;
    uint64_t tens = twos * 103 >> 10 & UINT64_C(0x000f000f000f000f);
    return tens | (twos - tens * 10) << 8;
}

/* Writes eight bytes at least, and twenty at most. */
static size_t put_uint64(uint64_t value, char *out)
{
    const uint64_t limit = 100000000, zeros = UINT64_C(0x3030303030303030);
    size_t nbefore = value < limit ? 0 : put_uint64(value / limit, out);
    uint64_t digits = eight_digits(value % limit);
    size_t nleading = nbefore ? 0 : (size_t)__builtin_ctzll(digits | UINT64_C(1) << 56) / 8;
    digits = (digits | zeros) >> 8 * nleading;
    memcpy(out + nbefore, &digits, sizeof(digits));
    return nbefore + 8 - nleading;
}

size_t number_format_uint64(uint64_t value, bool negative, char out[NUMBER_TEXT_MAX])
{
    out[0] = '-';
    return put_uint64(value, out + negative) + negative;
}

size_t number_format_duration(int64_t ns, char out[NUMBER_TEXT_MAX])
{
    const int64_t second = 1000000000, day = 86400 * second;
    int64_t days = ns / day - (ns % day < 0);
    int64_t rest = (int64_t)((uint64_t)ns - (uint64_t)days * (uint64_t)day);
    int64_t seconds = rest / second, fraction = rest % second;
    int n = snprintf(out, NUMBER_TEXT_MAX, "%lld days %s%02d:%02d:%02d", (long long)days,
                     days < 0 ? "+" : "", (int)(seconds / 3600), (int)(seconds / 60 % 60),
                     (int)(seconds % 60));
    if (fraction % 1000)
        n += snprintf(out + n, NUMBER_TEXT_MAX - (size_t)n, ".%09d", (int)fraction);
    else if (fraction)
        n += snprintf(out + n, NUMBER_TEXT_MAX - (size_t)n, ".%06d", (int)(fraction / 1000));
    return (size_t)n;
}
