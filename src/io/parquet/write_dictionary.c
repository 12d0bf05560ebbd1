/* Dictionary encoding: of strings and floats with few distinct values, and of integers in a narrow
 * range. Readers make categories of a dictionary, so it has only values that a row has, unless it
 * is that of a categorical column. The codes of missing rows mean nothing. */
#include <math.h>

#include "column/bits.h"
#include "column/kernels/cast/convert.h"
#include "column/kernels/hash/hash_table.h"
#include "column/kernels/hash/text_index.h"
#include "io/parquet/write.h"

#define SAMPLE_ROWS 4096
#define BLOCK       512
/* Fewer floats do not pay for another page. */
#define FLOAT_ROWS_MIN 64

static dk_status make_room(struct parquet_encoder *encoder, int64_t nrows)
{
    if (encoder->codes && nrows <= encoder->ncodes_rows)
        return DK_OK;
    if (encoder->codes)
        memory_free(encoder->memory, encoder->codes,
                    (size_t)encoder->ncodes_rows * sizeof(*encoder->codes));
    encoder->ncodes_rows = nrows;
    encoder->codes = memory_alloc(encoder->memory, (size_t)nrows * sizeof(*encoder->codes));
    return encoder->codes ? DK_OK : DK_ENOMEM;
}

/* Floats count as the strings of their bytes, which keeps the zeros of both signs apart. */
static dk_status number_floats(struct text_index *index, const struct view *rows, uint32_t *codes)
{
    int64_t offsets[BLOCK + 1], width = (int64_t)type_nbytes(rows->type);
    for (int64_t i = 0; i <= BLOCK; i++)
        offsets[i] = i * width;
    for (int64_t i = 0; i < rows->nrows; i += BLOCK) {
        struct view strings =
            view_slice(rows, i, rows->nrows - i < BLOCK ? rows->nrows - i : BLOCK);
        strings.type = DK_TEXT;
        strings.offsets = offsets;
        DK_TRY(text_index_scatter(index, &strings, NULL, codes + i));
    }
    return DK_OK;
}

/* How many distinct values all rows will have, if `nnew` of the `count` so far were new in `last`.
 */
static double expect_distinct(const struct view *last, uint32_t count, uint32_t nnew, int64_t nleft)
{
    int64_t nvalues = last->nrows - view_count_missing(last);
    if (!nnew || !nleft)
        return count;
    if (nnew >= nvalues)
        return (double)(count + nleft);
    return extrapolate_groups(count, nnew / (double)nvalues, (double)nleft);
}

/* Whether half of the rows, at most, have a value that is new. It stops once that is unlikely. */
static dk_status number_words(struct text_index *index, const struct view *rows, uint32_t *codes,
                              bool *is_worth)
{
    int64_t most = rows->nrows / 2 + 1;
    *is_worth = true;
    for (int64_t first = 0; *is_worth && first < rows->nrows; first += SAMPLE_ROWS) {
        int64_t end = rows->nrows - first < SAMPLE_ROWS ? rows->nrows : first + SAMPLE_ROWS;
        struct view some = view_slice(rows, first, end - first);
        uint32_t before = index->count;
        DK_TRY(rows->type == DK_TEXT ? text_index_scatter(index, &some, NULL, codes + first)
                                     : number_floats(index, &some, codes + first));
        *is_worth = index->count <= end / 2 + 1 ||
                    expect_distinct(&some, index->count, index->count - before,
                                    rows->nrows - end) <= (double)most;
    }
    return DK_OK;
}

static bool is_nan_at(const struct view *floats, int64_t i)
{
    return floats->type == DK_FLOAT64 ? isnan(((const double *)floats->data)[i])
                                      : isnan(((const float *)floats->data)[i]);
}

