/* Parts of texts, and texts with other parts. */
#include <string.h>

#include "base/text.h"
#include "column/kernels/strings/substring.h"
#include "column/kernels/strings/text.h"
#include "column/kernels/elementwise/validity.h"

/* Begins a result of as many texts, with room for all bytes of `in`. */
static dk_status begin(const struct view *in, struct vec *out)
{
    DK_TRY(vec_reset(out, in->nrows));
    size_t nbytes = in->nrows ? (size_t)(in->offsets[in->nrows] - in->offsets[0]) : 0;
    return words_reserve(out, nbytes);
}

/* The next text of the result, for which there is room. */
static void put(struct vec *out, struct word word)
{
    if (word.nbytes)
        memcpy((char *)out->data + out->pool_nbytes, word.bytes, word.nbytes);
    out->pool_nbytes += word.nbytes;
    out->offsets[++out->nrows] = (int64_t)out->pool_nbytes;
}

/* A byte that goes on with the character before it. */
static inline bool goes_on(char byte)
{
    return ((unsigned char)byte & 0xc0) == 0x80;
}

static size_t first_nbytes(struct word word)
{
    size_t nbytes = 1;
    while (nbytes < word.nbytes && goes_on(word.bytes[nbytes]))
        nbytes++;
    return nbytes;
}

static size_t last_nbytes(struct word word)
{
    size_t nbytes = 1;
    while (nbytes < word.nbytes && goes_on(word.bytes[word.nbytes - nbytes]))
        nbytes++;
    return nbytes;
}

/* ---- stripped ---- */

/* White space beyond ASCII, as Unicode has it. */
static const char *const blanks[] = {
    "\xc2\x85",     "\xc2\xa0",     "\xe1\x9a\x80", "\xe2\x80\x80", "\xe2\x80\x81",
    "\xe2\x80\x82", "\xe2\x80\x83", "\xe2\x80\x84", "\xe2\x80\x85", "\xe2\x80\x86",
    "\xe2\x80\x87", "\xe2\x80\x88", "\xe2\x80\x89", "\xe2\x80\x8a", "\xe2\x80\xa8",
    "\xe2\x80\xa9", "\xe2\x80\xaf", "\xe2\x81\x9f", "\xe3\x80\x80",
};

static bool is_blank(struct word letter)
{
    unsigned char first = (unsigned char)letter.bytes[0];
    if (first < 0x80)
        return first == ' ' || (first >= '\t' && first <= '\r') || (first >= 0x1c && first <= 0x1f);
    for (size_t i = 0; i < sizeof(blanks) / sizeof(blanks[0]); i++)
        if (word_equal(letter, (struct word){blanks[i], strlen(blanks[i])}))
            return true;
    return false;
}

static bool is_unwanted(struct word letter, const struct word *unwanted)
{
    if (!unwanted)
        return is_blank(letter);
    struct word rest = *unwanted;
    while (rest.nbytes) {
        size_t nbytes = first_nbytes(rest);
        if (word_equal(letter, (struct word){rest.bytes, nbytes}))
            return true;
        rest = (struct word){rest.bytes + nbytes, rest.nbytes - nbytes};
    }
    return false;
}

static struct word strip(enum text_side side, struct word word, const struct word *unwanted)
{
    while (side & SIDE_LEFT && word.nbytes) {
        size_t nbytes = first_nbytes(word);
        if (!is_unwanted((struct word){word.bytes, nbytes}, unwanted))
            break;
        word = (struct word){word.bytes + nbytes, word.nbytes - nbytes};
    }
    while (side & SIDE_RIGHT && word.nbytes) {
        size_t nbytes = last_nbytes(word);
        if (!is_unwanted((struct word){word.bytes + word.nbytes - nbytes, nbytes}, unwanted))
            break;
        word.nbytes -= nbytes;
    }
    return word;
}

/* Printable ASCII at both ends of all strings: most columns have nothing to strip. */
static bool has_printable_ends(const struct view *in)
{
    const unsigned char *bytes = in->data;
    bool has = true;
    for (int64_t i = 0; i < in->nrows && has; i++) {
        int64_t start = in->offsets[i], end = in->offsets[i + 1];
        has = start == end || (bytes[start] > ' ' && bytes[start] < 0x7f && bytes[end - 1] > ' ' &&
                               bytes[end - 1] < 0x7f);
    }
    return has;
}

dk_status text_strip_apply(enum text_side side, const struct view *in, const struct word *unwanted,
                           struct vec *out, dk_error *err)
{
    if (!unwanted && in->nrows && has_printable_ends(in))
        return vec_reset(out, 0) == DK_OK && vec_append_view(out, in) == DK_OK ? DK_OK
                                                                               : error_nomem(err);
    if (begin(in, out) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++)
        put(out, strip(side, word_at(in, i), unwanted));
    validity_merge(out, in, NULL);
    return DK_OK;
}

