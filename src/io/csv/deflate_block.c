#include "io/csv/deflate_block.h"

#include <string.h>

#define CODE_BITS_MAX 15
#define TABLE_BITS    10
#define END_OF_BLOCK  256
/* The sizes of the alphabets. Fixed codes have two more of the first two, which must not occur. */
#define NLITERALS  286
#define NDISTANCES 30
#define NLENGTHS   19
#define MATCH_MAX  258
/* Matches are copied so many symbols at a time, and twice at least. */
#define COPY_SYMBOLS ((size_t)8)

/* The first three bits of a block that is not the last. */
enum { STORED_BLOCK = 0, FIXED_BLOCK = 2, DYNAMIC_BLOCK = 4 };

/* At least 57 of them. */
static uint64_t peek_bits(const uint8_t *bytes, size_t bit)
{
    uint64_t word;
    memcpy(&word, bytes + bit / 8, sizeof(word));
    return word >> bit % 8;
}

static unsigned low_bits(uint64_t bits, unsigned count)
{
    return (unsigned)bits & ((1U << count) - 1);
}

static unsigned take_bits(struct deflate_stream *stream, unsigned count)
{
    stream->bit += count;
    return low_bits(peek_bits(stream->bytes, stream->bit - count), count);
}

/* ---- Huffman codes ---- */

/* The meaning of a code word: `base`, plus the number in the extra bits after it. */
struct entry {
    uint8_t nbits; /* with the extra bits */
    uint8_t ncode; /* without them */
    uint16_t base;
};

/* The length of a match is counted from END_OF_BLOCK. */
#define FORBIDDEN_BASE UINT16_MAX

struct huffman {
    struct entry table[1 << TABLE_BITS]; /* by the next bits; zeros: the code word is longer */
    struct entry sorted[NLITERALS + 2];  /* by code word */
    unsigned counts[CODE_BITS_MAX + 1];  /* of each length */
};

static struct entry literal_entry(unsigned symbol)
{
    unsigned number = symbol - END_OF_BLOCK - 1, nextra = number < 8 ? 0 : number / 4 - 1;
    if (symbol <= END_OF_BLOCK)
        return (struct entry){.base = (uint16_t)symbol};
    if (symbol >= NLITERALS - 1)
        return (struct entry){.base =
                                  symbol < NLITERALS ? END_OF_BLOCK + MATCH_MAX : FORBIDDEN_BASE};
    unsigned length = 3 + (nextra ? (4 + number % 4) << nextra : number);
    return (struct entry){.nbits = (uint8_t)nextra, .base = (uint16_t)(END_OF_BLOCK + length)};
}

static struct entry distance_entry(unsigned symbol)
{
    unsigned nextra = symbol < 4 ? 0 : symbol / 2 - 1;
    unsigned distance = 1 + (nextra ? (2 + symbol % 2) << nextra : symbol);
    if (symbol >= NDISTANCES)
        return (struct entry){.base = FORBIDDEN_BASE};
    return (struct entry){.nbits = (uint8_t)nextra, .base = (uint16_t)distance};
}

/* The stream has the first bit of a code word lowest, so `word` counts from its top bit down. */
static void fill_table(struct huffman *code, unsigned count)
{
    memset(code->table, 0, sizeof(code->table));
    for (unsigned i = 0, word = 0; i < count && code->sorted[i].ncode <= TABLE_BITS; i++) {
        unsigned step = 1U << code->sorted[i].ncode;
        for (unsigned at = word; at < 1 << TABLE_BITS; at += step)
            code->table[at] = code->sorted[i];
        for (step /= 2; word & step; step /= 2)
            word ^= step;
        word |= step;
    }
}

static bool build_code(struct huffman *code, const uint8_t *lengths, unsigned nsymbols,
                       struct entry (*entry_of)(unsigned symbol))
{
    unsigned starts[CODE_BITS_MAX + 1], count = 0, used = 0;
    memset(code->counts, 0, sizeof(code->counts));
    for (unsigned i = 0; i < nsymbols; i++)
        code->counts[lengths[i]]++;
    for (unsigned length = 1; length <= CODE_BITS_MAX; length++) {
        starts[length] = count;
        count += code->counts[length];
        used += code->counts[length] << (CODE_BITS_MAX - length);
    }
    if (used != 1 << CODE_BITS_MAX)
        return false;
    for (unsigned i = 0; i < nsymbols; i++) {
        struct entry entry = entry_of(i);
        if (lengths[i])
            code->sorted[starts[lengths[i]]++] =
                (struct entry){(uint8_t)(entry.nbits + lengths[i]), lengths[i], entry.base};
    }
    fill_table(code, count);
    return true;
}

