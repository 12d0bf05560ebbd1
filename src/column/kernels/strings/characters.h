/* Reading the characters of strings, and writing the strings of a result. A character is a byte
 * with the continuation bytes behind it, so any bytes can be counted and cut. */
#ifndef KERNELS_STRINGS_CHARACTERS_H
#define KERNELS_STRINGS_CHARACTERS_H

#include "base/text.h"
#include "column/kernels/strings/words.h"

#define EACH_BYTE UINT64_C(0x0101010101010101)

/* Eight bytes, the first in the lowest bits. */
static inline uint64_t load_eight(const char *bytes)
{
    uint64_t eight;
    memcpy(&eight, bytes, sizeof(eight));
#if __BYTE_ORDER__ == __ORDER_BIG_ENDIAN__
    eight = __builtin_bswap64(eight);
#endif
    return eight;
}

/* ---- reading ---- */

/* The bytes of all strings of a DK_TEXT view. */
static inline struct word pool_of(const struct view *in)
{
    if (!in->nrows || in->offsets[in->nrows] == in->offsets[0])
        return (struct word){"", 0};
    return (struct word){(const char *)in->data + in->offsets[0],
                         (size_t)(in->offsets[in->nrows] - in->offsets[0])};
}

static inline bool is_ascii(struct word word)
{
    unsigned char all = 0;
    for (size_t i = 0; i < word.nbytes; i++)
        all |= (unsigned char)word.bytes[i];
    return all < 0x80;
}

static inline struct word drop_first(struct word word, size_t nbytes)
{
    return (struct word){word.bytes + nbytes, word.nbytes - nbytes};
}

/* A byte that goes on with the character before it. */
static inline bool goes_on(char byte)
{
    return ((unsigned char)byte & 0xc0) == 0x80;
}

/* The first and the last character of a string that is not empty. */
static inline struct word first_letter(struct word word)
{
    size_t nbytes = 1;
    while (nbytes < word.nbytes && goes_on(word.bytes[nbytes]))
        nbytes++;
    return (struct word){word.bytes, nbytes};
}

static inline struct word last_letter(struct word word)
{
    size_t nbytes = 1;
    while (nbytes < word.nbytes && goes_on(word.bytes[word.nbytes - nbytes]))
        nbytes++;
    return drop_first(word, word.nbytes - nbytes);
}

#define NO_LETTER 0x110000U

/* The code point of such a character; NO_LETTER: its bytes are no UTF-8. */
static inline uint32_t code_of(struct word letter)
{
    const unsigned char *bytes = (const unsigned char *)letter.bytes;
    if (bytes[0] < 0x80 && letter.nbytes == 1)
        return bytes[0];
    if (text_utf8_nbytes(letter.bytes, letter.nbytes) != letter.nbytes)
        return NO_LETTER;
    uint32_t code = bytes[0] & (0x7fU >> letter.nbytes);
    for (size_t i = 1; i < letter.nbytes; i++)
        code = code << 6 | (bytes[i] & 0x3fU);
    return code;
}

/* Takes the first character off a string that is not empty. */
static inline uint32_t take_letter(struct word *rest)
{
    struct word letter = first_letter(*rest);
    *rest = drop_first(*rest, letter.nbytes);
    return code_of(letter);
}

static inline int64_t count_letters(struct word word)
{
    int64_t count = (int64_t)word.nbytes;
    size_t i = 0;
    for (; i + 8 <= word.nbytes; i += 8) {
        uint64_t eight = load_eight(word.bytes + i);
        count -= (int64_t)((eight >> 7 & ~(eight >> 6) & EACH_BYTE) * EACH_BYTE >> 56);
    }
    for (; i < word.nbytes; i++)
        count -= goes_on(word.bytes[i]);
    return count;
}

/* The byte at which character `number` begins; the end if there are fewer. */
static inline size_t letter_at(struct word word, int64_t number)
{
    size_t at = 0;
    for (; at < word.nbytes; at++) {
        if (!goes_on(word.bytes[at]) && number-- == 0)
            break;
    }
    return at;
}

/* word[start:stop] of Python. An empty slice lies at `start`. */
static inline struct word slice_of(struct word word, int64_t start, int64_t stop, bool is_plain)
{
    int64_t count =
        !is_plain && (start < 0 || stop < 0) ? count_letters(word) : (int64_t)word.nbytes;
    start = start < 0 ? start + count : start;
    start = start < 0 ? 0 : start > count ? count : start;
    stop = stop < 0 ? stop + count : stop;
    stop = stop < start ? start : stop > count ? count : stop;
    if (is_plain)
        return (struct word){word.bytes + start, (size_t)(stop - start)};
    struct word rest = drop_first(word, letter_at(word, start));
    return (struct word){rest.bytes, letter_at(rest, stop - start)};
}

/* ---- writing ---- */

/* Short parts are copied with one move of this many bytes. */
#define SHORT_PART 16

/* Begins a result with a string for each of `in`, and room for its bytes and `extra` more. */
static inline dk_status strings_begin(const struct view *in, size_t extra, struct vec *out)
{
    DK_TRY(vec_reset(out, in->nrows));
    return words_reserve(out, pool_of(in).nbytes + extra + SHORT_PART);
}

/* Adds to the string at hand, for which there is room. */
static inline void strings_add(struct vec *out, struct word word)
{
    if (word.nbytes == 1) /* as separators are */
        ((char *)out->data)[out->pool_nbytes] = word.bytes[0];
    else if (word.nbytes)
        memcpy((char *)out->data + out->pool_nbytes, word.bytes, word.nbytes);
    out->pool_nbytes += word.nbytes;
}

/* The same for a part of `pool`, where there is room for SHORT_PART bytes more. */
static inline void strings_add_part(struct vec *out, struct word part, struct word pool)
{
    if (part.nbytes > SHORT_PART || !pool.nbytes ||
        pool.bytes + pool.nbytes - part.bytes < SHORT_PART) {
        strings_add(out, part);
        return;
    }
    memcpy((char *)out->data + out->pool_nbytes, part.bytes, SHORT_PART);
    out->pool_nbytes += part.nbytes;
}

static inline void strings_end_row(struct vec *out)
{
    out->offsets[++out->nrows] = (int64_t)out->pool_nbytes;
}

#endif
