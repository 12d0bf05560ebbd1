#include "frame/ops/shuffle/shard_codec.h"

#include "column/table_codec.h"
#include "graph/shards.h"
#include "graph/value.h"

#define ALIGNMENT ((size_t)8)
/* Keys come first, and only they are looked for among the other columns. */
#define KEYS_COMPARED 8
/* The source of an index that is no other column. */
#define OWN_INDEX UINT32_MAX

static size_t padded(size_t nbytes)
{
    return (nbytes + ALIGNMENT - 1) & ~(ALIGNMENT - 1);
}

/* ---- repeated columns ---- */

static bool have_same_bytes(const void *a, const void *b, size_t nbytes)
{
    return !nbytes || a == b || memcmp(a, b, nbytes) == 0;
}

static bool are_equal(const struct view *a, const struct view *b)
{
    size_t nrows = (size_t)a->nrows;
    if (a->type != b->type || a->validity || b->validity || a->type == DK_CATEGORY || !nrows)
        return false;
    if (a->type != DK_TEXT)
        return a->type != CONTAINER_TYPE &&
               have_same_bytes(a->data, b->data, nrows * type_nbytes(a->type));
    return have_same_bytes(a->offsets, b->offsets, (nrows + 1) * sizeof(*a->offsets)) &&
           have_same_bytes(a->data, b->data, (size_t)a->offsets[nrows]);
}

/* The position of `column` among `count` others, or `count`. */
static uint32_t find_equal(struct column *const *columns, uint32_t count, struct column *column)
{
    for (uint32_t i = 0; i < count && i < KEYS_COMPARED; i++)
        if (are_equal(&columns[i]->view, &column->view))
            return i;
    return count;
}

/* A table with each column once. */
struct unrepeated {
    dk_table *table;
    uint32_t ncolumns;
    uint32_t *sources; /* of each of the original columns, and then of the index */
};

static dk_status drop_repeats(struct arena *arena, dk_table *table, struct unrepeated *out)
{
    uint32_t ncolumns = out->ncolumns = (uint32_t)table->ncolumns, count = 0;
    struct column **columns = arena_alloc(arena, (ncolumns + 1) * sizeof(*columns));
    struct column *index = table->index;
    out->sources = arena_alloc(arena, (ncolumns + 1) * sizeof(*out->sources));
    if (!columns || !out->sources)
        return DK_ENOMEM;
    for (uint32_t i = 0; i < ncolumns; i++) {
        out->sources[i] = find_equal(columns, count, table->columns[i]);
        if (out->sources[i] == count)
            columns[count++] = table->columns[i];
    }
    uint32_t source = index ? find_equal(columns, count, index) : count;
    out->sources[ncolumns] = source < count ? source : OWN_INDEX;
    return table_new(table->memory, table->nrows, (int32_t)count, NULL, columns, table->index_name,
                     source < count ? NULL : index, false, &out->table);
}

/* ---- encoding ---- */

/* Where a table of a shard ends among all schemas and pieces. */
struct record {
    int64_t bucket;
    size_t schema_end;
    size_t pieces_end;
};

/* Shards are described first, so that their output is allocated once, in its final size. */
struct layout {
    struct arena arena;
    struct writer schemas;
    struct pieces pieces;
    struct vector records; /* of struct record */
};

static dk_status describe_rows(struct layout *layout, const struct unrepeated *rows,
                               const int64_t *starts, int64_t bucket)
{
    static const char zeros[ALIGNMENT];
    struct writer *schemas = &layout->schemas;
    dk_table *window = NULL;
    DK_TRY(table_window(rows->table, starts[bucket], starts[bucket + 1] - starts[bucket], &window));
    writer_u32(schemas, rows->ncolumns);
    writer_put(schemas, rows->sources, (rows->ncolumns + 1) * sizeof(*rows->sources));
    dk_status status = table_put(schemas, &layout->pieces, window);
    dk_table_unref(window); /* its buffers are those of `rows` */
    DK_TRY(status);
    writer_put(schemas, zeros, padded(schemas->bytes.count) - schemas->bytes.count);
    struct record record = {bucket, schemas->bytes.count, layout->pieces.list.count};
    return schemas->failed ? DK_ENOMEM : vector_append(&layout->records, &record, 1);
}

