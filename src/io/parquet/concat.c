/* Footers are copied field by field, so all that their writer has recorded stays.
 * Source: FileMetaData, RowGroup, ColumnChunk, ColumnMetaData and OffsetIndex in parquet.thrift. */
#include "io/parquet/concat.h"

#include <stdio.h>

#include "io/files.h"
#include "io/parquet/base64.h"
#include "io/parquet/dataset.h"
#include "io/parquet/thrift_out.h"

#define MAGIC_NBYTES 4
#define COPY_NBYTES  ((int64_t)1 << 20)

enum { FILE_NROWS = 3, FILE_GROUPS = 4 };
enum { GROUP_CHUNKS = 1, GROUP_OFFSET = 5, GROUP_ORDINAL = 7 };
enum {
    CHUNK_OFFSET = 2,
    CHUNK_META,
    CHUNK_OFFSET_INDEX,
    CHUNK_OFFSET_INDEX_NBYTES,
    CHUNK_COLUMN_INDEX
};
enum { META_DATA_PAGE = 9, META_INDEX_PAGE, META_DICTIONARY_PAGE, META_BLOOM_FILTER = 14 };
enum { INDEX_PAGES = 1, PAGE_OFFSET = 1 };

struct moved_chunk {
    int64_t shift;        /* of its pages and its Bloom filter */
    int64_t column_index; /* where these begin in the writers of their kind */
    int64_t offset_index;
    int64_t offset_index_nbytes; /* which grows with the offsets */
};

/* A file that is being added. */
struct addition {
    const char *path;
    struct fs_input input;
    struct parquet_footer *footer;
    int64_t shift;
    int64_t data_end;    /* what lies before is copied as it is */
    int64_t index_begin; /* of the page indexes, */
    char *indexes;       /* and their bytes up to the footer */
};

static struct cursor cursor_over(const char *bytes, size_t nbytes)
{
    return (struct cursor){bytes, nbytes ? bytes + nbytes : bytes, false};
}

/* Writers give 0 for what is not there. */
static void move_offset(struct thrift_out *out, struct cursor *in, const struct thrift_field *field,
                        int64_t shift)
{
    int64_t offset = thrift_int(in, field);
    thrift_put_int(out, field->id, THRIFT_I64,
                   offset > 0 ? (int64_t)((uint64_t)offset + (uint64_t)shift) : offset);
}

static size_t copy_list_head(struct thrift_out *out, struct cursor *in,
                             const struct thrift_field *field)
{
    size_t count = thrift_list(in, field, THRIFT_STRUCT, 1);
    thrift_put_list(out, field->id, THRIFT_STRUCT, count);
    return count;
}

/* ---- adding a file ---- */

static void lower_to(int64_t *least, struct parquet_place_in_file place)
{
    if (place.begin > 0 && place.begin < *least)
        *least = place.begin;
}

/* Page indexes are left out of the copy if they follow all pages and Bloom filters, as usual. */
static void find_data_end(struct addition *file)
{
    const struct parquet_footer *footer = file->footer;
    int64_t last = 0;
    file->index_begin = footer->begin;
    for (int32_t i = 0; i < footer->ngroups; i++) {
        for (int32_t j = 0; j < footer->nchunks; j++) {
            const struct parquet_chunk *chunk = &footer->groups[i].chunks[j];
            lower_to(&file->index_begin, chunk->page_bounds);
            lower_to(&file->index_begin, chunk->page_places);
            last = chunk->begin > last ? chunk->begin : last;
            last = chunk->filter > last ? chunk->filter : last;
        }
    }
    file->data_end = last < file->index_begin ? file->index_begin : footer->begin;
}

static dk_status copy_data(struct target *target, const struct addition *file, dk_error *err)
{
    size_t room = (size_t)(file->data_end < COPY_NBYTES ? file->data_end : COPY_NBYTES);
    char *buffer = arena_alloc(&file->footer->arena, room);
    if (!buffer)
        return error_nomem(err);
    fs_input_stream(file->input, file->footer->begin);
    for (int64_t at = MAGIC_NBYTES; at < file->data_end; at += (int64_t)room) {
        size_t left = (size_t)(file->data_end - at), nbytes = left < room ? left : room;
        DK_TRY(parquet_read_at(file->input, at, buffer, nbytes, file->path, err));
        DK_TRY(target_write(target, buffer, nbytes, err));
    }
    return DK_OK;
}

