#include "io/parquet/fill.h"

#include <math.h>

#include "base/text.h"
#include "column/bits.h"

/* Most texts are short: so many bytes are copied of each without a look at its length. */
#define SHORT_NBYTES 16

#define FILL_PASTE(a, b) a##_##b
#define FILL_NAME(a, b)  FILL_PASTE(a, b)

struct halves {
    uint64_t words[2];
};

#define VALUE_T uint8_t
#define WIDTH   1
#define MISSING 0
#include "io/parquet/fill.inc.h"
#define VALUE_T uint16_t
#define WIDTH   2
#define MISSING 0
#include "io/parquet/fill.inc.h"
#define VALUE_T uint32_t
#define WIDTH   4
#define MISSING 0
#include "io/parquet/fill.inc.h"
#define VALUE_T uint64_t
#define WIDTH   8
#define MISSING 0
#include "io/parquet/fill.inc.h"
#define VALUE_T struct halves
#define WIDTH   16
#define MISSING ((struct halves){{0, 0}})
#include "io/parquet/fill.inc.h"
#define VALUE_T float
#define WIDTH   float32
#define MISSING NAN
#include "io/parquet/fill.inc.h"
#define VALUE_T double
#define WIDTH   float64
#define MISSING NAN
#include "io/parquet/fill.inc.h"

static void mark_missing(struct vec *vec, int64_t at, int64_t n, const uint8_t *there)
{
    if (!vec->has_nulls)
        memset(vec->validity, 0xff, (size_t)(vec->capacity + 7) / 8);
    vec->has_nulls = true;
    bits_copy(vec->validity, at, there, 0, n);
}

void parquet_fill_spread(struct vec *vec, int64_t at, int64_t n, const uint8_t *there,
                         const void *values)
{
    size_t width = type_nbytes(vec->type);
    char *out = (char *)vec->data + (size_t)at * width;
    if (vec->type == DK_FLOAT64) {
        spread_float64(out, values, there, n);
        return;
    }
    if (vec->type == DK_FLOAT32) {
        spread_float32(out, values, there, n);
        return;
    }
    if (width == 8)
        spread_8(out, values, there, n);
    else if (width == 4)
        spread_4(out, values, there, n);
    else if (width == 16)
        spread_16(out, values, there, n);
    else if (width == 2)
        spread_2(out, values, there, n);
    else
        spread_1(out, values, there, n);
    mark_missing(vec, at, n, there);
}

void parquet_fill_take(void *out, const void *values, size_t width, const uint32_t *places,
                       int64_t n)
{
    /* The size that is known makes a copy one instruction; values in a page are not aligned. */
    const char *from = values;
    char *to = out;
    if (width == 8) {
#pragma GCC unroll 8
        for (int64_t i = 0; i < n; i++)
            memcpy(to + i * 8, from + (size_t)places[i] * 8, 8);
    } else if (width == 4) {
#pragma GCC unroll 8
        for (int64_t i = 0; i < n; i++)
            memcpy(to + i * 4, from + (size_t)places[i] * 4, 4);
    } else if (width == 16) {
        for (int64_t i = 0; i < n; i++)
            memcpy(to + i * 16, from + (size_t)places[i] * 16, 16);
    } else {
        for (int64_t i = 0; i < n; i++)
            memcpy(to + (size_t)i * width, from + places[i] * width, width);
    }
}

/* ---- texts ---- */

/* How many bytes they take. */
static size_t count_bytes(const struct word *words, const uint32_t *places, int64_t n)
{
    size_t nbytes = 0;
    for (int64_t i = 0; i < n; i++)
        nbytes += words[places ? places[i] : i].nbytes;
    return nbytes;
}

static char *put_word(char *to, struct word word)
{
    memcpy(to, word.bytes, SHORT_NBYTES);
    if (word.nbytes > SHORT_NBYTES)
        memcpy(to, word.bytes, word.nbytes);
    return to + word.nbytes;
}

dk_status parquet_fill_words(struct vec *vec, int64_t n, const uint8_t *there,
                             const struct word *words, const uint32_t *places)
{
    int64_t nthere = there ? n - bits_count_zeros(there, 0, n) : n;
    DK_TRY(vec_reserve(vec, vec->nrows + n));
    DK_TRY(vec_reserve_text(vec, count_bytes(words, places, nthere) + SHORT_NBYTES));
    const char *pool = vec->data;
    char *to = (char *)vec->data + vec->pool_nbytes;
    int64_t *offsets = vec->offsets + vec->nrows + 1;
    int64_t next = 0;
    for (int64_t i = 0; i < n; i++) {
        if (!there || bit_get(there, i)) {
            to = put_word(to, words[places ? places[next] : next]);
            next++;
        }
        offsets[i] = to - pool;
    }
    if (there)
        mark_missing(vec, vec->nrows, n, there);
    vec->pool_nbytes = (size_t)(to - pool);
    vec->nrows += n;
    return DK_OK;
}

static bool is_ascii(const char *bytes, size_t nbytes)
{
    unsigned char all = 0;
    for (size_t i = 0; i < nbytes; i++)
        all |= (unsigned char)bytes[i];
    return all < 0x80;
}

static bool is_utf8(const char *bytes, size_t nbytes)
{
    for (size_t i = 0; i < nbytes;) {
        size_t length = (signed char)bytes[i] >= 0 ? 1 : text_utf8_nbytes(bytes + i, nbytes - i);
        if (!length)
            return false;
        i += length;
    }
    return true;
}

bool parquet_fill_is_text(const struct vec *vec, int64_t n)
{
    const char *pool = vec->data;
    const int64_t *offsets = vec->offsets + vec->nrows - n;
    if (!n || is_ascii(pool + offsets[0], (size_t)(offsets[n] - offsets[0])))
        return true;
    for (int64_t i = 0; i < n; i++) {
        if (!is_utf8(pool + offsets[i], (size_t)(offsets[i + 1] - offsets[i])))
            return false;
    }
    return true;
}

bool parquet_are_texts(const struct word *words, int64_t n)
{
    const char *begin = n ? words[0].bytes : NULL;
    if (!n || is_ascii(begin, (size_t)(words[n - 1].bytes - begin) + words[n - 1].nbytes))
        return true;
    for (int64_t i = 0; i < n; i++) {
        if (!is_utf8(words[i].bytes, words[i].nbytes))
            return false;
    }
    return true;
}
