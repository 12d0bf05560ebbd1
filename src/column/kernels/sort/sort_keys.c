#include "column/kernels/sort/sort_keys.h"

#include <math.h>
#include <string.h>

#include "column/fixed16.h"
#include "platform/cpu.h"

#define SIGN (UINT64_C(1) << 63)

static uint64_t signed_key(int64_t value)
{
    return (uint64_t)value ^ SIGN;
}

/* The bits of positive floats ascend with their value, those of negative ones descend. */
static uint64_t float_key(double value)
{
    uint64_t bits;
    value += 0.0;
    memcpy(&bits, &value, sizeof bits);
    return bits ^ ((0 - (bits >> 63)) | SIGN);
}

int text_compare(const struct view *left, int64_t a, const struct view *right, int64_t b)
{
    if (left->type != DK_TEXT)
        return fixed16_compare(left, a, right, b);
    int64_t a_start = left->offsets[a], a_n = left->offsets[a + 1] - a_start;
    int64_t b_start = right->offsets[b], b_n = right->offsets[b + 1] - b_start;
    int64_t shorter = a_n < b_n ? a_n : b_n;
    int order = shorter ? memcmp((const char *)left->data + a_start,
                                 (const char *)right->data + b_start, (size_t)shorter)
                        : 0;
    return order ? order : (a_n > b_n) - (a_n < b_n);
}

#define NEVER(value) false

#define T              uint8_t
#define NAME(function) function##_u8
#define KEY(value)     (value)
#define MISSING        NEVER
#include "column/kernels/sort/sort_keys.inc.h"

#define T              uint16_t
#define NAME(function) function##_u16
#define KEY(value)     (value)
#define MISSING        NEVER
#include "column/kernels/sort/sort_keys.inc.h"

#define T              uint32_t
#define NAME(function) function##_u32
#define KEY(value)     (value)
#define MISSING        NEVER
#include "column/kernels/sort/sort_keys.inc.h"

#define T              int8_t
#define NAME(function) function##_i8
#define KEY            signed_key
#define MISSING        NEVER
#include "column/kernels/sort/sort_keys.inc.h"

#define T              int16_t
#define NAME(function) function##_i16
#define KEY            signed_key
#define MISSING        NEVER
#include "column/kernels/sort/sort_keys.inc.h"

#define T              int32_t
#define NAME(function) function##_i32
#define KEY            signed_key
#define MISSING        NEVER
#include "column/kernels/sort/sort_keys.inc.h"

#define T              int64_t
#define NAME(function) function##_i64
#define KEY            signed_key
#define MISSING        NEVER
#include "column/kernels/sort/sort_keys.inc.h"

#define T              uint64_t
#define NAME(function) function##_u64
#define KEY(value)     (value)
#define MISSING        NEVER
#include "column/kernels/sort/sort_keys.inc.h"

#define T              float
#define NAME(function) function##_f32
#define KEY(value)     float_key((double)(value))
#define MISSING        isnan
#include "column/kernels/sort/sort_keys.inc.h"

#define T              double
#define NAME(function) function##_f64
#define KEY            float_key
#define MISSING        isnan
#include "column/kernels/sort/sort_keys.inc.h"

static int64_t keys_text(const struct view *view, struct sort_key *out)
{
    int64_t n = 0;
    for (int64_t i = 0; i < view->nrows; i++)
        if (!view_is_null(view, i))
            out[n++] = (struct sort_key){text_word_at(view, i, 0), i};
    return n;
}

static int64_t keys_one_by_one(const struct view *view, struct sort_key *out)
{
    int64_t n = 0;
    for (int64_t i = 0; i < view->nrows; i++)
        if (!view_is_null(view, i))
            out[n++] = (struct sort_key){sort_key_at(view, i), i};
    return n;
}

static int64_t keys_category(const struct view *view, const uint64_t *ranks, struct sort_key *out)
{
    const int32_t *codes = view->data;
    int64_t n = 0;
    for (int64_t i = 0; i < view->nrows; i++)
        if (!view_is_null(view, i))
            out[n++] = (struct sort_key){ranks ? ranks[codes[i]] : (uint64_t)codes[i], i};
    return n;
}

int64_t sort_keys_of(const struct view *view, const uint64_t *ranks, struct sort_key *out)
{
    switch (view->type) {
    case DK_BOOL:
    case DK_UINT8:
        return keys_u8(view, out);
    case DK_UINT16:
        return keys_u16(view, out);
    case DK_UINT32:
        return keys_u32(view, out);
    case DK_INT8:
        return keys_i8(view, out);
    case DK_INT16:
        return keys_i16(view, out);
    case DK_INT32:
        return keys_i32(view, out);
    case DK_UINT64:
        return keys_u64(view, out);
    case DK_FLOAT32:
        return keys_f32(view, out);
    case DK_FLOAT64:
        return keys_f64(view, out);
    case DK_TEXT:
        return keys_text(view, out);
    case DK_CATEGORY:
        return keys_category(view, ranks, out);
    default:
        return type_base(view->type) == DK_TEXT ? keys_one_by_one(view, out) : keys_i64(view, out);
    }
}

