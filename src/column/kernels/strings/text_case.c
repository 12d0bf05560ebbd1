/* Small and capital letters. */
#include "column/kernels/elementwise/validity.h"
#include "column/kernels/strings/text.h"
#include "column/kernels/strings/characters.h"

/* ---- ASCII ---- */

static inline bool is_letter(unsigned char byte)
{
    return (unsigned char)((byte | 0x20) - 'a') < 26;
}

/* Only letters have the bit that tells small from capital ones turned. */
static inline unsigned char map_byte(unsigned char byte, unsigned char first)
{
    return (unsigned char)(byte ^ ((unsigned char)(byte - first) < 26 ? 0x20 : 0));
}

/* Maps the bytes as one string, which is not empty. */
static void map_ascii(enum text_case to, struct word word, unsigned char *restrict out)
{
    const unsigned char *restrict in = (const unsigned char *)word.bytes;
    if (to == CASE_SWAP) {
        for (size_t i = 0; i < word.nbytes; i++)
            out[i] = (unsigned char)(in[i] ^ (is_letter(in[i]) ? 0x20 : 0));
    } else if (to == CASE_TITLE) {
        for (size_t i = 1; i < word.nbytes; i++)
            out[i] = map_byte(in[i], is_letter(in[i - 1]) ? 'A' : 'a');
    } else {
        unsigned char first = to == CASE_UPPER ? 'a' : 'A';
        for (size_t i = 0; i < word.nbytes; i++)
            out[i] = map_byte(in[i], first);
    }
    if (to == CASE_TITLE || to == CASE_CAPITALIZE)
        out[0] = map_byte(in[0], 'a');
}

/* Maps the rows from `first` up to `end`, for which there is room, at once. */
static void map_ascii_rows(enum text_case to, const struct view *in, int64_t first, int64_t end,
                           struct vec *out)
{
    const int64_t *offsets = in->offsets;
    const unsigned char *bytes = in->data;
    unsigned char *mapped = out->data;
    int64_t *ends = out->offsets + 1, shift = (int64_t)out->pool_nbytes - offsets[first];
    size_t nbytes = (size_t)(offsets[end] - offsets[first]);
    if (nbytes)
        map_ascii(to, (struct word){(const char *)bytes + offsets[first], nbytes},
                  mapped + out->pool_nbytes);
    for (int64_t i = first; i < end; i++)
        ends[i] = offsets[i + 1] + shift;
    for (int64_t i = first; (to == CASE_TITLE || to == CASE_CAPITALIZE) && i < end; i++)
        if (offsets[i] < offsets[i + 1])
            mapped[offsets[i] + shift] = map_byte(bytes[offsets[i]], 'a');
    out->nrows = end;
    out->pool_nbytes += nbytes;
}

/* The first row from `row` on that has other bytes than ASCII; the number of rows: none. */
static int64_t next_other_row(const struct view *in, int64_t row)
{
    const char *bytes = in->data;
    int64_t at = in->offsets[row], end = in->offsets[in->nrows];
    while (end - at >= 64 && is_ascii((struct word){bytes + at, 64}))
        at += 64;
    while (at < end && (unsigned char)bytes[at] < 0x80)
        at++;
    if (at == end)
        return in->nrows;
    while (in->offsets[row + 1] <= at)
        row++;
    return row;
}

/* ---- any characters ---- */

#define CAPITAL_SIGMA 0x3a3
#define FINAL_SIGMA   0x3c2

static unsigned char *encode(uint32_t letter, unsigned char *out)
{
    static const unsigned char leads[] = {0, 0, 0xc0, 0xe0, 0xf0};
    size_t nbytes = letter < 0x80 ? 1 : letter < 0x800 ? 2 : letter < 0x10000 ? 3 : 4;
    for (size_t i = nbytes - 1; i > 0; i--, letter >>= 6)
        out[i] = (unsigned char)(0x80 | (letter & 0x3f));
    out[0] = (unsigned char)(leads[nbytes] | letter);
    return out + nbytes;
}