static dk_status read_indexes(struct addition *file, dk_error *err)
{
    size_t nbytes = (size_t)(file->footer->begin - file->index_begin);
    if (!nbytes)
        return DK_OK;
    file->indexes = arena_alloc(&file->footer->arena, nbytes);
    return file->indexes ? parquet_read_at(file->input, file->index_begin, file->indexes, nbytes,
                                           file->path, err)
                         : error_nomem(err);
}

/* It is overrun if the index does not lie before the footer. */
static struct cursor find_index(const struct addition *file, struct parquet_place_in_file place)
{
    if (place.begin <= 0)
        return cursor_over(NULL, 0);
    if (place.nbytes <= 0 || place.nbytes > file->footer->begin - place.begin)
        return (struct cursor){.overrun = true};
    return cursor_over(file->indexes + (place.begin - file->index_begin), (size_t)place.nbytes);
}

static void move_page(struct thrift_out *out, struct cursor *in, int64_t shift)
{
    thrift_begin(out, 0);
    for (struct thrift_field field = {0}; thrift_next(in, &field);) {
        if (field.id == PAGE_OFFSET)
            move_offset(out, in, &field, shift);
        else
            thrift_copy(out, in, &field);
    }
    thrift_end(out);
}

static void move_offset_index(struct writer *bytes, struct cursor *in, int64_t shift)
{
    struct thrift_out out = {.bytes = bytes};
    for (struct thrift_field field = {0}; thrift_next(in, &field);) {
        if (field.id != INDEX_PAGES) {
            thrift_copy(&out, in, &field);
            continue;
        }
        for (size_t left = copy_list_head(&out, in, &field); left; left--)
            move_page(&out, in, shift);
    }
    writer_u8(bytes, THRIFT_STOP);
}

static dk_status add_chunk(struct parquet_concat *concat, const struct addition *file,
                           const struct parquet_chunk *chunk, dk_error *err)
{
    struct cursor bounds = find_index(file, chunk->page_bounds);
    struct cursor pages = find_index(file, chunk->page_places);
    struct moved_chunk moved = {.shift = file->shift,
                                .column_index = (int64_t)concat->column_indexes.bytes.count,
                                .offset_index = (int64_t)concat->offset_indexes.bytes.count};
    if (bounds.at)
        writer_put(&concat->column_indexes, bounds.at, cursor_left(&bounds));
    if (pages.at)
        move_offset_index(&concat->offset_indexes, &pages, file->shift);
    if (bounds.overrun || pages.overrun)
        return error_set(err, DK_EPARSE, "%s: a page index is damaged", file->path);
    moved.offset_index_nbytes = (int64_t)concat->offset_indexes.bytes.count - moved.offset_index;
    return vector_append(&concat->chunks, &moved, 1) == DK_OK ? DK_OK : error_nomem(err);
}

static void keep_groups(struct parquet_concat *concat, const struct parquet_footer *footer)
{
    static const struct thrift_field group = {.type = THRIFT_STRUCT};
    struct cursor in = cursor_over(footer->bytes.data, footer->bytes.nbytes);
    struct thrift_field field = {0};
    while (thrift_next(&in, &field) && field.id != FILE_GROUPS)
        thrift_skip(&in, &field);
    size_t count = thrift_list(&in, &field, THRIFT_STRUCT, 1);
    const char *begin = in.at;
    for (size_t i = 0; i < count; i++)
        thrift_skip(&in, &group);
    if (count)
        writer_put(&concat->groups, begin, (size_t)(in.at - begin));
    concat->ngroups += count;
    concat->nrows += footer->nrows;
}

static dk_status add_file(struct parquet_concat *concat, struct addition *file, dk_error *err)
{
    const struct parquet_footer *footer = file->footer;
    if (!concat->first)
        DK_TRY(target_write(concat->target, "PAR1", MAGIC_NBYTES, err));
    else if (!parquet_same_schema(concat->first, footer))
        return error_set(err, DK_ETYPE,
                         "%s: the rows of one partition have different types: change them with "
                         "astype()",
                         concat->target->path);
    file->shift = concat->target->nbytes - MAGIC_NBYTES;
    find_data_end(file);
    DK_TRY(copy_data(concat->target, file, err));
    DK_TRY(read_indexes(file, err));
    for (int32_t i = 0; i < footer->ngroups; i++)
        for (int32_t j = 0; j < footer->nchunks; j++)
            DK_TRY(add_chunk(concat, file, &footer->groups[i].chunks[j], err));
    keep_groups(concat, footer);
    return DK_OK;
}