/* ---- sliced ---- */

static int64_t count_letters(struct word word)
{
    int64_t count = (int64_t)word.nbytes;
    size_t i = 0;
    for (; i + 8 <= word.nbytes; i += 8) {
        uint64_t eight;
        memcpy(&eight, word.bytes + i, sizeof(eight));
        count -= __builtin_popcountll(eight >> 7 & ~(eight >> 6) & UINT64_C(0x0101010101010101));
    }
    for (; i < word.nbytes; i++)
        count -= goes_on(word.bytes[i]);
    return count;
}

/* The byte at which letter `number` begins; the end if there are fewer. */
static size_t letter_at(struct word word, int64_t number)
{
    size_t at = 0;
    for (; at < word.nbytes; at++) {
        if (!goes_on(word.bytes[at]) && number-- == 0)
            break;
    }
    return at;
}

static struct word slice(struct word word, int64_t start, int64_t stop)
{
    int64_t count = start < 0 || stop < 0 ? count_letters(word) : 0;
    start = start < 0 ? start + count : start;
    stop = stop < 0 ? stop + count : stop;
    start = start < 0 ? 0 : start;
    if (stop <= start)
        return (struct word){word.bytes, 0};
    size_t first = letter_at(word, start);
    struct word rest = {word.bytes + first, word.nbytes - first};
    rest.nbytes = letter_at(rest, stop - start);
    return rest;
}

dk_status text_slice_apply(const struct view *in, int64_t start, int64_t stop, struct vec *out,
                           dk_error *err)
{
    if (begin(in, out) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++)
        put(out, slice(word_at(in, i), start, stop));
    validity_merge(out, in, NULL);
    return DK_OK;
}

dk_status text_length_apply(const struct view *in, struct vec *out, dk_error *err)
{
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    int64_t *lengths = out->data;
    for (int64_t i = 0; i < in->nrows; i++)
        lengths[i] = count_letters(word_at(in, i));
    validity_merge(out, in, NULL);
    return DK_OK;
}

/* ---- searched ---- */

static bool is_in(enum text_place place, struct word word, struct word pattern)
{
    if (pattern.nbytes > word.nbytes)
        return false;
    if (!pattern.nbytes)
        return true;
    if (place == PLACE_ANYWHERE)
        return memmem(word.bytes, word.nbytes, pattern.bytes, pattern.nbytes) != NULL;
    size_t first = place == PLACE_END ? word.nbytes - pattern.nbytes : 0;
    return memcmp(word.bytes + first, pattern.bytes, pattern.nbytes) == 0;
}

dk_status text_find_apply(enum text_place place, const struct view *in, struct word pattern,
                          bool missing, struct vec *out, dk_error *err)
{
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    uint8_t *found = out->data;
    if (place == PLACE_ANYWHERE && pattern.nbytes && in->type == DK_TEXT) {
        substring_find(in, pattern, found);
        for (int64_t i = 0; in->validity && i < in->nrows; i++)
            found[i] = view_is_null(in, i) ? missing : found[i];
        return DK_OK;
    }
    for (int64_t i = 0; i < in->nrows; i++)
        found[i] = view_is_null(in, i) ? missing : is_in(place, word_at(in, i), pattern);
    return DK_OK;
}

/* Appends the word with its patterns replaced. */
static dk_status replace(struct word word, struct word pattern, struct word with, struct vec *out)
{
    const char *at = word.bytes, *end = word.bytes + word.nbytes;
    for (;;) {
        const char *found =
            at < end ? memmem(at, (size_t)(end - at), pattern.bytes, pattern.nbytes) : NULL;
        size_t before = (size_t)((found ? found : end) - at);
        DK_TRY(vec_reserve_text(out, before + with.nbytes));
        if (before)
            memcpy((char *)out->data + out->pool_nbytes, at, before);
        out->pool_nbytes += before;
        if (!found)
            return DK_OK;
        if (with.nbytes)
            memcpy((char *)out->data + out->pool_nbytes, with.bytes, with.nbytes);
        out->pool_nbytes += with.nbytes;
        at = found + pattern.nbytes;
    }
}

dk_status text_replace_apply(const struct view *in, struct word pattern, struct word with,
                             struct vec *out, dk_error *err)
{
    if ((in->type == DK_TEXT ? begin(in, out) : vec_reset(out, in->nrows)) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        if (!view_is_null(in, i) && replace(word_at(in, i), pattern, with, out) != DK_OK)
            return error_nomem(err);
        out->offsets[++out->nrows] = (int64_t)out->pool_nbytes;
    }
    validity_merge(out, in, NULL);
    return DK_OK;
}

