#include "io/parquet/fill.h"

#include <math.h>

#include "base/text.h"
#include "base/utf8.h"
#include "column/bits.h"
#include "io/parquet/runs.h"
#include "platform/cpu.h"

#if CPU_X86
#include <immintrin.h>
#endif

/* Most texts are short: so many bytes are copied of each without a look at its length. */
#define SHORT_NBYTES 16
/* Longer ones are copied in blocks, which may reach into the slack behind a page. */
#define BLOCK_NBYTES ((size_t)PARQUET_SLACK)

/* Rows from `first` on get the next of `values`, or `missing`. With a constant width the copies are
 * single instructions. */
static CPU_INLINE void spread_rows(char *restrict out, const char *restrict values, size_t width,
                                   const uint8_t *there, int64_t first, int64_t n,
                                   const char *missing)
{
    for (int64_t i = first; i < n; i++) {
        size_t is_there = bit_get(there, i);
        memcpy(out + (size_t)i * width, is_there ? values : missing, width);
        values += is_there * width;
    }
}

#if CPU_X86
/* For each 4 bits of a bitmap, which of the next values each of their rows gets; -1: none. */
#define RANK(bits, i) ((bits) >> (i)&1 ? __builtin_popcount((bits) & ((1 << (i)) - 1)) : -1)
#define RANKS(bits)                                                                                \
    {                                                                                              \
        RANK(bits, 0), RANK(bits, 1), RANK(bits, 2), RANK(bits, 3)                                 \
    }
#define HALVES(bits, i) 2 * RANK(bits, i), 2 * RANK(bits, i) + 1
#define WIDE_RANKS(bits)                                                                           \
    {                                                                                              \
        HALVES(bits, 0), HALVES(bits, 1), HALVES(bits, 2), HALVES(bits, 3)                         \
    }
#define EACH_NIBBLE(F)                                                                             \
    {                                                                                              \
        F(0), F(1), F(2), F(3), F(4), F(5), F(6), F(7), F(8), F(9), F(10), F(11), F(12), F(13),    \
            F(14), F(15)                                                                           \
    }
static const int32_t RANKS_4[16][4] = EACH_NIBBLE(RANKS);
static const int32_t RANKS_8[16][8] = EACH_NIBBLE(WIDE_RANKS);

/* Spreads `nbytes` * 8 rows of 4 or 8 bytes, and returns the values that are left. */
CPU_AVX2 static const char *spread_avx2(char *out, const char *values, size_t width,
                                        const uint8_t *there, int64_t nbytes, uint64_t missing)
{
    __m256 wide_missing = _mm256_castsi256_ps(_mm256_set1_epi64x((long long)missing));
    __m128 narrow_missing = _mm_castsi128_ps(_mm_set1_epi32((int)(uint32_t)missing));
    for (int64_t i = 0; width == 8 && i < nbytes; i++) {
        for (unsigned half = 0, bits = there[i]; half < 2; half++, bits >>= 4, out += 32) {
            __m256i ranks = _mm256_loadu_si256((const void *)RANKS_8[bits & 15]);
            __m256 rows = _mm256_permutevar8x32_ps(_mm256_loadu_ps((const void *)values), ranks);
            _mm256_storeu_ps((void *)out,
                             _mm256_blendv_ps(rows, wide_missing, _mm256_castsi256_ps(ranks)));
            values += (size_t)__builtin_popcount(bits & 15) * 8;
        }
    }
    for (int64_t i = 0; width == 4 && i < nbytes; i++) {
        for (unsigned half = 0, bits = there[i]; half < 2; half++, bits >>= 4, out += 16) {
            __m128i ranks = _mm_loadu_si128((const void *)RANKS_4[bits & 15]);
            __m128 rows = _mm_permutevar_ps(_mm_loadu_ps((const void *)values), ranks);
            _mm_storeu_ps((void *)out,
                          _mm_blendv_ps(rows, narrow_missing, _mm_castsi128_ps(ranks)));
            values += (size_t)__builtin_popcount(bits & 15) * 4;
        }
    }
    return values;
}
#endif