uint64_t sort_key_at(const struct view *view, int64_t row)
{
    switch (view->type) {
    case DK_BOOL:
    case DK_UINT8:
        return ((const uint8_t *)view->data)[row];
    case DK_UINT16:
        return ((const uint16_t *)view->data)[row];
    case DK_UINT32:
        return ((const uint32_t *)view->data)[row];
    case DK_INT8:
        return signed_key(((const int8_t *)view->data)[row]);
    case DK_INT16:
        return signed_key(((const int16_t *)view->data)[row]);
    case DK_INT32:
        return signed_key(((const int32_t *)view->data)[row]);
    case DK_UINT64:
        return ((const uint64_t *)view->data)[row];
    case DK_FLOAT32:
        return float_key((double)((const float *)view->data)[row]);
    case DK_FLOAT64:
        return float_key(((const double *)view->data)[row]);
    case DK_TEXT:
        return text_word_at(view, row, 0);
    case DK_CATEGORY:
        return (uint64_t)((const int32_t *)view->data)[row];
    default:
        if (type_base(view->type) == DK_TEXT) /* containers have no order */
            return type_is_fixed16(view->type) ? fixed16_sort_key(view, row) : 0;
        return signed_key(((const int64_t *)view->data)[row]);
    }
}

static bool is_like_int64(dk_type type)
{
    return type == DK_INT64 || type_is_temporal(type);
}

bool sort_keys_load(const struct view *view, uint64_t flip, struct sort_key *keys, int64_t n)
{
    const struct view own = *view; /* which the keys written cannot change */
    bool has_all = true;
    if (own.type == DK_FLOAT64) {
        for (int64_t i = 0; i < n; i++) {
            double value = ((const double *)own.data)[keys[i].row];
            has_all &= !isnan(value);
            keys[i].key = float_key(value) ^ flip;
        }
        return has_all;
    }
    if (is_like_int64(own.type)) {
        for (int64_t i = 0; i < n; i++)
            keys[i].key = signed_key(((const int64_t *)own.data)[keys[i].row]) ^ flip;
    } else if (own.type == DK_TEXT) {
        for (int64_t i = 0; i < n; i++)
            keys[i].key = text_word_at(&own, keys[i].row, 0) ^ flip;
    } else {
        for (int64_t i = 0; i < n; i++)
            keys[i].key = sort_key_at(view, keys[i].row) ^ flip;
    }
    for (int64_t i = 0; (own.validity || own.type == DK_FLOAT32) && has_all && i < n; i++)
        has_all = view_is_valid(view, keys[i].row);
    return has_all;
}

static CPU_INLINE void write_dense(const struct view *view, uint64_t flip, uint64_t missing,
                                   uint64_t *restrict out)
{
    const struct view own = *view;
    if (own.type == DK_FLOAT64) {
        for (int64_t i = 0; i < own.nrows; i++) {
            double value = ((const double *)own.data)[i];
            uint64_t is_nan = 0 - (uint64_t)(isnan(value) != 0);
            out[i] = ((float_key(value) ^ flip) & ~is_nan) | (missing & is_nan);
        }
    } else if (is_like_int64(own.type)) {
        for (int64_t i = 0; i < own.nrows; i++)
            out[i] = signed_key(((const int64_t *)own.data)[i]) ^ flip;
    } else if (own.type == DK_INT32) {
        for (int64_t i = 0; i < own.nrows; i++)
            out[i] = signed_key(((const int32_t *)own.data)[i]) ^ flip;
    } else if (own.type == DK_TEXT) {
        for (int64_t i = 0; i < own.nrows; i++)
            out[i] = text_word_at(&own, i, 0) ^ flip;
    } else {
        struct sort_key keys[DENSE_ROWS_MAX + 1];
        int64_t nvalid = sort_keys_of(view, NULL, keys);
        for (int64_t i = 0; nvalid < own.nrows && i < own.nrows; i++)
            out[i] = missing;
        /* sort_keys_of() has set the first `nvalid` keys. */
        for (int64_t i = 0; i < nvalid; i++)
            /* NOLINTNEXTLINE(clang-analyzer-core.UndefinedBinaryOperatorResult) */
            out[keys[i].row] = keys[i].key ^ flip;
        return;
    }
    for (int64_t i = 0; own.validity && i < own.nrows; i++)
        out[i] = view_is_null(&own, i) ? missing : out[i];
}

#if CPU_X86
CPU_AVX2 static void write_dense_avx2(const struct view *view, uint64_t flip, uint64_t missing,
                                      uint64_t *out)
{
    write_dense(view, flip, missing, out);
}
#endif

void sort_keys_dense(const struct view *view, uint64_t flip, uint64_t missing, uint64_t *out)
{
#if CPU_X86
    if (cpu_has_avx2()) {
        write_dense_avx2(view, flip, missing, out);
        return;
    }
#endif
    write_dense(view, flip, missing, out);
}

static bool ascends_text(const struct view *view)
{
    for (int64_t i = 1; i < view->nrows; i++)
        if (text_compare(view, i - 1, view, i) > 0)
            return false;
    return true;
}

bool view_ascends(const struct view *view)
{
    if (view->validity)
        return false;
    switch (view->type) {
    case DK_BOOL:
    case DK_UINT8:
        return ascends_u8(view);
    case DK_UINT16:
        return ascends_u16(view);
    case DK_UINT32:
        return ascends_u32(view);
    case DK_INT8:
        return ascends_i8(view);
    case DK_INT16:
        return ascends_i16(view);
    case DK_INT32:
        return ascends_i32(view);
    case DK_UINT64:
        return ascends_u64(view);
    case DK_FLOAT32:
        return ascends_f32(view);
    case DK_FLOAT64:
        return ascends_f64(view);
    case DK_TEXT:
        return ascends_text(view);
    case DK_CATEGORY:
        return false;
    default:
        if (type_base(view->type) == DK_TEXT)
            return type_is_fixed16(view->type) && ascends_text(view);
        return ascends_i64(view);
    }
}
