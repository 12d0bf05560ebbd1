/* Text: comparison and concatenation. */
#include "column/kernels/strings/words.h"

#include "column/kernels/elementwise/binary.h"
#include "column/kernels/elementwise/operand.h"
#include "column/kernels/elementwise/validity.h"
#include "column/kernels/strings/characters.h"

dk_status words_reserve(struct vec *vec, size_t nbytes)
{
    size_t needed = vec->pool_nbytes + nbytes;
    if (needed <= vec->data_capacity)
        return DK_OK;
    void *data = memory_resize_bulk(vec->memory, vec->data, vec->data_capacity, needed);
    if (!data)
        return DK_ENOMEM;
    vec->data = data;
    vec->data_capacity = needed;
    return DK_OK;
}

void words_share_dictionary(struct vec *vec, const struct view *view)
{
    /* Counting a reference does not change what the borrowed column says. */
    struct column *dictionary = (struct column *)(uintptr_t)view->dictionary;
    if (vec->dictionary == dictionary)
        return;
    column_unref(vec->dictionary);
    vec->dictionary = column_ref(dictionary);
}

static bool holds(enum binary_op op, struct word a, struct word b)
{
    if (op == OP_EQ || op == OP_NE)
        return word_equal(a, b) == (op == OP_EQ);
    int order = word_compare(a, b);
    switch (op) {
    case OP_LT:
        return order < 0;
    case OP_LE:
        return order <= 0;
    case OP_GT:
        return order > 0;
    default:
        return order >= 0;
    }
}

static void compare_rows(enum binary_op op, const struct view *a, const struct view *b,
                         struct vec *out)
{
    uint8_t *result = out->data;
    int64_t step_a = a->nrows != 1, step_b = b->nrows != 1;
    for (int64_t i = 0; i < out->nrows; i++) {
        int64_t at_a = i * step_a, at_b = i * step_b;
        bool missing = view_is_null(a, at_a) || view_is_null(b, at_b);
        result[i] = missing ? op == OP_NE : holds(op, word_at(a, at_a), word_at(b, at_b));
    }
}

static void compare_with_empty(bool is_equal, const int64_t *restrict offsets, int64_t nrows,
                               uint8_t *restrict result)
{
    for (int64_t i = 0; i < nrows; i++) /* the sign of a difference needs no 64-bit comparison */
        result[i] = (uint8_t)((uint64_t)(offsets[i] - offsets[i + 1]) >> 63 ^ is_equal);
}

/* Texts that are, or are not, one word: their lengths and first bytes settle nearly all. */
static void compare_texts(bool is_equal, const struct view *texts, struct word word,
                          uint8_t *result)
{
    const char *pool = texts->data;
    const int64_t *offsets = texts->offsets;
    size_t nfirst = word.nbytes < sizeof(uint64_t) ? word.nbytes : sizeof(uint64_t);
    int64_t last = offsets[texts->nrows] - (int64_t)sizeof(uint64_t);
    uint64_t first = 0, mask = 0;
    memset(&mask, 0xff, nfirst);
    if (!nfirst) {
        compare_with_empty(is_equal, offsets, texts->nrows, result);
        return;
    }
    memcpy(&first, word.bytes, nfirst);
    for (int64_t i = 0, n = texts->nrows; i < n; i++) {
        size_t nbytes = (size_t)(offsets[i + 1] - offsets[i]);
        uint64_t bytes = first;
        if (offsets[i] <= last)
            memcpy(&bytes, pool + offsets[i], sizeof(bytes));
        bool may_be = (nbytes == word.nbytes) & ((bytes & mask) == first);
        /* The eight bytes settle a short word, so that no branch depends on the row. */
        if ((word.nbytes > sizeof(bytes) || offsets[i] > last) && may_be)
            may_be = memcmp(pool + offsets[i], word.bytes, nbytes) == 0;
        result[i] = may_be == is_equal;
    }
}

/* One word against a category: it is looked up among the categories, then codes are compared. */
static void compare_codes(enum binary_op op, const struct view *category,
                          const struct view *literal, struct vec *out)
{
    const struct view *words = &category->dictionary->view;
    const int32_t *codes = category->data;
    uint8_t *result = out->data;
    int32_t code = -1;
    for (int64_t i = 0; i < words->nrows && code < 0 && !view_is_null(literal, 0); i++)
        if (!view_is_null(words, i) && word_equal(word_at(words, i), word_at(literal, 0)))
            code = (int32_t)i;
    for (int64_t i = 0; i < out->nrows; i++)
        result[i] = (codes[i] == code) == (op == OP_EQ);
    if (category->validity)
        for (int64_t i = 0; i < out->nrows; i++)
            if (view_is_null(category, i))
                result[i] = op == OP_NE;
}

static bool are_texts_and_word(const struct view *texts, const struct view *word)
{
    return texts->type == DK_TEXT && texts->nrows != 1 && !texts->validity && word->nrows == 1 &&
           !view_is_null(word, 0);
}

dk_status compare_words_apply(enum binary_op op, const struct view *a, const struct view *b,
                              struct vec *out, dk_error *err)
{
    if (vec_reset(out, operand_rows(a, b)) != DK_OK)
        return error_nomem(err);
    if (a->type == DK_CATEGORY && b->type == DK_TEXT && b->nrows == 1)
        compare_codes(op, a, b, out);
    else if (b->type == DK_CATEGORY && a->type == DK_TEXT && a->nrows == 1)
        compare_codes(op, b, a, out);
    else if ((op == OP_EQ || op == OP_NE) && are_texts_and_word(a, b))
        compare_texts(op == OP_EQ, a, word_at(b, 0), out->data);
    else if ((op == OP_EQ || op == OP_NE) && are_texts_and_word(b, a))
        compare_texts(op == OP_EQ, b, word_at(a, 0), out->data);
    else
        compare_rows(op, a, b, out);
    return DK_OK;
}

static size_t pool_nbytes(const struct view *view, int64_t nrows)
{
    size_t nbytes = (size_t)(view->offsets[view->nrows] - view->offsets[0]);
    return view->nrows == 1 ? nbytes * (size_t)nrows : nbytes;
}

dk_status concatenate_apply(const struct view *a, const struct view *b, struct vec *out,
                            dk_error *err)
{
    int64_t nrows = operand_rows(a, b);
    if (vec_reset(out, nrows) != DK_OK)
        return error_nomem(err);
    if (nrows == 0)
        return DK_OK;
    if (words_reserve(out, pool_nbytes(a, nrows) + pool_nbytes(b, nrows) + SHORT_PART) != DK_OK)
        return error_nomem(err);
    out->nrows = nrows;
    validity_merge(out, a, b);
    int64_t step_a = a->nrows != 1, step_b = b->nrows != 1;
    struct word pool_a = pool_of(a), pool_b = pool_of(b);
    out->offsets[0] = 0;
    for (int64_t i = 0; i < nrows; i++) {
        if (!out->has_nulls || bit_get(out->validity, i)) {
            strings_add_part(out, word_at(a, i * step_a), pool_a);
            strings_add_part(out, word_at(b, i * step_b), pool_b);
        }
        out->offsets[i + 1] = (int64_t)out->pool_nbytes;
    }
    return DK_OK;
}