dk_status parquet_concat_add(struct parquet_concat *concat, const char *path, dk_error *err)
{
    struct addition file = {.path = path, .input = FS_INPUT_CLOSED};
    struct data_file found;
    struct arena arena;
    arena_init(&arena, concat->target->memory);
    dk_status status = data_file_stat(&arena, path, &found, err);
    if (status == DK_OK)
        status = data_file_open(&found, &file.input, err);
    if (status == DK_OK)
        status =
            parquet_footer_read(arena.memory, file.input, found.nbytes, path, &file.footer, err);
    if (status == DK_OK)
        status = add_file(concat, &file, err);
    if (status == DK_OK && !concat->first)
        concat->first = file.footer;
    else
        parquet_footer_free(file.footer);
    fs_input_close(&file.input);
    arena_deinit(&arena);
    return status;
}

/* ---- pandas' RangeIndex ---- */

/* pandas' metadata counts the rows of a file without an index column, and Arrow's schema has a copy
 * of it in a FlatBuffer. The JSON loses its blanks to make room for more digits, so that no length
 * or offset changes. */
static void recount_range(char *bytes, size_t nbytes, int64_t before, int64_t after)
{
    char old[128], new[128];
    int length = snprintf(old, sizeof(old),
                          "\"index_columns\": [{\"kind\": \"range\", \"name\": null, \"start\": 0, "
                          "\"stop\": %lld, \"step\": 1}",
                          (long long)before);
    int used = snprintf(new, sizeof(new),
                        "\"index_columns\":[{\"kind\":\"range\",\"name\":null,\"start\":0,"
                        "\"stop\":%lld,\"step\":1}",
                        (long long)after);
    for (size_t at = 0; used <= length && at + (size_t)length <= nbytes; at++) {
        if (bytes[at] == '"' && memcmp(bytes + at, old, (size_t)length) == 0) {
            memset(bytes + at, ' ', (size_t)length);
            memcpy(bytes + at, new, (size_t)used);
        }
    }
}

/* A copy of the first footer's bytes that counts all rows, in its arena.   NULL: out of memory. */
static const char *recount_footer(struct parquet_footer *first, int64_t nrows)
{
    struct text encoded;
    char *bytes = arena_alloc(&first->arena, first->bytes.nbytes);
    char *schema = arena_alloc(&first->arena, first->arrow.nbytes + 1);
    if (!bytes || !schema)
        return NULL;
    memcpy(bytes, first->bytes.data, first->bytes.nbytes);
    recount_range(bytes, first->bytes.nbytes, first->nrows, nrows);
    size_t nbytes = parquet_decode_base64(first->arrow, schema);
    recount_range(schema, nbytes, first->nrows, nrows);
    text_init(&encoded, first->arena.memory);
    text_put_base64(&encoded, (const uint8_t *)schema, nbytes);
    bool failed = encoded.failed;
    if (!failed && nbytes && encoded.length == first->arrow.nbytes)
        memcpy(bytes + (first->arrow.data - first->bytes.data), encoded.data, encoded.length);
    text_deinit(&encoded);
    return failed ? NULL : bytes;
}

/* ---- the footer ---- */

struct moving {
    struct thrift_out out;
    struct cursor in; /* over the row groups */
    const struct moved_chunk *next_chunk;
    int64_t column_indexes; /* where these begin in the file */
    int64_t offset_indexes;
};

static void move_meta(struct thrift_out *out, struct cursor *in, int64_t shift)
{
    thrift_begin(out, CHUNK_META);
    for (struct thrift_field field = {0}; thrift_next(in, &field);) {
        if (field.id == META_DATA_PAGE || field.id == META_INDEX_PAGE ||
            field.id == META_DICTIONARY_PAGE || field.id == META_BLOOM_FILTER)
            move_offset(out, in, &field, shift);
        else
            thrift_copy(out, in, &field);
    }
    thrift_end(out);
}

static void replace_number(struct thrift_out *out, struct cursor *in,
                           const struct thrift_field *field, int64_t number)
{
    thrift_put_int(out, field->id, field->type, thrift_int(in, field) > 0 ? number : 0);
}

static void move_chunk(struct moving *moving, const struct moved_chunk *chunk)
{
    struct thrift_out *out = &moving->out;
    struct cursor *in = &moving->in;
    thrift_begin(out, 0);
    for (struct thrift_field field = {0}; thrift_next(in, &field);) {
        if (field.id == CHUNK_OFFSET)
            move_offset(out, in, &field, chunk->shift);
        else if (field.id == CHUNK_META)
            move_meta(out, in, chunk->shift);
        else if (field.id == CHUNK_OFFSET_INDEX)
            replace_number(out, in, &field, moving->offset_indexes + chunk->offset_index);
        else if (field.id == CHUNK_OFFSET_INDEX_NBYTES)
            replace_number(out, in, &field, chunk->offset_index_nbytes);
        else if (field.id == CHUNK_COLUMN_INDEX)
            replace_number(out, in, &field, moving->column_indexes + chunk->column_index);
        else
            thrift_copy(out, in, &field);
    }
    thrift_end(out);
}

