/* Arrow files and streams as formats to write. */
#include <cdask/arrow.h>

#include "column/bits.h"
#include "column/dictionary.h"
#include "column/kernels/cast/category.h"
#include "column/logical/annotation.h"
#include "column/nested/annotation.h"
#include "io/arrow/flat.h"
#include "io/arrow/logical.h"
#include "io/arrow/nested.h"
#include "io/arrow/schema_message.h"
#include "compression/compress.h"
#include "io/parquet/pages.h"
#include "io/parquet/write_pandas.h"
#include "io/target.h"

#define MARK         "ARROW1\0"
#define MARK_NBYTES  8
#define BATCH_ROWS   (1 << 17)
#define BLOCK_NBYTES 24

/* ---- buffers ---- */

/* The body of a message, and where each of its buffers is. */
struct body {
    struct memory *memory;
    int32_t codec; /* enum parquet_codec */
    struct writer bytes;
    struct vector places; /* int64_t: the place and the length of each buffer */
    struct vector nodes;  /* int64_t: the rows and the missing ones of each column */
    struct parquet_buffer packed;
};

static void body_init(struct body *body, struct memory *memory, int32_t codec)
{
    *body = (struct body){.memory = memory, .codec = codec};
    writer_init(&body->bytes, memory);
    vector_init(&body->places, memory, sizeof(int64_t));
    vector_init(&body->nodes, memory, sizeof(int64_t));
}

static void body_deinit(struct body *body)
{
    writer_deinit(&body->bytes);
    vector_deinit(&body->places);
    vector_deinit(&body->nodes);
    parquet_buffer_free(&body->packed, body->memory);
}

static void put_pair(struct body *body, struct vector *pairs, int64_t first, int64_t second)
{
    int64_t pair[] = {first, second};
    if (vector_append(pairs, pair, 2) != DK_OK)
        body->bytes.failed = true;
}

static size_t pack(struct body *body, const void *bytes, size_t nbytes)
{
    size_t n = 0;
    enum compression format = body->codec == PARQUET_LZ4 ? COMPRESS_LZ4_FRAME : COMPRESS_ZSTD_1;
    size_t room = compress_bound(format, nbytes);
    if (parquet_buffer_reserve(&body->packed, body->memory, room) == DK_OK)
        n = compress_into(format, body->memory, bytes, nbytes, body->packed.data);
    if (!n)
        body->bytes.failed = true;
    return n;
}

/* What does not become smaller stays as it is, and so do codes, which may be changed later.
 * `*at` (NULL: not wanted) is where the bytes are then. */
static void put_buffer(struct body *body, const void *bytes, size_t nbytes, size_t *at)
{
    int64_t place = (int64_t)body->bytes.bytes.count;
    if (body->codec != PARQUET_PLAIN && nbytes) {
        size_t npacked = at ? 0 : pack(body, bytes, nbytes);
        bool is_packed = npacked && npacked < nbytes;
        writer_i64(&body->bytes, is_packed ? (int64_t)nbytes : -1);
        bytes = is_packed ? body->packed.data : bytes;
        nbytes = is_packed ? npacked : nbytes;
    }
    if (at)
        *at = body->bytes.bytes.count;
    if (nbytes)
        writer_put(&body->bytes, bytes, nbytes);
    put_pair(body, &body->places, place, (int64_t)body->bytes.bytes.count - place);
    while (body->bytes.bytes.count % 8 && !body->bytes.failed)
        writer_u8(&body->bytes, 0);
}

/* ---- columns ---- */

/* Which rows have a value; NaN is none. */
static void put_validity(struct body *body, const struct view *view, int64_t nmissing)
{
    size_t nbytes = (size_t)(view->nrows + 7) / 8;
    uint8_t *there = nmissing ? memory_calloc(body->memory, nbytes) : NULL;
    body->bytes.failed |= nmissing && !there;
    if (there)
        bits_mark_valid(there, view);
    put_buffer(body, there, there ? nbytes : 0, NULL);
    memory_free(body->memory, there, nbytes);
}

