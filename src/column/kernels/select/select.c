/* Choosing rows: the positions a mask selects, and the values at positions. */
#include <assert.h>
#include <string.h>

#include "column/bits.h"
#include "column/kernels/cpu.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/kernels/elementwise/validity.h"
#include "column/kernels/strings/word_copy.h"

#if CPU_X86
#include <immintrin.h>
#endif

/* Without a branch per row: the position is always written, and kept only when the row is chosen.
 * The write stays inside `rows`, as no more rows are chosen than were seen. */
static int64_t choose(const uint8_t *mask, int64_t start, int64_t n, int32_t *rows, int64_t count)
{
    for (int64_t i = 0; i < n; i++) {
        rows[count] = (int32_t)(start + i);
        count += mask[i];
    }
    return count;
}

#if CPU_X86
CPU_AVX512 static int64_t choose_avx512(const uint8_t *mask, int64_t start, int64_t n,
                                        int32_t *rows, int64_t count)
{
    __m512i positions =
        _mm512_add_epi32(_mm512_set1_epi32((int32_t)start),
                         _mm512_setr_epi32(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15));
    int64_t i = 0;
    for (; i + 64 <= n; i += 64) {
        __m512i bytes = _mm512_loadu_si512(mask + i);
        uint64_t chosen = _mm512_test_epi8_mask(bytes, bytes);
        for (int quarter = 0; quarter < 4; quarter++, chosen >>= 16) {
            _mm512_storeu_si512(
                rows + count, _mm512_mask_compress_epi32(positions, (__mmask16)chosen, positions));
            count += __builtin_popcount((uint16_t)chosen);
            positions = _mm512_add_epi32(positions, _mm512_set1_epi32(16));
        }
    }
    return choose(mask + i, start + i, n - i, rows, count);
}
#endif

/* Eight rows at a time: all or none of them is what sorted data nearly always gives. */
static int64_t choose_block(const uint8_t *mask, int64_t start, int64_t n, int32_t *rows,
                            int64_t count)
{
#if CPU_X86
    if (cpu_has_avx512())
        return choose_avx512(mask, start, n, rows, count);
#endif
    int64_t i = 0;
    for (; i + 8 <= n; i += 8) {
        uint64_t eight;
        memcpy(&eight, mask + i, sizeof eight);
        if (eight == UINT64_C(0x0101010101010101)) {
            for (int32_t k = 0; k < 8; k++)
                rows[count + k] = (int32_t)(start + i) + k;
            count += 8;
        } else if (eight) {
            count = choose(mask + i, start + i, 8, rows, count);
        }
    }
    return choose(mask + i, start + i, n - i, rows, count);
}

int64_t filter_rows(const struct view *mask, int32_t *rows)
{
    const uint8_t *values = mask->data;
    if (!mask->validity)
        return choose_block(values, 0, mask->nrows, rows, 0);
    enum { BLOCK = 1024 };
    uint8_t block[BLOCK];
    int64_t count = 0;
    for (int64_t start = 0; start < mask->nrows; start += BLOCK) {
        int64_t n = mask->nrows - start < BLOCK ? mask->nrows - start : BLOCK;
        validity_bytes(mask, start, n, block);
        for (int64_t i = 0; i < n; i++)
            block[i] &= values[start + i];
        count = choose_block(block, start, n, rows, count);
    }
    return count;
}

#if CPU_X86
/* The bitmap lies in eight registers. Chooses among `n` rows, a multiple of 16. */
CPU_AVX512 static int64_t choose_codes_avx512(const uint32_t *bits, const int32_t *codes, int64_t n,
                                              int32_t *rows)
{
    __m512i positions = _mm512_setr_epi32(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15),
            table[8];
    int64_t count = 0;
    memcpy(table, bits, sizeof(table));
    for (int64_t i = 0; i < n; i += 16) {
        __m512i code = _mm512_loadu_si512(codes + i), word = _mm512_srli_epi32(code, 5);
        __mmask16 is_odd = _mm512_test_epi32_mask(code, _mm512_set1_epi32(1024));
        __m512i low =
            _mm512_mask_blend_epi32(is_odd, _mm512_permutex2var_epi32(table[0], word, table[1]),
                                    _mm512_permutex2var_epi32(table[2], word, table[3]));
        __m512i high =
            _mm512_mask_blend_epi32(is_odd, _mm512_permutex2var_epi32(table[4], word, table[5]),
                                    _mm512_permutex2var_epi32(table[6], word, table[7]));
        word = _mm512_mask_blend_epi32(_mm512_test_epi32_mask(code, _mm512_set1_epi32(2048)), low,
                                       high);
        __mmask16 chosen =
            _mm512_test_epi32_mask(_mm512_rorv_epi32(word, code), _mm512_set1_epi32(1));
        _mm512_storeu_si512(rows + count, _mm512_mask_compress_epi32(positions, chosen, positions));
        count += __builtin_popcount(chosen);
        positions = _mm512_add_epi32(positions, _mm512_set1_epi32(16));
    }
    return count;
}
#endif

