#include "column/kernels/hash/members.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "column/kernels/elementwise/operand.h"
#include "column/kernels/elementwise/validity.h"
#include "column/kernels/strings/words.h"

/* Up to so many members each is compared with all values of a block, which the compiler does for
 * several at a time. */
#define FEW 6

dk_type members_type(dk_type type, dk_type list)
{
    return type_is_float(type) && list == DK_INT64 ? DK_FLOAT64 : list;
}

bool members_are_comparable(dk_type type, dk_type list)
{
    if (list == DK_TEXT)
        return type == DK_TEXT || type == DK_CATEGORY;
    if (type_is_float(type))
        return list == DK_INT64 || list == DK_FLOAT64;
    if (type_is_integer(type) && type != DK_UINT64)
        return list == DK_INT64;
    return times_are_alike(type, list) ||
           (type == list && type != DK_UINT64 && type != DK_CATEGORY);
}

/* ---- sorting ---- */

static int by_byte(const void *a, const void *b)
{
    return *(const uint8_t *)a - *(const uint8_t *)b;
}

static int by_integer(const void *a, const void *b)
{
    int64_t left = *(const int64_t *)a, right = *(const int64_t *)b;
    return (left > right) - (left < right);
}

/* NaN comes last. */
static int by_float(const void *a, const void *b)
{
    double left = *(const double *)a, right = *(const double *)b;
    if (left != left || right != right)
        return (left != left) - (right != right);
    return (left > right) - (left < right);
}

static int by_word(const void *a, const void *b)
{
    return word_compare(*(const struct word *)a, *(const struct word *)b);
}

static dk_status sort_words(const struct view *list, struct word *words, struct vec *out)
{
    size_t count = 0;
    for (int64_t i = 0; i < list->nrows; i++)
        if (!view_is_null(list, i))
            words[count++] = word_at(list, i);
    qsort(words, count, sizeof(*words), by_word);
    DK_TRY(vec_reset(out, 0));
    for (size_t i = 0; i < count; i++)
        DK_TRY(vec_append_text(out, words[i].bytes, words[i].nbytes));
    return (int64_t)count < list->nrows ? vec_append_null(out) : DK_OK;
}

/* Floats are compared with whole numbers as floats: cut to whole numbers, 2.2 would be 2. */
static dk_status sort_as_floats(const struct view *list, struct vec *out)
{
    const int64_t *members = list->data;
    DK_TRY(vec_reset(out, list->nrows));
    double *numbers = out->data;
    for (int64_t i = 0; i < list->nrows; i++)
        numbers[i] = (double)members[i];
    qsort(numbers, (size_t)list->nrows, sizeof(*numbers), by_float);
    return DK_OK;
}

dk_status members_sort(const struct view *list, struct vec *out)
{
    if (list->type == DK_INT64 && out->type == DK_FLOAT64)
        return sort_as_floats(list, out);
    if (list->type == DK_TEXT) {
        size_t nbytes = (size_t)list->nrows * sizeof(struct word);
        struct word *words = memory_alloc(out->memory, nbytes);
        dk_status status = words ? sort_words(list, words, out) : DK_ENOMEM;
        memory_free(out->memory, words, nbytes);
        return status;
    }
    DK_TRY(vec_reset(out, list->nrows));
    size_t width = type_nbytes(list->type), count = (size_t)list->nrows;
    memcpy(out->data, list->data, count * width);
    if (list->type == DK_FLOAT64)
        qsort(out->data, count, width, by_float);
    else
        qsort(out->data, count, width, width == 1 ? by_byte : by_integer);
    return DK_OK;
}

/* ---- scanning a short list ---- */

bool members_are_few(const struct view *list)
{
    return list->type == DK_BOOL || (type_base(list->type) != DK_TEXT && list->nrows <= FEW);
}

#define FIND(name, T)                                                                              \
    static void find_##name(const T *restrict values, int64_t n, T member, uint8_t *restrict out)  \
    {                                                                                              \
        for (int64_t i = 0; i < n; i++)                                                            \
            out[i] |= values[i] == member;                                                         \
    }
FIND(bytes, uint8_t)
FIND(integers, int64_t)
FIND(floats, double)

static void find_missing(const double *values, int64_t n, uint8_t *out)
{
    for (int64_t i = 0; i < n; i++)
        out[i] |= values[i] != values[i];
}

static void find_block(const void *values, int64_t n, const struct view *list, uint8_t *out)
{
    memset(out, 0, (size_t)n);
    for (int64_t k = 0; k < list->nrows; k++) {
        if (list->type == DK_BOOL)
            find_bytes(values, n, ((const uint8_t *)list->data)[k], out);
        else if (list->type != DK_FLOAT64)
            find_integers(values, n, ((const int64_t *)list->data)[k], out);
        else if (view_is_valid(list, k))
            find_floats(values, n, ((const double *)list->data)[k], out);
        else
            find_missing(values, n, out);
    }
}

dk_status members_scan(const struct view *in, const struct view *list, struct vec *out,
                       dk_error *err)
{
    struct operand operand;
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    /* A one-row operand is used as it is: it has as many rows as the result. */
    DK_TRY(operand_open(&operand, in, list->type, in->nrows, err));
    uint8_t valid[BLOCK_ROWS];
    for (int64_t start = 0; start < in->nrows; start += BLOCK_ROWS) {
        int64_t n = in->nrows - start < BLOCK_ROWS ? in->nrows - start : BLOCK_ROWS;
        uint8_t *found = (uint8_t *)out->data + start;
        find_block(operand_block(&operand, start, n), n, list, found);
        if (!in->validity)
            continue;
        validity_bytes(in, start, n, valid);
        for (int64_t i = 0; i < n; i++)
            found[i] &= valid[i];
    }
    return DK_OK;
}