/* The code is complete, so the search ends. */
static struct entry find_long_word(const struct huffman *code, uint64_t bits)
{
    const struct entry *first = code->sorted;
    unsigned rank = bits & 1;
    for (const unsigned *count = code->counts + 1; rank >= *count; first += *count++) {
        bits >>= 1;
        rank = 2 * (rank - *count) + (bits & 1);
    }
    return first[rank];
}

/* `*bits` are those from `*bit` on. Moves both. */
static inline unsigned take_value(const struct huffman *code, uint64_t *bits, size_t *bit)
{
    struct entry entry = code->table[low_bits(*bits, TABLE_BITS)];
    if (__builtin_expect(!entry.nbits, 0))
        entry = find_long_word(code, *bits);
    unsigned value = entry.base + (low_bits(*bits, entry.nbits) >> entry.ncode);
    *bits >>= entry.nbits;
    *bit += entry.nbits;
    return value;
}

/* ---- headers ---- */

struct block_codes {
    struct huffman literals;
    struct huffman distances;
};

static bool build_codes(struct block_codes *codes, const uint8_t *lengths, unsigned nliterals,
                        unsigned ndistances)
{
    return lengths[END_OF_BLOCK] &&
           build_code(&codes->literals, lengths, nliterals, literal_entry) &&
           build_code(&codes->distances, lengths + nliterals, ndistances, distance_entry);
}

static bool build_fixed_codes(struct block_codes *codes)
{
    uint8_t lengths[NLITERALS + 2 + NDISTANCES + 2];
    for (size_t i = 0; i < sizeof(lengths); i++)
        lengths[i] = i < 144 ? 8 : i < 256 ? 9 : i < 280 ? 7 : i < NLITERALS + 2 ? 8 : 5;
    return build_codes(codes, lengths, NLITERALS + 2, NDISTANCES + 2);
}

/* Symbol 16 repeats the last length, and 17 and 18 are runs of zeros. */
static bool read_lengths(struct deflate_stream *stream, const struct huffman *code, uint8_t *out,
                         unsigned count)
{
    for (unsigned i = 0, nrepeats; i < count; i += nrepeats) {
        uint64_t bits = peek_bits(stream->bytes, stream->bit);
        unsigned symbol = take_value(code, &bits, &stream->bit);
        nrepeats = symbol < 16   ? 1
                   : symbol < 18 ? 3 + take_bits(stream, symbol - 14)
                                 : 11 + take_bits(stream, 7);
        if (stream->bit > stream->nbits || nrepeats > count - i || (symbol == 16 && !i))
            return false;
        memset(out + i, symbol < 16 ? (int)symbol : symbol == 16 ? out[i - 1] : 0, nrepeats);
    }
    return true;
}

static bool read_dynamic_codes(struct deflate_stream *stream, struct block_codes *codes)
{
    static const uint8_t order[NLENGTHS] = {16, 17, 18, 0, 8,  7, 9,  6, 10, 5,
                                            11, 4,  12, 3, 13, 2, 14, 1, 15};
    uint8_t lengths[NLITERALS + NDISTANCES] = {0};
    struct huffman of_lengths;
    unsigned nliterals = END_OF_BLOCK + 1 + take_bits(stream, 5);
    unsigned ndistances = 1 + take_bits(stream, 5);
    for (unsigned i = 0, count = 4 + take_bits(stream, 4); i < count; i++)
        lengths[order[i]] = (uint8_t)take_bits(stream, 3);
    return nliterals <= NLITERALS && ndistances <= NDISTANCES &&
           build_code(&of_lengths, lengths, NLENGTHS, literal_entry) &&
           read_lengths(stream, &of_lengths, lengths, nliterals + ndistances) &&
           build_codes(codes, lengths, nliterals, ndistances);
}

