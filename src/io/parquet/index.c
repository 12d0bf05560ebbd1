#include "io/parquet/index.h"

#include <xxhash.h>

#include "column/kernels/strings/words.h"
#include "io/parquet/pages.h"
#include "io/parquet/statistics_trust.h"
#include "io/parquet/thrift.h"

#define INDEX_NBYTES_MAX (64 << 20)

/* ---- pages ---- */

static struct thrift_field element_of(enum thrift_type type)
{
    return (struct thrift_field){.id = 1, .type = type};
}

static int64_t take_first_row(struct cursor *in)
{
    struct thrift_field field = {0};
    int64_t row = -1;
    while (thrift_next(in, &field)) {
        if (field.id == 3)
            row = thrift_int(in, &field);
        else
            thrift_skip(in, &field);
    }
    return row;
}

static struct parquet_indexed_page *pages_of(const struct parquet_index *index)
{
    return index->pages.data;
}

static dk_status take_places(struct parquet_index *index, struct cursor *in)
{
    struct thrift_field field = {0};
    int64_t before = 0;
    while (thrift_next(in, &field)) {
        if (field.id != 1) {
            thrift_skip(in, &field);
            continue;
        }
        size_t count = thrift_list(in, &field, THRIFT_STRUCT, 4);
        for (size_t i = 0; i < count; i++) {
            struct parquet_indexed_page page = {.first_row = take_first_row(in), .null_count = -1};
            in->overrun |= i ? page.first_row < before : page.first_row != 0;
            before = page.first_row;
            DK_TRY(vector_append(&index->pages, &page, 1));
        }
    }
    return DK_OK;
}

static void take_bounds(struct parquet_index *index, struct cursor *in,
                        const struct thrift_field *field, bool are_least)
{
    const struct thrift_field binary = element_of(THRIFT_BINARY);
    size_t count = thrift_list(in, field, THRIFT_BINARY, 1);
    in->overrun |= count != index->pages.count;
    for (size_t i = 0; i < count && !in->overrun; i++) {
        struct parquet_indexed_page *page = &pages_of(index)[i];
        struct parquet_bytes *bound = are_least ? &page->least : &page->greatest;
        bound->data = thrift_binary(in, &binary, &bound->nbytes);
    }
}

/* A bool in a list takes a byte, and is true if that is 1. */
static void take_missing(struct parquet_index *index, struct cursor *in,
                         const struct thrift_field *field)
{
    struct cursor again = *in;
    size_t count = thrift_list(in, field, THRIFT_FALSE, 1);
    if (in->overrun && !again.overrun) { /* writers do not agree on the type's number */
        *in = again;
        count = thrift_list(in, field, THRIFT_TRUE, 1);
    }
    in->overrun |= count != index->pages.count;
    for (size_t i = 0; i < count && !in->overrun; i++)
        pages_of(index)[i].is_missing = cursor_u8(in) == 1;
}

static void take_null_counts(struct parquet_index *index, struct cursor *in,
                             const struct thrift_field *field)
{
    const struct thrift_field integer = element_of(THRIFT_I64);
    size_t count = thrift_list(in, field, THRIFT_I64, 1);
    in->overrun |= count != index->pages.count;
    for (size_t i = 0; i < count && !in->overrun; i++)
        pages_of(index)[i].null_count = thrift_int(in, &integer);
}

static void take_column(struct parquet_index *index, struct cursor *in)
{
    struct thrift_field field = {0};
    uint32_t found = 0;
    while (thrift_next(in, &field)) {
        if (field.id == 1)
            take_missing(index, in, &field);
        else if (field.id == 2 || field.id == 3)
            take_bounds(index, in, &field, field.id == 2);
        else if (field.id == 5)
            take_null_counts(index, in, &field);
        else
            thrift_skip(in, &field);
        found |= field.id <= 3 ? 1U << field.id : 0;
    }
    in->overrun |= found != (1U << 1 | 1U << 2 | 1U << 3);
}