/* Offsets count from the first text. */
static void put_texts(struct body *body, const struct view *view)
{
    size_t nbytes = ((size_t)view->nrows + 1) * sizeof(int64_t);
    int64_t *offsets = memory_calloc(body->memory, nbytes);
    int64_t first = view->nrows ? view->offsets[0] : 0;
    body->bytes.failed |= !offsets;
    for (int64_t i = 0; offsets && view->nrows && i <= view->nrows; i++)
        offsets[i] = view->offsets[i] - first;
    size_t npool = offsets ? (size_t)offsets[view->nrows] : 0;
    if (offsets)
        put_buffer(body, offsets, nbytes, NULL);
    put_buffer(body, npool ? (const char *)view->data + first : NULL, npool, NULL);
    memory_free(body->memory, offsets, nbytes);
}

/* `values` are as Arrow lays them out; of texts they are not needed. `*at` as in put_buffer(). */
static void put_column(struct body *body, const struct view *view, const void *values, size_t *at)
{
    int64_t nmissing = view_count_missing(view);
    size_t nbytes = view->type == DK_BOOL ? (size_t)(view->nrows + 7) / 8
                                          : (size_t)view->nrows * type_nbytes(view->type);
    put_pair(body, &body->nodes, view->nrows, nmissing);
    put_validity(body, view, nmissing);
    if (view->type == DK_TEXT)
        put_texts(body, view);
    else
        put_buffer(body, values, nbytes, view->type == DK_CATEGORY ? at : NULL);
}

/* The same for values of a logical type that have `width` bytes in Arrow. */
static void put_converted(struct body *body, const struct view *view, const void *values,
                          size_t width)
{
    int64_t nmissing = view_count_missing(view);
    put_pair(body, &body->nodes, view->nrows, nmissing);
    put_validity(body, view, nmissing);
    put_buffer(body, values, (size_t)view->nrows * width, NULL);
}

/* An array that arrow_export_nested() has made, and those below it. */
static void put_nested(struct body *body, const struct ArrowArray *array)
{
    put_pair(body, &body->nodes, array->length, array->null_count);
    for (int64_t i = 0; i < array->n_buffers; i++)
        put_buffer(body, array->buffers[i], arrow_nested_buffer_nbytes(array, i), NULL);
    for (int64_t i = 0; i < array->n_children; i++)
        put_nested(body, array->children[i]);
}

/* ---- messages ---- */

static uint32_t put_numbers(struct writer *out, const struct vector *pairs)
{
    uint32_t place = flat_structs(out, (uint32_t)pairs->count / 2, 2 * sizeof(int64_t));
    if (!out->failed && pairs->count)
        memcpy((char *)out->bytes.data + place + 4, pairs->data, pairs->count * sizeof(int64_t));
    return place;
}

static uint32_t put_batch(struct writer *out, const struct body *body, int64_t nrows)
{
    static const uint8_t compression_sizes[] = {4};
    const uint8_t sizes[] = {8, 4, 4, body->codec == PARQUET_PLAIN ? 0 : 4};
    uint32_t places[4], codec[1];
    uint32_t table = flat_table(out, sizes, 4, places);
    flat_set_long(out, places[0], nrows);
    flat_refer(out, places[1], put_numbers(out, &body->nodes));
    flat_refer(out, places[2], put_numbers(out, &body->places));
    if (body->codec != PARQUET_PLAIN) {
        flat_refer(out, places[3], flat_table(out, compression_sizes, 1, codec));
        flat_set(out, codec[0], body->codec == PARQUET_ZSTD);
    }
    return table;
}

static void put_batch_message(struct writer *out, const struct body *body, int64_t nrows)
{
    uint32_t header = arrow_begin_message(out, MESSAGE_BATCH, (int64_t)body->bytes.bytes.count);
    flat_refer(out, header, put_batch(out, body, nrows));
    arrow_end_message(out);
}

