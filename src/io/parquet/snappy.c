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
/* Room for the blocks of a literal and a copy. */
#define MARGIN 128

/* What a tag says of a copy. A table takes half the instructions of computing it. Other elements
 * than COPY_1 and COPY_2 get the offset 0, which is below `least`. */
struct copy {
    uint16_t length;
    uint16_t mask;  /* of the offset's bits in the two bytes after the tag */
    uint16_t high;  /* the offset's bits in the tag */
    uint16_t least; /* offset with which whole blocks can be moved */
};

#define LENGTH_OF(tag) (((tag)&3) == COPY_1 ? (((tag) >> 2) & 7) + 4 : ((tag) >> 2) + 1)
#define MASK_OF(tag)   (((tag)&3) == COPY_1 ? 0xff : ((tag)&3) == COPY_2 ? 0xffff : 0)
#define HIGH_OF(tag)   (((tag)&3) == COPY_1 ? ((tag) >> 5) << 8 : 0)
#define COPY(tag)                                                                                  \
    {                                                                                              \
        LENGTH_OF(tag), MASK_OF(tag), HIGH_OF(tag),                                                \
            LENGTH_OF(tag) < BLOCK ? LENGTH_OF(tag) : BLOCK                                        \
    }
#define COPIES_4(tag)  COPY(tag), COPY((tag) + 1), COPY((tag) + 2), COPY((tag) + 3)
#define COPIES_16(tag) COPIES_4(tag), COPIES_4((tag) + 4), COPIES_4((tag) + 8), COPIES_4((tag) + 12)
#define COPIES_64(tag)                                                                             \
    COPIES_16(tag), COPIES_16((tag) + 16), COPIES_16((tag) + 32), COPIES_16((tag) + 48)
static const struct copy COPIES[256] = {COPIES_64(0), COPIES_64(64), COPIES_64(128),
                                        COPIES_64(192)};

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

/* Decodes copies, each perhaps after a short literal, while both buffers have room for whole
 * blocks. Stops before any other element, valid or not. */
static void decode_fast(struct decoder *decoder)
{
    const char *in = decoder->in.at, *in_end = decoder->in.end;
    char *out = decoder->at, *out_begin = decoder->begin, *out_end = decoder->end;
    if (in_end - in <= MARGIN || out_end - out <= MARGIN)
        return;
    const char *in_last = in_end - MARGIN, *out_last = out_end - MARGIN;
    while (in < in_last && out < out_last) {
        size_t tag = (uint8_t)in[0];
        if ((tag & 3) == LITERAL) {
            size_t length = (tag >> 2) + 1;
            if (length > SHORT_LITERAL_MAX)
                break;
            move_blocks(out, in + 1, length);
            in += 1 + length;
            out += length;
            tag = (uint8_t)in[0];
        }
        const struct copy *copy = &COPIES[tag];
        uint16_t bytes;
        memcpy(&bytes, in + 1, sizeof(bytes));
        size_t offset = (size_t)(bytes & copy->mask) | copy->high;
        if (offset < copy->least || offset > (size_t)(out - out_begin))
            break;
        move_blocks(out, out - offset, copy->length);
        in += 1 + (tag & 3);
        out += copy->length;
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