/* Whether the code for code lengths would be complete, if a dynamic block began at `bit`. */
static bool has_complete_code(const uint8_t *bytes, size_t bit)
{
    unsigned count = 4 + low_bits(peek_bits(bytes, bit + 13), 4), used = 0;
    uint64_t lengths = peek_bits(bytes, bit + 17) & ((UINT64_C(1) << 3 * count) - 1);
    for (int i = 0; i < NLENGTHS; i++, lengths >>= 3)
        used += 128U >> (lengths & 7) & 127;
    return used == 128;
}

/* Looks for the bits of DYNAMIC_BLOCK at 32 positions at once. */
bool deflate_find_block(struct deflate_stream *stream, size_t end_bit)
{
    end_bit = end_bit < stream->nbits ? end_bit : stream->nbits;
    for (size_t first = stream->bit; first < end_bit; first += 32) {
        uint64_t bits = peek_bits(stream->bytes, first);
        for (uint32_t starts = (uint32_t)(~bits & ~bits >> 1 & bits >> 2); starts;
             starts &= starts - 1) {
            stream->bit = first + (size_t)__builtin_ctz(starts);
            if (has_complete_code(stream->bytes, stream->bit))
                return stream->bit < end_bit;
        }
    }
    return false;
}

/* ---- blocks ---- */

static inline void copy_match(uint16_t *out, size_t distance, size_t length)
{
    const uint16_t *from = out - distance;
    if (distance < COPY_SYMBOLS) {
        for (size_t i = 0; i < length; i++)
            out[i] = from[i];
        return;
    }
    memcpy(out, from, COPY_SYMBOLS * sizeof(*out));
    memcpy(out + COPY_SYMBOLS, from + COPY_SYMBOLS, COPY_SYMBOLS * sizeof(*out));
    for (size_t i = 2 * COPY_SYMBOLS; i < length; i += COPY_SYMBOLS)
        memcpy(out + i, from + i, COPY_SYMBOLS * sizeof(*out));
}

/* A length and its distance have 48 bits at most, so one load serves both. */
static bool decode_symbols(struct deflate_stream *stream, const struct block_codes *codes)
{
    struct deflate_stream at = *stream;
    unsigned value = 0;
    while (at.bit < at.nbits && (size_t)(at.out_end - at.out) >= MATCH_MAX + COPY_SYMBOLS) {
        uint64_t bits = peek_bits(at.bytes, at.bit);
        value = take_value(&codes->literals, &bits, &at.bit);
        if (value < END_OF_BLOCK) {
            *at.out++ = (uint16_t)value;
            continue;
        }
        if (value == END_OF_BLOCK || value == FORBIDDEN_BASE)
            break;
        unsigned distance = take_value(&codes->distances, &bits, &at.bit);
        if (distance > DEFLATE_WINDOW)
            break;
        copy_match(at.out, distance, value - END_OF_BLOCK);
        at.out += value - END_OF_BLOCK;
    }
    *stream = at;
    return value == END_OF_BLOCK && at.bit <= at.nbits;
}

static bool copy_stored_block(struct deflate_stream *stream)
{
    stream->bit = (stream->bit + 7) / 8 * 8;
    size_t count = take_bits(stream, 16);
    if ((count ^ take_bits(stream, 16)) != 0xffff || stream->bit + 8 * count > stream->nbits ||
        count > (size_t)(stream->out_end - stream->out))
        return false;
    for (size_t i = 0; i < count; i++)
        stream->out[i] = stream->bytes[stream->bit / 8 + i];
    stream->out += count;
    stream->bit += 8 * count;
    return true;
}

bool deflate_decode_block(struct deflate_stream *stream)
{
    struct block_codes codes;
    switch (take_bits(stream, 3)) {
    case STORED_BLOCK:
        return copy_stored_block(stream);
    case FIXED_BLOCK:
        return build_fixed_codes(&codes) && decode_symbols(stream, &codes);
    case DYNAMIC_BLOCK:
        return read_dynamic_codes(stream, &codes) && decode_symbols(stream, &codes);
    default:
        return false;
    }
}