static void put_dictionary_message(struct writer *out, const struct body *body, int64_t nwords,
                                   int32_t number, bool is_delta)
{
    static const uint8_t sizes[] = {8, 4, 4};
    uint32_t places[3];
    uint32_t header =
        arrow_begin_message(out, MESSAGE_DICTIONARY, (int64_t)body->bytes.bytes.count);
    flat_refer(out, header, flat_table(out, sizes, 3, places));
    flat_set_long(out, places[0], number);
    flat_set(out, places[2], is_delta);
    flat_refer(out, places[1], put_batch(out, body, nwords));
    arrow_end_message(out);
}

/* ---- rows on their way ---- */

static int32_t codec_of(const dk_file_options *options)
{
    const char *name = options->compression ? options->compression : "lz4";
    return strcmp(name, "lz4") == 0    ? PARQUET_LZ4
           : strcmp(name, "zstd") == 0 ? PARQUET_ZSTD
                                       : PARQUET_PLAIN;
}

/* Codes of a category in the bytes: its words may get other numbers in the file. */
struct codes {
    uint64_t column;
    uint64_t at;
    uint64_t nrows;
};

/* The notes of a batch: the lengths of its head and body, then its codes. */
static void add_batch(struct encoded *out, const struct body *body, const struct writer *head,
                      const struct vector *codes)
{
    uint64_t before = out->bytes.bytes.count + head->bytes.count;
    writer_u64(&out->notes, head->bytes.count);
    writer_u64(&out->notes, body->bytes.bytes.count);
    writer_u64(&out->notes, codes->count);
    for (size_t i = 0; i < codes->count; i++) {
        struct codes moved = ((const struct codes *)codes->data)[i];
        moved.at += before;
        writer_put(&out->notes, &moved, sizeof(moved));
    }
    writer_put(&out->bytes, head->bytes.data, head->bytes.count);
    if (body->bytes.bytes.count)
        writer_put(&out->bytes, body->bytes.bytes.data, body->bytes.bytes.count);
    out->bytes.failed |= head->failed || body->bytes.failed;
}

/* How many bytes the rows take at most, with what stands around them. */
static size_t measure_rows(const dk_table *rows)
{
    size_t nbytes = 0, nrows = (size_t)rows->nrows;
    for (int32_t i = 0; i < rows->ncolumns; i++)
        nbytes += (size_t)view_nbytes(&rows->columns[i]->view) + nrows / 8 + 64;
    return nbytes;
}

static dk_status encode_columns(const dk_table *rows, const struct ArrowArray *array,
                                const dk_file_options *options, struct encoded *out)
{
    struct body body;
    struct writer head;
    struct vector codes;
    dk_status status = DK_OK;
    body_init(&body, rows->memory, codec_of(options));
    writer_init(&head, rows->memory);
    vector_init(&codes, rows->memory, sizeof(struct codes));
    if (vector_reserve(&body.bytes.bytes, measure_rows(rows)) != DK_OK)
        body.bytes.failed = true;
    for (int64_t i = 0; i < array->n_children && status == DK_OK; i++) {
        const struct column *column = rows->columns[i];
        size_t at = 0, width = arrow_logical_width(column_logical_type(column));
        if (column_nested_name(column))
            put_nested(&body, array->children[i]);
        else if (width)
            put_converted(&body, &column->view, array->children[i]->buffers[1], width);
        else
            put_column(&body, &column->view, array->children[i]->buffers[1], &at);
        struct codes found = {(uint64_t)i, at, (uint64_t)rows->nrows};
        if (column->view.type == DK_CATEGORY)
            status = vector_append(&codes, &found, 1);
    }
    put_batch_message(&head, &body, rows->nrows);
    if (status == DK_OK)
        add_batch(out, &body, &head, &codes);
    vector_deinit(&codes);
    writer_deinit(&head);
    body_deinit(&body);
    return status;
}