/* ---- cut ---- */

struct cutting {
    const struct text_cut *cut;
    struct word rest;
    bool is_over;
};

static struct word drop_first(struct word word, size_t nbytes)
{
    return (struct word){word.bytes + nbytes, word.nbytes - nbytes};
}

/* How long the word at the beginning is. */
static size_t count_unblank(struct word word)
{
    size_t at = 0;
    while (at < word.nbytes) {
        struct word rest = drop_first(word, at);
        size_t nbytes = first_nbytes(rest);
        if (is_blank((struct word){rest.bytes, nbytes}))
            break;
        at += nbytes;
    }
    return at;
}

/* False when there is no other part; the last one is not cut any more. */
static bool next_part(struct cutting *cutting, bool is_last, struct word *out)
{
    const struct word *separator = cutting->cut->separator;
    if (cutting->is_over)
        return false;
    if (!separator) {
        struct word rest = strip(SIDE_LEFT, cutting->rest, NULL);
        size_t nbytes = is_last ? rest.nbytes : count_unblank(rest);
        *out = (struct word){rest.bytes, nbytes};
        cutting->rest = drop_first(rest, nbytes);
        return nbytes > 0;
    }
    struct word rest = cutting->rest;
    const char *found = NULL;
    if (!is_last && rest.nbytes)
        found = memmem(rest.bytes, rest.nbytes, separator->bytes, separator->nbytes);
    cutting->is_over = !found;
    size_t nbytes = found ? (size_t)(found - rest.bytes) : rest.nbytes;
    *out = (struct word){rest.bytes, nbytes};
    if (found)
        cutting->rest = drop_first(rest, nbytes + separator->nbytes);
    return true;
}

static bool find_part(const struct text_cut *cut, struct word word, struct word *out)
{
    struct cutting cutting = {cut, word, false};
    int64_t part = cut->part;
    for (int64_t i = 0; cut->part < 0 && next_part(&cutting, i == cut->limit, out); i++)
        part++;
    cutting = (struct cutting){cut, word, false};
    for (int64_t i = 0; part >= 0 && next_part(&cutting, i == cut->limit, out); i++)
        if (i == part)
            return true;
    return false;
}

dk_status text_part_apply(const struct view *in, const struct text_cut *cut, struct vec *out,
                          dk_error *err)
{
    if (begin(in, out) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        struct word part = {0};
        bool is_there = !view_is_null(in, i) && find_part(cut, word_at(in, i), &part);
        put(out, is_there ? part : (struct word){0});
        if (!is_there)
            vec_set_null(out, i);
    }
    return DK_OK;
}

dk_status text_append_parts(struct word word, const struct text_cut *cut, struct vec *out)
{
    struct cutting cutting = {cut, word, false};
    struct word part;
    for (int64_t i = 0; next_part(&cutting, i == cut->limit, &part); i++)
        DK_TRY(vec_append_text(out, part.bytes, part.nbytes));
    return DK_OK;
}

/* ---- joined ---- */

dk_status text_join_apply(const struct view *const *texts, int32_t ntexts, struct word separator,
                          struct vec *out, dk_error *err)
{
    int64_t nrows = texts[0]->nrows;
    size_t nbytes = (size_t)nrows * (size_t)(ntexts - 1) * separator.nbytes;
    for (int32_t i = 0; i < ntexts && nrows; i++)
        nbytes += (size_t)(texts[i]->offsets[nrows] - texts[i]->offsets[0]);
    if (vec_reset(out, nrows) != DK_OK || words_reserve(out, nbytes) != DK_OK)
        return error_nomem(err);
    for (int64_t row = 0; row < nrows; row++) {
        bool is_missing = false;
        for (int32_t i = 0; i < ntexts; i++)
            is_missing = is_missing || view_is_null(texts[i], row);
        for (int32_t i = 0; i < ntexts && !is_missing; i++) {
            struct word parts[] = {i ? separator : (struct word){0}, word_at(texts[i], row)};
            for (int k = 0; k < 2; k++) {
                if (parts[k].nbytes)
                    memcpy((char *)out->data + out->pool_nbytes, parts[k].bytes, parts[k].nbytes);
                out->pool_nbytes += parts[k].nbytes;
            }
        }
        out->offsets[++out->nrows] = (int64_t)out->pool_nbytes;
        if (is_missing)
            vec_set_null(out, row);
    }
    return DK_OK;
}
