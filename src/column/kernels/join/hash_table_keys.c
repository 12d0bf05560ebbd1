/* The keys of a join as words, column by column. */
#include <math.h>
#include <string.h>

#include "base/hash.h"
#include "column/kernels/hash/key_words.h"
#include "column/kernels/join/hash_table_layout.h"

_Static_assert(WORDS_BLOCK <= KEY_BLOCK, "key_words_read() takes a whole block");

#define HASH_OF_NULL UINT64_C(0x5bd1e9955bd1e995)

bool key_is_packable(dk_type type)
{
    return type != DK_TEXT && type != DK_CATEGORY && !type_is_float(type);
}

#define WIDEN(T)                                                                                   \
    for (int64_t i = 0; i < nrows; i++)                                                            \
    values[i] = (int64_t)((const T *)key->data)[start + i]

void keys_widen(const struct view *key, int64_t start, int64_t nrows, int64_t *values)
{
    switch (type_nbytes(key->type)) {
    case 1:
        WIDEN(int8_t);
        break;
    case 2:
        WIDEN(int16_t);
        break;
    case 4:
        WIDEN(int32_t);
        break;
    default:
        WIDEN(int64_t);
    }
}

static void pack_column(struct packed_range range, const struct view *key, int64_t start,
                        int64_t nrows, uint64_t *offsets)
{
    const int64_t *values = (const int64_t *)offsets;
    if (type_nbytes(key->type) == sizeof(int64_t))
        values = (const int64_t *)key->data + start;
    else
        keys_widen(key, start, nrows, (int64_t *)offsets);
    for (int64_t i = 0; i < nrows; i++) {
        uint64_t offset = (uint64_t)values[i] - range.min;
        offsets[i] = offset < range.count ? offset : NO_WORD;
    }
    for (int64_t i = 0; key->validity && i < nrows; i++) {
        if (view_is_null(key, start + i))
            offsets[i] = range.radix > range.count ? range.count : NO_WORD;
    }
}

static void pack_keys(const struct directory *directory, const struct view *keys, int64_t start,
                      int64_t nrows, uint64_t *words)
{
    uint64_t offsets[WORDS_BLOCK];
    pack_column(directory->ranges[0], &keys[0], start, nrows, words);
    for (uint64_t k = 1; k < directory->nkeys; k++) {
        uint64_t radix = directory->ranges[k].radix;
        pack_column(directory->ranges[k], &keys[k], start, nrows, offsets);
        for (int64_t i = 0; i < nrows; i++) {
            bool is_outside = words[i] == NO_WORD || offsets[i] == NO_WORD;
            words[i] = is_outside ? NO_WORD : words[i] * radix + offsets[i];
        }
    }
}

static void hash_keys(uint64_t nkeys, const struct view *keys, int64_t start, int64_t nrows,
                      uint64_t *words)
{
    struct key_words block;
    for (uint64_t k = 0; k < nkeys; k++) {
        key_words_read(&keys[k], start, nrows, &block);
        for (int64_t i = 0; i < nrows; i++) {
            uint64_t word = block.has_missing && block.missing[i] ? HASH_OF_NULL : block.words[i];
            words[i] = k ? hash_u64(words[i]) + word : word;
        }
    }
}

void keys_to_words(const struct directory *directory, const struct view *keys, int64_t start,
                   int64_t nrows, uint64_t *words)
{
    if (directory->kind == DIRECTORY_HASHED)
        hash_keys(directory->nkeys, keys, start, nrows, words);
    else
        pack_keys(directory, keys, start, nrows, words);
}

/* ---- comparing ---- */

static double float_at(const struct view *view, int64_t row)
{
    return view->type == DK_FLOAT32 ? (double)((const float *)view->data)[row]
                                    : ((const double *)view->data)[row];
}

static bool strings_are_equal(const struct view *a, int64_t i, const struct view *b, int64_t j)
{
    const int64_t *x = a->offsets + i, *y = b->offsets + j;
    size_t nbytes = (size_t)(x[1] - x[0]);
    return nbytes == (size_t)(y[1] - y[0]) &&
           (!nbytes ||
            memcmp((const char *)a->data + x[0], (const char *)b->data + y[0], nbytes) == 0);
}

static bool values_are_equal(const struct view *a, int64_t i, const struct view *b, int64_t j)
{
    if (view_is_null(a, i) || view_is_null(b, j))
        return view_is_null(a, i) && view_is_null(b, j);
    if (a->type == DK_TEXT)
        return strings_are_equal(a, i, b, j);
    if (!type_is_float(a->type))
        return view_int(a, i) == view_int(b, j);
    double x = float_at(a, i), y = float_at(b, j);
    return x == y || (isnan(x) && isnan(y));
}

bool keys_are_equal(struct column *const *build, int64_t build_row, const struct view *probe,
                    int64_t probe_row, uint64_t nkeys)
{
    for (uint64_t k = 0; k < nkeys; k++) {
        if (!values_are_equal(&build[k]->view, build_row, &probe[k], probe_row))
            return false;
    }
    return true;
}