static dk_status encode_batch(dk_table *table, int64_t first, int64_t nrows,
                              const dk_file_options *options, struct encoded *out, dk_error *err)
{
    struct ArrowSchema schema;
    struct ArrowArray array;
    dk_table *rows = NULL;
    if (table_window(table, first, nrows, &rows) != DK_OK)
        return error_nomem(err);
    dk_status status = DK_OK;
    for (int32_t i = 0; i < rows->ncolumns; i++) /* the schema has their offsets already */
        if (column_nested_name(rows->columns[i]) && arrow_nested_is_large(&rows->columns[i]->view))
            status = arrow_nested_export_error(DK_EOVERFLOW, err);
    if (status == DK_OK)
        status = dk_table_to_arrow(rows, &schema, &array, err);
    if (status == DK_OK) {
        status = encode_columns(rows, &array, options, out) == DK_OK ? DK_OK : error_nomem(err);
        array.release(&array);
        schema.release(&schema);
    }
    dk_table_unref(rows);
    return status;
}

static dk_status encode_rows(dk_table *rows, const dk_file_options *options, struct encoded *out,
                             dk_error *err)
{
    struct parquet_columns columns;
    int64_t most = options->group_rows ? options->group_rows : BATCH_ROWS;
    DK_TRY(parquet_columns_open(&columns, rows, out->nlevels, out->hints.nullables, err));
    dk_status status = DK_OK;
    if (codec_of(options) == PARQUET_PLAIN &&
        vector_reserve(&out->bytes.bytes, measure_rows(columns.table) + 4096) != DK_OK)
        status = error_nomem(err);
    for (int64_t first = 0; first < rows->nrows && status == DK_OK; first += most) {
        int64_t left = rows->nrows - first;
        status = encode_batch(columns.table, first, left < most ? left : most, options, out, err);
    }
    parquet_columns_close(&columns);
    return status;
}

/* ---- the file ---- */

/* A message in the file. */
struct block {
    int64_t begin;
    int64_t nhead;
    int64_t nbody;
};

/* Encoded rows that wait for the schema. */
struct held_part {
    dk_table *schema;
    char *data; /* their notes, then their bytes; it may be on disk */
    size_t notes_nbytes;
    size_t nbytes;
};

struct state {
    dk_table *like;     /* the schema, with the first categories that each column has had */
    struct vector held; /* struct held_part */
    bool has_schema;
    struct parquet_columns columns;
    struct arrow_field *fields;
    struct text pandas;
    struct word_set *words;     /* one a column; of categories: all words that are written */
    bool *is_begun;             /* one a column: some are, perhaps none */
    struct vector dictionaries; /* struct block */
    struct vector batches;
};

static void release_held(struct state *state)
{
    const struct held_part *parts = state->held.data;
    for (size_t i = 0; i < state->held.count; i++) {
        dk_table_unref(parts[i].schema);
        memory_free(state->held.memory, parts[i].data, parts[i].notes_nbytes + parts[i].nbytes);
    }
    state->held.count = 0;
}

static void free_state(struct target *target)
{
    struct state *state = target->state;
    size_t count = (size_t)state->columns.count;
    for (size_t i = 0; state->words && i < count; i++)
        word_set_deinit(&state->words[i]);
    memory_free(target->memory, state->words, count * sizeof(*state->words));
    memory_free(target->memory, state->fields, count * sizeof(*state->fields));
    memory_free(target->memory, state->is_begun, count * sizeof(*state->is_begun));
    vector_deinit(&state->dictionaries);
    vector_deinit(&state->batches);
    text_deinit(&state->pandas);
    parquet_columns_close(&state->columns);
    release_held(state);
    vector_deinit(&state->held);
    dk_table_unref(state->like);
    memory_free(target->memory, state, sizeof(*state));
}

