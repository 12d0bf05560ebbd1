/* Parts of strings, and where they are. */
#include "column/kernels/elementwise/validity.h"
#include "column/kernels/strings/substring.h"
#include "column/kernels/strings/text.h"
#include "column/kernels/strings/characters.h"

/* ---- stripped ---- */

static bool is_unwanted(struct word letter, const struct word *unwanted)
{
    if (!unwanted)
        return unicode_is_space(code_of(letter));
    for (struct word rest = *unwanted; rest.nbytes;) {
        struct word other = first_letter(rest);
        if (word_equal(letter, other))
            return true;
        rest = drop_first(rest, other.nbytes);
    }
    return false;
}

static struct word strip(enum text_side side, struct word word, const struct word *unwanted)
{
    while (side & SIDE_LEFT && word.nbytes && is_unwanted(first_letter(word), unwanted))
        word = drop_first(word, first_letter(word).nbytes);
    while (side & SIDE_RIGHT && word.nbytes && is_unwanted(last_letter(word), unwanted))
        word.nbytes -= last_letter(word).nbytes;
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
    struct word pool = pool_of(in);
    if (!unwanted && in->nrows && has_printable_ends(in))
        return vec_reset(out, 0) == DK_OK && vec_append_view(out, in) == DK_OK ? DK_OK
                                                                               : error_nomem(err);
    if (strings_begin(in, 0, out) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        strings_add_part(out, strip(side, word_at(in, i), unwanted), pool);
        strings_end_row(out);
    }
    validity_merge(out, in, NULL);
    return DK_OK;
}

/* ---- sliced ---- */

dk_status text_slice_apply(const struct view *in, int64_t start, int64_t stop, struct vec *out,
                           dk_error *err)
{
    struct word pool = pool_of(in);
    bool is_plain = is_ascii(pool);
    if (strings_begin(in, 0, out) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        strings_add_part(out, slice_of(word_at(in, i), start, stop, is_plain), pool);
        strings_end_row(out);
    }
    validity_merge(out, in, NULL);
    return DK_OK;
}

dk_status text_get_apply(const struct view *in, int64_t position, struct vec *out, dk_error *err)
{
    int64_t stop = position == -1 || position == INT64_MAX ? INT64_MAX : position + 1;
    DK_TRY(text_slice_apply(in, position, stop, out, err));
    for (int64_t i = 0; i < in->nrows; i++)
        if (out->offsets[i + 1] == out->offsets[i])
            vec_set_null(out, i);
    return DK_OK;
}

dk_status text_length_apply(const struct view *in, struct vec *out, dk_error *err)
{
    bool is_plain = is_ascii(pool_of(in));
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    int64_t *lengths = out->data;
    for (int64_t i = 0; i < in->nrows; i++)
        lengths[i] = is_plain ? in->offsets[i + 1] - in->offsets[i] : count_letters(word_at(in, i));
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

dk_status text_remove_apply(enum text_side side, const struct view *in, struct word affix,
                            struct vec *out, dk_error *err)
{
    struct word pool = pool_of(in);
    if (strings_begin(in, 0, out) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        struct word word = word_at(in, i);
        if (is_in(side == SIDE_LEFT ? PLACE_START : PLACE_END, word, affix)) {
            word.bytes += side == SIDE_LEFT ? affix.nbytes : 0;
            word.nbytes -= affix.nbytes;
        }
        strings_add_part(out, word, pool);
        strings_end_row(out);
    }
    validity_merge(out, in, NULL);
    return DK_OK;
}

static int64_t position_in(struct word word, const struct text_search *search, bool is_plain)
{
    struct word slice = slice_of(word, search->start, search->stop, is_plain);
    size_t at = (size_t)(slice.bytes - word.bytes);
    if (search->pattern.nbytes) {
        const char *found =
            (search->from_end ? substring_last : substring_first)(slice, search->pattern);
        if (!found)
            return -1;
        at = (size_t)(found - word.bytes);
    } else {
        /* The empty string is not found behind the end, or behind `stop`. */
        int64_t count = count_letters(word);
        if (search->start > count ||
            slice_of(word, search->stop, search->stop, is_plain).bytes < slice.bytes)
            return -1;
        at += search->from_end ? slice.nbytes : 0;
    }
    return is_plain ? (int64_t)at : count_letters((struct word){word.bytes, at});
}

dk_status text_position_apply(const struct view *in, const struct text_search *search,
                              struct vec *out, dk_error *err)
{
    bool is_plain = is_ascii(pool_of(in));
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    int64_t *positions = out->data;
    for (int64_t i = 0; i < in->nrows; i++)
        positions[i] = position_in(word_at(in, i), search, is_plain);
    validity_merge(out, in, NULL);
    return DK_OK;
}
