/* Most Parquet files use Snappy, and pages of numbers consist of elements of a few bytes. The
 * library of common distributions calls memmove() for each, which was half the time of a scan.
 * Source: format_description.txt of Snappy. */
#include "compression/block.h"

#include <string.h>

#include "base/cursor.h"
#include "platform/cpu.h"

#if CPU_X86
#include <immintrin.h>
#endif

/* The two low bits of the tag that begins an element. A copy has 1, 2 or 4 bytes of offset. */
enum { LITERAL, COPY_1, COPY_2, COPY_4 };

/* Longer literals have their length in the bytes after the tag. */
#define SHORT_LITERAL_MAX 60
#define COPY_MAX          64
/* Short elements are moved in blocks of this size, whatever their length. */
#define BLOCK 16
/* Room for the blocks of a literal and a copy. */
#define MARGIN 128
/* A copy of 7 bytes, which with the offset 8 is left to decode_run(). */
#define RUN_TAG (3 << 2 | COPY_1)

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
#define LEAST_OF(tag)  ((tag) == RUN_TAG ? 9 : LENGTH_OF(tag) < BLOCK ? LENGTH_OF(tag) : BLOCK)
#define COPY(tag)                                                                                  \
    {                                                                                              \
        LENGTH_OF(tag), MASK_OF(tag), HIGH_OF(tag), LEAST_OF(tag)                                  \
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
    if (__builtin_expect(length <= BLOCK, 1))
        return;
    for (size_t done = BLOCK; done < COPY_MAX; done += BLOCK)
        move_block(to + done, from + done);
}

/* Decodes copies, each perhaps after a short literal, while both buffers have room for whole
 * blocks. Stops before any other element, valid or not, or near `in_end`. */