/* Ordinals are optional, and have only 16 bits. */
static void move_group(struct moving *moving)
{
    int64_t shift = 0;
    thrift_begin(&moving->out, 0);
    for (struct thrift_field field = {0}; thrift_next(&moving->in, &field);) {
        if (field.id == GROUP_CHUNKS) {
            for (size_t left = copy_list_head(&moving->out, &moving->in, &field); left; left--) {
                shift = moving->next_chunk->shift;
                move_chunk(moving, moving->next_chunk++);
            }
        } else if (field.id == GROUP_OFFSET) {
            move_offset(&moving->out, &moving->in, &field, shift);
        } else if (field.id == GROUP_ORDINAL) {
            thrift_skip(&moving->in, &field);
        } else {
            thrift_copy(&moving->out, &moving->in, &field);
        }
    }
    thrift_end(&moving->out);
}

static void put_footer(const struct parquet_concat *concat, struct cursor first,
                       struct writer *bytes)
{
    int64_t end = concat->target->nbytes;
    struct moving moving = {.out = {.bytes = bytes},
                            .in =
                                cursor_over(concat->groups.bytes.data, concat->groups.bytes.count),
                            .next_chunk = concat->chunks.data,
                            .column_indexes = end,
                            .offset_indexes = end + (int64_t)concat->column_indexes.bytes.count};
    for (struct thrift_field field = {0}; thrift_next(&first, &field);) {
        if (field.id == FILE_NROWS) {
            thrift_skip(&first, &field);
            thrift_put_int(&moving.out, FILE_NROWS, THRIFT_I64, concat->nrows);
        } else if (field.id == FILE_GROUPS) {
            thrift_skip(&first, &field);
            thrift_put_list(&moving.out, FILE_GROUPS, THRIFT_STRUCT, concat->ngroups);
            for (size_t i = 0; i < concat->ngroups; i++)
                move_group(&moving);
        } else {
            thrift_copy(&moving.out, &first, &field);
        }
    }
    writer_u8(bytes, THRIFT_STOP);
    writer_u32(bytes, (uint32_t)bytes->bytes.count);
    writer_put(bytes, "PAR1", MAGIC_NBYTES);
}

static dk_status write_tail(struct parquet_concat *concat, const struct writer *footer,
                            dk_error *err)
{
    const struct writer *parts[] = {&concat->column_indexes, &concat->offset_indexes, footer};
    if (footer->bytes.count > INT32_MAX)
        return error_set(err, DK_EOVERFLOW,
                         "%s: the footer of a file would exceed 2 GiB: use more partitions",
                         concat->target->path);
    for (size_t i = 0; i < sizeof(parts) / sizeof(*parts); i++) {
        if (parts[i]->failed)
            return error_nomem(err);
        if (parts[i]->bytes.count)
            DK_TRY(target_write(concat->target, parts[i]->bytes.data, parts[i]->bytes.count, err));
    }
    return DK_OK;
}

dk_status parquet_concat_finish(struct parquet_concat *concat, dk_error *err)
{
    struct writer footer;
    const char *first = recount_footer(concat->first, concat->nrows);
    if (!first || concat->groups.failed)
        return error_nomem(err);
    writer_init(&footer, concat->target->memory);
    put_footer(concat, cursor_over(first, concat->first->bytes.nbytes), &footer);
    dk_status status = write_tail(concat, &footer, err);
    writer_deinit(&footer);
    return status;
}

void parquet_concat_init(struct parquet_concat *concat, struct target *target)
{
    *concat = (struct parquet_concat){.target = target};
    writer_init(&concat->groups, target->memory);
    vector_init(&concat->chunks, target->memory, sizeof(struct moved_chunk));
    writer_init(&concat->column_indexes, target->memory);
    writer_init(&concat->offset_indexes, target->memory);
}

void parquet_concat_deinit(struct parquet_concat *concat)
{
    parquet_footer_free(concat->first);
    writer_deinit(&concat->groups);
    vector_deinit(&concat->chunks);
    writer_deinit(&concat->column_indexes);
    writer_deinit(&concat->offset_indexes);
}
