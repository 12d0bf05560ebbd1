/* Decodes one deflate block to 16-bit symbols, which zlib cannot do. It accepts no block that zlib
 * refuses.   Source: RFC 1951. */
#ifndef IO_CSV_DEFLATE_BLOCK_H
#define IO_CSV_DEFLATE_BLOCK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define DEFLATE_WINDOW 32768
/* So many bytes after the input have to be readable. */
#define DEFLATE_SLACK 32

struct deflate_stream {
    const uint8_t *bytes;
    size_t bit; /* the next one */
    size_t nbits;
    uint16_t *out; /* after DEFLATE_WINDOW earlier symbols at least */
    const uint16_t *out_end;
};

/* Moves to the next bit before `end_bit` that looks like the start of a block with dynamic codes.
 * False: there is none. */
bool deflate_find_block(struct deflate_stream *stream, size_t end_bit);
/* False: the block is damaged, the last of its stream, has an incomplete code, or does not fit. The
 * stream has then moved to somewhere in it. */
bool deflate_decode_block(struct deflate_stream *stream);

#endif
