/* Rows of a column in any order. */
#include <math.h>
#include <string.h>

#include "column/children.h"
#include "column/kernels/strings/word_copy.h"
#include "column/null_tags.h"

/* Values that lie anywhere are asked for so many rows before their turn: the processor by itself
 * waits for memory about twice as long. */
#define FETCH_AHEAD 32

/* A row that can be read, if there is any. */
static inline int64_t row_or_first(int64_t row)
{
    return row & ~(row >> 63);
}

#define TAKE take_8
#define TYPE uint8_t
#include "column/take.inc.h"

#define TAKE take_16
#define TYPE uint16_t
#include "column/take.inc.h"

#define TAKE take_32
#define TYPE uint32_t
#include "column/take.inc.h"

#define TAKE take_64
#define TYPE uint64_t
#include "column/take.inc.h"

static void take_128(char *to, const char *from, const int64_t *rows, int64_t nrows)
{
    static const char zeros[16];
    for (int64_t i = 0; i < nrows; i++) {
        if (i + FETCH_AHEAD < nrows && rows[i + FETCH_AHEAD] >= 0)
            __builtin_prefetch(from + rows[i + FETCH_AHEAD] * 16);
        memcpy(to + i * 16, rows[i] < 0 ? zeros : from + rows[i] * 16, 16);
    }
}

static bool any_negative(const int64_t *rows, int64_t nrows)
{
    int64_t signs = 0;
    for (int64_t i = 0; i < nrows; i++)
        signs |= rows[i];
    return signs < 0;
}

/* Bit 0 says whether the value is there. No branch, which would be mispredicted for each null. */
static inline uint64_t is_there(const struct view *view, int64_t row)
{
    if (!view->validity || !view->nrows)
        return row >= 0;
    return (row >= 0) & bit_get(view->validity, view->validity_offset + row_or_first(row));
}

/* Floats have their NaN already. */
static void take_validity(struct vec *vec, const struct view *from, const int64_t *rows,
                          int64_t nrows)
{
    const struct view view = *from; /* which the bytes written cannot change */
    uint8_t *bits = vec->validity, all = UINT8_MAX;
    memset(bits, 0xff, (size_t)(vec->capacity + 7) / 8);
    for (int64_t start = 0; start < nrows; start += 8) {
        int64_t count = nrows - start < 8 ? nrows - start : 8;
        uint64_t byte = UINT64_MAX << count;
        for (int64_t i = 0; i < count; i++)
            byte |= is_there(&view, rows[start + i]) << i;
        all &= bits[start / 8] = (uint8_t)byte;
    }
    vec->has_nulls = all != UINT8_MAX;
}

/* The bits of what stands at a hole. */
static uint64_t filling_of(dk_type type)
{
    const float narrow = NAN;
    const double wide = (double)NAN;
    uint32_t narrow_bits;
    uint64_t wide_bits;
    memcpy(&narrow_bits, &narrow, sizeof(narrow));
    memcpy(&wide_bits, &wide, sizeof(wide));
    return type == DK_FLOAT64 ? wide_bits : type == DK_FLOAT32 ? narrow_bits : 0;
}

static void take_values(const struct view *view, const int64_t *rows, int64_t nrows, bool holes,
                        void *to)
{
    uint64_t filling = filling_of(view->type);
    switch (type_nbytes(view->type)) {
    case 1:
        take_8(to, view->data, rows, nrows, holes, filling);
        break;
    case 2:
        take_16(to, view->data, rows, nrows, holes, filling);
        break;
    case 4:
        take_32(to, view->data, rows, nrows, holes, filling);
        break;
    case 16:
        take_128(to, view->data, rows, nrows);
        break;
    default:
        take_64(to, view->data, rows, nrows, holes, filling);
    }
}

void view_copy_rows(const struct view *view, const int64_t *rows, int64_t nrows, void *to)
{
    take_values(view, rows, nrows, false, to);
}

static dk_status take_fixed(struct vec *vec, const struct view *view, const int64_t *rows,
                            int64_t nrows, bool holes)
{
    DK_TRY(vec_reset(vec, nrows));
    column_unref(vec->dictionary);
    vec->dictionary = column_ref(view->dictionary);
    take_values(view, rows, nrows, holes, vec->data);
    return DK_OK;
}

