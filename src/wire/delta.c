#include "wire/delta.h"

#include <string.h>

#include "platform/libc.h"

#define WORD         sizeof(uint64_t)
#define GROUP_NWORDS ((size_t)8)
#define GROUP_NBYTES (GROUP_NWORDS * WORD)
#define PADDING      (WORD - 1)
/* A smaller message fits into one packet. */
#define PAYING_NBYTES 1024
/* A sample has about so many groups. */
#define SAMPLE_NGROUPS 256

static uint64_t load_word(const char *from)
{
    uint64_t word;
    memcpy(&word, from, WORD);
    return le64toh(word);
}

static void store_word(char *to, uint64_t word)
{
    word = htole64(word);
    memcpy(to, &word, WORD);
}

/* ---- encoding ---- */

/* Returns their width. */
static inline size_t take_differences(const char *group, uint64_t base, uint64_t out[GROUP_NWORDS])
{
    uint64_t all = 0;
    for (size_t i = 0; i < GROUP_NWORDS; i++) {
        uint64_t difference = load_word(group + i * WORD) - base;
        all |= out[i] = difference << 1 ^ (0 - (difference >> 63));
    }
    return all ? WORD - (size_t)__builtin_clzll(all) / 8 : 0;
}

static inline uint64_t undo_zigzag(uint64_t word)
{
    return word >> 1 ^ (0 - (word & 1));
}

static size_t measure_group(const char *frame, size_t at)
{
    uint64_t differences[GROUP_NWORDS], base = at ? load_word(frame + at - WORD) : 0;
    return 1 + GROUP_NWORDS * take_differences(frame + at, base, differences);
}

bool delta_pays(const struct wire_bytes *frames, size_t nframes)
{
    size_t total = 0, before = 0, after = 0, at = 0;
    for (size_t i = 0; i < nframes; i++)
        total += frames[i].nbytes;
    size_t stride = (total / GROUP_NBYTES / SAMPLE_NGROUPS | 1) * GROUP_NBYTES;
    for (size_t i = 0; i < nframes && total >= PAYING_NBYTES; i++) {
        size_t end = frames[i].nbytes - frames[i].nbytes % GROUP_NBYTES;
        for (; at < end; at += stride, before += GROUP_NBYTES)
            after += measure_group(frames[i].data, at);
        at -= end;
    }
    return after < before - before / 8;
}

size_t delta_nbytes(const struct wire_bytes *frames, size_t nframes)
{
    size_t nbytes = (1 + nframes) * WORD + PADDING;
    for (size_t i = 0; i < nframes; i++) {
        for (size_t at = 0; at + GROUP_NBYTES <= frames[i].nbytes; at += GROUP_NBYTES)
            nbytes += measure_group(frames[i].data, at);
        nbytes += frames[i].nbytes % GROUP_NBYTES;
    }
    return nbytes;
}

/* A task may write to an array while it is sent, so each word is read only once. NULL: the frame
 * does not fit. */
static char *encode_frame(struct wire_bytes frame, char *to, const char *end)
{
    size_t rest = frame.nbytes % GROUP_NBYTES;
    uint64_t differences[GROUP_NWORDS], base = 0;
    for (size_t at = 0; at < frame.nbytes - rest; at += GROUP_NBYTES) {
        size_t width = take_differences(frame.data + at, base, differences);
        if ((size_t)(end - to) <= GROUP_NWORDS * width)
            return NULL;
        *to++ = (char)width;
        for (size_t i = 0; i < GROUP_NWORDS && width; i++, to += width)
            store_word(to, differences[i]);
        base += undo_zigzag(differences[GROUP_NWORDS - 1]);
    }
    if ((size_t)(end - to) < rest)
        return NULL;
    if (rest)
        memcpy(to, frame.data + frame.nbytes - rest, rest);
    return to + rest;
}

bool delta_encode(const struct wire_bytes *frames, size_t nframes, char *to, size_t nbytes)
{
    char *end = to + nbytes - PADDING, *at = to + (1 + nframes) * WORD;
    store_word(to, nframes);
    for (size_t i = 0; i < nframes && at; i++) {
        store_word(to + (1 + i) * WORD, frames[i].nbytes);
        at = encode_frame(frames[i], at, end);
    }
    memset(end, 0, PADDING);
    return at == end;
}

/* ---- decoding ---- */

/* NULL: the bytes are damaged. */
static const char *decode_frame(const char *from, const char *end, char *to, size_t nbytes)
{
    uint64_t base = 0;
    for (; nbytes >= GROUP_NBYTES; nbytes -= GROUP_NBYTES, to += GROUP_NBYTES) {
        size_t width = from < end ? (unsigned char)*from++ : WORD + 1;
        if (width > WORD || (size_t)(end - from) < GROUP_NWORDS * width)
            return NULL;
        uint64_t mask = width ? UINT64_MAX >> 8 * (WORD - width) : 0;
        for (size_t i = 0; i < GROUP_NWORDS; i++, from += width)
            store_word(to + i * WORD, width ? base + undo_zigzag(load_word(from) & mask) : base);
        base = load_word(to + GROUP_NBYTES - WORD);
    }
    if ((size_t)(end - from) < nbytes)
        return NULL;
    memcpy(to, from, nbytes);
    return from + nbytes;
}

/* Sets the count and the capacity. A byte stands for one group at most. */
static bool read_lengths(struct wire_bytes bytes, struct frame_limits limits, struct frames *out)
{
    uint64_t left =
        bytes.nbytes < limits.nbytes / GROUP_NBYTES ? bytes.nbytes * GROUP_NBYTES : limits.nbytes;
    out->count = bytes.nbytes < WORD + PADDING ? 0 : load_word(bytes.data);
    if (!out->count || out->count > limits.nframes || out->count >= (bytes.nbytes - PADDING) / WORD)
        return false;
    for (size_t i = 0; i < out->count; i++) {
        uint64_t nbytes = load_word(bytes.data + (1 + i) * WORD);
        if (nbytes > left)
            return false;
        left -= nbytes;
        out->capacity += frame_aligned(nbytes);
    }
    return true;
}

static bool decode_frames(struct wire_bytes bytes, const struct frames *frames)
{
    const char *from = bytes.data + (1 + frames->count) * WORD;
    const char *end = bytes.data + bytes.nbytes - PADDING;
    char *to = frames->bytes;
    for (size_t i = 0; i < frames->count && from; i++) {
        frames->list[i] = (struct wire_bytes){to, load_word(bytes.data + (1 + i) * WORD)};
        from = decode_frame(from, end, to, frames->list[i].nbytes);
        to += frame_aligned(frames->list[i].nbytes);
    }
    return from == end;
}

dk_status delta_decode(struct memory *memory, struct wire_bytes bytes, struct frame_limits limits,
                       struct frames *out)
{
    *out = (struct frames){.memory = memory};
    if (!read_lengths(bytes, limits, out))
        return DK_EPARSE;
    out->list = memory_alloc(memory, out->count * sizeof(*out->list));
    out->bytes = memory_alloc(memory, out->capacity);
    dk_status status = out->list && out->bytes ? DK_OK : DK_ENOMEM;
    if (status == DK_OK && !decode_frames(bytes, out))
        status = DK_EPARSE;
    if (status != DK_OK)
        frames_deinit(out);
    return status;
}
