#include "column/kernels/hash/key_words.h"

#include <math.h>
#include <string.h>

#include "base/hash.h"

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
    const char *pool = keys->data;
    for (int64_t i = 0; i < nrows; i++) {
        const int64_t *at = keys->offsets + start + i;
        out->words[i] = hash_bytes(pool + at[0], (size_t)(at[1] - at[0]));
    }
}

void key_words_read(const struct view *keys, int64_t start, int64_t nrows, struct key_words *out)
{
    out->has_missing = keys->validity;
    for (int64_t i = 0; keys->validity && i < nrows; i++)
        out->missing[i] = view_is_null(keys, start + i);
    if (keys->type == DK_TEXT) {
        read_texts(keys, start, nrows, out);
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
