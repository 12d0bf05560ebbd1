/* Floats of 16 bits, which files have and columns do not. */
#ifndef KERNELS_HALF_H
#define KERNELS_HALF_H

#include <math.h>
#include <stdint.h>
#include <string.h>

/* The value of the two bytes there. */
static inline float half_read(const char *from)
{
    uint16_t bits;
    memcpy(&bits, from, sizeof(bits));
    int exponent = bits >> 10 & 31, fraction = bits & 1023;
    float value = exponent == 31 ? (fraction ? NAN : INFINITY)
                  : exponent     ? ldexpf((float)(1024 + fraction), exponent - 25)
                                 : ldexpf((float)fraction, -24);
    return bits >> 15 ? -value : value;
}

#endif
