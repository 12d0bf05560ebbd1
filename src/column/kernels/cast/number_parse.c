#include "column/kernels/cast/number_text.h"

#include <locale.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/plain.h"
#include "platform/libc.h"

/* Longer numbers are not read. */
#define PARSE_MAX 1000

static bool is_blank(char c)
{
    return c == ' ' || (c >= '\t' && c <= '\r');
}

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

static void trim(const char **text, size_t *nbytes)
{
    while (*nbytes && is_blank((*text)[0])) {
        (*text)++;
        (*nbytes)--;
    }
    while (*nbytes && is_blank((*text)[*nbytes - 1]))
        (*nbytes)--;
}

/* Copies without the "_" between digits; false for one anywhere else. */
static bool copy_plain(const char *text, size_t nbytes, char *out, size_t *nout)
{
    size_t n = 0;
    for (size_t i = 0; i < nbytes; i++) {
        if (text[i] != '_')
            out[n++] = text[i];
        else if (i == 0 || i + 1 == nbytes || !is_digit(text[i - 1]) || !is_digit(text[i + 1]))
            return false;
    }
    out[n] = '\0';
    *nout = n;
    return true;
}

/* Any number, by the C library in the "C" locale, which costs no memory. */
static bool parse_long(const char *text, size_t nbytes, double *out)
{
    char copy[PARSE_MAX + 1];
    locale_t locale = nbytes <= PARSE_MAX ? newlocale(LC_ALL_MASK, "C", (locale_t)0) : (locale_t)0;
    if (!locale)
        return false;
    memcpy(copy, text, nbytes);
    copy[nbytes] = '\0';
    *out = strtod_l(copy, NULL, locale);
    freelocale(locale);
    return true;
}

/* Appends the digits from `*at` on to `*digits`, which wraps around, and returns their number. */
static size_t read_digits(const char *text, size_t nbytes, size_t *at, uint64_t *digits)
{
    size_t start = *at;
    for (; *at < nbytes && is_digit(text[*at]); ++*at)
        *digits = *digits * 10 + (uint64_t)(text[*at] - '0');
    return *at - start;
}

static size_t sign_nbytes(const char *text, size_t nbytes)
{
    return nbytes && (text[0] == '-' || text[0] == '+');
}

static bool is_exponent(const char *text, size_t nbytes)
{
    uint64_t ignored = 0;
    size_t at = 1 + sign_nbytes(text + 1, nbytes - 1);
    return (text[0] == 'e' || text[0] == 'E') && read_digits(text, nbytes, &at, &ignored) &&
           at == nbytes;
}

bool number_parse_decimal(const char *text, size_t nbytes, double *out)
{
    static const double powers[] = {1e0,  1e1,  1e2,  1e3,  1e4,  1e5,  1e6,  1e7,  1e8,  1e9,
                                    1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19};
    trim(&text, &nbytes);
    uint64_t digits = 0;
    size_t at = sign_nbytes(text, nbytes), ndecimals = 0;
    size_t ndigits = read_digits(text, nbytes, &at, &digits);
    if (at < nbytes && text[at] == '.') {
        at++;
        ndecimals = read_digits(text, nbytes, &at, &digits);
    }
    ndigits += ndecimals;
    if (!ndigits || (at < nbytes && !is_exponent(text + at, nbytes - at)))
        return false;
    if (at < nbytes || ndigits > 19 || digits >> 53)
        return parse_long(text, nbytes, out);
    /* Both are exact doubles, so one division gives the nearest one. */
    double magnitude = (double)(int64_t)digits / powers[ndecimals];
    *out = text[0] == '-' ? -magnitude : magnitude;
    return true;
}

/* A sign and digits, of a magnitude within 64 bits. */
static bool parse_integer(const char *text, size_t nbytes, bool *negative, uint64_t *magnitude)
{
    size_t i = sign_nbytes(text, nbytes);
    *negative = i && text[0] == '-';
    *magnitude = 0;
    if (i == nbytes)
        return false;
    for (; i < nbytes; i++)
        if (!is_digit(text[i]) || __builtin_mul_overflow(*magnitude, 10, magnitude) ||
            __builtin_add_overflow(*magnitude, (uint64_t)(text[i] - '0'), magnitude))
            return false;
    return true;
}

bool number_parse_int64(const char *text, size_t nbytes, int64_t *out)
{
    bool negative;
    uint64_t magnitude;
    trim(&text, &nbytes);
    if (nbytes > PARSE_MAX || !parse_integer(text, nbytes, &negative, &magnitude) ||
        magnitude > (uint64_t)INT64_MAX + negative)
        return false;
    *out = (int64_t)(negative ? 0 - magnitude : magnitude);
    return true;
}

bool number_parse_infinity(const char *text, size_t nbytes, double *out)
{
    static const char word[] = "infinity";
    size_t at = sign_nbytes(text, nbytes);
    if (nbytes - at != 3 && nbytes - at != sizeof(word) - 1)
        return false;
    for (size_t i = at; i < nbytes; i++)
        if ((text[i] | 0x20) != word[i - at])
            return false;
    *out = text[0] == '-' ? -(double)INFINITY : (double)INFINITY;
    return true;
}

bool number_parse_float64(const char *text, size_t nbytes, double *out)
{
    char copy[PARSE_MAX + 1];
    size_t n;
    if (number_parse_decimal(text, nbytes, out))
        return true;
    trim(&text, &nbytes);
    if (nbytes == 0 || nbytes > PARSE_MAX || memchr(text, '\0', nbytes) ||
        !copy_plain(text, nbytes, copy, &n))
        return false;
    if (number_parse_decimal(copy, n, out) || number_parse_infinity(copy, n, out))
        return true;
    *out = copy[0] == '-' ? -(double)NAN : (double)NAN;
    return plain_same(copy + sign_nbytes(copy, n), "nan");
}

bool number_parse_uint64(const char *text, size_t nbytes, bool *negative, uint64_t *magnitude)
{
    char copy[PARSE_MAX + 1];
    size_t n;
    trim(&text, &nbytes);
    return nbytes <= PARSE_MAX &&
           (parse_integer(text, nbytes, negative, magnitude) ||
            (copy_plain(text, nbytes, copy, &n) && parse_integer(copy, n, negative, magnitude)));
}
