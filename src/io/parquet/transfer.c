/* Sources on their way to another process. The plan travels, and footers are read again there. */
#include <string.h>

#include "base/copy.h"
#include "column/kernels/strings/words.h"
#include "column/logical/types.h"
#include "column/nested/type.h"
#include "io/parquet/snapshot.h"
#include "io/remote/remote_file.h"

#define NPARTITIONS_MAX (1 << 24) /* of what is read */

/* ---- out ---- */

/* The task of one of a snapshot's files needs no other file's partition values. */
static bool has_own_keys_only(const struct parquet_source *source)
{
    return source->snapshot && source->nfiles == 1;
}

static void put_file(struct writer *out, const struct parquet_source *source,
                     const struct parquet_file *file)
{
    const struct parquet_partition *partitions =
        &source->partitions[source->whole ? 0 : file->first_partition];
    writer_text(out, file->path);
    writer_i64(out, file->nbytes);
    writer_i64(out, file->mtime_ns);
    remote_object_put(file->remote, file->npartitions, out);
    writer_i64(out, file->first_label);
    writer_i64(out, file->label_step);
    writer_u8(out, file->has_range_index);
    for (int32_t i = 0; i < source->nkeys; i++)
        writer_u32(out,
                   has_own_keys_only(source) && file->keys[i] > 0 ? 0 : (uint32_t)file->keys[i]);
    if (source->snapshot) {
        writer_i64(out, file->nrows);
        parquet_deleted_put(&file->deleted, out);
    }
    writer_u32(out, (uint32_t)file->npartitions);
    for (int32_t i = 0; i < file->npartitions; i++) {
        writer_i64(out, partitions[i].begin);
        writer_i64(out, partitions[i].end);
    }
}

static void put_column(struct writer *out, const struct parquet_source *source,
                       const struct parquet_column *column)
{
    writer_text(out, column->name);
    writer_u32(out, (uint32_t)column->type);
    writer_u8(out, (uint8_t)column->place);
    writer_u32(out, (uint32_t)column->at);
    writer_u8(out,
              (uint8_t)(column->is_index | column->is_narrow << 1 | (column->words != NULL) << 2 |
                        column->skips_empty_parts << 3 | (column->conflict != NULL) << 4 |
                        (column->nempty_types != 0) << 5 | column->decodes_entries << 7));
    if (column->conflict)
        writer_text(out, column->conflict);
    if (column->nempty_types)
        writer_u8(out, column->nempty_types);
    for (int i = 0; i < column->nempty_types; i++)
        writer_i64(out, (int64_t)column->empty_types[i]);
    writer_text(out, column->nested);
    writer_text(out, column->field_name);
    if (column->parent)
        writer_u32(out, (uint32_t)(column->parent - source->columns));
    if (!column->words)
        return;
    struct view sent = column->words->view;
    if (has_own_keys_only(source)) {
        int32_t own = source->files->keys[column->key];
        sent = view_slice(&sent, own < 0 ? 0 : own, own >= 0);
    }
    const struct view *values = &sent;
    size_t width = type_nbytes(values->type);
    writer_u32(out, (uint32_t)column->key);
    writer_u8(out, column->words->is_ordered);
    writer_u32(out, (uint32_t)values->nrows);
    for (int64_t i = 0; i < values->nrows; i++) {
        struct word value =
            width ? (struct word){view_slice(values, i, 1).data, width} : word_at(values, i);
        writer_u32(out, (uint32_t)value.nbytes);
        writer_put(out, value.bytes, value.nbytes);
    }
}

dk_status parquet_source_put(const struct source *self, struct writer *out, dk_error *err)
{
    const struct parquet_source *source = (const struct parquet_source *)self;
    writer_put(out, &source->token, sizeof(source->token));
    snapshot_put(source->snapshot, out);
    writer_u32(out, (uint32_t)source->labels);
    writer_text(out, source->labels_name);
    writer_u8(out, source->is_ordered);
    writer_u32(out, (uint32_t)source->nkeys);
    writer_u32(out, (uint32_t)source->ncolumns);
    for (int32_t i = 0; i < source->ncolumns; i++)
        put_column(out, source, &source->columns[i]);
    writer_u32(out, (uint32_t)source->nfiles);
    for (int32_t i = 0; i < source->nfiles; i++)
        put_file(out, source, &source->files[i]);
    return out->failed ? error_nomem(err) : DK_OK;
}

/* ---- in ---- */

static dk_status get_value(struct cursor *in, struct vec *out)
{
    size_t nbytes = cursor_u32(in);
    const char *bytes = cursor_skip(in, nbytes);
    int64_t value[2] = {0};
    if (bytes && out->type == DK_TEXT)
        return vec_append_text(out, bytes, nbytes);
    in->overrun |= !bytes || nbytes != type_nbytes(out->type);
    if (!bytes || in->overrun)
        return DK_OK;
    memcpy(value, bytes, nbytes);
    in->overrun |= out->type == DK_BOOL && value[0] > 1;
    return vec_append_view(out, &(struct view){.type = out->type, .nrows = 1, .data = value});
}