/* Taking NaN out of the dictionary is quicker than looking for it in each row. */
static dk_status drop_nans(struct vec *entries, const struct view *rows, uint32_t *codes)
{
    const struct view floats = {.type = rows->type, .data = entries->data};
    size_t width = type_nbytes(rows->type);
    uint32_t count = (uint32_t)entries->nrows, nkept = 0;
    while (nkept < count && !is_nan_at(&floats, nkept))
        nkept++;
    if (nkept == count)
        return DK_OK;
    uint32_t *moved = memory_alloc(entries->memory, count * sizeof(*moved));
    if (!moved)
        return DK_ENOMEM;
    nkept = 0;
    for (uint32_t i = 0; i < count; i++) {
        moved[i] = nkept;
        if (!is_nan_at(&floats, i))
            memmove((char *)entries->data + nkept++ * width, (char *)entries->data + i * width,
                    width);
    }
    for (int64_t i = 0; i < rows->nrows; i++)
        codes[i] = moved[codes[i] < count ? codes[i] : 0];
    entries->nrows = nkept;
    entries->pool_nbytes = nkept * width;
    memory_free(entries->memory, moved, count * sizeof(*moved));
    return DK_OK;
}

static dk_status find_words(struct parquet_encoder *encoder, const struct view *rows)
{
    struct text_index index;
    bool is_worth = false;
    dk_status status = text_index_init(&index, encoder->memory);
    if (status == DK_OK)
        status = number_words(&index, rows, encoder->codes, &is_worth);
    if (status == DK_OK && is_worth && type_is_float(rows->type))
        status = drop_nans(&index.texts, rows, encoder->codes);
    if (status == DK_OK && is_worth && index.texts.nrows)
        status = vec_freeze(&index.texts, &encoder->words);
    text_index_deinit(&index);
    return status;
}

/* ---- whole numbers ---- */

/* A block of rows as 64 bits, whatever sign they have. Only narrower ones are copied to `room`. */
static const int64_t *read_block(const struct view *rows, int64_t first, int64_t n,
                                 int64_t room[BLOCK])
{
    if (type_nbytes(rows->type) == sizeof(int64_t))
        return (const int64_t *)rows->data + first;
    convert_find(rows->type, DK_INT64)(
        (const char *)rows->data + (size_t)first * type_nbytes(rows->type), room, n);
    return room;
}

/* Widens the bounds by the rows that have a value. Few rows are outside of them, so only those are
 * asked whether they are missing. */
static void widen(const struct view *rows, int64_t first, const int64_t *values, int64_t n,
                  int64_t *least, int64_t *greatest)
{
    int64_t low = *least, high = *greatest;
    for (int64_t i = 0; i < n; i++) {
        if (__builtin_expect(values[i] >= low && values[i] <= high, 1) ||
            view_is_null(rows, first + i))
            continue;
        low = values[i] < low ? values[i] : low;
        high = values[i] > high ? values[i] : high;
    }
    *least = low;
    *greatest = high;
}

/* Finds the first number of the range, and how many it has; 0: too many for the rows. */
static int32_t find_range(const struct view *rows, int64_t *least)
{
    int64_t room[BLOCK], greatest = INT64_MIN;
    uint64_t most = (uint64_t)rows->nrows / 8;
    *least = INT64_MAX;
    for (int64_t i = 0; i < rows->nrows; i += BLOCK) {
        int64_t n = rows->nrows - i < BLOCK ? rows->nrows - i : BLOCK;
        widen(rows, i, read_block(rows, i, n, room), n, least, &greatest);
        if (greatest >= *least && (uint64_t)greatest - (uint64_t)*least >= most)
            return 0;
    }
    return greatest >= *least ? (int32_t)(greatest - *least) + 1 : 0;
}

/* Numbers the values in the order of their first rows. `known` has a code + 1 or 0 for each integer
 * of the range, and one more entry for what a missing row has outside of it. */