static dk_status describe_columns(struct target *target, struct state *state, dk_table *like,
                                  dk_error *err)
{
    DK_TRY(parquet_columns_open(&state->columns, like, target->nlevels, target->nullables, err));
    size_t count = (size_t)state->columns.count;
    state->fields = memory_calloc(target->memory, count * sizeof(*state->fields));
    state->words = memory_calloc(target->memory, count * sizeof(*state->words));
    state->is_begun = memory_calloc(target->memory, count * sizeof(*state->is_begun));
    if (!state->fields || !state->words || !state->is_begun)
        return error_nomem(err);
    for (size_t i = 0; i < count; i++) {
        const struct view *view = &state->columns.views[i];
        word_set_init(&state->words[i], target->memory);
        state->fields[i] = (struct arrow_field){
            .name = state->columns.all[i].name,
            .type = state->columns.all[i].logical ? state->columns.all[i].logical : view->type,
            .nested = state->columns.all[i].nested,
            .values = view->dictionary ? category_type(&view->dictionary->view) : DK_TEXT,
            .is_ordered = view->dictionary && view->dictionary->is_ordered,
            .is_long = true};
    }
    parquet_describe(&state->pandas, 0, state->columns.nlevels, state->columns.all,
                     state->columns.count, NULL);
    return state->pandas.failed ? error_nomem(err) : DK_OK;
}

static dk_status new_state(struct target *target, dk_table *like, dk_error *err)
{
    struct state *state = memory_calloc(target->memory, sizeof(*state));
    if (!state)
        return error_nomem(err);
    target->state = state;
    text_init(&state->pandas, target->memory);
    vector_init(&state->dictionaries, target->memory, sizeof(struct block));
    vector_init(&state->batches, target->memory, sizeof(struct block));
    vector_init(&state->held, target->memory, sizeof(struct held_part));
    state->like = dk_table_ref(like);
    return DK_OK;
}

static dk_status write_schema(struct target *target, dk_error *err)
{
    struct state *state = target->state;
    struct writer schema;
    state->has_schema = true;
    DK_TRY(describe_columns(target, state, state->like, err));
    writer_init(&schema, target->memory);
    arrow_put_schema(&schema, state->fields, state->columns.count, state->pandas.data);
    dk_status status = schema.failed
                           ? error_nomem(err)
                           : target_write(target, schema.bytes.data, schema.bytes.count, err);
    writer_deinit(&schema);
    return status;
}

static dk_status begin_file(struct target *target, dk_error *err)
{
    return target_write(target, MARK, MARK_NBYTES, err);
}

/* ---- words ---- */

/* Puts the values that the words of a category stand for. */
static dk_status put_dictionary_values(struct body *body, const struct view *words)
{
    static const char *const name = "";
    struct ArrowSchema schema;
    struct ArrowArray array;
    struct column *values = NULL;
    dk_table *table = NULL;
    DK_TRY(category_read(body->memory, words, &values));
    dk_status status =
        table_new(body->memory, words->nrows, 1, &name, &values, NULL, NULL, false, &table);
    if (status == DK_OK)
        status = dk_table_to_arrow(table, &schema, &array, NULL);
    if (status == DK_OK) {
        const void *buffer = array.children[0]->buffers[1];
        if (values->view.type == DATE_TYPE)
            put_converted(body, &values->view, buffer, sizeof(int32_t));
        else
            put_column(body, &values->view, buffer, NULL);
        array.release(&array);
        schema.release(&schema);
    }
    dk_table_unref(table);
    column_unref(values);
    return status;
}

/* Those from `first` on; behind others, which stand in the file already, they are added. */
static dk_status write_words(struct target *target, int32_t column, int64_t first, dk_error *err)
{
    struct state *state = target->state;
    struct view all = vec_view(&state->words[column].words);
    struct view words = view_slice(&all, first, all.nrows - first);
    struct body body;
    struct writer head;
    body_init(&body, target->memory, PARQUET_PLAIN);
    writer_init(&head, target->memory);
    if (category_has_texts(&words))
        put_column(&body, &words, NULL, NULL);
    else if (put_dictionary_values(&body, &words) != DK_OK)
        body.bytes.failed = true;
    put_dictionary_message(&head, &body, words.nrows, column, state->is_begun[column]);
    struct block block = {target->nbytes, (int64_t)head.bytes.count,
                          (int64_t)body.bytes.bytes.count};
    dk_status status = head.failed || body.bytes.failed ? error_nomem(err) : DK_OK;
    if (status == DK_OK && vector_append(&state->dictionaries, &block, 1) != DK_OK)
        status = error_nomem(err);
    if (status == DK_OK)
        status = target_write(target, head.bytes.data, head.bytes.count, err);
    if (status == DK_OK)
        status = target_write(target, body.bytes.bytes.data, body.bytes.bytes.count, err);
    state->is_begun[column] = true;
    writer_deinit(&head);
    body_deinit(&body);
    return status;
}

