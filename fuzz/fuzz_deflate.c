/* Any bytes as a deflate block: nothing outside the buffers is touched, and an accepted block has
 * the bytes that zlib finds. The same for what zlib compresses them to, with one bit flipped. */
#include <stdlib.h>
#include <string.h>

#include <zlib.h>

#include "io/csv/deflate_block.h"

enum { OUT_MAX = 1 << 15 };

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

static uint8_t window[DEFLATE_WINDOW];
static uint16_t symbols[DEFLATE_WINDOW + OUT_MAX];

static void check_with_zlib(uint8_t *block, size_t nblock, size_t count)
{
    static uint8_t expected[OUT_MAX + 1];
    z_stream zlib = {.avail_in = (uInt)nblock, .next_out = expected, .avail_out = sizeof(expected)};
    zlib.next_in = block;
    if (inflateInit2(&zlib, -MAX_WBITS) != Z_OK ||
        inflateSetDictionary(&zlib, window, sizeof(window)) != Z_OK ||
        inflate(&zlib, Z_BLOCK) != Z_OK || zlib.total_out != count)
        abort();
    inflateEnd(&zlib);
    for (size_t i = 0; i < count; i++)
        if (symbols[DEFLATE_WINDOW + i] != expected[i])
            abort();
}

static void compare(const uint8_t *bytes, size_t nbytes)
{
    uint8_t *block = calloc(nbytes + DEFLATE_SLACK, 1);
    if (!block)
        abort();
    memcpy(block, bytes, nbytes);
    struct deflate_stream search = {block, 0, 8 * nbytes, symbols + DEFLATE_WINDOW,
                                    symbols + DEFLATE_WINDOW + OUT_MAX};
    struct deflate_stream stream = search;
    if (deflate_decode_block(&stream))
        check_with_zlib(block, nbytes, (size_t)(stream.out - search.out));
    for (; deflate_find_block(&search, search.nbits); search.bit++) {
        stream = search;
        (void)deflate_decode_block(&stream);
    }
    free(block);
}

/* Random bytes hardly ever have the complete codes that a block needs. */
static void compare_compressed(const uint8_t *bytes, size_t nbytes)
{
    static uint8_t plain[OUT_MAX], block[2 * OUT_MAX];
    z_stream zlib = {
        .next_in = plain, .avail_in = (uInt)nbytes, .next_out = block, .avail_out = sizeof(block)};
    memcpy(plain, bytes, nbytes);
    if (deflateInit2(&zlib, 1, Z_DEFLATED, -MAX_WBITS, 4, Z_DEFAULT_STRATEGY) != Z_OK ||
        deflate(&zlib, Z_SYNC_FLUSH) != Z_OK)
        abort();
    deflateEnd(&zlib);
    compare(block, zlib.total_out);
    block[bytes[0] % zlib.total_out] ^= (uint8_t)(1U << bytes[nbytes - 1] % 8);
    compare(block, zlib.total_out);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    for (size_t i = window[1] ? DEFLATE_WINDOW : 0; i < DEFLATE_WINDOW; i++)
        symbols[i] = window[i] = (uint8_t)(i % 251);
    if (nbytes && nbytes <= OUT_MAX) {
        compare(bytes, nbytes);
        compare_compressed(bytes, nbytes);
    }
    return 0;
}
