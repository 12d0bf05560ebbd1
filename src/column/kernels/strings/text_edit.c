/* Strings with other parts, or with more. */
#include "column/kernels/elementwise/validity.h"
#include "column/kernels/strings/text.h"
#include "column/kernels/strings/characters.h"

/* ---- replaced ---- */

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
    if ((in->type == DK_TEXT ? strings_begin(in, 0, out) : vec_reset(out, in->nrows)) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        if (!view_is_null(in, i) && replace(word_at(in, i), pattern, with, out) != DK_OK)
            return error_nomem(err);
        strings_end_row(out);
    }
    validity_merge(out, in, NULL);
    return DK_OK;
}

dk_status text_splice_apply(const struct view *in, int64_t start, int64_t stop, struct word with,
                            struct vec *out, dk_error *err)
{
    struct word pool = pool_of(in);
    bool is_plain = is_ascii(pool);
    if (strings_begin(in, (size_t)in->nrows * with.nbytes, out) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        struct word word = word_at(in, i), slice = slice_of(word, start, stop, is_plain);
        size_t nbefore = (size_t)(slice.bytes - word.bytes);
        if (!view_is_null(in, i)) {
            strings_add_part(out, (struct word){word.bytes, nbefore}, pool);
            strings_add(out, with);
            strings_add_part(out, drop_first(word, nbefore + slice.nbytes), pool);
        }
        strings_end_row(out);
    }
    validity_merge(out, in, NULL);
    return DK_OK;
}

/* ---- joined ---- */

dk_status text_join_apply(const struct view *const *texts, int32_t ntexts, struct word separator,
                          struct vec *out, dk_error *err)
{
    int64_t nrows = texts[0]->nrows;
    size_t nbytes = (size_t)nrows * (size_t)(ntexts - 1) * separator.nbytes;
    for (int32_t i = 1; i < ntexts; i++)
        nbytes += pool_of(texts[i]).nbytes;
    if (strings_begin(texts[0], nbytes, out) != DK_OK)
        return error_nomem(err);
    for (int64_t row = 0; row < nrows; row++) {
        bool is_missing = false;
        for (int32_t i = 0; i < ntexts; i++)
            is_missing = is_missing || view_is_null(texts[i], row);
        for (int32_t i = 0; i < ntexts && !is_missing; i++) {
            strings_add(out, i ? separator : (struct word){0});
            strings_add_part(out, word_at(texts[i], row), pool_of(texts[i]));
        }
        strings_end_row(out);
        if (is_missing)
            vec_set_null(out, row);
    }
    return DK_OK;
}

dk_status text_intersperse_apply(const struct view *in, struct word separator, struct vec *out,
                                 dk_error *err)
{
    /* A string may begin with a continuation byte, which is not counted. */
    size_t nletters = (size_t)(count_letters(pool_of(in)) + in->nrows);
    if (strings_begin(in, nletters * separator.nbytes, out) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        for (struct word rest = word_at(in, i); rest.nbytes;) {
            struct word letter = first_letter(rest);
            strings_add(out, letter);
            rest = drop_first(rest, letter.nbytes);
            strings_add(out, rest.nbytes ? separator : (struct word){0});
        }
        strings_end_row(out);
    }
    validity_merge(out, in, NULL);
    return DK_OK;
}

/* ---- padded and repeated ---- */

static inline void add_repeated(struct vec *out, struct word word, int64_t count)
{
    if (word.nbytes != 1) {
        for (int64_t i = 0; word.nbytes && i < count; i++)
            strings_add(out, word);
        return;
    }
    char *end = (char *)out->data + out->pool_nbytes;
    if (count <= SHORT_PART)
        memset(end, word.bytes[0], SHORT_PART);
    else
        memset(end, word.bytes[0], (size_t)count);
    out->pool_nbytes += (size_t)count;
}

static inline void add_padded(struct vec *out, struct word word, int64_t nletters,
                              const struct text_padding *padding, struct word pool)
{
    int64_t margin = padding->width > nletters ? padding->width - nletters : 0;
    /* Of an odd margin, Python gives the left side more if the width is odd, too. */
    int64_t left = padding->side == SIDE_BOTH   ? margin / 2 + (margin & padding->width & 1)
                   : padding->side == SIDE_LEFT ? margin
                                                : 0;
    if (padding->keeps_sign && word.nbytes && (word.bytes[0] == '-' || word.bytes[0] == '+')) {
        strings_add(out, (struct word){word.bytes, 1});
        word = drop_first(word, 1);
    }
    add_repeated(out, padding->fill, left);
    strings_add_part(out, word, pool);
    add_repeated(out, padding->fill, margin - left);
}

dk_status text_pad_apply(const struct view *in, const struct text_padding *padding, struct vec *out,
                         dk_error *err)
{
    struct word pool = pool_of(in);
    bool is_plain = is_ascii(pool);
    size_t width = padding->width > 0 ? (size_t)padding->width : 0;
    if (strings_begin(in, (size_t)in->nrows * width * padding->fill.nbytes, out) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        struct word word = word_at(in, i);
        if (!view_is_null(in, i))
            add_padded(out, word, is_plain ? (int64_t)word.nbytes : count_letters(word), padding,
                       pool);
        strings_end_row(out);
    }
    validity_merge(out, in, NULL);
    return DK_OK;
}

dk_status text_repeat_apply(const struct view *in, int64_t repeats, struct vec *out, dk_error *err)
{
    repeats = repeats > 0 ? repeats : 0;
    if (strings_begin(in, repeats ? pool_of(in).nbytes * (size_t)(repeats - 1) : 0, out) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        add_repeated(out, word_at(in, i), repeats);
        strings_end_row(out);
    }
    validity_merge(out, in, NULL);
    return DK_OK;
}