/* Gives the words of a category their numbers in the file. */
static dk_status number_words(struct target *target, int32_t column, const struct view *words,
                              int32_t *numbers, dk_error *err)
{
    struct state *state = target->state;
    int64_t before = state->words[column].words.nrows;
    const struct arrow_field *field = &state->fields[column];
    if (words->nrows && category_type(words) != field->values)
        return error_set(err, DK_ETYPE,
                         "%s: the categories of column '%s' are %s in one partition and %s in "
                         "another: give it a dtype that lists them",
                         target->path, field->name, dk_type_name(field->values),
                         dk_type_name(category_type(words)));
    if (word_set_add(&state->words[column], words, numbers) != DK_OK)
        return error_nomem(err);
    if (state->is_begun[column] && before == state->words[column].words.nrows)
        return DK_OK;
    return write_words(target, column, before, err);
}

/* The numbers of all words of these rows, one list a column; NULL for columns of other types. */
static dk_status find_numbers(struct target *target, const struct parquet_columns *columns,
                              int32_t **numbers, dk_error *err)
{
    for (int32_t i = 0; i < columns->count; i++) {
        const struct view *view = &columns->views[i];
        if (view->type != DK_CATEGORY)
            continue;
        const struct view *words = &view->dictionary->view;
        numbers[i] = memory_alloc(target->memory, (size_t)words->nrows * sizeof(int32_t));
        if (!numbers[i])
            return error_nomem(err);
        DK_TRY(number_words(target, i, words, numbers[i], err));
    }
    return DK_OK;
}

/* ---- batches ---- */

/* Writes codes with the numbers that their words have in the file. */
static dk_status write_codes(struct target *target, const char *from, const struct codes *codes,
                             const int32_t *numbers, int64_t nwords, dk_error *err)
{
    size_t nbytes = codes->nrows * sizeof(int32_t);
    int32_t *to = memory_alloc(target->memory, nbytes);
    if (!to)
        return error_nomem(err);
    memcpy(to, from, nbytes);
    for (uint64_t i = 0; i < codes->nrows; i++)
        to[i] = to[i] >= 0 && to[i] < nwords ? numbers[to[i]] : 0;
    dk_status status = target_write(target, to, nbytes, err);
    memory_free(target->memory, to, nbytes);
    return status;
}

static dk_status write_batches(struct target *target, const struct encoded *rows,
                               const struct parquet_columns *columns, int32_t *const *numbers,
                               dk_error *err)
{
    struct state *state = target->state;
    const char *bytes = rows->bytes.bytes.data, *at = rows->notes.bytes.data;
    size_t nbytes = rows->bytes.bytes.count, written = 0;
    struct cursor notes = {at, at + rows->notes.bytes.count, false};
    int64_t begin = target->nbytes;
    while (cursor_left(&notes)) {
        struct block block = {.begin = begin, .nhead = cursor_i64(&notes)};
        block.nbody = cursor_i64(&notes); /* in this order */
        begin += block.nhead + block.nbody;
        if (vector_append(&state->batches, &block, 1) != DK_OK)
            return error_nomem(err);
        for (uint64_t ncodes = cursor_u64(&notes); ncodes && !notes.overrun; ncodes--) {
            struct codes codes;
            cursor_take(&notes, &codes, sizeof(codes));
            if (notes.overrun || codes.column >= (uint64_t)columns->count || codes.at < written ||
                codes.at > nbytes || codes.nrows > (nbytes - codes.at) / sizeof(int32_t) ||
                !numbers[codes.column])
                return error_set(err, DK_EPARSE, "rows for an Arrow file are damaged");
            DK_TRY(target_write(target, bytes + written, codes.at - written, err));
            DK_TRY(write_codes(target, bytes + codes.at, &codes, numbers[codes.column],
                               columns->views[codes.column].dictionary->view.nrows, err));
            written = codes.at + codes.nrows * sizeof(int32_t);
        }
    }
    return target_write(target, bytes + written, nbytes - written, err);
}

