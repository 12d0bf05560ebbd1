#include "io/csv/gzip_chunk.h"

#include <string.h>

/* Of a compressed block. Longer ones are left to the decoder. */
#define BLOCK_NBYTES_MAX ((size_t)128 << 10)

/* Nearly all wrong guesses fail in the header. The search ends with the first one that does not. */
static void search_blocks(struct gzip_chunk *chunk, struct deflate_stream search)
{
    int64_t origin = chunk->begin_bit;
    size_t end = (size_t)(chunk->end_bit - origin);
    size_t search_end = end < 8 * BLOCK_NBYTES_MAX ? end : 8 * BLOCK_NBYTES_MAX;
    for (; deflate_find_block(&search, search_end); search.bit++) {
        struct deflate_stream stream = search;
        while (stream.bit < end && deflate_decode_block(&stream)) {
            chunk->begin_bit = origin + (int64_t)search.bit;
            chunk->end_bit = origin + (int64_t)stream.bit;
            chunk->count = (size_t)(stream.out - search.out);
        }
        if (stream.out != search.out || chunk->begin_bit != origin)
            return;
    }
}

void gzip_chunk_inflate(struct gzip_chunk *chunk, struct memory *memory, struct fs_input file)
{
    size_t nbytes = (size_t)(chunk->end_bit - chunk->begin_bit) / 8 + BLOCK_NBYTES_MAX, ngot = 0;
    uint8_t *bytes = memory_alloc_bulk(memory, nbytes + DEFLATE_SLACK);
    chunk->count = 0;
    for (int i = 0; i < DEFLATE_WINDOW; i++)
        chunk->symbols[i] = (uint16_t)(GZIP_FIRST_MARKER + i);
    if (bytes &&
        fs_input_read(file, chunk->begin_bit / 8, bytes, nbytes, &ngot, "", NULL) == DK_OK) {
        memset(bytes + ngot, 0, DEFLATE_SLACK);
        search_blocks(chunk,
                      (struct deflate_stream){.bytes = bytes,
                                              .nbits = 8 * ngot,
                                              .out = chunk->symbols + DEFLATE_WINDOW,
                                              .out_end = chunk->symbols + GZIP_CHUNK_SYMBOLS});
    }
    memory_free(memory, bytes, nbytes + DEFLATE_SLACK);
}
