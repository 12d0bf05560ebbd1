#include "io/parquet/pages.h"

#include <string.h>

#include "compression/block.h"
#include "io/parquet/elements.h"

/* What is read ahead with a small page, as long as it belongs to the chunk; with a larger one, only
 * the next head. More would push the pages of other columns out of the cache. With a head it is
 * little, unless the chunk is small: the page may be passed over, or be a dictionary that is wanted
 * only later. */
#define AHEAD_NBYTES       ((size_t)64 << 10)
#define HEAD_AHEAD_NBYTES  ((size_t)4 << 10)
#define SMALL_CHUNK_NBYTES ((size_t)64 << 10)
#define LARGE_PAGE_NBYTES  ((size_t)256 << 10)
/* What stands in front of a page; with long texts in its statistics it is more. */
#define HEAD_NBYTES     ((size_t)1 << 10)
#define HEAD_NBYTES_MAX ((size_t)16 << 20)

/* ---- buffers ---- */

dk_status parquet_buffer_reserve(struct parquet_buffer *buffer, struct memory *memory,
                                 size_t nbytes)
{
    if (buffer->data && nbytes <= buffer->capacity)
        return DK_OK;
    parquet_buffer_free(buffer, memory);
    size_t capacity = nbytes + nbytes / 4;
    buffer->data = memory_alloc_bulk(memory, capacity + PARQUET_SLACK);
    if (!buffer->data)
        return DK_ENOMEM;
    buffer->capacity = capacity;
    memset(buffer->data + capacity, 0, PARQUET_SLACK);
    return DK_OK;
}

void parquet_buffer_free(struct parquet_buffer *buffer, struct memory *memory)
{
    if (buffer->data)
        memory_free(memory, buffer->data, buffer->capacity + PARQUET_SLACK);
    *buffer = (struct parquet_buffer){0};
}

/* ---- the file ---- */

void parquet_pages_begin(struct parquet_pages *pages, const struct parquet_chunk *chunk,
                         int64_t last)
{
    pages->codec = chunk->codec;
    pages->at = chunk->begin;
    pages->end = chunk->nbytes < last - chunk->begin ? chunk->begin + chunk->nbytes : last;
    pages->last = last;
}

/* Its memory, which caches have, becomes that of the next column. */
static void forget_window(struct parquet_pages *pages)
{
    parquet_buffer_free(&pages->window, pages->memory);
    pages->window_nbytes = 0;
}

void parquet_pages_deinit(struct parquet_pages *pages)
{
    forget_window(pages);
    parquet_buffer_free(&pages->expanded, pages->memory);
}

/* Keeps what is there of the bytes from `offset` on, at the front of a buffer with room for
 * `nbytes`. */
static dk_status move_window(struct parquet_pages *pages, int64_t offset, size_t nbytes)
{
    int64_t begin = offset - pages->window_at;
    bool has_some = begin >= 0 && begin < (int64_t)pages->window_nbytes;
    size_t kept = has_some ? pages->window_nbytes - (size_t)begin : 0;
    struct parquet_buffer old = pages->window;
    bool is_larger = nbytes > old.capacity || !old.data;
    if (is_larger) {
        pages->window = (struct parquet_buffer){0};
        if (parquet_buffer_reserve(&pages->window, pages->memory, nbytes) != DK_OK) {
            pages->window = old;
            return DK_ENOMEM;
        }
    }
    if (kept && old.data)
        memmove(pages->window.data, old.data + begin, kept);
    if (is_larger)
        parquet_buffer_free(&old, pages->memory);
    pages->window_at = offset;
    pages->window_nbytes = kept;
    return DK_OK;
}

/* Where the `nbytes` bytes from `offset` on lie, which are before the end of all values. If they
 * have to be read, so are those behind them, up to `ahead` in all. */
static dk_status find_bytes(struct parquet_pages *pages, int64_t offset, size_t nbytes,
                            size_t ahead, const char **out, dk_error *err)
{
    int64_t begin = offset - pages->window_at;
    if (begin >= 0 && begin + (int64_t)nbytes <= (int64_t)pages->window_nbytes) {
        *out = pages->window.data + begin;
        return DK_OK;
    }
    size_t wanted = nbytes;
    if (wanted < ahead && offset + (int64_t)wanted < pages->end) {
        int64_t left = pages->end - offset;
        wanted = left < (int64_t)ahead ? (size_t)left : ahead;
    }
    if (move_window(pages, offset, wanted) != DK_OK)
        return error_nomem(err);
    size_t missing = wanted - pages->window_nbytes;
    DK_TRY(parquet_read_at(pages->input, offset + (int64_t)pages->window_nbytes,
                           pages->window.data + pages->window_nbytes, missing, pages->path, err));
    pages->window_nbytes = wanted;
    pages->nread += (int64_t)missing;
    *out = pages->window.data;
    return DK_OK;
}

/* ---- what stands in front of a page ---- */

static void take_data(struct cursor *in, const struct thrift_field *data, struct parquet_page *page)
{
    struct thrift_field field = {0};
    page->is_data = thrift_struct(in, data);
    while (page->is_data && thrift_next(in, &field)) {
        if (field.id == 1)
            page->nvalues = thrift_size(in, &field);
        else if (field.id == 2)
            page->encoding = thrift_size(in, &field);
        else if (field.id == 3)
            page->level_encoding = thrift_size(in, &field);
        else if (field.id == 5)
            page->statistics = parquet_take_statistics(in, &field);
        else
            thrift_skip(in, &field);
    }
}