static dk_status write_rows(struct target *target, const struct encoded *rows, dk_error *err)
{
    struct parquet_columns columns;
    DK_TRY(parquet_columns_open(&columns, rows->schema, target->nlevels, NULL, err));
    size_t nbytes = (size_t)columns.count * sizeof(int32_t *);
    int32_t **numbers = memory_calloc(target->memory, nbytes);
    dk_status status = numbers ? find_numbers(target, &columns, numbers, err) : error_nomem(err);
    if (status == DK_OK && rows->bytes.bytes.count)
        status = write_batches(target, rows, &columns, numbers, err);
    for (int32_t i = 0; numbers && i < columns.count; i++) {
        if (numbers[i])
            memory_free(target->memory, numbers[i],
                        (size_t)columns.views[i].dictionary->view.nrows * sizeof(int32_t));
    }
    memory_free(target->memory, numbers, nbytes);
    parquet_columns_close(&columns);
    return status;
}

/* ---- waiting for the types of categories ---- */

/* A category without any values has no type yet. */
static bool is_untyped(const struct column *column)
{
    return column->view.type == DK_CATEGORY && !column->view.dictionary->view.nrows;
}

static bool has_empty_dictionary(const dk_table *table)
{
    for (int32_t i = 0; i < table->ncolumns; i++) {
        if (is_untyped(table->columns[i]))
            return true;
    }
    return false;
}

static dk_status learn_categories(struct state *state, const dk_table *schema)
{
    dk_table *like = state->like, *learned = NULL;
    size_t nbytes = (size_t)like->ncolumns * sizeof(struct column *);
    struct column **columns = memory_alloc(like->memory, nbytes);
    if (!columns)
        return DK_ENOMEM;
    for (int32_t i = 0; i < like->ncolumns; i++)
        columns[i] = (is_untyped(like->columns[i]) ? schema : like)->columns[i];
    dk_status status = table_new(like->memory, 0, like->ncolumns, (const char *const *)like->names,
                                 columns, NULL, NULL, like->is_series, &learned);
    memory_free(like->memory, columns, nbytes);
    DK_TRY(status);
    dk_table_unref(like);
    state->like = learned;
    return DK_OK;
}

static dk_status hold_part(struct state *state, const struct encoded *rows)
{
    struct held_part part = {rows->schema, NULL, rows->notes.bytes.count, rows->bytes.bytes.count};
    if (!part.notes_nbytes || !part.nbytes)
        return DK_OK;
    if (!(part.data = memory_alloc_bulk(state->held.memory, part.notes_nbytes + part.nbytes)))
        return DK_ENOMEM;
    memcpy(part.data, rows->notes.bytes.data, part.notes_nbytes);
    memcpy(part.data + part.notes_nbytes, rows->bytes.bytes.data, part.nbytes);
    if (vector_append(&state->held, &part, 1) != DK_OK) {
        memory_free(state->held.memory, part.data, part.notes_nbytes + part.nbytes);
        return DK_ENOMEM;
    }
    dk_table_ref(part.schema);
    return DK_OK;
}

/* Writes the schema, the first dictionaries, and the rows that have waited for them. */
static dk_status write_held(struct target *target, dk_error *err)
{
    struct state *state = target->state;
    const struct held_part *parts = state->held.data;
    DK_TRY(write_schema(target, err));
    DK_TRY(write_rows(target, &(struct encoded){.schema = state->like}, err));
    for (size_t i = 0; i < state->held.count; i++) {
        struct encoded rows = {
            .schema = parts[i].schema,
            .notes.bytes = {.data = parts[i].data, .count = parts[i].notes_nbytes},
            .bytes.bytes = {.data = parts[i].data + parts[i].notes_nbytes,
                            .count = parts[i].nbytes}};
        DK_TRY(write_rows(target, &rows, err));
    }
    release_held(state);
    return DK_OK;
}

