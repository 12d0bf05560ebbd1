/* Strings split at a separator or at whitespace, from either end. */
#include "column/kernels/elementwise/validity.h"
#include "column/kernels/strings/substring.h"
#include "column/kernels/strings/text.h"
#include "column/kernels/strings/characters.h"

struct cutting {
    const struct word *separator;
    bool from_end;
    int64_t ncuts; /* that are left */
    struct word rest;
    bool is_over;
};

static struct cutting cutting_of(const struct text_cut *cut, struct word word)
{
    return (struct cutting){cut->separator, cut->from_end, cut->limit, word, false};
}

/* How many bytes at one end of `word` are whitespace, or are not. */
static inline size_t count_run(struct word word, bool from_end, bool of_spaces)
{
    struct word rest = word;
    while (rest.nbytes) {
        struct word letter = from_end ? last_letter(rest) : first_letter(rest);
        if (unicode_is_space(code_of(letter)) != of_spaces)
            break;
        rest.bytes += from_end ? 0 : letter.nbytes;
        rest.nbytes -= letter.nbytes;
    }
    return word.nbytes - rest.nbytes;
}

/* Takes so many bytes off the end at which it cuts. */
static inline struct word take_bytes(struct cutting *cutting, size_t nbytes)
{
    struct word *rest = &cutting->rest;
    struct word taken = {rest->bytes + (cutting->from_end ? rest->nbytes - nbytes : 0), nbytes};
    rest->bytes += cutting->from_end ? 0 : nbytes;
    rest->nbytes -= nbytes;
    return taken;
}

/* False when there is no other part. */
static inline bool next_part(struct cutting *cutting, struct word *out)
{
    const struct word *separator = cutting->separator, *rest = &cutting->rest;
    bool from_end = cutting->from_end, is_last = cutting->ncuts-- <= 0;
    if (cutting->is_over)
        return false;
    if (!separator) {
        take_bytes(cutting, count_run(*rest, from_end, true));
        *out = take_bytes(cutting, is_last ? rest->nbytes : count_run(*rest, from_end, false));
        return out->nbytes > 0;
    }
    const char *found = is_last    ? NULL
                        : from_end ? substring_last(*rest, *separator)
                                   : substring_first(*rest, *separator);
    if (!found) {
        cutting->is_over = true;
        *out = *rest;
        return true;
    }
    size_t nbefore = (size_t)(found - rest->bytes);
    *out = take_bytes(cutting, from_end ? rest->nbytes - nbefore - separator->nbytes : nbefore);
    take_bytes(cutting, separator->nbytes);
    return true;
}

/* ---- counting ---- */

static int64_t count_parts(const struct text_cut *cut, struct word word)
{
    struct cutting cutting = cutting_of(cut, word);
    struct word part;
    int64_t count = 0;
    while (next_part(&cutting, &part))
        count++;
    return count;
}

/* 1 in each of eight ASCII bytes that lies from `low` to `high`. */
static inline uint64_t are_between(uint64_t eight, unsigned low, unsigned high)
{
    uint64_t from_low = eight + (0x80 - low) * EACH_BYTE, above = eight + (0x7f - high) * EACH_BYTE;
    return (from_low & ~above) >> 7 & EACH_BYTE;
}

/* The words of an ASCII string behind which seven bytes can be read. */
static inline int64_t count_words(struct word word)
{
    uint64_t was_space = 1, count = 0;
    for (size_t at = 0; at < word.nbytes; at += 8) {
        uint64_t eight = load_eight(word.bytes + at);
        uint64_t spaces = are_between(eight, '\t', '\r') | are_between(eight, 0x1c, ' ');
        uint64_t starts = (spaces << 8 | was_space) & ~spaces;
        if (word.nbytes - at < 8)
            starts &= (UINT64_C(1) << 8 * (word.nbytes - at)) - 1;
        count += starts * EACH_BYTE >> 56;
        was_space = spaces >> 56;
    }
    return (int64_t)count;
}

