#include "io/target.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/plain.h"
#include "column/kernels/category.h"
#include "io/parquet/codecs.h"
#include "io/parquet/compress.h"

static const struct target_type *const types[] = {
    &csv_target, &tsv_target, &json_target, &parquet_target, &arrow_target, &arrow_stream_target};

#define NTYPES (sizeof(types) / sizeof(*types))

/* ---- names ---- */

/* Other systems write .CSV. */
static bool ends_with(const char *path, size_t length, const char *end)
{
    size_t nend = strlen(end);
    return length >= nend && plain_same_n(path + length - nend, nend, end);
}

/* How texts are compressed; PARQUET_PLAIN: not at all. */
static int32_t codec_of(const char *path, const dk_file_options *options)
{
    const char *name = options->compression;
    size_t length = strlen(path);
    if (name && strcmp(name, "infer") != 0)
        return strcmp(name, "gzip") == 0   ? PARQUET_GZIP
               : strcmp(name, "zstd") == 0 ? PARQUET_ZSTD
                                           : PARQUET_PLAIN;
    if (ends_with(path, length, ".gz"))
        return PARQUET_GZIP;
    return ends_with(path, length, ".zst") ? PARQUET_ZSTD : PARQUET_PLAIN;
}

/* The length of a path without what it says of compression. */
static size_t measure_name(const char *path)
{
    static const char *const packed[] = {".gz", ".zst"};
    size_t length = strlen(path);
    for (size_t i = 0; i < sizeof(packed) / sizeof(*packed); i++) {
        if (ends_with(path, length, packed[i]))
            return length - strlen(packed[i]);
    }
    return length;
}

static const struct target_type *find_by_ending(const char *path)
{
    size_t length = measure_name(path);
    for (size_t i = 0; i < NTYPES; i++) {
        for (size_t j = 0; j < 4 && types[i]->endings[j]; j++) {
            if (ends_with(path, length, types[i]->endings[j]) &&
                (types[i]->is_text || length == strlen(path)))
                return types[i];
        }
    }
    return NULL;
}

static const struct target_type *find_by_name(const char *name)
{
    for (size_t i = 0; i < NTYPES; i++) {
        if (strcmp(types[i]->name, name) == 0)
            return types[i];
    }
    return NULL;
}

static dk_status check_compression(const struct target_type *type, const dk_file_options *options,
                                   dk_error *err)
{
    static const char *const known[] = {"infer", "gzip", "zstd", "none"};
    const char *name = options->compression;
    for (size_t i = 0; name && type->is_text && i < 4; i++) {
        if (strcmp(name, known[i]) == 0)
            return DK_OK;
    }
    if (!name || !type->is_text)
        return DK_OK;
    return error_set(err, DK_EINVAL, "no compression '%s' for %s: there are gzip, zstd and none",
                     name, type->name);
}

dk_status target_find(const char *path, const dk_file_options *options,
                      const struct target_type **out, dk_error *err)
{
    const struct target_type *type =
        options->format ? find_by_name(options->format) : find_by_ending(path);
    if (!type && options->format)
        return error_set(err, DK_EINVAL,
                         "no format '%s': there are csv, tsv, json, parquet, arrow and arrows",
                         options->format);
    if (!type)
        return error_set(
            err, DK_EINVAL,
            "%s: the name says no format: let it end in .csv, .tsv, .json, .parquet, .arrow, "
            ".feather or .arrows, or name one",
            path);
    if (options->group_rows < 0)
        return error_set(err, DK_EINVAL, "group_rows cannot be negative");
    *out = type;
    DK_TRY(check_compression(type, options, err));
    return type->check ? type->check(options, err) : DK_OK;
}

/* ---- rows ---- */

void encoded_deinit(struct encoded *encoded)
{
    dk_table_unref(encoded->schema);
    writer_deinit(&encoded->notes);
    writer_deinit(&encoded->bytes);
}

/* Parts of a text become compressed files one behind the other, which readers take for one. */
#define PART_NBYTES ((size_t)1 << 28)