/* `missing` has the low bytes of what stands in rows without a value. */
static void spread(char *out, const char *values, size_t width, const uint8_t *there, int64_t n,
                   uint64_t missing)
{
    const uint64_t bytes[2] = {missing, 0};
    int64_t done = 0;
#if CPU_X86
    if ((width == 4 || width == 8) && cpu_has_avx2()) {
        values = spread_avx2(out, values, width, there, n / 8, missing);
        done = n / 8 * 8;
    }
#endif
    if (width == 8)
        spread_rows(out, values, 8, there, done, n, (const char *)bytes);
    else if (width == 4)
        spread_rows(out, values, 4, there, done, n, (const char *)bytes);
    else if (width == 16)
        spread_rows(out, values, 16, there, done, n, (const char *)bytes);
    else if (width == 2)
        spread_rows(out, values, 2, there, done, n, (const char *)bytes);
    else
        spread_rows(out, values, 1, there, done, n, (const char *)bytes);
}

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
    const double nan = NAN;
    const float narrow_nan = NAN;
    size_t width = type_nbytes(vec->type);
    uint64_t missing = 0;
    if (vec->type == DK_FLOAT64)
        memcpy(&missing, &nan, sizeof(nan));
    else if (vec->type == DK_FLOAT32)
        memcpy(&missing, &narrow_nan, sizeof(narrow_nan));
    else
        mark_missing(vec, at, n, there);
    spread((char *)vec->data + (size_t)at * width, values, width, there, n, missing);
}

void parquet_fill_spread_codes(struct vec *vec, int64_t at, int64_t n, const uint8_t *there,
                               const uint32_t *codes, uint32_t null_code)
{
    mark_missing(vec, at, n, there);
    spread((char *)((uint32_t *)vec->data + at), (const char *)codes, sizeof(*codes), there, n,
           null_code);
}

dk_status parquet_fill_validity(struct vec *vec, int64_t at, int64_t n, const uint8_t *there)
{
    if (vec->type == DK_TEXT) {
        DK_TRY(vec_reserve_text(vec, SHORT_NBYTES));
        for (int64_t i = 1, end = (int64_t)vec->pool_nbytes; i <= n; i++)
            vec->offsets[at + i] = end;
        vec->nrows = at + n;
    } else if (n) {
        size_t width = type_nbytes(vec->type);
        memset((char *)vec->data + (size_t)at * width, 0, (size_t)n * width);
    }
    if (there)
        mark_missing(vec, at, n, there);
    return DK_OK;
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

/* Three blocks that overlap as needed copy most strings without a branch on their length. */
static char *put_long_word(char *to, struct word word)
{
    size_t last = (word.nbytes - BLOCK_NBYTES) & (0 - (size_t)(word.nbytes > BLOCK_NBYTES));
    if (word.nbytes > 3 * BLOCK_NBYTES) {
        memcpy(to, word.bytes, word.nbytes);
    } else {
        memcpy(to, word.bytes, BLOCK_NBYTES);
        memcpy(to + last / 2, word.bytes + last / 2, BLOCK_NBYTES);
        memcpy(to + last, word.bytes + last, BLOCK_NBYTES);
    }
    return to + word.nbytes;
}

dk_status parquet_fill_words(struct vec *vec, int64_t n, const uint8_t *there,
                             const struct word *words, const uint32_t *places)
{
    int64_t nthere = there ? n - bits_count_zeros(there, 0, n) : n;
    DK_TRY(vec_reserve(vec, vec->nrows + n));
    size_t nbytes = count_bytes(words, places, nthere);
    bool are_long = nbytes > (size_t)nthere * SHORT_NBYTES;
    DK_TRY(vec_reserve_text(vec, nbytes + (are_long ? BLOCK_NBYTES : SHORT_NBYTES)));
    const char *pool = vec->data;
    char *to = (char *)vec->data + vec->pool_nbytes;
    int64_t *offsets = vec->offsets + vec->nrows + 1;
    int64_t next = 0;
    for (int64_t i = 0; i < n; i++) {
        if (!there || bit_get(there, i)) {
            struct word word = words[places ? places[next] : next];
            to = are_long ? put_long_word(to, word) : put_word(to, word);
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

bool parquet_fill_is_text(const struct vec *vec, int64_t n)
{
    const char *pool = vec->data;
    const int64_t *offsets = vec->offsets + vec->nrows - n;
    if (!n || text_is_ascii(pool + offsets[0], (size_t)(offsets[n] - offsets[0])))
        return true;
    for (int64_t i = 0; i < n; i++) {
        if (!text_is_utf8(pool + offsets[i], (size_t)(offsets[i + 1] - offsets[i])))
            return false;
    }
    return true;
}

bool parquet_are_texts(const struct word *words, int64_t n)
{
    const char *begin = n ? words[0].bytes : NULL;
    if (!n || text_is_ascii(begin, (size_t)(words[n - 1].bytes - begin) + words[n - 1].nbytes))
        return true;
    for (int64_t i = 0; i < n; i++) {
        if (!text_is_utf8(words[i].bytes, words[i].nbytes))
            return false;
    }
    return true;
}
