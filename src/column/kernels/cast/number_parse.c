#include "column/kernels/cast/number_text.h"

#include <math.h>
#include <string.h>

#include "base/float_parse.h"
#include "base/plain.h"
#include "column/kernels/strings/characters.h"
#include "column/kernels/strings/unicode.h"

/* Longer numbers are not read. */
#define PARSE_MAX 1000

static void trim(const char **text, size_t *nbytes)
{
    while (*nbytes && plain_is_space((*text)[0])) {
        (*text)++;
        (*nbytes)--;
    }
    while (*nbytes && plain_is_space((*text)[*nbytes - 1]))
        (*nbytes)--;
}

/* Python reads the digits and blanks of all scripts. Other characters beyond ASCII become "?". */
static char take_as_ascii(struct word *rest)
{
    uint32_t code = take_letter(rest);
    if (code < 0x80)
        return (char)code;
    int digit = unicode_digit(code);
    return (char)(digit >= 0 ? '0' + digit : unicode_is_space(code) ? ' ' : '?');
}

/* Copies as ASCII, without the blanks around and the "_" between digits; false for a "_" anywhere
 * else, or if nothing is left. */
static bool copy_plain(const char *text, size_t nbytes, char *out, size_t *nout)
{
    size_t n = 0;
    for (struct word rest = {text, nbytes}; rest.nbytes;) {
        char letter = take_as_ascii(&rest);
        if (letter == '_') {
            if (!n || !plain_is_digit(out[n - 1]) || !rest.nbytes)
                return false;
            letter = take_as_ascii(&rest);
            if (!plain_is_digit(letter))
                return false;
        }
        if (n || !plain_is_space(letter))
            out[n++] = letter;
    }
    while (n && plain_is_space(out[n - 1]))
        n--;
    out[n] = '\0';
    *nout = n;
    return n > 0;
}

static size_t sign_nbytes(const char *text, size_t nbytes)
{
    return nbytes && (text[0] == '-' || text[0] == '+');
}

bool number_parse_decimal(const char *text, size_t nbytes, double *out)
{
    trim(&text, &nbytes);
    return nbytes && nbytes <= PARSE_MAX && float_parse_decimal(text, text + nbytes, out);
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
        if (!plain_is_digit(text[i]) || __builtin_mul_overflow(*magnitude, 10, magnitude) ||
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
    return nbytes && float_parse_infinity(text, text + nbytes, out);
}

static struct word take_digits(struct word *rest)
{
    struct word digits = {rest->bytes, 0};
    while (digits.nbytes < rest->nbytes && plain_is_digit(rest->bytes[digits.nbytes]))
        digits.nbytes++;
    *rest = (struct word){rest->bytes + digits.nbytes, rest->nbytes - digits.nbytes};
    return digits;
}

static bool take_byte(struct word *rest, char byte)
{
    bool is_next = rest->nbytes && rest->bytes[0] == byte;
    *rest = (struct word){rest->bytes + is_next, rest->nbytes - is_next};
    return is_next;
}

/* pandas multiplies the first decimals by an inexact power of ten, and ignores the others. */
static double scale_decimals(struct word digits)
{
    static const double scales[] = {1,    1e-1, 1e-2,  1e-3,  1e-4,  1e-5,  1e-6,  1e-7,
                                    1e-8, 1e-9, 1e-10, 1e-11, 1e-12, 1e-13, 1e-14, 1e-15};
    size_t count = 0;
    int64_t decimals = 0;
    for (; count < digits.nbytes && count + 1 < sizeof(scales) / sizeof(*scales); count++)
        decimals = decimals * 10 + (digits.bytes[count] - '0');
    volatile double rounded = (double)decimals * scales[count]; /* not fused with the next sum */
    return rounded;
}

bool number_parse_ujson(const char *text, size_t nbytes, double *out)
{
    if (!nbytes)
        return false;
    struct word rest = {text, nbytes};
    bool is_negative = take_byte(&rest, '-'), has_sign = false;
    struct word digits = take_digits(&rest);
    uint64_t integer = 0;
    int64_t exponent = 0;
    if (!parse_integer(digits.bytes, digits.nbytes, &has_sign, &integer))
        return number_parse_infinity(text, nbytes, out);
    is_negative &= integer || rest.nbytes; /* -0 is an integer */
    double size =
        (double)integer + (take_byte(&rest, '.') ? scale_decimals(take_digits(&rest)) : 0);
    *out = is_negative ? -size : size;
    if (!take_byte(&rest, 'e') && !take_byte(&rest, 'E'))
        return !rest.nbytes;
    if (!number_parse_int64(rest.bytes, rest.nbytes, &exponent))
        return false;
    *out *= pow(10, (double)exponent);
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
    if (float_parse(copy, copy + n, out))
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