static dk_status compress_text(struct memory *memory, int32_t codec, struct writer *bytes)
{
    struct writer packed;
    dk_status status = DK_OK;
    writer_init(&packed, memory);
    for (size_t at = 0; at < bytes->bytes.count && status == DK_OK; at += PART_NBYTES) {
        size_t left = bytes->bytes.count - at;
        status = parquet_compress_onto(codec, (const char *)bytes->bytes.data + at,
                                       left < PART_NBYTES ? left : PART_NBYTES, &packed);
    }
    writer_deinit(bytes);
    *bytes = packed;
    return status;
}

dk_status target_encode(const struct target_type *type, const char *path, dk_table *rows,
                        const dk_file_options *options, struct encoded *out, dk_error *err)
{
    struct memory *memory = rows->memory;
    dk_table *shown = NULL, *plain = NULL;
    *out = (struct encoded){.nrows = rows->nrows};
    writer_init(&out->notes, memory);
    writer_init(&out->bytes, memory);
    dk_status status = options->no_index ? table_relabel(rows, 0, NULL, NULL, &shown) : DK_OK;
    if (status == DK_OK && type->keeps_categories)
        plain = dk_table_ref(shown ? shown : rows);
    else if (status == DK_OK)
        status = category_plain_table(shown ? shown : rows, &plain);
    if (status == DK_OK)
        status = table_window(plain, 0, 0, &out->schema);
    if (status != DK_OK)
        status = error_nomem(err);
    if (status == DK_OK)
        status = type->encode(plain, options, out, err);
    if (status == DK_OK && type->is_text && codec_of(path, options) != PARQUET_PLAIN &&
        compress_text(memory, codec_of(path, options), &out->bytes) != DK_OK)
        status = error_nomem(err);
    if (status == DK_OK && (out->notes.failed || out->bytes.failed))
        status = error_nomem(err);
    dk_table_unref(plain);
    dk_table_unref(shown);
    if (status != DK_OK)
        encoded_deinit(out);
    return status;
}

/* ---- files ---- */