static void number_range(const struct view *rows, int64_t least, uint32_t *known, uint32_t count,
                         uint32_t *codes, struct vec *entries)
{
    int64_t room[BLOCK];
    size_t width = type_nbytes(rows->type);
    known[count] = 1;
    entries->nrows = 0;
    for (int64_t i = 0; i < rows->nrows; i += BLOCK) {
        int64_t n = rows->nrows - i < BLOCK ? rows->nrows - i : BLOCK;
        const char *block = (const char *)rows->data + (size_t)i * width;
        const int64_t *values = read_block(rows, i, n, room);
        for (int64_t j = 0; j < n; j++) {
            uint64_t distance = (uint64_t)values[j] - (uint64_t)least;
            uint32_t *code = &known[distance < count ? distance : count];
            if (__builtin_expect(!*code, 0) && !view_is_null(rows, i + j)) {
                memcpy((char *)entries->data + (size_t)entries->nrows * width,
                       block + (size_t)j * width, width);
                *code = (uint32_t)++entries->nrows;
            }
            codes[i + j] = *code - 1;
        }
    }
}

static dk_status find_integers(struct parquet_encoder *encoder, const struct view *rows)
{
    int64_t least;
    struct vec entries;
    uint32_t count = (uint32_t)find_range(rows, &least);
    if (!count)
        return DK_OK;
    DK_TRY(make_room(encoder, rows->nrows));
    size_t nbytes = ((size_t)count + 1) * sizeof(uint32_t);
    uint32_t *known = memory_calloc(encoder->memory, nbytes);
    vec_init(&entries, encoder->memory, rows->type);
    dk_status status = known ? vec_reset(&entries, count) : DK_ENOMEM;
    if (status == DK_OK) {
        number_range(rows, least, known, count, encoder->codes, &entries);
        status = vec_freeze(&entries, &encoder->words);
    }
    vec_deinit(&entries);
    memory_free(encoder->memory, known, nbytes);
    return status;
}

/* ---- all ---- */

static void take_categories(struct parquet_encoder *encoder, const struct view *rows)
{
    memcpy(encoder->codes, rows->data, (size_t)rows->nrows * sizeof(int32_t));
    encoder->words = column_ref(rows->dictionary);
}

dk_status parquet_encoder_begin(struct parquet_encoder *encoder, const struct view *rows)
{
    column_unref(encoder->words);
    encoder->words = NULL;
    bool are_strings = rows->type == DK_TEXT || rows->type == DK_CATEGORY;
    if (type_is_integer(rows->type)) {
        DK_TRY(find_integers(encoder, rows));
    } else if (are_strings ? rows->nrows > 0
                           : type_is_float(rows->type) && rows->nrows >= FLOAT_ROWS_MIN) {
        DK_TRY(make_room(encoder, rows->nrows));
        if (rows->type == DK_CATEGORY)
            take_categories(encoder, rows);
        else
            DK_TRY(find_words(encoder, rows));
    }
    encoder->is_coded = encoder->words != NULL;
    encoder->ncodes = encoder->words ? (int32_t)encoder->words->view.nrows : 0;
    return DK_OK;
}

void parquet_find_page_bounds(const struct parquet_encoder *encoder, const struct view *page,
                              int64_t first, struct parquet_bounds *out)
{
    enum { CODES_MAX = PAGE_ROWS / 4 };
    if (!encoder->words || parquet_physical_of(page->type) != PARQUET_BYTES ||
        encoder->ncodes > page->nrows / 4) {
        parquet_find_bounds(page, out);
        return;
    }
    bool is_used[CODES_MAX] = {false}; /* bits would make each row wait for the one before */
    uint8_t used[CODES_MAX / 8] = {0};
    const uint32_t *codes = encoder->codes + first;
    for (int64_t i = 0; i < page->nrows; i++)
        if (!view_is_null(page, i))
            is_used[codes[i]] = true;
    for (int32_t i = 0; i < encoder->ncodes; i++)
        if (is_used[i])
            bit_set(used, i);
    struct view words = encoder->words->view;
    words.validity = used;
    words.validity_offset = 0;
    parquet_find_bounds(&words, out);
}