static dk_status get_words(struct parquet_source *source, struct cursor *in,
                           struct parquet_column *column)
{
    struct vec words;
    column->key = (int32_t)cursor_u32(in);
    in->overrun |= column->key < 0 || column->key >= source->nkeys;
    bool is_ordered = cursor_u8(in) == 1;
    size_t count = cursor_count(in, 4);
    vec_init(&words, source->memory,
             column->type == DK_CATEGORY ? DK_TEXT : type_plain(column->type));
    dk_status status = vec_reserve(&words, 1);
    for (size_t i = 0; i < count && status == DK_OK; i++)
        status = get_value(in, &words);
    if (status == DK_OK)
        status = vec_freeze(&words, &column->words);
    if (status == DK_OK)
        column->words->is_ordered = is_ordered;
    vec_deinit(&words);
    return status;
}

/* A struct comes before its fields. */
static void get_parent(const struct parquet_source *source, struct cursor *in,
                       struct parquet_column *column)
{
    uint32_t parent = cursor_u32(in);
    int32_t depth = 0;
    in->overrun |= parent >= (size_t)(column - source->columns);
    column->parent = in->overrun ? NULL : &source->columns[parent];
    for (const struct parquet_column *above = column->parent; above; above = above->parent)
        in->overrun |= ++depth > NESTED_DEPTH_MAX;
}

static dk_status get_empty_types(struct arena *arena, struct cursor *in,
                                 struct parquet_column *column)
{
    uint8_t count = cursor_u8(in);
    uint64_t *types = arena_calloc(arena, count * sizeof(*types));
    if (!types)
        return DK_ENOMEM;
    for (int i = 0; i < count; i++)
        types[i] = (uint64_t)cursor_i64(in);
    column->empty_types = types;
    column->nempty_types = count;
    return DK_OK;
}

static dk_status get_column(struct parquet_source *source, struct cursor *in,
                            struct parquet_column *column)
{
    DK_TRY(arena_read_text(&source->arena, in, &column->name));
    column->type = (dk_type)cursor_u32(in);
    column->place = (enum parquet_place)cursor_u8(in);
    column->at = (int32_t)cursor_u32(in);
    uint8_t flags = cursor_u8(in);
    column->is_index = flags & 1;
    column->decodes_entries = flags & 128;
    column->is_narrow = flags & 2 && column->type == DATE32_TYPE;
    column->skips_empty_parts = flags & 8;
    if (flags & 16)
        DK_TRY(arena_read_text(&source->arena, in, &column->conflict));
    if (flags & 32)
        DK_TRY(get_empty_types(&source->arena, in, column));
    DK_TRY(arena_read_text(&source->arena, in, &column->nested));
    DK_TRY(arena_read_text(&source->arena, in, &column->field_name));
    if (column->field_name)
        get_parent(source, in, column);
    column->is_conformed = source->snapshot != NULL;
    bool has_words = flags & 4, may_have_default = source->snapshot && !column->nested;
    bool is_logical =
        (column->place == PLACE_FILE || source->snapshot) && type_is_logical(column->type);
    in->overrun |=
        has_words ? column->place != PLACE_PATH && !may_have_default : column->place == PLACE_PATH;
    bool is_container = column->nested && column->place == PLACE_FILE;
    if (!column->name || (!type_is_storage(column->type) && !is_logical) ||
        (column->type == CONTAINER_TYPE && !is_container) ||
        (type_is_fixed16(column->type) && column->place == PLACE_FILE && !column->nested) ||
        column->place > PLACE_LABELS || column->at < 0 ||
        (column->place == PLACE_LABELS && column->type != DK_INT64))
        in->overrun = true;
    if (!has_words || in->overrun)
        return DK_OK;
    return get_words(source, in, column);
}

static dk_status get_columns(struct parquet_source *source, struct cursor *in)
{
    source->labels = (int32_t)cursor_u32(in);
    DK_TRY(arena_read_text(&source->arena, in, &source->labels_name));
    source->is_ordered = cursor_u8(in) == 1;
    size_t nkeys = cursor_u32(in), count = cursor_count(in, 10);
    struct parquet_column *columns = arena_calloc(&source->arena, count * sizeof(*columns));
    in->overrun |= nkeys > (source->snapshot ? count : 64) || source->labels < -1 ||
                   source->labels >= (int64_t)count;
    if (!columns)
        return DK_ENOMEM;
    source->nkeys = in->overrun ? 0 : (int32_t)nkeys;
    source->columns = columns;
    source->ncolumns = (int32_t)count;
    for (size_t i = 0; i < count && !in->overrun; i++)
        DK_TRY(get_column(source, in, &columns[i]));
    return DK_OK;
}

