/* Speculative decompression of deflate blocks from the middle of a gzip file. The start of a block
 * is guessed, and references to the unknown bytes before it become markers. The decoder takes a
 * chunk only if it arrives at the very bit where that begins, so a wrong guess costs only time. */
#ifndef IO_CSV_GZIP_CHUNK_H
#define IO_CSV_GZIP_CHUNK_H

#include "base/memory.h"
#include "io/csv/deflate_block.h"
#include "io/fs/input.h"

/* A symbol below this is a byte. The others are markers: positions in the window, from this on. */
#define GZIP_FIRST_MARKER  256
#define GZIP_CHUNK_SYMBOLS ((size_t)3 << 19)

/* Whole blocks, of which none is the last of its member. */
struct gzip_chunk {
    int64_t begin_bit; /* in the file */
    int64_t end_bit;
    uint16_t *symbols; /* room for GZIP_CHUNK_SYMBOLS: a window of markers, then its own */
    size_t count;
};

/* Inflates the blocks that begin between the chunk's bounds, which are at whole bytes, and moves
 * the bounds to these blocks. Any failure only leaves fewer symbols, or none. */
void gzip_chunk_inflate(struct gzip_chunk *chunk, struct memory *memory, struct fs_input file);

#endif
