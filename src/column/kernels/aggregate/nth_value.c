#include "column/kernels/aggregate/nth_value.h"

#include <stdbool.h>

#include "column/kernels/sort/sort_words.h"

#define DIGIT_BITS 8
#define NDIGITS    (1 << DIGIT_BITS)
/* So few values are sorted sooner than their digits are counted. */
#define FEW 48

static int64_t digit_at(uint64_t value, int shift)
{
    return (int64_t)(value >> shift & (NDIGITS - 1));
}

/* The least value whose digit is greater; false when there is none. */
static bool find_behind(const uint64_t *values, int64_t count, int shift, int64_t digit,
                        uint64_t *out)
{
    bool found = false;
    for (int64_t i = 0; i < count; i++) {
        if (digit_at(values[i], shift) <= digit || (found && values[i] >= *out))
            continue;
        *out = values[i];
        found = true;
    }
    return found;
}

/* Keeps the values with this digit, and returns how many they are. */
static int64_t keep_digit(uint64_t *values, int64_t count, int shift, int64_t digit)
{
    int64_t kept = 0;
    for (int64_t i = 0; i < count; i++) {
        uint64_t value = values[i];
        values[kept] = value; /* written always, kept when it fits: no branch to mispredict */
        kept += digit_at(value, shift) == digit;
    }
    return kept;
}

/* Digit by digit, from the highest, only those values stay that begin as the wanted one does. */
struct neighbours nth_value(uint64_t *values, int64_t count, int64_t n)
{
    uint64_t behind = 0;
    bool has_behind = false;
    for (int shift = 64 - DIGIT_BITS; shift >= 0 && count > FEW; shift -= DIGIT_BITS) {
        int64_t counts[NDIGITS] = {0}, digit = 0;
        for (int64_t i = 0; i < count; i++)
            counts[digit_at(values[i], shift)]++;
        for (; n >= counts[digit]; digit++)
            n -= counts[digit];
        if (n + 1 == counts[digit] && !has_behind)
            has_behind = find_behind(values, count, shift, digit, &behind);
        if (counts[digit] < count)
            count = keep_digit(values, count, shift, digit);
    }
    if (count <= FEW)
        sort_few_words(values, count);
    /* Else those that are left are all equal. */
    if (n + 1 < count)
        return (struct neighbours){values[n], values[n + 1]};
    return (struct neighbours){values[n], has_behind ? behind : values[n]};
}
