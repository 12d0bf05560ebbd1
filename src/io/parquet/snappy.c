#include "io/parquet/snappy.h"

#include <string.h>

#include "base/cursor.h"

/* The two low bits of the tag that begins an element. A copy has 1, 2 or 4 bytes of offset. */
enum { LITERAL, COPY_1, COPY_2, COPY_4 };

/* Longer literals have their length in the bytes after the tag. */
#define SHORT_LITERAL_MAX 60
#define COPY_MAX          64
/* Short elements are moved in blocks of this size, whatever their length. */
#define BLOCK 16

struct decoder {
    struct cursor in;
    char *begin;
    char *at;
    char *end;
};

/* The two may overlap. */
static inline void move_block(char *to, const char *from)
{
    char block[BLOCK];
    memcpy(block, from, BLOCK);
    memcpy(to, block, BLOCK);
}

/* Writes up to COPY_MAX bytes. `from` is in the input, or at least `length` or BLOCK before `to`.
 */
static inline void move_blocks(char *to, const char *from, size_t length)
{
    move_block(to, from);
    if (length <= BLOCK)
        return;
    for (size_t done = BLOCK; done < COPY_MAX; done += BLOCK)
        move_block(to + done, from + done);
}

/* Decodes the common elements while both buffers have room for whole blocks, and stops before any
 * other element, valid or not. */
static void decode_fast(struct decoder *decoder)
{
    const char *in = decoder->in.at, *in_end = decoder->in.end;
    char *out = decoder->at, *out_begin = decoder->begin, *out_end = decoder->end;
    while (in_end - in > COPY_MAX && out_end - out >= COPY_MAX) {
        size_t tag = (uint8_t)in[0], length = (tag >> 2) + 1;
        if ((tag & 3) == LITERAL) {
            if (length > SHORT_LITERAL_MAX)
                break;
            move_blocks(out, in + 1, length);
            in += 1 + length;
            out += length;
            continue;
        }
        /* Both kinds of copies come in no order, so a mask chooses between them. */
        size_t low = (uint8_t)in[1], high = (uint8_t)in[2], is_short = 0 - (tag & 1);
        size_t offset = low | (((tag >> 5) & is_short) | (high & ~is_short)) << 8;
        length = ((((tag >> 2) & 7) + 4) & is_short) | (length & ~is_short);
        if ((tag & 3) == COPY_4 || offset > (size_t)(out - out_begin) ||
            offset < (length < BLOCK ? length : BLOCK))
            break;
        move_blocks(out, out - offset, length);
        in += 1 + (tag & 3);
        out += length;
    }
    decoder->in.at = in;
    decoder->at = out;
}

static uint64_t take_little_endian(struct cursor *in, size_t nbytes)
{
    uint64_t value = 0;
    for (size_t i = 0; i < nbytes; i++)
        value |= (uint64_t)cursor_u8(in) << 8 * i;
    return value;
}

static bool decode_literal(struct decoder *decoder, size_t tag)
{
    uint64_t length = (tag >> 2) + 1;
    if (length > SHORT_LITERAL_MAX)
        length = take_little_endian(&decoder->in, length - SHORT_LITERAL_MAX) + 1;
    const char *bytes = cursor_skip(&decoder->in, length);
    if (decoder->in.overrun || length > (size_t)(decoder->end - decoder->at))
        return false;
    memcpy(decoder->at, bytes, length);
    decoder->at += length;
    return true;
}

static bool decode_copy(struct decoder *decoder, size_t tag)
{
    size_t kind = tag & 3, length = kind == COPY_1 ? ((tag >> 2) & 7) + 4 : (tag >> 2) + 1;
    uint64_t offset = take_little_endian(&decoder->in, kind == COPY_4 ? 4 : kind);
    if (kind == COPY_1)
        offset |= (tag >> 5) << 8;
    if (decoder->in.overrun || !offset || offset > (size_t)(decoder->at - decoder->begin) ||
        length > (size_t)(decoder->end - decoder->at))
        return false;
    /* A copy that is longer than its offset repeats a pattern, which doubles with each round. */
    for (const char *pattern = decoder->at - offset; length;) {
        size_t known = (size_t)(decoder->at - pattern), part = known < length ? known : length;
        memcpy(decoder->at, pattern, part);
        decoder->at += part;
        length -= part;
    }
    return true;
}

bool parquet_snappy_decompress(const char *from, size_t nfrom, char *to, size_t nto)
{
    struct decoder decoder = {.in = {from, from + nfrom, false}, .end = to + nto};
    decoder.begin = decoder.at = to;
    if (cursor_varint(&decoder.in) != nto || decoder.in.overrun)
        return false;
    while (cursor_left(&decoder.in)) {
        decode_fast(&decoder); /* which leaves at least a byte */
        size_t tag = cursor_u8(&decoder.in);
        if (!((tag & 3) == LITERAL ? decode_literal(&decoder, tag) : decode_copy(&decoder, tag)))
            return false;
    }
    return decoder.at == decoder.end;
}
