/* A Parquet file of our own, some bytes of which are others. Each three bytes of the input are a
 * place, from either end, and what stands there; the first one chooses how the file is written. An
 * input that begins as Parquet files do is one, such as other writers make. Any rows or any error
 * may come of it. The input also changes a footer entry for Hive keys, and is a folder's value. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "column/logical/annotation.h"
#include "column/table.h"
#include "column/nullable.h"
#include "io/parquet.h"
#include "io/parquet/dataset.h"
#include "io/parquet/export_schema.h"
#include "io/parquet/hive.h"
#include "nested_seed.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

#define NCOLUMNS 6
#define NROWS    40
#define FILE_MAX 16384
#define ROWS_MAX 100000 /* a damaged file may say that it has any number */

static dk_status make_column(struct memory *memory, dk_type type, struct column **out)
{
    static const char *const words[] = {"", "a", "longer than sixteen bytes", "\xc3\xa4"};
    struct vec vec;
    dk_status status = DK_OK;
    vec_init(&vec, memory, type);
    if (type != DK_TEXT)
        status = vec_reset(&vec, NROWS);
    for (int64_t i = 0; i < NROWS && status == DK_OK; i++) {
        if (type == DK_TEXT)
            status = i % 7 ? vec_append_text(&vec, words[i % 4], strlen(words[i % 4]))
                           : vec_append_null(&vec);
        else if (type == DK_BOOL)
            ((uint8_t *)vec.data)[i] = i % 3 == 0;
        else
            ((int64_t *)vec.data)[i] = i * 1000;
        if (type != DK_TEXT && i % 5 == 0)
            vec_set_null(&vec, i);
    }
    if (status == DK_OK)
        status = vec_freeze(&vec, out);
    vec_deinit(&vec);
    return status;
}

static dk_status write_seed(struct memory *memory, uint8_t choice, const char *path)
{
    static const char *const names[NCOLUMNS] = {"i", "t", "b", "s", "f", "u"};
    static const dk_type types[NCOLUMNS] = {DK_INT64, DK_TIMESTAMP, DK_BOOL,
                                            DK_TEXT,  DK_FLOAT64,   DK_UINT64};
    static const char *const codecs[] = {"none", "snappy", "gzip", "zstd", "lz4"};
    struct column *columns[NCOLUMNS] = {NULL};
    dk_table *table = NULL;
    dk_status status = DK_OK;
    for (int i = 0; i < NCOLUMNS && status == DK_OK; i++)
        status = make_column(memory, types[i], &columns[i]);
    if (status == DK_OK && choice & 64)
        status = column_annotate(&columns[0], decimal_type(15, 2, false));
    if (status == DK_OK && choice & 64)
        status =
            column_annotate(&columns[3], choice & 1 ? decimal_type(38, 2, false) : BINARY_TYPE);
    if (status == DK_OK && choice & 32)
        status = make_nested(&columns[1]);
    if (status == DK_OK)
        status = table_new(memory, NROWS, NCOLUMNS, names, columns, NULL, NULL, false, &table);
    dk_to_parquet_options options = {.compression = codecs[choice % 5],
                                     .row_group_size = choice & 64 ? 15 : 0};
    if (status == DK_OK)
        status = parquet_write(table, path, NULL, &options, NULL);
    dk_table_unref(table);
    for (int i = 0; i < NCOLUMNS; i++)
        column_unref(columns[i]);
    return status;
}

/* A file in memory. Returns its descriptor. */
static int make_file(const void *bytes, size_t nbytes)
{
    int fd = memfd_create("fuzz", MFD_CLOEXEC);
    if (fd >= 0 && write(fd, bytes, nbytes) != (ssize_t)nbytes)
        abort();
    return fd;
}

/* Our file with its damage. */
static int damage(const char *path, const uint8_t *changes, size_t nchanges)
{
    static char file[FILE_MAX];
    FILE *in = fopen(path, "rb");
    size_t nbytes = in ? fread(file, 1, sizeof(file), in) : 0;
    if (in)
        fclose(in);
    for (size_t i = 0; i + 3 <= nchanges && nbytes; i += 3) {
        size_t place = ((size_t)changes[i] << 8 | changes[i + 1]) % nbytes;
        file[changes[i] & 128 ? nbytes - 1 - place % 4096 % nbytes : place] = (char)changes[i + 2];
    }
    return make_file(file, nbytes);
}

/* What a filter and the least and greatest values ask of a column. */
static void ask(const struct source_type *type, struct source_scan *scan, struct vec *vec)
{
    static const int64_t number[2] = {5000, 0}, offsets[2] = {0, 1};
    bool is_text = vec->type == DK_TEXT;
    struct view literal = {.type = is_text ? DK_TEXT : vec->type,
                           .nrows = 1,
                           .data = is_text ? (const void *)"a" : number,
                           .offsets = offsets};
    struct source_condition condition = {0, SOURCE_EQUAL, &literal};
    if (type->bounds(scan, 0, vec))
        type->pass(scan);
    type->skip(scan, &condition, 1);
}

