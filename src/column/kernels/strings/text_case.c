/* Small and capital letters. */
#include <string.h>

#include "base/text.h"
#include "column/kernels/strings/text.h"
#include "column/kernels/elementwise/validity.h"

/* Each `step`-th character from `first` to `last` lies `delta` away from the one it becomes. */
struct letters {
    uint32_t first;
    uint32_t last;
    int32_t step;
    int32_t delta;
};

#include "column/kernels/strings/text_case.inc.h"

static uint32_t map_letter(const struct letters *ranges, size_t nranges, uint32_t letter)
{
    size_t low = 0, high = nranges;
    while (low < high) {
        size_t middle = (low + high) / 2;
        if (ranges[middle].last < letter)
            low = middle + 1;
        else
            high = middle;
    }
    if (low == nranges || letter < ranges[low].first ||
        (letter - ranges[low].first) % (uint32_t)ranges[low].step)
        return letter;
    return (uint32_t)((int32_t)letter + ranges[low].delta);
}

static uint32_t decode(const unsigned char *bytes, size_t nbytes)
{
    if (nbytes == 2)
        return (bytes[0] & 0x1fu) << 6 | (bytes[1] & 0x3fu);
    if (nbytes == 3)
        return (bytes[0] & 0x0fu) << 12 | (bytes[1] & 0x3fu) << 6 | (bytes[2] & 0x3fu);
    return (bytes[0] & 0x07u) << 18 | (bytes[1] & 0x3fu) << 12 | (bytes[2] & 0x3fu) << 6 |
           (bytes[3] & 0x3fu);
}

static size_t encode(uint32_t letter, unsigned char *out)
{
    if (letter < 0x80) {
        out[0] = (unsigned char)letter;
        return 1;
    }
    size_t nbytes = letter < 0x800 ? 2 : letter < 0x10000 ? 3 : 4;
    static const unsigned char leads[] = {0, 0, 0xc0, 0xe0, 0xf0};
    for (size_t i = nbytes - 1; i > 0; i--, letter >>= 6)
        out[i] = (unsigned char)(0x80 | (letter & 0x3f));
    out[0] = (unsigned char)(leads[nbytes] | letter);
    return nbytes;
}

/* Only letters have the bit that tells small from capital ones turned. */
static inline unsigned char map_ascii(unsigned char byte, unsigned char first)
{
    return (unsigned char)(byte ^ ((unsigned char)(byte - first) < 26 ? 0x20 : 0));
}

static void map_bytes(const unsigned char *restrict in, size_t nbytes, unsigned char first,
                      unsigned char *restrict out)
{
    for (size_t i = 0; i < nbytes; i++)
        out[i] = map_ascii(in[i], first);
}

static bool is_ascii(const unsigned char *bytes, size_t nbytes)
{
    unsigned char all = 0;
    for (size_t i = 0; i < nbytes; i++)
        all |= bytes[i];
    return all < 0x80;
}

/* Maps a text that has other letters, too, and returns the end of it in `out`. */
static unsigned char *map_text(enum text_case to, struct word word, unsigned char *out)
{
    const unsigned char *in = (const unsigned char *)word.bytes, *end = in + word.nbytes;
    const struct letters *ranges = to == CASE_LOWER ? lower : upper;
    size_t nranges = to == CASE_LOWER ? NLOWER : NUPPER;
    unsigned char first = to == CASE_LOWER ? 'A' : 'a';
    while (in < end) {
        while (in < end && *in < 0x80)
            *out++ = map_ascii(*in++, first);
        size_t nbytes = text_utf8_nbytes((const char *)in, (size_t)(end - in));
        if (nbytes)
            out += encode(map_letter(ranges, nranges, decode(in, nbytes)), out);
        else if (in < end)
            *out++ = *in++;
        in += nbytes;
    }
    return out;
}

dk_status text_case_apply(enum text_case to, const struct view *in, struct vec *out, dk_error *err)
{
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    if (!in->nrows)
        return DK_OK;
    const unsigned char *bytes = (const unsigned char *)in->data + in->offsets[0];
    size_t nbytes = (size_t)(in->offsets[in->nrows] - in->offsets[0]);
    bool is_plain = is_ascii(bytes, nbytes);
    /* A letter of two bytes may become one of three. */
    if (words_reserve(out, is_plain ? nbytes : nbytes + nbytes / 2 + 1) != DK_OK)
        return error_nomem(err);
    if (is_plain) {
        map_bytes(bytes, nbytes, to == CASE_LOWER ? 'A' : 'a', out->data);
        for (int64_t i = 0; i <= in->nrows; i++)
            out->offsets[i] = in->offsets[i] - in->offsets[0];
    } else {
        unsigned char *end = out->data;
        for (int64_t i = 0; i < in->nrows; i++) {
            end = map_text(to, word_at(in, i), end);
            out->offsets[i + 1] = end - (unsigned char *)out->data;
        }
    }
    out->offsets[0] = 0;
    out->nrows = in->nrows;
    out->pool_nbytes = (size_t)out->offsets[in->nrows];
    validity_merge(out, in, NULL);
    return DK_OK;
}