/* The lengths first, so that the pool is allocated once and at its size. */
static void take_offsets(struct vec *vec, const struct view *view, const int64_t *rows,
                         int64_t nrows, bool nulls)
{
    const int64_t *from = view->offsets;
    int64_t *to = vec->offsets;
    int64_t end = 0;
    to[0] = 0;
    if (!nulls) {
        for (int64_t i = 0; i < nrows; i++)
            to[i + 1] = end += from[rows[i] + 1] - from[rows[i]];
        return;
    }
    const struct view strings = *view; /* which the offsets written cannot change */
    for (int64_t i = 0; i < nrows; i++) {
        int64_t row = row_or_first(rows[i]);
        int64_t nbytes = from[row + 1] - from[row];
        uint64_t is_tag = (rows[i] >= 0) & (nbytes == NULL_TAG_NBYTES);
        to[i + 1] = end += nbytes & -(int64_t)(is_there(&strings, rows[i]) | is_tag);
    }
}

/* So many texts are asked for before they are copied. */
#define TEXTS_AHEAD 16

static dk_status take_text(struct vec *vec, const struct view *view, const int64_t *rows,
                           int64_t nrows, bool nulls)
{
    DK_TRY(vec_reset(vec, nrows));
    take_offsets(vec, view, rows, nrows, nulls);
    const int64_t *ends = vec->offsets;
    DK_TRY(vec_reserve_text(vec, (size_t)ends[nrows]));
    vec->pool_nbytes = (size_t)ends[nrows];
    vec->nrows = nrows;
    const struct view strings = *view; /* which the bytes written cannot change */
    const char *pool = view->data;
    char *to = vec->data;
    for (int64_t i = 0, total = ends[nrows]; total && i < nrows; i++) {
        int64_t row = row_or_first(rows[i]);
        if (i + TEXTS_AHEAD < nrows)
            __builtin_prefetch(pool + strings.offsets[row_or_first(rows[i + TEXTS_AHEAD])]);
        word_copy(to + ends[i], (size_t)(total - ends[i]),
                  (struct word){pool + strings.offsets[row], (size_t)(ends[i + 1] - ends[i])},
                  word_nreadable(&strings, row));
    }
    return DK_OK;
}

/* Of a view without rows, which are all holes. */
static dk_status take_holes(struct vec *vec, const struct view *view, int64_t nrows)
{
    DK_TRY(vec_reset(vec, 0));
    DK_TRY(vec_reserve(vec, nrows));
    column_unref(vec->dictionary);
    vec->dictionary = column_ref(view->dictionary);
    for (int64_t i = 0; i < nrows; i++)
        DK_TRY(vec_append_null(vec));
    return DK_OK;
}

dk_status vec_take(struct vec *vec, const struct view *view, const int64_t *rows, int64_t nrows)
{
    bool holes = any_negative(rows, nrows);
    bool nulls = holes || view->validity;
    if (holes && !view->nrows && view->type != CONTAINER_TYPE)
        return take_holes(vec, view, nrows);
    if (view->type == CONTAINER_TYPE)
        DK_TRY(children_take(vec, view, rows, nrows));
    else
        DK_TRY(view->type == DK_TEXT ? take_text(vec, view, rows, nrows, nulls)
                                     : take_fixed(vec, view, rows, nrows, holes));
    if (nulls && !type_is_float(view->type))
        take_validity(vec, view, rows, nrows);
    /* The floats inside lists and structs have a bitmap, and any value where they are null. */
    for (int64_t i = 0; view->validity && type_is_float(view->type) && i < nrows; i++)
        if (!is_there(view, rows[i]))
            vec_set_null(vec, i);
    return DK_OK;
}

dk_status column_take(struct memory *memory, const struct view *view, const int64_t *rows,
                      int64_t nrows, struct column **out, dk_error *err)
{
    struct vec vec;
    vec_init(&vec, memory, view->type);
    dk_status status = vec_take(&vec, view, rows, nrows);
    if (status == DK_OK)
        status = vec_freeze(&vec, out);
    vec_deinit(&vec);
    return status == DK_OK ? DK_OK : error_set(err, status, "%s", dk_status_text(status));
}