/* The schema waits until each categorical column has had a category. */
static dk_status put_rows(struct target *target, const struct encoded *rows, dk_error *err)
{
    if (!target->state && !rows->nrows && has_empty_dictionary(rows->schema))
        return DK_OK;
    if (!target->state)
        DK_TRY(new_state(target, rows->schema, err));
    struct state *state = target->state;
    if (!state->has_schema) {
        if (state->like != rows->schema && learn_categories(state, rows->schema) != DK_OK)
            return error_nomem(err);
        if (has_empty_dictionary(state->like))
            return hold_part(state, rows) == DK_OK ? DK_OK : error_nomem(err);
        DK_TRY(write_held(target, err));
    }
    return write_rows(target, rows, err);
}

/* ---- the end ---- */

static dk_status end_stream(struct target *target, dk_error *err)
{
    static const uint32_t end[] = {UINT32_MAX, 0};
    if (!target->state)
        DK_TRY(new_state(target, target->schema, err));
    if (!((const struct state *)target->state)->has_schema)
        DK_TRY(write_held(target, err));
    return target_write(target, end, sizeof(end), err);
}

static uint32_t put_blocks(struct writer *out, const struct vector *blocks)
{
    uint32_t place = flat_structs(out, (uint32_t)blocks->count, BLOCK_NBYTES);
    const struct block *all = blocks->data;
    for (uint32_t i = 0; i < blocks->count; i++) {
        uint32_t at = place + 4 + i * BLOCK_NBYTES;
        flat_set_long(out, at, all[i].begin);
        flat_set(out, at + 8, (int32_t)all[i].nhead);
        flat_set_long(out, at + 16, all[i].nbody);
    }
    return place;
}

static dk_status end_file(struct target *target, dk_error *err)
{
    static const uint8_t sizes[] = {4, 4, 4, 4};
    uint32_t places[4];
    struct writer footer;
    DK_TRY(end_stream(target, err));
    const struct state *state = target->state;
    writer_init(&footer, target->memory);
    writer_u32(&footer, 0); /* where the table is */
    flat_refer(&footer, 0, flat_table(&footer, sizes, 4, places));
    flat_set(&footer, places[0], 4); /* version 5 */
    flat_refer(&footer, places[1],
               arrow_put_fields(&footer, state->fields, state->columns.count, state->pandas.data));
    flat_refer(&footer, places[2], put_blocks(&footer, &state->dictionaries));
    flat_refer(&footer, places[3], put_blocks(&footer, &state->batches));
    writer_u32(&footer, (uint32_t)footer.bytes.count);
    writer_put(&footer, "ARROW1", 6);
    dk_status status = footer.failed
                           ? error_nomem(err)
                           : target_write(target, footer.bytes.data, footer.bytes.count, err);
    writer_deinit(&footer);
    return status;
}

static dk_status check_options(const dk_file_options *options, dk_error *err)
{
    static const char *const known[] = {"lz4", "zstd", "none", "uncompressed"};
    for (size_t i = 0; i < 4; i++) {
        if (!options->compression || strcmp(options->compression, known[i]) == 0)
            return DK_OK;
    }
    return error_set(err, DK_EINVAL,
                     "unknown compression '%s' for Arrow files: expected lz4, zstd or none",
                     options->compression);
}

const struct target_type arrow_target = {
    .name = "arrow",
    .endings = {".arrow", ".feather", ".ipc", ".ftr"},
    .keeps_categories = true,
    .index_position = INDEX_LAST,
    .encode = encode_rows,
    .begin = begin_file,
    .put = put_rows,
    .end = end_file,
    .check = check_options,
    .free_state = free_state,
};

const struct target_type arrow_stream_target = {
    .name = "arrows",
    .endings = {".arrows"},
    .keeps_categories = true,
    .index_position = INDEX_LAST,
    .encode = encode_rows,
    .put = put_rows,
    .end = end_stream,
    .check = check_options,
    .free_state = free_state,
};