static int64_t rows_before(const struct bucketed *tables, size_t ntables, int64_t bucket)
{
    int64_t nrows = 0;
    for (size_t i = 0; i < ntables; i++)
        nrows += tables[i].starts[bucket];
    return nrows;
}

/* `rows` has room for each table. */
static dk_status describe_shards(struct layout *layout, const struct bucketed *tables,
                                 size_t ntables, int64_t nbuckets, bool is_first,
                                 struct unrepeated *rows)
{
    for (size_t i = 0; i < ntables; i++)
        DK_TRY(drop_repeats(&layout->arena, tables[i].table, &rows[i]));
    for (int64_t bucket = 0; bucket < nbuckets; bucket++) {
        bool has_rows =
            rows_before(tables, ntables, bucket + 1) > rows_before(tables, ntables, bucket);
        for (size_t i = 0; i < ntables && (has_rows || is_first); i++)
            DK_TRY(describe_rows(layout, &rows[i], tables[i].starts, bucket));
    }
    return DK_OK;
}

static size_t measure(const struct layout *layout)
{
    size_t nbytes = layout->records.count * sizeof(uint64_t) + layout->schemas.bytes.count;
    for (size_t i = 0; i < layout->pieces.list.count; i++)
        nbytes += padded(piece_at(&layout->pieces, i)->nbytes);
    return nbytes;
}

/* Returns the end of what it has written. */
static char *write_record(const struct layout *layout, struct record before, struct record record,
                          char *to)
{
    uint64_t nbytes = record.schema_end - before.schema_end;
    memcpy(to, &nbytes, sizeof(nbytes));
    memcpy(to + sizeof(nbytes), (const char *)layout->schemas.bytes.data + before.schema_end,
           nbytes);
    to += sizeof(nbytes) + nbytes;
    for (size_t i = before.pieces_end; i < record.pieces_end; i++) {
        const struct piece *piece = piece_at(&layout->pieces, i);
        piece_copy(piece, to);
        memset(to + piece->nbytes, 0, padded(piece->nbytes) - piece->nbytes);
        to += padded(piece->nbytes);
    }
    return to;
}

static void write_shards(const struct layout *layout, const struct bucketed *tables, size_t ntables,
                         int64_t nbuckets, struct map_output_writer *writer)
{
    const struct record *records = layout->records.data;
    struct record before = {0};
    size_t next = 0;
    for (int64_t bucket = 0; bucket <= nbuckets; bucket++) {
        map_output_mark(writer, rows_before(tables, ntables, bucket));
        for (; next < layout->records.count && records[next].bucket == bucket; next++) {
            writer->at = write_record(layout, before, records[next], writer->at);
            before = records[next];
        }
    }
}

