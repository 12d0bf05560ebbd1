/* Reading decimal numbers: the general form, and the cases that need more than one product. */
#include "base/float_parse.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/plain.h"

const double float_exact_powers[23] = {1e0,  1e1,  1e2,  1e3,  1e4,  1e5,  1e6,  1e7,
                                       1e8,  1e9,  1e10, 1e11, 1e12, 1e13, 1e14, 1e15,
                                       1e16, 1e17, 1e18, 1e19, 1e20, 1e21, 1e22};

/* mantissa * 10^power. The mantissa wraps around if there are more than 19 significant digits. */
struct decimal {
    const char *digits, *end; /* with the point, and without sign and exponent */
    int64_t ndigits;
    uint64_t mantissa;
    int64_t power;
};

/* Digits longer than these say no more about rounding: 768 decide between any two doubles. */
#define DECIDING_DIGITS 800
#define POWER_MAX       100000

/* Appends a run of digits to the mantissa, and returns its end. */
static const char *take_digits(const char *at, const char *end, uint64_t *mantissa)
{
    for (; at < end && plain_is_digit(*at); at++)
        *mantissa = *mantissa * 10 + (uint64_t)(*at - '0');
    return at;
}

static bool take_exponent(struct decimal *number, const char *at, const char *end)
{
    int64_t exponent = 0;
    bool minus = at < end && *at == '-';
    if (at < end && (*at == '-' || *at == '+'))
        at++;
    if (at == end)
        return false;
    for (; at < end; at++) {
        if (!plain_is_digit(*at))
            return false;
        if (exponent < POWER_MAX)
            exponent = exponent * 10 + (*at - '0');
    }
    number->power += minus ? -exponent : exponent;
    return true;
}

static bool take_apart(const char *at, const char *end, struct decimal *out)
{
    at += at < end && (*at == '-' || *at == '+');
    *out = (struct decimal){.digits = at};
    const char *point = at = take_digits(at, end, &out->mantissa);
    if (at < end && *at == '.') {
        at = take_digits(at + 1, end, &out->mantissa);
        out->power = point + 1 - at;
    }
    out->end = at;
    out->ndigits = point - out->digits - out->power;
    if (out->ndigits == 0)
        return false;
    for (const char *p = out->digits; out->ndigits > 19 && (*p == '0' || *p == '.'); p++)
        out->ndigits -= *p == '0';
    if (at == end)
        return true;
    return (*at == 'e' || *at == 'E') && take_exponent(out, at + 1, end);
}

/* Subnormals are shifted once more before they are rounded. */
static double scale_small(uint64_t mantissa, int power)
{
    struct float_product product = float_multiply(mantissa, power);
    double result;
    if (product.exponent >= 2047)
        return INFINITY;
    if (1 - product.exponent >= 64)
        return 0.0;
    uint64_t bits = product.bits >> (1 - product.exponent);
    bits = (bits + (bits & 1)) >> 1;
    memcpy(&result, &bits, 8);
    return result;
}

/* mantissa * 10^power, the nearest double. */
static double scale(uint64_t mantissa, int64_t power)
{
    double result;
    if (mantissa == 0 || power < FLOAT_MIN_POWER)
        return 0.0;
    if (power > FLOAT_MAX_POWER)
        return INFINITY;
    if (float_scale_normal(mantissa, (int)power, &result))
        return result;
    return scale_small(mantissa, (int)power);
}

/* A number of more than 19 significant digits. strtod gets them without the point, which a locale
 * could read differently. Digits too far behind to decide are replaced by one that says whether
 * more follows.
 */
__attribute__((noinline)) static double scale_long(const char *at, const char *end, int64_t power)
{
    char copy[DECIDING_DIGITS + 32];
    int64_t n = 0;
    uint64_t first = 0;
    for (; at < end; at++) {
        if (*at == '.' || (*at == '0' && !n))
            continue;
        if (n < 19)
            first = first * 10 + (uint64_t)(*at - '0');
        if (n < DECIDING_DIGITS) {
            copy[n++] = *at;
            continue;
        }
        power++;
        if (*at != '0')
            copy[n - 1] = '1';
    }
    double result = scale(first, power + n - 19);
    if (scale(first + 1, power + n - 19) == result)
        return result;
    (void)snprintf(copy + n, sizeof copy - (size_t)n, "e%lld", (long long)power);
    return strtod(copy, NULL);
}

bool float_parse_decimal(const char *text, const char *end, double *out)
{
    struct decimal number;
    double result;
    if (!take_apart(text, end, &number))
        return false;
    if (number.ndigits > 19)
        result = scale_long(number.digits, number.end, number.power);
    else if (number.mantissa < FLOAT_EXACT_MANTISSA && number.power <= 0 && number.power >= -22)
        result = float_divide(number.mantissa, (size_t)-number.power);
    else
        result = scale(number.mantissa, number.power);
    *out = *text == '-' ? -result : result;
    return true;
}

bool float_parse_infinity(const char *text, const char *end, double *out)
{
    size_t length = (size_t)(end - text);
    bool minus = length && *text == '-';
    if (length && (*text == '-' || *text == '+')) {
        text++;
        length--;
    }
    if (!plain_same_n(text, length, "inf") && !plain_same_n(text, length, "infinity"))
        return false;
    *out = minus ? -INFINITY : INFINITY;
    return true;
}

bool float_parse(const char *text, const char *end, double *out)
{
    return float_parse_decimal(text, end, out) || float_parse_infinity(text, end, out);
}
