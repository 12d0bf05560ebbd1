/* Texts of which there are few different ones are written once, and rows by their places. So are
 * whole numbers that lie close together, which takes a fraction of their bytes. */
#include "column/kernels/cast/convert.h"
#include "column/kernels/hash/text_index.h"
#include "io/parquet/write.h"

#define SAMPLE_ROWS 4096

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

/* Whether half of the rows, at most, have a text that is new. */
static dk_status number_words(struct text_index *index, const struct view *rows, uint32_t *codes,
                              bool *is_worth)
{
    int64_t nsample = rows->nrows < SAMPLE_ROWS ? rows->nrows : SAMPLE_ROWS;
    struct view all = *rows;
    all.validity = NULL; /* a missing row gets the code of an empty string */
    struct view sample = view_slice(&all, 0, nsample);
    struct view rest = view_slice(&all, nsample, rows->nrows - nsample);
    DK_TRY(text_index_scatter(index, &sample, NULL, codes));
    *is_worth = index->count <= nsample / 2 + 1;
    if (!*is_worth)
        return DK_OK;
    DK_TRY(text_index_scatter(index, &rest, NULL, codes + nsample));
    *is_worth = index->count <= rows->nrows / 2 + 1;
    return DK_OK;
}

static dk_status find_words(struct parquet_encoder *encoder, const struct view *rows)
{
    struct text_index index;
    bool is_worth = false;
    dk_status status = text_index_init(&index, encoder->memory);
    if (status == DK_OK)
        status = number_words(&index, rows, encoder->codes, &is_worth);
    if (status == DK_OK && is_worth)
        status = vec_freeze(&index.texts, &encoder->words);
    text_index_deinit(&index);
    return status;
}

/* ---- whole numbers ---- */

#define BLOCK 512

/* Widens the bounds by the rows that have a value. Values are 64 bits, whatever sign they have. */
static void widen(const struct view *rows, int64_t first, const int64_t *values, int64_t n,
                  int64_t *least, int64_t *greatest)
{
    for (int64_t i = 0; i < n; i++) {
        if (rows->validity && view_is_null(rows, first + i))
            continue;
        *least = values[i] < *least ? values[i] : *least;
        *greatest = values[i] > *greatest ? values[i] : *greatest;
    }
}

/* Finds the first number of the range, and how many it has; 0: too many for the rows. */
static int32_t find_range(const struct view *rows, int64_t *least)
{
    int64_t values[BLOCK], greatest = INT64_MIN;
    uint64_t most = (uint64_t)rows->nrows / 8;
    convert_fn convert = convert_find(rows->type, DK_INT64);
    *least = INT64_MAX;
    for (int64_t i = 0; i < rows->nrows; i += BLOCK) {
        int64_t n = rows->nrows - i < BLOCK ? rows->nrows - i : BLOCK;
        convert((const char *)rows->data + (size_t)i * type_nbytes(rows->type), values, n);
        widen(rows, i, values, n, least, &greatest);
        if (greatest >= *least && (uint64_t)greatest - (uint64_t)*least >= most)
            return 0;
    }
    return greatest >= *least ? (int32_t)(greatest - *least) + 1 : 0;
}

static void number_range(const struct view *rows, int64_t least, uint32_t *codes)
{
    int64_t values[BLOCK];
    convert_fn convert = convert_find(rows->type, DK_INT64);
    for (int64_t i = 0; i < rows->nrows; i += BLOCK) {
        int64_t n = rows->nrows - i < BLOCK ? rows->nrows - i : BLOCK;
        convert((const char *)rows->data + (size_t)i * type_nbytes(rows->type), values, n);
        for (int64_t j = 0; j < n; j++)
            codes[i + j] = (uint32_t)((uint64_t)values[j] - (uint64_t)least);
    }
}

static dk_status begin_numbers(struct parquet_encoder *encoder, const struct view *rows)
{
    encoder->ncodes = find_range(rows, &encoder->least);
    encoder->is_coded = encoder->ncodes > 0;
    if (!encoder->is_coded)
        return DK_OK;
    DK_TRY(make_room(encoder, rows->nrows));
    number_range(rows, encoder->least, encoder->codes);
    return DK_OK;
}

/* ---- all ---- */

dk_status parquet_encoder_begin(struct parquet_encoder *encoder, const struct view *rows)
{
    column_unref(encoder->words);
    encoder->words = NULL;
    encoder->is_coded = false;
    if (type_is_integer(rows->type))
        return begin_numbers(encoder, rows);
    if ((rows->type != DK_TEXT && rows->type != DK_CATEGORY) || !rows->nrows)
        return DK_OK;
    DK_TRY(make_room(encoder, rows->nrows));
    if (rows->type == DK_CATEGORY) {
        memcpy(encoder->codes, rows->data, (size_t)rows->nrows * sizeof(int32_t));
        encoder->words = column_ref(rows->dictionary);
    } else {
        DK_TRY(find_words(encoder, rows));
    }
    encoder->is_coded = encoder->words != NULL;
    encoder->ncodes = encoder->words ? (int32_t)encoder->words->view.nrows : 0;
    return DK_OK;
}
