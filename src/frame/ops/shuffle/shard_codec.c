#include "frame/ops/shuffle/shard_codec.h"

#include "column/parallel_tables.h"
#include "column/table_codec.h"
#include "graph/shards.h"
#include "graph/value.h"

#define ALIGNMENT ((size_t)8)
/* Keys come first, and only they are looked for among the other columns. */
#define KEYS_COMPARED 8
/* The source of an index that is no other column. */
#define OWN_INDEX UINT32_MAX
/* Dictionaries stay in every shard, which saves reducers a request, if they are smaller than this,
 * or if their copies add less than this fraction to the rows. */
#define SHARED_NBYTES_MIN 1024
#define COPIES_FRACTION   4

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
    return table_new_indexed(table->memory, table->nrows, (int32_t)count, NULL, columns,
                             table->index_fields, source < count ? NULL : index, false,
                             &out->table);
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
    struct vector records;      /* of struct record */
    struct shard_header header; /* as at home; without tables: there is none */
    size_t nshards;             /* that are not left empty */
};

static dk_status describe_rows(struct layout *layout, const struct unrepeated *rows, int64_t from,
                               int64_t to, int64_t bucket)
{
    static const char zeros[ALIGNMENT];
    struct writer *schemas = &layout->schemas;
    dk_table *window = NULL;
    DK_TRY(table_window(rows->table, from, to - from, &window));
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

static size_t measure(const struct layout *layout)
{
    size_t nbytes = layout->records.count * sizeof(uint64_t) + layout->schemas.bytes.count;
    for (size_t i = 0; i < layout->pieces.list.count; i++)
        nbytes += padded(piece_at(&layout->pieces, i)->nbytes);
    return nbytes;
}

static int64_t rows_in(const struct bucketed *tables, size_t ntables, int64_t bucket)
{
    return rows_before(tables, ntables, bucket + 1) - rows_before(tables, ntables, bucket);
}

/* Counts the shards. The home is the smallest, as other reducers fetch its rows, too. */
static void choose_home(struct layout *layout, const struct bucketed *tables, size_t ntables,
                        int64_t nbuckets, bool keeps_empty)
{
    int64_t fewest = INT64_MAX;
    for (int64_t bucket = 0; bucket < nbuckets; bucket++) {
        int64_t nrows = rows_in(tables, ntables, bucket);
        if (!nrows && !keeps_empty)
            continue;
        layout->nshards++;
        if (nrows < fewest) {
            fewest = nrows;
            layout->header.home = bucket;
        }
    }
}

static bool shares_dictionaries(const struct bucketed *tables, size_t ntables, size_t nshards)
{
    int64_t nbytes = 0, all_nbytes = 0;
    for (size_t i = 0; i < ntables; i++)
        nbytes += dictionaries_nbytes(tables[i].table);
    if (nbytes < SHARED_NBYTES_MIN || nshards < 2)
        return false;
    for (size_t i = 0; i < ntables; i++)
        all_nbytes += dk_table_nbytes(tables[i].table);
    return nbytes * (int64_t)(nshards - 1) > all_nbytes / COPIES_FRACTION;
}

/* They become the first records, and `rows` keep only their codes. */
static dk_status describe_dictionaries(struct layout *layout, const struct bucketed *tables,
                                       size_t ntables, const struct unrepeated *rows)
{
    struct shard_header *header = &layout->header;
    for (size_t i = 0; i < ntables; i++) {
        header->token = dictionaries_token(header->token, tables[i].table);
        DK_TRY(describe_rows(layout, &rows[i], 0, 0, header->home));
        DK_TRY(dictionaries_detach(rows[i].table));
    }
    header->ntables = ntables;
    header->nbytes = measure(layout);
    return DK_OK;
}

/* `rows` has room for each table. */
static dk_status describe_shards(struct layout *layout, const struct bucketed *tables,
                                 size_t ntables, int64_t nbuckets, bool keeps_empty,
                                 struct unrepeated *rows)
{
    for (size_t i = 0; i < ntables; i++)
        DK_TRY(drop_repeats(&layout->arena, tables[i].table, &rows[i]));
    choose_home(layout, tables, ntables, nbuckets, keeps_empty);
    if (shares_dictionaries(tables, ntables, layout->nshards))
        DK_TRY(describe_dictionaries(layout, tables, ntables, rows));
    for (int64_t bucket = 0; bucket < nbuckets; bucket++) {
        bool has_rows = rows_in(tables, ntables, bucket) > 0;
        for (size_t i = 0; i < ntables && (has_rows || keeps_empty); i++)
            DK_TRY(describe_rows(layout, &rows[i], tables[i].starts[bucket],
                                 tables[i].starts[bucket + 1], bucket));
    }
    return DK_OK;
}

/* Returns the end of what it has written. */
static char *write_record(const struct layout *layout, size_t number, char *to)
{
    const struct record *records = layout->records.data;
    struct record record = records[number],
                  before = number ? records[number - 1] : (struct record){0};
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

static char *write_header(const struct layout *layout, int64_t bucket, char *to)
{
    struct shard_header header = layout->header;
    if (bucket != header.home)
        header.nbytes = 0;
    memcpy(to, &header, sizeof(header));
    to += sizeof(header);
    for (size_t i = 0; header.nbytes && i < header.ntables; i++)
        to = write_record(layout, i, to);
    return to;
}

static void write_shards(const struct layout *layout, const struct bucketed *tables, size_t ntables,
                         int64_t nbuckets, struct map_output_writer *writer)
{
    const struct record *records = layout->records.data;
    size_t next = layout->header.ntables, count = layout->records.count;
    for (int64_t bucket = 0; bucket <= nbuckets; bucket++) {
        map_output_mark(writer, rows_before(tables, ntables, bucket));
        if (layout->header.ntables && next < count && records[next].bucket == bucket)
            writer->at = write_header(layout, bucket, writer->at);
        for (; next < count && records[next].bucket == bucket; next++)
            writer->at = write_record(layout, next, writer->at);
    }
}

dk_status shards_encode_with(const struct bucketed *tables, size_t ntables, int64_t nbuckets,
                             bool is_first, dk_value last, dk_value *out, dk_error *err)
{
    size_t last_nbytes = 0;
    const char *last_data = last.kind == DK_KIND_BYTES ? dk_value_data(last, &last_nbytes) : NULL;
    struct memory *memory = tables->table->memory;
    struct layout layout = {.header = {.mark = SHARD_HEADER_MARK}};
    struct map_output_writer writer;
    bool keeps_empty = is_first;
    for (size_t i = 0; i < ntables; i++)
        keeps_empty |= table_has_categories(tables[i].table);
    arena_init(&layout.arena, memory);
    writer_init(&layout.schemas, memory);
    pieces_init(&layout.pieces, memory);
    vector_init(&layout.records, memory, sizeof(struct record));
    struct unrepeated *rows = arena_calloc(&layout.arena, ntables * sizeof(*rows));
    dk_status status =
        rows ? describe_shards(&layout, tables, ntables, nbuckets, keeps_empty, rows) : DK_ENOMEM;
    size_t headers_nbytes = layout.header.ntables ? layout.nshards * sizeof(layout.header) : 0;
    if (status == DK_OK)
        status = map_output_new(memory, 0, nbuckets + (last_data != NULL),
                                headers_nbytes + measure(&layout) + last_nbytes, &writer, out);
    if (status == DK_OK)
        write_shards(&layout, tables, ntables, nbuckets, &writer);
    if (status == DK_OK && last_data) {
        memcpy(writer.at, last_data, last_nbytes);
        writer.at += last_nbytes;
        map_output_mark(&writer, rows_before(tables, ntables, nbuckets));
    }
    for (size_t i = 0; rows && i < ntables; i++)
        dk_table_unref(rows[i].table);
    vector_deinit(&layout.records);
    pieces_deinit(&layout.pieces);
    writer_deinit(&layout.schemas);
    arena_deinit(&layout.arena);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status shards_encode(const struct bucketed *tables, size_t ntables, int64_t nbuckets,
                        bool is_first, dk_value *out, dk_error *err)
{
    return shards_encode_with(tables, ntables, nbuckets, is_first, dk_value_null(), out, err);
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
        status = table_new_indexed(table->memory, table->nrows, (int32_t)ncolumns, NULL, columns,
                                   table->index_fields, columns[ncolumns], false, out);
    memory_free(table->memory, columns, nbytes);
    return status;
}

/* `dictionaries` is NULL if the table has its own. */
static dk_status decode_record(struct decoding *decoding, const dk_table *dictionaries,
                               dk_table **out)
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
    dk_status status = dictionaries ? DK_OK : table_check(table, NULL);
    if (status == DK_OK)
        status = restore_repeats(table, sources, ncolumns, out);
    dk_table_unref(table);
    if (status != DK_OK || !dictionaries)
        return status;
    status = dictionaries_attach(*out, dictionaries);
    if (status == DK_OK)
        status = table_check(*out, NULL);
    if (status != DK_OK)
        dk_table_unref(*out);
    return status;
}

static struct decoding decoding_of(struct memory *memory, dk_value bytes)
{
    size_t nbytes = 0;
    const char *data = dk_value_data(bytes, &nbytes);
    return (struct decoding){memory, bytes, {data, data + nbytes, false}};
}

static dk_status explain_failure(dk_status status, dk_error *err)
{
    if (status == DK_EPARSE)
        return error_set(err, status, "a shard of a shuffle is damaged");
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status append_record(struct decoding *decoding, const dk_table *dictionaries,
                               struct vector *tables, dk_error *err)
{
    dk_table *table = NULL;
    DK_TRY(explain_failure(decode_record(decoding, dictionaries, &table), err));
    dk_value value = dk_value_table(table);
    if (vector_append(tables, &value, 1) == DK_OK)
        return DK_OK;
    dk_table_unref(table);
    return error_nomem(err);
}

/* ---- shared dictionaries ---- */

/* A table without rows. Those of one home follow each other. */
struct known_table {
    struct token token;
    dk_table *table;
};

void shard_decoder_init(struct shard_decoder *decoder, struct memory *memory)
{
    *decoder = (struct shard_decoder){.fetch = NULL};
    vector_init(&decoder->known, memory, sizeof(struct known_table));
}

void shard_decoder_deinit(struct shard_decoder *decoder)
{
    for (size_t i = 0; i < decoder->known.count; i++)
        dk_table_unref(((struct known_table *)decoder->known.data)[i].table);
    vector_deinit(&decoder->known);
}

/* The position of the first table with that token, or the number of all. */
static size_t find_known(const struct shard_decoder *decoder, struct token token)
{
    const struct known_table *known = decoder->known.data;
    size_t i = 0;
    while (i < decoder->known.count && !token_equal(known[i].token, token))
        i++;
    return i;
}

/* `home` stands after `header`. */
static dk_status read_dictionaries(struct shard_decoder *decoder, struct decoding home,
                                   const struct shard_header *header)
{
    for (uint64_t i = 0; i < header->ntables; i++) {
        struct known_table known = {.token = header->token};
        DK_TRY(decode_record(&home, NULL, &known.table));
        if (vector_append(&decoder->known, &known, 1) != DK_OK) {
            dk_table_unref(known.table);
            return DK_ENOMEM;
        }
    }
    return DK_OK;
}

static dk_status fetch_dictionaries(struct shard_decoder *decoder,
                                    const struct shard_header *wanted, dk_error *err)
{
    struct shard_header header;
    dk_value bytes = dk_value_null();
    if (!decoder->fetch)
        return explain_failure(DK_EPARSE, err);
    DK_TRY(decoder->fetch(decoder->self, wanted, &bytes, err));
    struct decoding home = decoding_of(decoder->known.memory, bytes);
    dk_status status = shard_header_read(&home.cursor, &header)
                           ? read_dictionaries(decoder, home, &header)
                           : DK_EPARSE;
    dk_value_unref(bytes);
    return explain_failure(status, err);
}

/* Appends the tables of the shard that begins with `header`. */
static dk_status append_shard(struct shard_decoder *decoder, struct decoding *decoding,
                              const struct shard_header *header, struct vector *tables,
                              dk_error *err)
{
    size_t first = find_known(decoder, header->token);
    if (first == decoder->known.count)
        DK_TRY(header->nbytes ? explain_failure(read_dictionaries(decoder, *decoding, header), err)
                              : fetch_dictionaries(decoder, header, err));
    if (!cursor_skip(&decoding->cursor, header->nbytes) ||
        header->ntables > decoder->known.count - first)
        return explain_failure(DK_EPARSE, err);
    const struct known_table *known = decoder->known.data;
    for (size_t i = 0; i < header->ntables; i++)
        DK_TRY(append_record(decoding, known[first + i].table, tables, err));
    return DK_OK;
}

dk_status shards_decode(struct shard_decoder *decoder, dk_value bytes, struct vector *tables,
                        dk_error *err)
{
    struct decoding decoding = decoding_of(tables->memory, bytes);
    struct shard_header header;
    while (cursor_left(&decoding.cursor))
        DK_TRY(shard_header_read(&decoding.cursor, &header)
                   ? append_shard(decoder, &decoding, &header, tables, err)
                   : append_record(&decoding, NULL, tables, err));
    return DK_OK;
}