dk_status shards_encode(const struct bucketed *tables, size_t ntables, int64_t nbuckets,
                        bool is_first, dk_value *out, dk_error *err)
{
    struct memory *memory = tables->table->memory;
    struct layout layout;
    struct map_output_writer writer;
    arena_init(&layout.arena, memory);
    writer_init(&layout.schemas, memory);
    pieces_init(&layout.pieces, memory);
    vector_init(&layout.records, memory, sizeof(struct record));
    struct unrepeated *rows = arena_calloc(&layout.arena, ntables * sizeof(*rows));
    dk_status status =
        rows ? describe_shards(&layout, tables, ntables, nbuckets, is_first, rows) : DK_ENOMEM;
    if (status == DK_OK)
        status = map_output_new(memory, 0, nbuckets, measure(&layout), &writer, out);
    if (status == DK_OK)
        write_shards(&layout, tables, ntables, nbuckets, &writer);
    for (size_t i = 0; rows && i < ntables; i++)
        dk_table_unref(rows[i].table);
    vector_deinit(&layout.records);
    pieces_deinit(&layout.pieces);
    writer_deinit(&layout.schemas);
    arena_deinit(&layout.arena);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- decoding ---- */

struct decoding {
    struct memory *memory;
    dk_value bytes;
    struct cursor cursor;
};

static void unref_bytes(void *block)
{
    dk_value_unref((dk_value){.kind = DK_KIND_BYTES, .as.block = block});
}

/* Buffers are used where they lie, unless their numbers are not aligned there. */
static dk_status next_buffer(void *self, uint64_t offset, uint64_t nbytes, struct buffer **out)
{
    struct decoding *decoding = self;
    const char *data = cursor_skip(&decoding->cursor, nbytes);
    (void)offset;
    if (!data || !cursor_skip(&decoding->cursor, padded(nbytes) - nbytes))
        return DK_EPARSE;
    if (nbytes && (uintptr_t)data % ALIGNMENT == 0)
        *out = buffer_wrap(decoding->memory, data, nbytes, unref_bytes,
                           dk_value_ref(decoding->bytes).as.block);
    else if ((*out = buffer_new(decoding->memory, nbytes)) && nbytes)
        memcpy((*out)->data, data, nbytes);
    return *out ? DK_OK : DK_ENOMEM;
}

/* `sources` has one more than `ncolumns`, for the index. */
static dk_status restore_repeats(const dk_table *table, struct cursor sources, uint32_t ncolumns,
                                 dk_table **out)
{
    size_t nbytes = ((size_t)ncolumns + 1) * sizeof(struct column *);
    struct column **columns = memory_alloc(table->memory, nbytes);
    dk_status status = columns ? DK_OK : DK_ENOMEM;
    for (uint32_t i = 0; i <= ncolumns && status == DK_OK; i++) {
        uint32_t source = cursor_u32(&sources);
        if (source < (uint32_t)table->ncolumns)
            columns[i] = table->columns[source];
        else if (i == ncolumns && source == OWN_INDEX)
            columns[i] = table->index;
        else
            status = DK_EPARSE;
    }
    if (status == DK_OK)
        status = table_new(table->memory, table->nrows, (int32_t)ncolumns, NULL, columns,
                           table->index_name, columns[ncolumns], false, out);
    memory_free(table->memory, columns, nbytes);
    return status;
}

static dk_status decode_record(struct decoding *decoding, dk_table **out)
{
    uint64_t nbytes = cursor_u64(&decoding->cursor);
    const char *bytes = cursor_skip(&decoding->cursor, nbytes);
    if (decoding->cursor.overrun)
        return DK_EPARSE;
    struct cursor schema = {bytes, bytes + nbytes, false};
    uint32_t ncolumns = cursor_u32(&schema);
    struct cursor sources = schema;
    dk_table *table = NULL;
    if (ncolumns > INT32_MAX || !cursor_skip(&schema, ((uint64_t)ncolumns + 1) * sizeof(uint32_t)))
        return DK_EPARSE;
    DK_TRY(table_get(decoding->memory, &schema, (struct buffer_source){next_buffer, decoding},
                     &table));
    dk_status status = table_check(table, NULL);
    if (status == DK_OK)
        status = restore_repeats(table, sources, ncolumns, out);
    dk_table_unref(table);
    return status;
}

dk_status shards_decode(dk_value bytes, struct vector *tables, dk_error *err)
{
    size_t nbytes = 0;
    const char *data = dk_value_data(bytes, &nbytes);
    struct decoding decoding = {tables->memory, bytes, {data, data + nbytes, false}};
    dk_status status = DK_OK;
    while (status == DK_OK && cursor_left(&decoding.cursor)) {
        dk_table *table = NULL;
        status = decode_record(&decoding, &table);
        dk_value value = dk_value_table(table);
        if (status == DK_OK && (status = vector_append(tables, &value, 1)) != DK_OK)
            dk_table_unref(table);
    }
    if (status == DK_EPARSE)
        return error_set(err, status, "a shard of a shuffle is damaged");
    return status == DK_OK ? DK_OK : error_nomem(err);
}
