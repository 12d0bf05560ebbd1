#include "column/kernels/aggregate/nth_value.h"

#include <stdbool.h>

#include "column/kernels/sort/sort_words.h"

#define DIGIT_BITS 8
#define NDIGITS    (1 << DIGIT_BITS)
/* So few values are sorted sooner than their digits are counted. */
#define FEW 48

/* The highest bits of the distance from the least value. Values that lie close together, or floats
 * of a few magnitudes, would mostly have the same highest bits of their own. */
struct digits {
    uint64_t least;
    int shift;
};

static int64_t digit_of(struct digits digits, uint64_t value)
{
    return (int64_t)((value - digits.least) >> digits.shift);
}

/* False: all values are equal. */
static bool choose_digits(const uint64_t *values, int64_t count, struct digits *out)
{
    uint64_t least = values[0], greatest = values[0];
    for (int64_t i = 1; i < count; i++) {
        least = values[i] < least ? values[i] : least;
        greatest = values[i] > greatest ? values[i] : greatest;
    }
    int nbits = 64 - __builtin_clzll((greatest - least) | 1);
    *out = (struct digits){least, nbits > DIGIT_BITS ? nbits - DIGIT_BITS : 0};
    return least != greatest;
}

/* The least value whose digit is greater, of which there is one. */
static uint64_t find_behind(const uint64_t *values, int64_t count, struct digits digits,
                            int64_t digit)
{
    uint64_t behind = UINT64_MAX;
    for (int64_t i = 0; i < count; i++) {
        uint64_t value = values[i] | (0 - (uint64_t)(digit_of(digits, values[i]) <= digit));
        behind = value < behind ? value : behind;
    }
    return behind;
}

/* Keeps the values with this digit, and returns how many they are. */
static int64_t keep_digit(uint64_t *values, int64_t count, struct digits digits, int64_t digit)
{
    int64_t kept = 0;
    for (int64_t i = 0; i < count; i++) {
        uint64_t value = values[i];
        values[kept] = value; /* written always, kept when it fits: no branch to mispredict */
        kept += digit_of(digits, value) == digit;
    }
    return kept;
}

/* Digit by digit only those values stay that begin as the wanted one does. */
struct neighbours nth_value(uint64_t *values, int64_t count, int64_t n)
{
    uint64_t behind = 0;
    bool has_behind = false;
    struct digits digits;
    while (count > FEW && choose_digits(values, count, &digits)) {
        int64_t counts[NDIGITS] = {0}, digit = 0;
        bool is_last = n + 1 == count;
        for (int64_t i = 0; i < count; i++)
            counts[digit_of(digits, values[i])]++;
        for (; n >= counts[digit]; digit++)
            n -= counts[digit];
        if (n + 1 == counts[digit] && !is_last) {
            behind = find_behind(values, count, digits, digit);
            has_behind = true;
        }
        count = keep_digit(values, count, digits, digit);
    }
    if (count <= FEW)
        sort_few_words(values, count);
    /* Else those that are left are all equal. */
    if (n + 1 < count)
        return (struct neighbours){values[n], values[n + 1]};
    return (struct neighbours){values[n], has_behind ? behind : values[n]};
}
