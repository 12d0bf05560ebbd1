#include "column/kernels/hash/key_words.h"

#include <math.h>
#include <string.h>

#include "column/fixed16.h"
#include "column/kernels/hash/text_index.h"

#define WIDEN(T)                                                                                   \
    for (int64_t i = 0; i < nrows; i++)                                                            \
    out->words[i] = ((const T *)keys->data)[start + i]

static void read_floats(const struct view *keys, int64_t start, int64_t nrows,
                        struct key_words *out)
{
    out->has_missing = true;
    for (int64_t i = 0; i < nrows; i++) {
        double value = keys->type == DK_FLOAT32 ? (double)((const float *)keys->data)[start + i]
                                                : ((const double *)keys->data)[start + i];
        value += 0.0; /* zeros of both signs are one key */
        out->missing[i] = isnan(value);
        memcpy(&out->words[i], &value, sizeof(value));
    }
}

static void read_texts(const struct view *keys, int64_t start, int64_t nrows, struct key_words *out)
{
    struct text_words words[KEY_BLOCK];
    text_words_read(keys, start, nrows, words);
    for (int64_t i = 0; i < nrows; i++)
        out->words[i] = key_word_mix(words[i].low) ^ words[i].high;
}

static void read_fixed16(const struct view *keys, int64_t start, int64_t nrows,
                         struct key_words *out)
{
    for (int64_t i = 0; i < nrows; i++) {
        uint128 bits = (uint128)int128_at(keys, start + i);
        out->words[i] = key_word_mix((uint64_t)bits) ^ (uint64_t)(bits >> 64);
    }
}

void key_words_read(const struct view *keys, int64_t start, int64_t nrows, struct key_words *out)
{
    out->has_missing = keys->validity;
    for (int64_t i = 0; keys->validity && i < nrows; i++)
        out->missing[i] = view_is_null(keys, start + i);
    if (keys->type == DK_TEXT) {
        read_texts(keys, start, nrows, out);
    } else if (type_is_fixed16(keys->type)) {
        read_fixed16(keys, start, nrows, out);
    } else if (keys->type == CONTAINER_TYPE) { /* only a damaged task has such keys */
        memset(out->words, 0, sizeof(out->words));
    } else if (type_is_float(keys->type)) {
        read_floats(keys, start, nrows, out);
    } else if (type_nbytes(keys->type) == 1) {
        WIDEN(uint8_t);
    } else if (type_nbytes(keys->type) == 2) {
        WIDEN(uint16_t);
    } else if (type_nbytes(keys->type) == 4) {
        WIDEN(uint32_t);
    } else {
        WIDEN(uint64_t);
    }
}

void key_zeros_make_positive(struct column *keys)
{
    for (int64_t i = 0; keys->view.type == DK_FLOAT64 && i < keys->view.nrows; i++)
        ((double *)keys->data->data)[i] += 0.0;
    for (int64_t i = 0; keys->view.type == DK_FLOAT32 && i < keys->view.nrows; i++)
        ((float *)keys->data->data)[i] += 0.0F;
}