static void decode_fast(struct decoder *decoder, const char *in_end)
{
    const char *in = decoder->in.at;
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

/* A literal of one byte, and a copy of the 7 others of the previous value. */
#define RUN_PATTERN      (8U << 24 | RUN_TAG << 16)
#define RUN_LITERAL_BYTE 0xff00U

#if CPU_X86
/* decode_run() for eight values at a time. Later elements overwrite those after the run. */
CPU_AVX2 static void decode_run_avx2(struct decoder *decoder, uint64_t value)
{
    const __m256i high = _mm256_set1_epi64x((long long)(value & ~UINT64_C(0xff)));
    const __m256i literal_byte = _mm256_set1_epi32(RUN_LITERAL_BYTE);
    const char *in = decoder->in.at, *in_end = decoder->in.end, *out_end = decoder->end;
    char *out = decoder->at;
    size_t nlast = 0;
    for (; in_end - in >= 32 && out_end - out >= 64; in += 32, out += 64) {
        __m256i elements = _mm256_loadu_si256((const void *)in);
        __m256i low = _mm256_srli_epi32(_mm256_and_si256(elements, literal_byte), 8);
        __m256i first = _mm256_cvtepu32_epi64(_mm256_castsi256_si128(low));
        __m256i second = _mm256_cvtepu32_epi64(_mm256_extracti128_si256(low, 1));
        _mm256_storeu_si256((void *)out, _mm256_or_si256(high, first));
        _mm256_storeu_si256((void *)(out + 32), _mm256_or_si256(high, second));
        uint32_t others = ~(uint32_t)_mm256_movemask_epi8(_mm256_cmpeq_epi32(
            _mm256_andnot_si256(literal_byte, elements), _mm256_set1_epi32(RUN_PATTERN)));
        if (others) {
            nlast = (size_t)__builtin_ctz(others) / 4;
            break;
        }
    }
    decoder->in.at = in + 4 * nlast;
    decoder->at = out + 8 * nlast;
}
#endif

/* Sorted 64-bit values mostly differ from the previous one in their low byte only. Copies would
 * each wait for the stores of the one before, so the value stays in a register. */
static void decode_run(struct decoder *decoder)
{
    uint64_t value;
    if (decoder->at - decoder->begin < 8)
        return;
    memcpy(&value, decoder->at - 8, 8);
#if CPU_X86
    if (cpu_has_avx2())
        decode_run_avx2(decoder, value);
#endif
    const char *in = decoder->in.at;
    char *out = decoder->at;
    for (; decoder->in.end - in >= 4 && decoder->end - out >= 8; in += 4, out += 8) {
        uint32_t elements;
        memcpy(&elements, in, 4);
        if ((elements & ~RUN_LITERAL_BYTE) != RUN_PATTERN)
            break;
        value = (value & ~UINT64_C(0xff)) | (elements & RUN_LITERAL_BYTE) >> 8;
        memcpy(out, &value, 8);
    }
    decoder->in.at = in;
    decoder->at = out;
}

#if CPU_X86
/* decode_fast() waits for two dependent loads to find each next tag. Here a literal and the copy
 * after it are parsed beforehand at every position of a window of the input, 32 or 64 at a time,
 * which leaves half the instructions, and one load to wait for in two steps. */
#define WINDOW 1024
/* No element gives more output for each byte of input. */
#define EXPANSION_MAX 22

struct window {
    _Alignas(64) uint16_t offset[WINDOW];
    uint8_t literal[WINDOW];   /* its length; 0: there is none */
    uint8_t length[WINDOW];    /* of the copy */
    uint8_t step[WINDOW + 64]; /* input bytes of both; 0: they cannot be moved in blocks */
    uint8_t two_steps[WINDOW]; /* this step and the next */
    const char *begin;
    const char *end;
};

#define BYTES(x) _mm512_set1_epi8(x)

CPU_AVX512_VBMI static inline __m512i shift_bytes_right(__m512i bytes, unsigned count)
{
    return _mm512_and_si512(_mm512_srli_epi16(bytes, count), BYTES((char)(0xff >> count)));
}

/* Fills positions `at` to `at + 63`, and reads 128 bytes from there. */
CPU_AVX512_VBMI static inline void parse_positions(struct window *window, size_t at,
                                                   __m512i positions, __m512i interleaving)
{
    const __m512i one = BYTES(1);
    __m512i near = _mm512_loadu_si512(window->begin + at);
    __m512i far = _mm512_loadu_si512(window->begin + at + 64);
    __m512i size = shift_bytes_right(near, 2);
    __mmask64 has_literal =
        _mm512_mask_cmplt_epu8_mask(_mm512_testn_epi8_mask(near, BYTES(3)), size, BYTES(BLOCK));
    __m512i copy_at = _mm512_maskz_add_epi8(has_literal, size, BYTES(2));
    __m512i index = _mm512_add_epi8(positions, copy_at);
    __m512i tag = _mm512_permutex2var_epi8(near, index, far);
    __m512i low = _mm512_permutex2var_epi8(near, _mm512_add_epi8(index, one), far);
    __m512i high = _mm512_permutex2var_epi8(near, _mm512_add_epi8(index, BYTES(2)), far);
    __m512i kind = _mm512_and_si512(tag, BYTES(3)), upper = shift_bytes_right(tag, 2);
    __mmask64 is_copy_1 = _mm512_cmpeq_epi8_mask(kind, one);
    __m512i length = _mm512_mask_add_epi8(_mm512_add_epi8(upper, one), is_copy_1,
                                          _mm512_and_si512(upper, BYTES(7)), BYTES(4));
    high = _mm512_mask_mov_epi8(high, is_copy_1, shift_bytes_right(tag, 5));
    __m512i least = _mm512_mask_mov_epi8(_mm512_min_epu8(length, BYTES(BLOCK)),
                                         _mm512_cmpeq_epi8_mask(tag, BYTES(RUN_TAG)), BYTES(9));
    __mmask64 is_far = _mm512_test_epi8_mask(high, high) | _mm512_cmpge_epu8_mask(low, least);
    __mmask64 is_simple =
        _mm512_mask_cmplt_epu8_mask(is_far, _mm512_sub_epi8(kind, one), BYTES(COPY_2));
    _mm512_store_si512(window->literal + at, _mm512_maskz_add_epi8(has_literal, size, one));
    _mm512_store_si512(window->length + at, length);
    _mm512_store_si512(window->offset + at, _mm512_permutex2var_epi8(low, interleaving, high));
    _mm512_store_si512(
        window->offset + at + 32,
        _mm512_permutex2var_epi8(low, _mm512_add_epi8(interleaving, BYTES(32)), high));
    _mm512_store_si512(window->step + at,
                       _mm512_maskz_add_epi8(is_simple, copy_at, _mm512_add_epi8(kind, one)));
}

CPU_AVX512_VBMI static void parse_window_avx512(struct window *window, size_t nbytes)
{
    /* Not from arrays: GCC's address sanitizer misaligns those that it loads as one vector. */
    const __m512i positions = _mm512_add_epi8(
        _mm512_set1_epi64(0x0706050403020100),
        _mm512_mullo_epi32(_mm512_set_epi32(7, 7, 6, 6, 5, 5, 4, 4, 3, 3, 2, 2, 1, 1, 0, 0),
                           BYTES(8)));
    const __m512i lower = _mm512_cvtepu8_epi16(_mm512_castsi512_si256(positions));
    const __m512i interleaving =
        _mm512_add_epi16(/* 0, 64, 1, 65, ... */
                         _mm512_mullo_epi16(lower, BYTES(1)), _mm512_set1_epi16(64 << 8));
    for (size_t at = 0; at < nbytes; at += 64)
        parse_positions(window, at, positions, interleaving);
}

#define BYTES_AVX2(x) _mm256_set1_epi8(x)

/* Byte `index`, from 0 to 31, counted from the start of each half of the 32 bytes at `from`. */
CPU_AVX2 static inline __m256i pick_bytes(const char *from, __m256i index)
{
    __m256i near = _mm256_loadu_si256((const void *)from),
            far = _mm256_loadu_si256((const void *)(from + 16));
    return _mm256_or_si256(_mm256_shuffle_epi8(near, _mm256_add_epi8(index, BYTES_AVX2(0x70))),
                           _mm256_shuffle_epi8(far, _mm256_sub_epi8(index, BYTES_AVX2(16))));
}

CPU_AVX2 static inline __m256i field_of(__m256i bytes, int shift, char mask)
{
    return _mm256_and_si256(_mm256_srli_epi16(bytes, shift), BYTES_AVX2(mask));
}

/* As parse_positions(), for 32 positions. A shuffle reaches past a literal of up to 15 bytes. */
CPU_AVX2 static inline void parse_positions_avx2(struct window *window, size_t at)
{
    const __m256i zero = _mm256_setzero_si256(), one = BYTES_AVX2(1);
    const __m256i positions = _mm256_set_epi64x(0x0f0e0d0c0b0a0908, 0x0706050403020100,
                                                0x0f0e0d0c0b0a0908, 0x0706050403020100);
    const char *from = window->begin + at;
    __m256i first = _mm256_loadu_si256((const void *)from), size = field_of(first, 2, 63);
    __m256i has_literal = _mm256_and_si256(_mm256_cmpeq_epi8(field_of(first, 0, 3), zero),
                                           _mm256_cmpgt_epi8(BYTES_AVX2(BLOCK - 1), size));
    __m256i copy_at = _mm256_and_si256(has_literal, _mm256_add_epi8(size, BYTES_AVX2(2)));
    __m256i index = _mm256_add_epi8(positions, copy_at);
    __m256i tag = pick_bytes(from, index), low = pick_bytes(from + 1, index);
    __m256i kind = field_of(tag, 0, 3), is_copy_1 = _mm256_cmpeq_epi8(kind, one);
    __m256i length =
        _mm256_blendv_epi8(_mm256_add_epi8(field_of(tag, 2, 63), one),
                           _mm256_add_epi8(field_of(tag, 2, 7), BYTES_AVX2(4)), is_copy_1);
    __m256i high = _mm256_blendv_epi8(pick_bytes(from + 2, index), field_of(tag, 5, 7), is_copy_1);
    __m256i least = _mm256_blendv_epi8(_mm256_min_epu8(length, BYTES_AVX2(BLOCK)), BYTES_AVX2(9),
                                       _mm256_cmpeq_epi8(tag, BYTES_AVX2(RUN_TAG)));
    __m256i is_near = _mm256_andnot_si256(_mm256_cmpeq_epi8(_mm256_max_epu8(low, least), low),
                                          _mm256_cmpeq_epi8(high, zero));
    __m256i is_simple = _mm256_andnot_si256(
        is_near, _mm256_or_si256(is_copy_1, _mm256_cmpeq_epi8(kind, BYTES_AVX2(COPY_2))));
    __m256i lower = _mm256_unpacklo_epi8(low, high), upper = _mm256_unpackhi_epi8(low, high);
    _mm256_store_si256((void *)(window->literal + at),
                       _mm256_and_si256(has_literal, _mm256_add_epi8(size, one)));
    _mm256_store_si256((void *)(window->length + at), length);
    _mm256_store_si256((void *)(window->offset + at),
                       _mm256_permute2x128_si256(lower, upper, 0x20));
    _mm256_store_si256((void *)(window->offset + at + 16),
                       _mm256_permute2x128_si256(lower, upper, 0x31));
    _mm256_store_si256(
        (void *)(window->step + at),
        _mm256_and_si256(is_simple, _mm256_add_epi8(copy_at, _mm256_add_epi8(kind, one))));
}

CPU_AVX2 static void parse_window_avx2(struct window *window, size_t nbytes)
{
    for (size_t at = 0; at < nbytes; at += 32)
        parse_positions_avx2(window, at);
}

/* A step has at most 20 bytes, so the next one is in the same 16 positions or the 32 after them. */
CPU_AVX2 static void add_next_steps(struct window *window, size_t nbytes)
{
    const __m256i positions = _mm256_set_epi64x(0x0f0e0d0c0b0a0908, 0x0706050403020100,
                                                0x0f0e0d0c0b0a0908, 0x0706050403020100);
    memset(window->step + nbytes, 0, 32);
    for (size_t at = 0; at < nbytes; at += 32) {
        __m256i sum = _mm256_load_si256((const void *)(window->step + at));
        __m256i index = _mm256_add_epi8(positions, sum);
        for (size_t ahead = 0; ahead <= 32; ahead += 16) {
            __m256i steps = _mm256_loadu_si256((const void *)(window->step + at + ahead));
            __m256i within = _mm256_adds_epu8(index, BYTES_AVX2(0x70)); /* others pick 0 */
            sum = _mm256_add_epi8(sum, _mm256_shuffle_epi8(steps, within));
            index = _mm256_sub_epi8(index, BYTES_AVX2(16));
        }
        _mm256_store_si256((void *)(window->two_steps + at), sum);
    }
}

/* `in` has more than MARGIN bytes. */
static void parse_window(struct window *window, const struct cursor *in)
{
    size_t nbytes = (cursor_left(in) - 64) / 64 * 64;
    nbytes = nbytes < WINDOW ? nbytes : WINDOW;
    window->begin = in->at;
    window->end = in->at + nbytes;
    if (cpu_has_avx512_vbmi())
        parse_window_avx512(window, nbytes);
    else
        parse_window_avx2(window, nbytes);
    add_next_steps(window, nbytes);
}

/* Decodes the literal and the copy at position `i`, and adds their lengths to `*done`. */
static CPU_INLINE bool decode_step(const struct window *window, const char *in, size_t i, char *out,
                                   size_t *done)
{
    size_t copy_to = *done + window->literal[i];
    size_t length = window->length[i], offset = window->offset[i];
    if (__builtin_expect(!window->step[i] || offset > copy_to, 0))
        return false;
    move_block(out + *done, in + i + 1);
    move_blocks(out + copy_to, out + (copy_to - offset), length);
    *done = copy_to + length;
    return true;
}

/* Decodes what begins before position `end`. False: it stopped at an element that it cannot. */
static bool decode_window(struct decoder *decoder, const struct window *window, size_t end)
{
    const char *in = window->begin;
    char *out = decoder->begin;
    size_t i = (size_t)(decoder->in.at - in), done = (size_t)(decoder->at - out);
    while (i < end) {
        size_t second = i + window->step[i], third = i + window->two_steps[i];
        if (!decode_step(window, in, i, out, &done))
            break;
        i = second;
        if (i >= end || !decode_step(window, in, i, out, &done))
            break;
        i = third;
    }
    decoder->in.at = in + i;
    decoder->at = out + done;
    return i >= end;
}

/* No window is parsed for fewer bytes of short elements between long literals or runs. */
#define TRIAL_NBYTES 64

/* As decode_fast(). The window stays valid from call to call. */
static void decode_windows(struct decoder *decoder, struct window *window)
{
    if (decoder->in.at >= window->end && cursor_left(&decoder->in) > TRIAL_NBYTES + MARGIN) {
        const char *tried = decoder->in.at + TRIAL_NBYTES;
        decode_fast(decoder, tried + MARGIN);
        if (decoder->in.at < tried)
            return;
    }
    while (cursor_left(&decoder->in) > MARGIN && decoder->end - decoder->at > 2 * MARGIN) {
        if (decoder->in.at >= window->end)
            parse_window(window, &decoder->in);
        size_t room = (size_t)(decoder->end - decoder->at - MARGIN) / EXPANSION_MAX;
        size_t left = (size_t)(window->end - decoder->in.at);
        size_t at = (size_t)(decoder->in.at - window->begin);
        if (!decode_window(decoder, window, at + (room < left ? room : left)))
            return;
    }
    decode_fast(decoder, decoder->in.end);
}
#endif

static uint64_t take_little_endian(struct cursor *in, size_t nbytes)
{
    uint64_t value = 0;
    for (size_t i = 0; i < nbytes; i++)
        value |= (uint64_t)cursor_u8(in) << 8 * i;
    return value;
}

static uint64_t take_literal_length(struct cursor *in, size_t tag)
{
    size_t length = (tag >> 2) + 1;
    return length > SHORT_LITERAL_MAX ? take_little_endian(in, length - SHORT_LITERAL_MAX) + 1
                                      : length;
}

static bool decode_literal(struct decoder *decoder, size_t tag)
{
    uint64_t length = take_literal_length(&decoder->in, tag);
    const char *bytes = cursor_skip(&decoder->in, length);
    if (decoder->in.overrun || length > (size_t)(decoder->end - decoder->at))
        return false;
    if (length <= BLOCK && cursor_left(&decoder->in) >= BLOCK &&
        decoder->end - decoder->at >= BLOCK)
        move_block(decoder->at, bytes);
    else
        memcpy(decoder->at, bytes, length);
    decoder->at += length;
    return true;
}

/* Repeats the 1, 2 or 4 bytes before `to`, as equal codes and integers make it. Writes up to
 * COPY_MAX bytes. */
static void repeat_value(char *to, size_t width, size_t length)
{
    static const uint64_t spread[] = {
        [1] = 0x0101010101010101, [2] = 0x0001000100010001, [4] = 0x0000000100000001};
    uint32_t bytes;
    memcpy(&bytes, to - width, sizeof(bytes));
    uint64_t word = (bytes & UINT32_MAX >> (32 - 8 * width)) * spread[width],
             block[] = {word, word};
    for (size_t done = 0; done < length; done += BLOCK)
        memcpy(to + done, block, BLOCK);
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
    if (offset <= 4 && offset != 3 && decoder->end - decoder->at >= COPY_MAX) {
        repeat_value(decoder->at, offset, length);
        decoder->at += length;
        return true;
    }
    /* A copy that is longer than its offset repeats a pattern, which doubles with each round. */
    for (const char *pattern = decoder->at - offset; length;) {
        size_t known = (size_t)(decoder->at - pattern), part = known < length ? known : length;
        memcpy(decoder->at, pattern, part);
        decoder->at += part;
        length -= part;
    }
    return true;
}

bool block_decompress_snappy(const char *from, size_t nfrom, char *to, size_t nto)
{
    struct decoder decoder = {.in = {from, from + nfrom, false}, .end = to + nto};
    decoder.begin = decoder.at = to;
    if (cursor_varint(&decoder.in) != nto || decoder.in.overrun)
        return false;
#if CPU_X86
    struct window window;
    window.begin = window.end = from;
#endif
    while (cursor_left(&decoder.in)) {
#if CPU_X86
        if (cpu_has_avx2())
            decode_windows(&decoder, &window);
        else
#endif
            decode_fast(&decoder, decoder.in.end); /* both leave at least a byte */
        size_t tag = cursor_u8(&decoder.in);
        if (!((tag & 3) == LITERAL ? decode_literal(&decoder, tag) : decode_copy(&decoder, tag)))
            return false;
        if (tag == RUN_TAG)
            decode_run(&decoder);
    }
    return decoder.at == decoder.end;
}

const char *block_snappy_literal(const char *from, size_t nfrom, size_t nto)
{
    struct cursor in = {from, from + nfrom, false};
    if (cursor_varint(&in) != nto)
        return NULL;
    size_t tag = cursor_u8(&in);
    bool is_all = (tag & 3) == LITERAL && take_literal_length(&in, tag) == nto;
    return is_all && !in.overrun && cursor_left(&in) == nto ? in.at : NULL;
}
