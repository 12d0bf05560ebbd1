#include "compression/block.h"

#include <lz4.h>
#include <stdint.h>

bool block_decompress_lz4(const char *from, size_t nfrom, char *to, size_t nto)
{
    if (nfrom > INT32_MAX || nto > INT32_MAX)
        return false;
    int n = LZ4_decompress_safe(from, to, (int)nfrom, (int)nto);
    return n >= 0 && (size_t)n == nto;
}