/* The bytes of an index, in the arena. False: there is none, or the file does not have them. */
static bool read_part(struct arena *arena, struct fs_input input,
                      struct parquet_place_in_file place, struct cursor *out, bool *has_memory)
{
    if (place.begin <= 0 || place.nbytes <= 0 || place.nbytes > INDEX_NBYTES_MAX)
        return false;
    char *bytes = arena_alloc(arena, (size_t)place.nbytes);
    *has_memory = bytes != NULL;
    if (!bytes ||
        parquet_read_at(input, place.begin, bytes, (size_t)place.nbytes, "", NULL) != DK_OK)
        return false;
    *out = (struct cursor){bytes, bytes + place.nbytes, false};
    return true;
}

/* Reads the index that the file has at its end. */
static dk_status read_written(struct parquet_index *index, struct fs_input input,
                              const struct parquet_chunk *chunk, int64_t nrows)
{
    struct cursor places, column;
    bool has_memory = true;
    if (!read_part(&index->arena, input, chunk->page_places, &places, &has_memory) ||
        !read_part(&index->arena, input, chunk->page_bounds, &column, &has_memory))
        return has_memory ? DK_OK : DK_ENOMEM;
    DK_TRY(take_places(index, &places));
    take_column(index, &column);
    size_t count = index->pages.count;
    if (places.overrun || column.overrun || !count || pages_of(index)[count - 1].first_row > nrows)
        index->pages.count = 0;
    return DK_OK;
}

static dk_status keep_bytes(struct arena *arena, struct parquet_bytes *bytes)
{
    if (!bytes->data)
        return DK_OK;
    bytes->data = arena_text(arena, bytes->data, bytes->nbytes);
    return bytes->data ? DK_OK : DK_ENOMEM;
}

static dk_status keep_page(struct parquet_index *index, const struct parquet_page *page,
                           int64_t row)
{
    const struct parquet_statistics *statistics = &page->statistics;
    struct parquet_indexed_page known = {.first_row = row,
                                         .null_count = statistics->null_count,
                                         .is_missing = statistics->null_count == page->nvalues &&
                                                       !statistics->max.nbytes};
    if (statistics->in_current_fields) {
        known.least = statistics->min;
        known.greatest = statistics->max;
    }
    DK_TRY(keep_bytes(&index->arena, &known.least));
    DK_TRY(keep_bytes(&index->arena, &known.greatest));
    return vector_append(&index->pages, &known, 1);
}

/* Goes from the head of each page to that of the next one, and reads no values. What is wrong with
 * them is found by who reads those. */
static dk_status read_heads(struct parquet_index *index, struct parquet_pages *pages, int64_t nrows)
{
    struct parquet_page page;
    dk_error error;
    for (int64_t row = 0; row < nrows; row += page.is_data ? page.nvalues : 0) {
        dk_status status = parquet_pages_next(pages, &page, &error);
        if (status == DK_ENOMEM)
            return status;
        bool is_known =
            status == DK_OK && (!page.is_data || row || page.statistics.in_current_fields ||
                                page.statistics.null_count == page.nvalues);
        if (!is_known) {
            index->pages.count = 0;
            return DK_OK;
        }
        if (page.is_data && page.nvalues)
            DK_TRY(keep_page(index, &page, row));
    }
    return DK_OK;
}

static dk_status read_index(struct parquet_index *index, struct fs_input input,
                            const struct parquet_footer *footer, int64_t nrows,
                            const struct parquet_element *element,
                            const struct parquet_chunk *chunk)
{
    DK_TRY(read_written(index, input, chunk, nrows));
    parquet_trust_pages(footer->writer_faults, element, nrows, chunk, index);
    if (index->pages.count)
        return DK_OK;
    struct parquet_pages pages = {.memory = index->arena.memory, .input = input, .path = ""};
    parquet_pages_begin(&pages, chunk, footer->begin);
    dk_status status = read_heads(index, &pages, nrows);
    parquet_pages_deinit(&pages);
    parquet_trust_pages(footer->writer_faults, element, nrows, chunk, index);
    return status;
}

dk_status parquet_index_read(struct parquet_index *index, struct memory *memory,
                             struct fs_input input, const struct parquet_footer *footer,
                             const struct parquet_group *group,
                             const struct parquet_element *element, int32_t place)
{
    arena_init(&index->arena, memory);
    vector_init(&index->pages, memory, sizeof(struct parquet_indexed_page));
    dk_status status =
        read_index(index, input, footer, group->nrows, element, &group->chunks[place]);
    if (status != DK_OK)
        parquet_index_free(index);
    return status;
}

