/* Lines. */
#include <string.h>

#include "io/csv/long_line.h"
#include "io/json/plan.h"

#define CHUNK_NBYTES (256u * 1024)

static dk_status resize(struct json_reader *reader, size_t capacity)
{
    char *bytes = memory_alloc(reader->memory, capacity + JSON_SLACK);
    if (!bytes)
        return DK_ENOMEM;
    memset(bytes + capacity, 0, JSON_SLACK);
    if (reader->bytes) {
        memcpy(bytes, reader->bytes, reader->filled);
        memory_free(reader->memory, reader->bytes, reader->capacity + JSON_SLACK);
    }
    reader->bytes = bytes;
    reader->capacity = capacity;
    return DK_OK;
}

static const char *find_line_end(const struct json_reader *reader)
{
    size_t left = reader->filled - reader->at;
    return left ? memchr(reader->bytes + reader->at, '\n', left) : NULL;
}

/* The buffer is full, and has the beginning of one line. */
static dk_status grow(struct json_reader *reader, dk_error *err)
{
    struct csv_extent line = {.end = reader->measured};
    if (csv_line_is_long(reader->capacity) && reader->offset >= reader->measured)
        DK_TRY(csv_measure_line(&reader->input, reader->offset, true, &line, err));
    if (line.is_too_long || (int64_t)reader->capacity >= CSV_LINE_NBYTES_MAX)
        return error_set(err, DK_EPARSE,
                         "%s: a line is longer than 1 GiB: is this a file of JSON lines?",
                         reader->input.file->path);
    reader->measured = line.end;
    return resize(reader, 2 * reader->capacity) == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status read_more(struct json_reader *reader, dk_error *err)
{
    size_t ngot = 0;
    if (reader->filled == reader->capacity)
        DK_TRY(grow(reader, err));
    size_t room = reader->capacity - reader->filled;
    DK_TRY(csv_input_read(&reader->input, reader->bytes + reader->filled, room, &ngot, err));
    reader->filled += ngot;
    reader->at_end = ngot < room;
    return DK_OK;
}

static bool is_past_end(const struct json_reader *reader)
{
    return reader->offset + (int64_t)reader->at > reader->end;
}

dk_status json_reader_fill(struct json_reader *reader, dk_error *err)
{
    size_t left = reader->filled - reader->at;
    memmove(reader->bytes, reader->bytes + reader->at, left);
    reader->offset += (int64_t)reader->at;
    reader->at = 0;
    reader->filled = left;
    reader->at_end |= is_past_end(reader);
    while (!reader->at_end && !find_line_end(reader))
        DK_TRY(read_more(reader, err));
    return DK_OK;
}

static bool is_blank(const char *at, const char *end)
{
    while (at < end && (*at == ' ' || *at == '\t' || *at == '\r'))
        at++;
    return at == end;
}

bool json_reader_next(struct json_reader *reader, struct json_line *line)
{
    while (reader->at < reader->filled && !is_past_end(reader)) {
        const char *begin = reader->bytes + reader->at;
        const char *end = find_line_end(reader);
        if (!end && !reader->at_end)
            return false;
        reader->at = end ? (size_t)(end - reader->bytes) + 1 : reader->filled;
        end = end ? end : reader->bytes + reader->filled;
        if (is_blank(begin, end))
            continue;
        *line = (struct json_line){.at = begin, .end = end};
        return true;
    }
    return false;
}

static dk_status skip_byte_order_mark(struct json_reader *reader, dk_error *err)
{
    DK_TRY(json_reader_fill(reader, err));
    bool has_mark = reader->filled >= 3 && memcmp(reader->bytes, "\xef\xbb\xbf", 3) == 0;
    reader->at = has_mark ? 3 : 0;
    return DK_OK;
}

/* The line at hand belongs to a block before. If it goes on beyond this one, the rest is not read:
 * otherwise a long line would be read once for each block that it covers. */
static dk_status skip_line(struct json_reader *reader, dk_error *err)
{
    const char *end = NULL;
    while (!end && !reader->at_end && reader->offset + (int64_t)reader->filled <= reader->end) {
        reader->offset += (int64_t)reader->filled;
        reader->filled = 0;
        DK_TRY(read_more(reader, err));
        end = find_line_end(reader);
    }
    reader->at = end ? (size_t)(end - reader->bytes) + 1 : reader->filled;
    return DK_OK;
}

dk_status json_reader_open(struct json_reader *reader, const struct csv_source *files,
                           const struct csv_file *file, int64_t offset, int64_t end, dk_error *err)
{
    *reader = (struct json_reader){.memory = files->memory, .offset = offset, .end = end};
    DK_TRY(csv_input_open(&reader->input, files->memory, files, file, offset, err));
    fs_input_stream(reader->input.raw, end);
    dk_status status = csv_input_expect(&reader->input, EXPECT_JSON, err);
    if (status == DK_OK && resize(reader, CHUNK_NBYTES) != DK_OK)
        status = error_nomem(err);
    if (status == DK_OK)
        status = offset ? skip_line(reader, err) : skip_byte_order_mark(reader, err);
    if (status != DK_OK)
        json_reader_close(reader);
    return status;
}

void json_reader_close(struct json_reader *reader)
{
    if (!reader->memory)
        return;
    csv_input_close(&reader->input);
    if (reader->bytes)
        memory_free(reader->memory, reader->bytes, reader->capacity + JSON_SLACK);
    reader->memory = NULL;
}