static void read_partition(struct memory *memory, const struct source *source, int32_t partition,
                           bool asks)
{
    const struct source_type *type = source->type;
    struct source_scan *scan = NULL;
    int32_t ncolumns = type->ncolumns(source);
    for (int32_t column = 0; column < ncolumns; column++) {
        struct vec vec;
        int64_t nrows = 0, total = 0;
        vec_init(&vec, memory, type->column(source, column, NULL));
        dk_status status = type->open(memory, source, partition, &column, 1, &scan, NULL);
        while (status == DK_OK && total < ROWS_MAX) {
            if (asks && vec.type != DK_CATEGORY)
                ask(type, scan, &vec);
            status = type->next(scan, 1000, &nrows, NULL);
            if (status != DK_OK || !nrows)
                break;
            status = type->load(scan, 0, 1, NULL, nrows, &vec, NULL);
            total += nrows;
        }
        if (scan)
            type->close(scan);
        scan = NULL;
        vec_deinit(&vec);
    }
}

/* As an append does, which copies the footer into _metadata. */
static void compare_and_summarize(struct memory *memory, const char *path)
{
    struct dataset_file both[] = {{"a", path}, {"b", path}};
    struct vector files = {.memory = memory, .data = both, .count = 2};
    struct parquet_footer *footer = NULL;
    struct writer all, common;
    if (parquet_footer_of(memory, path, &footer, NULL) != DK_OK)
        return;
    struct ArrowSchema schema;
    if (parquet_export_schema(footer, &schema) == DK_OK)
        schema.release(&schema);
    writer_init(&all, memory);
    writer_init(&common, memory);
    (void)!parquet_check_appended(footer, path, footer, (dk_names){0}, NULL);
    if (parquet_summarize(&files, &all, &common, NULL) == DK_ETYPE)
        abort();
    writer_deinit(&all);
    writer_deinit(&common);
    parquet_footer_free(footer);
}

static void read_file(struct memory *memory, int fd)
{
    char path[64];
    const char *paths[] = {path};
    struct source *source = NULL;
    snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
    compare_and_summarize(memory, path);
    if (parquet_source_open(memory, NULL, NULL, paths, 1,
                            &(dk_parquet_options){.logical_types = true}, 1000, &source,
                            NULL) != DK_OK)
        return;
    for (int32_t i = 0; i < source->type->npartitions(source) && i < 8; i++) {
        read_partition(memory, source, i, false);
        read_partition(memory, source, i, true);
    }
    source_unref(source);
}

/* Each two bytes are a place in the entry and what stands there. */
static void read_hive_keys(struct memory *memory, const uint8_t *bytes, size_t nbytes)
{
    char entry[] = "{\"version\":1,\"keys\":[{\"name\":\"a\",\"type\":\"decimal(9,2)\"},"
                   "{\"name\":\"b\",\"type\":\"period[W-MON]\"},"
                   "{\"name\":\"c\",\"type\":\"datetime64[s, UTC]\"},"
                   "{\"name\":\"d\",\"type\":\"category\",\"categories_type\":\"date\","
                   "\"categories\":[\"2024-01-31\"]}]}";
    struct hive_key keys[HIVE_KEYS_MAX];
    struct arena arena;
    int32_t nkeys = 0;
    for (size_t i = 0; i + 2 <= nbytes && i < 8; i += 2)
        entry[bytes[i] % (sizeof(entry) - 1)] = (char)bytes[i + 1];
    arena_init(&arena, memory);
    size_t skipped = nbytes < 8 ? nbytes : 8;
    struct word value =
        hive_unescape(&arena, (struct word){(const char *)bytes + skipped, nbytes - skipped});
    dk_status status =
        hive_read_entry(&arena, (struct word){entry, sizeof(entry) - 1}, keys, &nkeys);
    for (int32_t i = 0; i < nkeys; i++) {
        struct vec vec;
        vec_init(&vec, memory, type_plain(keys[i].type));
        if (status != DK_ENOMEM && value.bytes && vec.type != DK_CATEGORY)
            status = hive_parse_value(value, keys[i].type, &vec);
        vec_deinit(&vec);
        column_unref(keys[i].categories);
    }
    arena_deinit(&arena);
}

static bool is_file(const uint8_t *bytes, size_t nbytes)
{
    return nbytes > 4 && memcmp(bytes, "PAR1", 4) == 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    char path[64];
    struct memory *memory = nbytes ? memory_new(NULL, 256 << 20) : NULL;
    if (!memory)
        return 0;
    read_hive_keys(memory, bytes, nbytes);
    int fd = -1;
    if (is_file(bytes, nbytes)) {
        fd = make_file(bytes, nbytes);
    } else {
        snprintf(path, sizeof(path), "/dev/shm/fuzz_parquet.%d", (int)getpid());
        if (write_seed(memory, bytes[0], path) == DK_OK)
            fd = damage(path, bytes + 1, nbytes - 1);
        unlink(path);
    }
    if (fd >= 0) {
        read_file(memory, fd);
        close(fd);
    }
    if (memory_use(memory).current != 0)
        abort();
    memory_close(memory);
    return 0;
}