/* Whether the file has a value for each of its folders, or none, and counts rows in an int64. */
static bool fits_columns(const struct parquet_source *source, const struct parquet_file *file)
{
    for (int32_t i = 0; i < source->ncolumns; i++) {
        const struct parquet_column *column = &source->columns[i];
        enum parquet_place place = parquet_place_of(column, file);
        if (place == PLACE_LABELS && column->type != DK_INT64)
            return false;
        if (column->words &&
            (file->keys[column->key] < -1 || file->keys[column->key] >= column->words->view.nrows))
            return false;
    }
    return true;
}

static dk_status get_partitions(struct cursor *in, int32_t number, struct parquet_file *file,
                                struct vector *partitions)
{
    size_t count = cursor_count(in, 16);
    file->first_partition = (int32_t)partitions->count;
    file->npartitions = (int32_t)count;
    in->overrun |= !count || partitions->count + count > NPARTITIONS_MAX;
    for (size_t i = 0; i < count && !in->overrun; i++) {
        struct parquet_partition partition = {.file = number, .begin = cursor_i64(in)};
        partition.end = cursor_i64(in); /* in this order */
        in->overrun |= partition.begin < 0 || partition.end < partition.begin ||
                       (file->snapshot && partition.end > file->nrows);
        DK_TRY(vector_append(partitions, &partition, 1));
    }
    return DK_OK;
}

static dk_status get_file(struct parquet_source *source, struct cursor *in, int32_t number,
                          struct vector *partitions)
{
    struct parquet_file *file = &source->files[number];
    int32_t *keys = arena_calloc(&source->arena, (size_t)source->nkeys * sizeof(*keys));
    if (!keys)
        return DK_ENOMEM;
    DK_TRY(arena_read_text(&source->arena, in, &file->path));
    file->nbytes = cursor_i64(in);
    file->mtime_ns = cursor_i64(in);
    DK_TRY(remote_object_get(&source->arena, file->path, in, &file->remote));
    file->first_label = cursor_i64(in);
    file->label_step = cursor_i64(in);
    file->has_range_index = cursor_u8(in) == 1;
    file->keys = keys;
    for (int32_t i = 0; i < source->nkeys; i++)
        keys[i] = (int32_t)cursor_u32(in);
    if ((file->snapshot = source->snapshot)) {
        file->nrows = cursor_i64(in);
        in->overrun |= file->nrows < 0;
        DK_TRY(parquet_deleted_get(&source->arena, in, file->nrows, &file->deleted));
    }
    in->overrun |= !file->path || file->nbytes < 0 || !fits_columns(source, file);
    return get_partitions(in, number, file, partitions);
}

static dk_status get_files(struct parquet_source *source, struct cursor *in,
                           struct vector *partitions)
{
    size_t count = cursor_count(in, 40);
    source->files = arena_calloc(&source->arena, count * sizeof(*source->files));
    if (!source->files)
        return DK_ENOMEM;
    source->nfiles = (int32_t)count;
    in->overrun |= !count;
    for (int32_t i = 0; i < source->nfiles && !in->overrun; i++)
        DK_TRY(get_file(source, in, i, partitions));
    source->partitions = arena_copy_vector(&source->arena, partitions);
    source->npartitions = (int32_t)partitions->count;
    return source->partitions ? DK_OK : DK_ENOMEM;
}

static dk_status get_source(struct parquet_source *source, struct cursor *in)
{
    struct vector partitions;
    cursor_take(in, &source->token, sizeof(source->token));
    DK_TRY(snapshot_get(&source->arena, in, &source->snapshot));
    DK_TRY(get_columns(source, in));
    if (in->overrun)
        return DK_OK;
    vector_init(&partitions, source->memory, sizeof(struct parquet_partition));
    dk_status status = get_files(source, in, &partitions);
    vector_deinit(&partitions);
    return status;
}

dk_status parquet_source_get(struct memory *memory, struct cursor *in, struct source **out,
                             dk_error *err)
{
    struct parquet_source *source = parquet_source_new(memory);
    if (!source)
        return error_nomem(err);
    dk_status status = get_source(source, in) == DK_OK ? DK_OK : error_nomem(err);
    if (status == DK_OK && in->overrun)
        status = error_set(err, DK_EPARSE, "the serialized Parquet source is damaged");
    if (status == DK_OK)
        *out = &source->source;
    else
        source_unref(&source->source);
    return status;
}

/* A snapshot changes its footers to fit its schema, so they cannot be shared. */
void parquet_source_cache_footers(struct source *source, struct footer_cache *footers)
{
    struct parquet_source *parquet = (struct parquet_source *)source;
    if (source->type == &parquet_files && !parquet->snapshot)
        parquet->footers = footers;
}