void parquet_index_free(struct parquet_index *index)
{
    if (index->arena.memory) {
        arena_deinit(&index->arena);
        vector_deinit(&index->pages);
    }
    *index = (struct parquet_index){0};
}

const struct parquet_indexed_page *parquet_index_find(const struct parquet_index *index,
                                                      int64_t row)
{
    const struct parquet_indexed_page *pages = pages_of(index);
    size_t low = 0, high = index->pages.count - 1;
    while (low < high) {
        size_t middle = low + (high - low + 1) / 2;
        if (pages[middle].first_row <= row)
            low = middle;
        else
            high = middle - 1;
    }
    return &pages[low];
}

/* ---- values that are not there ---- */

#define BLOCK_WORDS 8

/* The hash of the value as it would stand in the file. False: it is not known how. */
static bool hash_value(const struct parquet_element *element, const struct view *literal,
                       uint64_t *out)
{
    bool is_integer = element->meaning == MEANS_ITSELF || element->meaning == MEANS_INTEGER;
    if (view_is_null(literal, 0))
        return false;
    if (element->physical == PARQUET_BYTES && literal->type == DK_TEXT) {
        struct word word = word_at(literal, 0);
        *out = XXH64(word.bytes, word.nbytes, 0);
        return element->meaning == MEANS_TEXT || element->meaning == MEANS_ITSELF;
    }
    if (!is_integer || !type_is_integer(literal->type))
        return false;
    int64_t wide = view_int(literal, 0);
    int32_t narrow = (int32_t)wide;
    if (element->physical == PARQUET_INT64)
        *out = XXH64(&wide, sizeof(wide), 0);
    else
        *out = XXH64(&narrow, sizeof(narrow), 0);
    return element->physical == PARQUET_INT64 ||
           (element->physical == PARQUET_INT32 && wide == narrow);
}

/* How many bytes the filter has behind its head; 0: it is of a kind that is not known. */
static int32_t read_filter_head(struct cursor *in)
{
    struct thrift_field field = {0}, kind = {0};
    int32_t nbytes = 0;
    while (thrift_next(in, &field)) {
        if (field.id == 1) {
            nbytes = thrift_size(in, &field);
        } else if (thrift_struct(in, &field)) { /* which says by its only field what is used */
            kind = (struct thrift_field){0};
            while (thrift_next(in, &kind)) {
                in->overrun |= kind.id != 1;
                thrift_skip(in, &kind);
            }
        }
    }
    return in->overrun || nbytes % (BLOCK_WORDS * 4) ? 0 : nbytes;
}

/* A value sets one bit in each word of one block. */
static bool is_in_block(const uint32_t *block, uint32_t hash)
{
    static const uint32_t salts[BLOCK_WORDS] = {0x47b6137b, 0x44974d91, 0x8824ad5b, 0xa2b7289d,
                                                0x705495c7, 0x2df1424b, 0x9efc4947, 0x5c6bfb31};
    for (int i = 0; i < BLOCK_WORDS; i++) {
        if (!(block[i] >> (hash * salts[i] >> 27) & 1))
            return false;
    }
    return true;
}

bool parquet_may_have(struct fs_input input, const struct parquet_element *element,
                      const struct parquet_chunk *chunk, const struct view *literal)
{
    char head[64];
    uint32_t block[BLOCK_WORDS];
    uint64_t hash;
    if (chunk->filter <= 0 || element->legacy_calendar.unit_ns ||
        !hash_value(element, literal, &hash) ||
        parquet_read_at(input, chunk->filter, head, sizeof(head), "", NULL) != DK_OK)
        return true;
    struct cursor in = {head, head + sizeof(head), false};
    uint64_t nblocks = (uint64_t)read_filter_head(&in) / sizeof(block);
    int64_t begin = chunk->filter + (in.at - head);
    int64_t place = (int64_t)(((hash >> 32) * nblocks) >> 32);
    return !nblocks ||
           parquet_read_at(input, begin + place * (int64_t)sizeof(block), block, sizeof(block), "",
                           NULL) != DK_OK ||
           is_in_block(block, (uint32_t)hash);
}