static void take_dictionary(struct cursor *in, const struct thrift_field *dictionary,
                            struct parquet_page *page)
{
    struct thrift_field field = {0};
    page->is_dictionary = thrift_struct(in, dictionary);
    while (page->is_dictionary && thrift_next(in, &field)) {
        if (field.id == 1)
            page->nvalues = thrift_size(in, &field);
        else
            thrift_skip(in, &field);
    }
}

static void take_second(struct cursor *in, const struct thrift_field *data,
                        struct parquet_page *page)
{
    struct thrift_field field = {0};
    int32_t nothers = 0;
    page->is_data = page->is_second = thrift_struct(in, data);
    page->level_encoding = ENCODING_RUNS;
    while (page->is_data && thrift_next(in, &field)) {
        if (field.id == 1)
            page->nvalues = thrift_size(in, &field);
        else if (field.id == 4)
            page->encoding = thrift_size(in, &field);
        else if (field.id == 5)
            page->nbytes_levels = thrift_size(in, &field);
        else if (field.id == 6)
            nothers = thrift_size(in, &field);
        else if (field.id == 7)
            page->is_packed = thrift_bool(in, &field);
        else if (field.id == 8)
            page->statistics = parquet_take_statistics(in, &field);
        else
            thrift_skip(in, &field);
    }
    page->nbytes_others = nothers;
    if (nothers > INT32_MAX - page->nbytes_levels)
        in->overrun = true;
    else
        page->nbytes_levels += nothers;
}

static void take_head(struct cursor *in, struct parquet_page *page)
{
    struct thrift_field field = {0};
    while (thrift_next(in, &field)) {
        switch (field.id) {
        case 2:
            page->nbytes_expanded = thrift_size(in, &field);
            break;
        case 3:
            page->nbytes = thrift_size(in, &field);
            break;
        case 5:
            take_data(in, &field, page);
            break;
        case 7:
            take_dictionary(in, &field, page);
            break;
        case 8:
            take_second(in, &field, page);
            break;
        default:
            thrift_skip(in, &field);
        }
    }
}

dk_status parquet_pages_next(struct parquet_pages *pages, struct parquet_page *out, dk_error *err)
{
    int64_t left = pages->last - pages->at;
    if (left <= 0)
        return error_set(err, DK_EPARSE, "its values end too early");
    bool is_small = pages->end - pages->at <= (int64_t)SMALL_CHUNK_NBYTES;
    for (size_t nbytes = HEAD_NBYTES;; nbytes *= 16) {
        const char *bytes = NULL;
        bool is_all = (int64_t)nbytes >= left;
        if (is_all)
            nbytes = (size_t)left;
        DK_TRY(find_bytes(pages, pages->at, nbytes,
                          is_small ? SMALL_CHUNK_NBYTES : HEAD_AHEAD_NBYTES, &bytes, err));
        struct cursor in = {bytes, bytes + nbytes, false};
        *out = (struct parquet_page){.is_packed = true, .statistics.null_count = -1};
        take_head(&in, out);
        if (!in.overrun) {
            out->offset = pages->at + (in.at - bytes);
            pages->at = out->offset + out->nbytes;
            break;
        }
        if (is_all || nbytes >= HEAD_NBYTES_MAX)
            return error_set(err, DK_EPARSE, "a page has an invalid header");
    }
    if (pages->at > pages->last || out->nbytes_levels > out->nbytes ||
        out->nbytes_levels > out->nbytes_expanded)
        return error_set(err, DK_EPARSE, "a page would be longer than the file");
    return DK_OK;
}

dk_status parquet_pages_load(struct parquet_pages *pages, const struct parquet_page *page,
                             struct parquet_bytes *out, dk_error *err)
{
    const char *bytes = NULL;
    size_t nlevels = (size_t)page->nbytes_levels;
    size_t nfrom = (size_t)page->nbytes - nlevels, nto = (size_t)page->nbytes_expanded - nlevels;
    int32_t codec = page->is_packed ? pages->codec : PARQUET_PLAIN;
    DK_TRY(parquet_codec_check(codec, nfrom, nto, err));
    size_t with_head = (size_t)page->nbytes + HEAD_NBYTES;
    /* The next pages are about as large, and a part of one would have to move in the window. */
    size_t npages = with_head < AHEAD_NBYTES ? AHEAD_NBYTES / with_head : 1;
    DK_TRY(find_bytes(pages, page->offset, (size_t)page->nbytes, npages * with_head, &bytes, err));
    *out = (struct parquet_bytes){bytes, (size_t)page->nbytes};
    if (codec == PARQUET_PLAIN)
        return DK_OK;
    const char *literal =
        codec == PARQUET_SNAPPY && !nlevels ? block_snappy_literal(bytes, nfrom, nto) : NULL;
    if (literal) {
        *out = (struct parquet_bytes){literal, nto};
        return DK_OK;
    }
    if (parquet_buffer_reserve(&pages->expanded, pages->memory, nlevels + nto) != DK_OK)
        return error_nomem(err);
    char *to = pages->expanded.data;
    *out = (struct parquet_bytes){to, nlevels + nto};
    if (nlevels)
        memcpy(to, bytes, nlevels);
    if (!nto)
        return DK_OK;
    DK_TRY(parquet_expand(pages->codecs, codec, bytes + nlevels, nfrom, to + nlevels, nto, err));
    if ((size_t)page->nbytes >= LARGE_PAGE_NBYTES)
        forget_window(pages);
    return DK_OK;
}