int64_t filter_codes(const struct view *mask, const struct view *codes, int32_t *rows)
{
    uint32_t bits[FILTER_CODES_MAX / 32] = {0};
    const int32_t *numbers = codes->data;
    int64_t count = 0, done = 0;
    assert(mask->nrows <= FILTER_CODES_MAX);
    if (mask->validity) {
        for (int64_t i = 0; i < mask->nrows; i++)
            bits[i / 32] |= (uint32_t)(((const uint8_t *)mask->data)[i] && view_is_valid(mask, i))
                            << i % 32;
    } else {
        bits_pack((uint8_t *)bits, mask->data, mask->nrows);
    }
#if CPU_X86
    if (cpu_has_avx512()) {
        done = codes->nrows / 16 * 16;
        count = choose_codes_avx512(bits, numbers, done, rows);
    }
#endif
    for (int64_t i = done, n = codes->nrows; i < n; i++) {
        uint32_t code = (uint32_t)numbers[i];
        rows[count] = (int32_t)i;
        count += bits[code / 32] >> code % 32 & 1;
    }
    return count;
}

/* Values of any type of a width, moved as integers. */
typedef uint16_t __attribute__((may_alias)) value_16;
typedef uint32_t __attribute__((may_alias)) value_32;
typedef uint64_t __attribute__((may_alias)) value_64;

static void gather_1(const uint8_t *restrict in, const int32_t *restrict rows, int64_t n,
                     uint8_t *restrict out)
{
#pragma GCC unroll 8
    for (int64_t i = 0; i < n; i++)
        out[i] = in[rows[i]];
}

static void gather_2(const value_16 *restrict in, const int32_t *restrict rows, int64_t n,
                     value_16 *restrict out)
{
#pragma GCC unroll 8
    for (int64_t i = 0; i < n; i++)
        out[i] = in[rows[i]];
}

static void gather_4(const value_32 *restrict in, const int32_t *restrict rows, int64_t n,
                     value_32 *restrict out)
{
#pragma GCC unroll 8
    for (int64_t i = 0; i < n; i++)
        out[i] = in[rows[i]];
}

static void gather_8(const value_64 *restrict in, const int32_t *restrict rows, int64_t n,
                     value_64 *restrict out)
{
#pragma GCC unroll 8
    for (int64_t i = 0; i < n; i++)
        out[i] = in[rows[i]];
}

static void gather_16(const char *restrict in, const int32_t *restrict rows, int64_t n,
                      char *restrict out)
{
    for (int64_t i = 0; i < n; i++)
        memcpy(out + i * 16, in + (size_t)rows[i] * 16, 16);
}

static void take_values(const struct view *in, const int32_t *rows, int64_t nrows, void *out)
{
    switch (type_nbytes(in->type)) {
    case 1:
        gather_1(in->data, rows, nrows, out);
        break;
    case 2:
        gather_2(in->data, rows, nrows, out);
        break;
    case 4:
        gather_4(in->data, rows, nrows, out);
        break;
    case 16:
        gather_16(in->data, rows, nrows, out);
        break;
    default:
        gather_8(in->data, rows, nrows, out);
    }
}

static dk_status take_text(const struct view *in, const int32_t *rows, int64_t nrows,
                           struct vec *out)
{
    size_t nbytes = 0;
    for (int64_t i = 0; i < nrows; i++)
        nbytes += word_at(in, rows[i]).nbytes;
    DK_TRY(words_reserve(out, nbytes));
    out->nrows = nrows;
    out->offsets[0] = 0;
    out->pool_nbytes = nbytes;
    const struct view strings = *in; /* these stay in registers */
    char *pool = out->data;
    int64_t *offsets = out->offsets;
    size_t at = 0;
    for (int64_t i = 0; i < nrows; i++) {
        struct word word = word_at(&strings, rows[i]);
        if (pool)
            word_copy(pool + at, nbytes - at, word, word_nreadable(&strings, rows[i]));
        at += word.nbytes;
        offsets[i + 1] = (int64_t)at;
    }
    return DK_OK;
}

static dk_status take_containers(const struct view *in, const int32_t *rows, int64_t nrows,
                                 struct vec *out)
{
    size_t nbytes = (size_t)nrows * sizeof(int64_t);
    int64_t *wide = memory_alloc(out->memory, nbytes);
    if (!wide)
        return DK_ENOMEM;
    for (int64_t i = 0; i < nrows; i++)
        wide[i] = rows[i];
    dk_status status = vec_take(out, in, wide, nrows);
    memory_free(out->memory, wide, nbytes);
    return status;
}

/* 64 rows at a time, so that only the nulls cost a branch. */
void take_nulls(const struct view *in, const int32_t *rows, int64_t nrows, struct vec *out)
{
    const uint8_t *validity = in->validity;
    for (int64_t first = 0, offset = in->validity_offset; first < nrows; first += 64) {
        uint64_t nulls = 0;
        for (int64_t i = (nrows - first < 64 ? nrows : first + 64) - 1; i >= first; i--)
            nulls = 2 * nulls + !bit_get(validity, offset + rows[i]);
        for (; nulls; nulls &= nulls - 1)
            vec_set_null(out, first + __builtin_ctzll(nulls));
    }
}

dk_status take_rows(const struct view *in, const int32_t *rows, int64_t nrows, struct vec *out)
{
    if (in->type == CONTAINER_TYPE)
        return take_containers(in, rows, nrows, out);
    DK_TRY(vec_reset(out, nrows));
    if (in->type == DK_CATEGORY)
        words_share_dictionary(out, in);
    if (in->type == DK_TEXT)
        DK_TRY(take_text(in, rows, nrows, out));
    else
        take_values(in, rows, nrows, out->data);
    if (in->validity)
        take_nulls(in, rows, nrows, out);
    return DK_OK;
}
