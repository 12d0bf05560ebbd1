#include "io/parquet/base64.h"

static int value_of_digit(char c)
{
    return c >= 'A' && c <= 'Z'   ? c - 'A'
           : c >= 'a' && c <= 'z' ? c - 'a' + 26
           : c >= '0' && c <= '9' ? c - '0' + 52
           : c == '+'             ? 62
           : c == '/'             ? 63
                                  : -1;
}

size_t parquet_decode_base64(struct parquet_bytes text, char *out)
{
    uint32_t bits = 0;
    size_t nbytes = 0;
    for (size_t i = 0; i < text.nbytes; i++) {
        int digit = value_of_digit(text.data[i]);
        if (digit < 0)
            break;
        bits = bits << 6 | (uint32_t)digit;
        if (i % 4)
            out[nbytes++] = (char)(bits >> (6 - 2 * (i % 4)));
    }
    return nbytes;
}
