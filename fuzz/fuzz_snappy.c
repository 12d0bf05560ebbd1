/* Any bytes as a Snappy block: nothing outside the buffers is touched, and an accepted block has
 * the bytes that the reference library finds. Any bytes that it compresses come back. */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <snappy-c.h>

#include "compression/block.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

static void compare(const char *block, size_t nblock)
{
    size_t nbytes = 0;
    if (snappy_uncompressed_length(block, nblock, &nbytes) != SNAPPY_OK || !nbytes ||
        nbytes > 1 << 20)
        return;
    char *ours = malloc(nbytes), *expected = malloc(nbytes);
    if (!ours || !expected)
        abort();
    bool is_read = block_decompress_snappy(block, nblock, ours, nbytes);
    bool is_valid = snappy_uncompress(block, nblock, expected, &nbytes) == SNAPPY_OK;
    if (is_read && (!is_valid || memcmp(ours, expected, nbytes) != 0))
        abort();
    free(ours);
    free(expected);
}

static void round_trip(const char *bytes, size_t nbytes)
{
    size_t nblock = snappy_max_compressed_length(nbytes);
    char *block = malloc(nblock), *back = malloc(nbytes);
    if (!block || !back || snappy_compress(bytes, nbytes, block, &nblock) != SNAPPY_OK ||
        !block_decompress_snappy(block, nblock, back, nbytes) || memcmp(back, bytes, nbytes) != 0)
        abort();
    free(block);
    free(back);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    if (nbytes) {
        compare((const char *)bytes, nbytes);
        round_trip((const char *)bytes, nbytes);
    }
    return 0;
}