dk_status target_open(struct target *target, struct memory *memory, const struct target_type *type,
                      const char *path, const dk_file_options *options, dk_error *err)
{
    *target =
        (struct target){.type = type, .memory = memory, .options = options, .path = path, .fd = -1};
    vector_init(&target->notes, memory, 1);
    text_init(&target->beside, memory);
    text_printf(&target->beside, "%s.%d-%llx.part", path, (int)getpid(),
                (unsigned long long)memory_serial(memory));
    dk_status status = target->beside.failed ? error_nomem(err) : DK_OK;
    if (status == DK_OK)
        target->fd = open(target->beside.data, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
    if (status == DK_OK && target->fd < 0)
        status = error_errno(err, errno, path);
    if (status != DK_OK)
        text_deinit(&target->beside);
    return status;
}

dk_status target_write(struct target *target, const void *bytes, size_t nbytes, dk_error *err)
{
    const char *at = bytes;
    target->nbytes += (int64_t)nbytes;
    while (nbytes) {
        ssize_t n = write(target->fd, at, nbytes);
        if (n < 0 && errno == EINTR)
            continue;
        if (n < 0)
            return error_errno(err, errno, target->path);
        at += n;
        nbytes -= (size_t)n;
    }
    return DK_OK;
}

dk_status target_write_text(struct target *target, const char *text, size_t nbytes, dk_error *err)
{
    struct writer bytes;
    int32_t codec = codec_of(target->path, target->options);
    writer_init(&bytes, target->memory);
    writer_put(&bytes, text, nbytes);
    dk_status status = bytes.failed ? DK_ENOMEM : DK_OK;
    if (status == DK_OK && codec != PARQUET_PLAIN)
        status = compress_text(target->memory, codec, &bytes);
    status = status == DK_OK ? target_write(target, bytes.bytes.data, bytes.bytes.count, err)
                             : error_nomem(err);
    writer_deinit(&bytes);
    return status;
}

/* All rows of a file have the same columns. */
static dk_status check_schema(const struct target *target, const dk_table *other, dk_error *err)
{
    const dk_table *schema = target->schema;
    if (schema->ncolumns != other->ncolumns || !schema->index != !other->index)
        return error_set(err, DK_ETYPE, "%s: partitions have %d columns, and %d", target->path,
                         (int)schema->ncolumns, (int)other->ncolumns);
    for (int32_t i = 0; i < schema->ncolumns; i++) {
        dk_type type = schema->columns[i]->view.type, found = other->columns[i]->view.type;
        if (type != found)
            return error_set(err, DK_ETYPE,
                             "%s: column '%s' has %s in one partition and %s in another: change it "
                             "by astype()",
                             target->path, schema->names[i] ? schema->names[i] : "0",
                             dk_type_name(type), dk_type_name(found));
    }
    return DK_OK;
}

dk_status target_put(struct target *target, const struct encoded *rows, dk_error *err)
{
    const struct target_type *type = target->type;
    if (!target->schema) {
        target->schema = dk_table_ref(rows->schema);
        if (type->begin)
            DK_TRY(type->begin(target, err));
    } else {
        DK_TRY(check_schema(target, rows->schema, err));
    }
    target->nrows += rows->nrows;
    if (type->put)
        return type->put(target, rows, err);
    return target_write(target, rows->bytes.bytes.data, rows->bytes.bytes.count, err);
}

dk_status target_close(struct target *target, dk_status status, dk_error *err)
{
    const char *beside = target->beside.data;
    if (status == DK_OK && target->schema && target->type->end)
        status = target->type->end(target, err);
    if (target->type->free_state && target->state)
        target->type->free_state(target);
    if (close(target->fd) != 0 && status == DK_OK)
        status = error_errno(err, errno, target->path);
    if (status == DK_OK && rename(beside, target->path) < 0)
        status = error_errno(err, errno, target->path);
    if (status != DK_OK)
        unlink(beside);
    dk_table_unref(target->schema);
    vector_deinit(&target->notes);
    text_deinit(&target->beside);
    return status;
}

/* Rows that are encoded at a time: their bytes go into the file while caches have them, and those
 * of the next ones are put where they were. */
#define PART_ROWS ((int64_t)1 << 17)

/* Parts are made of whole groups. */
static int64_t rows_of_part(const dk_file_options *options)
{
    int64_t group = options->group_rows;
    return !group ? PART_ROWS : group < PART_ROWS ? PART_ROWS / group * group : group;
}

/* All parts have labels, or none has. Where rows are simply numbered, texts show the numbers, and
 * other formats note only how many there are. */
static dk_status cut_part(const struct target *target, dk_table *table, int64_t first,
                          int64_t nrows, dk_table **out)
{
    if (table->index || !target->type->is_text || target->options->no_index)
        return table_window(table, first, nrows, out);
    dk_table *part = NULL;
    struct column *numbers = column_range(table->memory, first, nrows);
    dk_status status = numbers ? table_window(table, first, nrows, &part) : DK_ENOMEM;
    if (status == DK_OK)
        status = table_relabel(part, 0, NULL, numbers, out);
    dk_table_unref(part);
    column_unref(numbers);
    return status;
}

static dk_status put_part(struct target *target, dk_table *table, int64_t first, int64_t most,
                          dk_error *err)
{
    dk_table *part = NULL;
    struct encoded encoded;
    int64_t left = table->nrows - first;
    if (cut_part(target, table, first, left < most ? left : most, &part) != DK_OK)
        return error_nomem(err);
    dk_status status =
        target_encode(target->type, target->path, part, target->options, &encoded, err);
    dk_table_unref(part);
    DK_TRY(status);
    status = target_put(target, &encoded, err);
    encoded_deinit(&encoded);
    return status;
}

dk_status target_write_table(dk_table *table, const char *path, const char *nullables,
                             const dk_file_options *options, dk_error *err)
{
    static const dk_file_options defaults;
    const struct target_type *type = NULL;
    struct target target;
    options = options ? options : &defaults;
    DK_TRY(target_find(path, options, &type, err));
    DK_TRY(target_open(&target, table->memory, type, path, options, err));
    target.nullables = nullables;
    dk_status status = DK_OK;
    int64_t first = 0, most = rows_of_part(options);
    do
        status = put_part(&target, table, first, most, err);
    while (status == DK_OK && (first += most) < table->nrows);
    return target_close(&target, status, err);
}
