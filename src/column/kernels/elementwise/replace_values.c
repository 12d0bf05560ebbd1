#include "column/kernels/elementwise/replace_values.h"

#include <stdlib.h>

#include "column/kernels/elementwise/operand.h"
#include "column/kernels/hash/text_index.h"
#include "column/kernels/strings/words.h"

#define NO_ROW (-1)

struct pair {
    uint64_t key; /* the bits of an old number, or the hash of an old string */
    int64_t row;  /* of the new value in the list */
};

struct replacements {
    struct memory *memory;
    struct view list;
    int64_t missing_row; /* of the new value for missing ones, or NO_ROW */
    size_t npairs;
    struct pair pairs[];
};

static size_t replacements_nbytes(const struct view *list)
{
    return sizeof(struct replacements) + (size_t)list->nrows / 2 * sizeof(struct pair);
}

/* Of a value that is not missing. */
static uint64_t key_at(const struct view *view, int64_t row)
{
    uint64_t key;
    if (view->type == DK_TEXT) {
        struct word string = word_at(view, row);
        return text_words_mix(text_words_of(string.bytes, string.nbytes));
    }
    memcpy(&key, (const int64_t *)view->data + row, sizeof(key));
    return view->type == DK_FLOAT64 && key << 1 == 0 ? 0 : key; /* -0.0 equals 0.0 */
}

static bool is_missing(const struct view *view, int64_t row)
{
    if (view->type != DK_FLOAT64)
        return view_is_null(view, row);
    double number = ((const double *)view->data)[row];
    return number != number;
}

/* Of equal keys the later pair comes first. */
static int by_key(const void *a, const void *b)
{
    const struct pair *left = a, *right = b;
    if (left->key != right->key)
        return left->key < right->key ? -1 : 1;
    return (left->row < right->row) - (left->row > right->row);
}

struct replacements *replacements_new(struct memory *memory, const struct view *list)
{
    struct replacements *made = memory_alloc(memory, replacements_nbytes(list));
    if (!made)
        return NULL;
    *made = (struct replacements){.memory = memory, .list = *list, .missing_row = NO_ROW};
    for (int64_t row = 0; row + 1 < list->nrows; row += 2) {
        if (is_missing(list, row))
            made->missing_row = row + 1;
        else
            made->pairs[made->npairs++] = (struct pair){key_at(list, row), row + 1};
    }
    qsort(made->pairs, made->npairs, sizeof(struct pair), by_key);
    return made;
}

void replacements_free(struct replacements *replacements)
{
    memory_free(replacements->memory, replacements, replacements_nbytes(&replacements->list));
}

/* The row of the list that replaces a value, or NO_ROW. */
static int64_t find_row(const struct replacements *replacements, const struct view *in, int64_t row)
{
    const struct pair *pair = replacements->pairs, *end = pair + replacements->npairs;
    if (is_missing(in, row))
        return replacements->missing_row;
    uint64_t key = key_at(in, row);
    for (size_t left = replacements->npairs; left > 1; left -= left / 2)
        pair += pair[left / 2 - 1].key < key ? left / 2 : 0;
    for (; pair < end && pair->key == key; pair++)
        if (in->type != DK_TEXT ||
            word_equal(word_at(in, row), word_at(&replacements->list, pair->row - 1)))
            return pair->row;
    return NO_ROW;
}

static dk_status replace_strings(const struct replacements *replacements, const struct view *in,
                                 struct vec *out)
{
    for (int64_t row = 0; row < in->nrows; row++) {
        int64_t found = find_row(replacements, in, row);
        const struct view *from = found == NO_ROW ? in : &replacements->list;
        int64_t at = found == NO_ROW ? row : found;
        struct word string = word_at(from, at);
        DK_TRY(view_is_null(from, at) ? vec_append_null(out)
                                      : vec_append_text(out, string.bytes, string.nbytes));
    }
    return DK_OK;
}

/* `block` has the rows of `out` from `start` on, in the type of the list. */
static void replace_numbers(const struct replacements *replacements, const struct view *block,
                            int64_t start, struct vec *out)
{
    const struct view *list = &replacements->list;
    size_t width = type_nbytes(out->type);
    for (int64_t i = 0; i < block->nrows; i++) {
        int64_t found = find_row(replacements, block, i);
        if (found != NO_ROW) /* the low bytes come first */
            memcpy((char *)out->data + (size_t)(start + i) * width,
                   (const int64_t *)list->data + found, width);
        if (found == NO_ROW ? view_is_null(block, i) : view_is_null(list, found))
            vec_set_null(out, start + i);
    }
}

dk_status replacements_apply(const struct replacements *replacements, const struct view *in,
                             struct vec *out, dk_error *err)
{
    struct operand operand;
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    if (in->type == DK_TEXT)
        return replace_strings(replacements, in, out) == DK_OK ? DK_OK : error_nomem(err);
    DK_TRY(operand_open(&operand, in, replacements->list.type, in->nrows, err));
    if (in->nrows)
        memcpy(out->data, in->data, (size_t)in->nrows * type_nbytes(in->type));
    for (int64_t start = 0; start < in->nrows; start += BLOCK_ROWS) {
        struct view block =
            view_slice(in, start, in->nrows - start < BLOCK_ROWS ? in->nrows - start : BLOCK_ROWS);
        block.type = operand.type;
        block.data = operand_block(&operand, start, block.nrows);
        replace_numbers(replacements, &block, start, out);
    }
    return DK_OK;
}