dk_status text_count_parts_apply(const struct view *in, const struct text_cut *cut, struct vec *out,
                                 dk_error *err)
{
    bool are_words = !cut->separator && cut->limit == INT64_MAX && is_ascii(pool_of(in));
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    int64_t *counts = out->data;
    for (int64_t i = 0; i < in->nrows; i++) {
        bool has_room = in->offsets[in->nrows] - in->offsets[i + 1] >= 7;
        counts[i] =
            are_words && has_room ? count_words(word_at(in, i)) : count_parts(cut, word_at(in, i));
    }
    validity_merge(out, in, NULL);
    return DK_OK;
}

/* ---- one part ---- */

static inline bool find_part(const struct text_cut *cut, struct word word, struct word *out)
{
    struct cutting cutting = cutting_of(cut, word);
    int64_t nbefore = cut->part < 0 ? -(cut->part + 1) : cut->part;
    if ((cut->part < 0) != cut->from_end)
        nbefore = count_parts(cut, word) - 1 - nbefore;
    for (; nbefore >= 0 && next_part(&cutting, out); nbefore--)
        if (!nbefore)
            return true;
    return false;
}

dk_status text_part_apply(const struct view *in, const struct text_cut *cut, struct vec *out,
                          dk_error *err)
{
    struct word pool = pool_of(in);
    struct text_cut nearest = *cut;
    /* Both ends give the same parts, unless cuts are limited or separators can overlap. */
    if (cut->limit == INT64_MAX && (!cut->separator || cut->separator->nbytes == 1))
        nearest.from_end = cut->part < 0;
    if (strings_begin(in, 0, out) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        struct word part;
        if (!view_is_null(in, i) && find_part(&nearest, word_at(in, i), &part))
            strings_add_part(out, part, pool);
        else
            vec_set_null(out, i);
        strings_end_row(out);
    }
    return DK_OK;
}

dk_status text_partition_apply(const struct view *in, const struct text_cut *cut, struct vec *out,
                               dk_error *err)
{
    struct word pool = pool_of(in), separator = *cut->separator;
    if (strings_begin(in, 0, out) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        struct word word = word_at(in, i);
        const char *found = (cut->from_end ? substring_last : substring_first)(word, separator);
        size_t start = found ? (size_t)(found - word.bytes) : cut->from_end ? 0 : word.nbytes;
        size_t bounds[] = {0, start, start + (found ? separator.nbytes : 0), word.nbytes};
        word.nbytes = bounds[cut->part + 1];
        strings_add_part(out, drop_first(word, bounds[cut->part]), pool);
        strings_end_row(out);
    }
    validity_merge(out, in, NULL);
    return DK_OK;
}

/* ---- all parts ---- */

/* The parts come last first, so they are measured before they are written. */
static dk_status append_from_end(struct word word, const struct text_cut *cut, struct vec *out)
{
    struct cutting cutting = cutting_of(cut, word);
    struct word part;
    int64_t count = 0;
    size_t nbytes = 0;
    for (; next_part(&cutting, &part); count++)
        nbytes += part.nbytes;
    DK_TRY(vec_reserve(out, out->nrows + count));
    DK_TRY(vec_reserve_text(out, nbytes));
    out->nrows += count;
    out->pool_nbytes += nbytes;
    size_t end = out->pool_nbytes;
    cutting = cutting_of(cut, word);
    for (int64_t row = out->nrows; next_part(&cutting, &part); row--) {
        out->offsets[row] = (int64_t)end;
        end -= part.nbytes;
        if (part.nbytes)
            memcpy((char *)out->data + end, part.bytes, part.nbytes);
    }
    return DK_OK;
}

dk_status text_append_parts(struct word word, const struct text_cut *cut, struct vec *out)
{
    struct cutting cutting = cutting_of(cut, word);
    struct word part;
    if (cut->from_end)
        return append_from_end(word, cut, out);
    while (next_part(&cutting, &part))
        DK_TRY(vec_append_text(out, part.bytes, part.nbytes));
    return DK_OK;
}