/* Whether the first character at one end of `word` that is not ignorable has a case. */
static bool has_cased_end(struct word word, bool at_end)
{
    while (word.nbytes) {
        struct word letter = at_end ? last_letter(word) : first_letter(word);
        if (!(unicode_classes(code_of(letter)) & UNICODE_IGNORABLE))
            return unicode_case(code_of(letter), RULES_OF_PYTHON) != LETTER_UNCASED;
        word.bytes += at_end ? 0 : letter.nbytes;
        word.nbytes -= letter.nbytes;
    }
    return false;
}

struct casing {
    enum text_case to;
    enum unicode_rules rules;
    struct word word;
    bool is_inside; /* behind the first letter of the string, or for a title of a word */
};

/* How the next character is mapped. False: it stays. */
static inline bool choose_mapping(struct casing *casing, uint32_t code, enum unicode_mapping *out)
{
    enum text_case to = casing->to;
    if (to == CASE_LOWER || to == CASE_UPPER || to == CASE_FOLD) {
        *out = to == CASE_LOWER ? MAP_LOWER : to == CASE_UPPER ? MAP_UPPER : MAP_FOLD;
        return true;
    }
    enum letter_case found = unicode_case(code, casing->rules);
    if (to == CASE_SWAP) {
        *out = found == LETTER_UPPER ? MAP_LOWER : MAP_UPPER;
        return found == LETTER_UPPER || found == LETTER_LOWER;
    }
    *out = casing->is_inside ? MAP_LOWER : MAP_TITLE;
    casing->is_inside = to == CASE_CAPITALIZE || found != LETTER_UNCASED;
    return true;
}

static unsigned char *map_letter(const struct casing *casing, struct word letter, uint32_t code,
                                 enum unicode_mapping mapping, unsigned char *out)
{
    uint32_t mapped[UNICODE_MAPPED_MAX];
    size_t at = (size_t)(letter.bytes - casing->word.bytes);
    if (code == CAPITAL_SIGMA && mapping == MAP_LOWER && casing->rules == RULES_OF_PYTHON &&
        has_cased_end((struct word){casing->word.bytes, at}, true) &&
        !has_cased_end(drop_first(casing->word, at + letter.nbytes), false))
        return encode(FINAL_SIGMA, out);
    int count = unicode_map(code, mapping, casing->rules, mapped);
    for (int i = 0; i < count; i++)
        out = encode(mapped[i], out);
    return out;
}

/* Returns the end of the string in `out`. */
static unsigned char *map_string(struct casing casing, unsigned char *out)
{
    for (struct word rest = casing.word; rest.nbytes;) {
        enum unicode_mapping mapping;
        struct word letter = first_letter(rest);
        uint32_t code = take_letter(&rest);
        if (!choose_mapping(&casing, code, &mapping) || code == NO_LETTER) {
            memcpy(out, letter.bytes, letter.nbytes);
            out += letter.nbytes;
        } else if (code < 0x80) {
            bool is_small = mapping == MAP_LOWER || mapping == MAP_FOLD;
            *out++ = map_byte((unsigned char)code, is_small ? 'A' : 'a');
        } else {
            out = map_letter(&casing, letter, code, mapping, out);
        }
    }
    return out;
}

dk_status text_case_apply(enum text_case to, enum unicode_rules rules, const struct view *in,
                          struct vec *out, dk_error *err)
{
    if (strings_begin(in, 0, out) != DK_OK)
        return error_nomem(err);
    while (out->nrows < in->nrows) {
        int64_t row = next_other_row(in, out->nrows);
        map_ascii_rows(to, in, out->nrows, row, out);
        if (row == in->nrows)
            break;
        struct casing casing = {to, rules, word_at(in, row), false};
        /* A character of two bytes may become three of them. */
        size_t nleft = (size_t)(in->offsets[in->nrows] - in->offsets[row]);
        if (vec_reserve_text(out, nleft + 2 * casing.word.nbytes) != DK_OK)
            return error_nomem(err);
        unsigned char *start = out->data;
        out->pool_nbytes = (size_t)(map_string(casing, start + out->pool_nbytes) - start);
        strings_end_row(out);
    }
    validity_merge(out, in, NULL);
    return DK_OK;
}
